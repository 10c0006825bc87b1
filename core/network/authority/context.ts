/**
 * Declares the dependencies that all modules of an authority share. An authority is one company's service that admits members, issues
 * decryption keys and judges unconfirmed sales. It can start before it belongs to a network, so its dependencies come in two stages.
 */

import type { DatabaseSync } from 'node:sqlite';
import type { FastifyRequest } from 'fastify';
import type { Clock, Random } from '../../base/ports.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import type { ChainAccess } from '../../platform/chain/connection/chain-access.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import type { RequestAuthentication } from '../../platform/hosting/request-authentication.ts';
import type { Freshness } from '../../platform/hosting/service-chain.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import type { FollowedNetwork } from '../../platform/network-file/followed-network.ts';
import type { AuthoritiesReader } from '../../platform/rules/authorities/reader.ts';
import type { ChainReader } from '../../platform/rules/chain/chain-reader.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import type { Markets } from '../../platform/rules/market/markets.ts';
import type { Outbox } from '../../platform/rules/workflows/outbox.ts';
import type { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import type { Keeper } from './keeper/share-keeper.ts';
import type { AuthorityKeys } from './keys.ts';
import type { Applications } from './pkg/state.ts';
import type { OperatorRoutes } from './signed-routes.ts';

/** The dependencies that are available before the authority joins a network. */
export interface AuthorityBase {
  readonly home: string;
  /** The URL of the company's own chain node. If this URL is set, the authority must read the chain only through that node. */
  readonly rpcUrl?: string | undefined;
  /** Lets a joining node read the chain at the other companies' nodes if the network is closed to outsiders. */
  readonly access: ChainAccess;
  readonly documents: Documents;
  /** Stores the nonces of past HTTP requests, and the log of issued keys. */
  readonly database: DatabaseSync;
  readonly engine: PairingEngine;
  readonly keys: AuthorityKeys;
  readonly keeper: Keeper;
  readonly authentication: RequestAuthentication;
  /**
   * Throws unless this authority's operator signed the request.
   * If `bodyFollows` is true, this function does not check the body. The route must then call `requireSignedBody` itself.
   */
  readonly requireOperator: (request: FastifyRequest, bodyFollows?: boolean) => Promise<void>;
  /** Adds routes that only the operator may call. */
  readonly operatorRoutes: OperatorRoutes;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ServiceLog;
  /** Runs the background tasks. They begin once the service listens on its port. */
  readonly scheduler: ServiceScheduler;
  /** This signal is aborted when the service stops. */
  readonly stopped: AbortSignal;
}

export interface AuthorityContext extends AuthorityBase {
  /** Holds the network file, which can change while the service runs. */
  readonly followed: FollowedNetwork;
  readonly provider: ChainProvider;
  readonly chain: ChainReader;
  readonly freshness?: Freshness | undefined;
  readonly trade: Markets;
  readonly applications: Applications;
  /** Null if the network has no contract `Authorities`. */
  readonly authorities: AuthoritiesReader | null;
  /** Sends all transactions of the authority's account. With only one sender, two transactions cannot get the same nonce. */
  readonly outbox: Outbox;
}
