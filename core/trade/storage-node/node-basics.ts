/** The objects that all parts of a running storage node share. proxy.ts creates them once. */
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyRequest } from 'fastify';
import type { Hex } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import type { BlobStore } from '../../platform/blobs/blob-store.ts';
import type { Freshness } from '../../platform/hosting/service-chain.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import type { RecordAddresses } from '../../platform/rules/chain/chain.ts';
import type { ChainEntity, ChainReader } from '../../platform/rules/chain/chain-reader.ts';
import type { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import type { ClockWatch } from '../../platform/system/clock-watch.ts';
import type { DamagedFiles } from './damaged-files.ts';
import type { DeletionOrders } from './deletion-orders.ts';
import type { DiskSpace } from './disk-space.ts';
import type { Previews } from './previews.ts';
import type { ProxyKeys } from './state.ts';
import type { StorageUsage } from './usage.ts';

export type Authenticate = (request: FastifyRequest) => Promise<ChainEntity>;

export interface NodeBasics {
  readonly home: string;
  readonly database: DatabaseSync;
  readonly blobs: BlobStore;
  readonly hasBucket: boolean;
  readonly disk: DiskSpace;
  readonly usage: StorageUsage;
  readonly previews: Previews;
  readonly damaged: DamagedFiles;
  readonly orders: DeletionOrders;
  readonly engine: PairingEngine;
  readonly keys: ProxyKeys;
  readonly chain: ChainReader;
  readonly freshness?: Freshness | undefined;
  readonly network: RecordAddresses & { readonly chainId: bigint; readonly sharingMarket: Hex };
  readonly clock: Clock;
  readonly watch: ClockWatch;
  readonly scheduler: ServiceScheduler;
  readonly log: ServiceLog;
  /** Returns the signer, who must be an enrolled owner. */
  readonly authenticateOwner: Authenticate;
  /** Accepts expired pseudonyms (members' accounts), and in an upgraded network revoked ones, so a trade can still finish. */
  readonly authenticateParty: Authenticate;
  /** Authenticates a request for a fragment, and waits for a recent block. */
  readonly authenticateReceiver: Authenticate;
  /** Accepts any member, even with an expired enrolment, and other proxies that replicate this one. */
  readonly authenticateReader: (request: FastifyRequest) => Promise<unknown>;
}
