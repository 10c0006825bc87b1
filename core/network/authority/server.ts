/**
 * Runs the HTTP server of an authority, one company's service that admits members and issues keys (also called PKG, private key generator).
 * The server is used both before and after the authority joins a network.
 * This module opens the database, keys and scheduler, and the caller adds the routes.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { say } from '../../base/sentence.ts';
import { ChainAccess } from '../../platform/chain/connection/chain-access.ts';
import { openServiceDatabase } from '../../platform/home/service-database.ts';
import { RequestAuthentication } from '../../platform/hosting/request-authentication.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import {
  createHttpServer,
  defaultHttpLimits,
  type HttpLimits,
  type ListenAddress,
  type RunningService,
  startHttpService,
} from '../../platform/http/server/http-service.ts';
import type { RateLimit } from '../../platform/http/server/rate-limiter.ts';
import { createReplayStore, replayStoreSchema } from '../../platform/http/server/replay-store.ts';
import { ServiceScheduler, type ServiceWorld } from '../../platform/scheduler/service-scheduler.ts';
import type { AuthorityBase } from './context.ts';
import { openAuthorityKeys } from './keys.ts';
import { issuanceSchema } from './pkg/state.ts';
import { operatorRoutesOf } from './signed-routes.ts';

export interface ServerConfig
  extends Pick<AuthorityBase, 'home' | 'rpcUrl' | 'documents' | 'keeper' | 'engine' | 'clock' | 'random' | 'log'> {
  readonly listen: ListenAddress;
  /** The Ed25519 public key of the authority's operator. */
  readonly operatorKey: Hex;
  readonly world?: ServiceWorld;
  readonly httpLimits?: Partial<HttpLimits>;
}

/** A module's hooks for start-up and shutdown. They run before the scheduler starts, and after it has closed. */
export interface BackgroundTask {
  /** Runs after the port is bound. By then it is certain that no other process runs a service from the same data folder (`home`). */
  start?(): Promise<void> | void;
  /** Runs after the signal `stopped` has fired and the server has answered its last request. */
  stop?(): Promise<void> | void;
}

const signerRate: RateLimit = { burst: 60, perSecond: 5 };

const statuses: Partial<Record<ErrorCode, number>> = {
  ADMISSION_NEEDS_HAND_OVER: 409,
  ADMISSION_UNKNOWN: 404,
  ADMISSION_USED: 409,
  ADMISSIONS_FULL: 409,
  APPROVAL_UNKNOWN: 404,
  APPROVAL_FINAL: 409,
  APPROVALS_FULL: 503,
  AUDITOR_UNKNOWN: 404,
  AUDITORS_FULL: 409,
  CALL_REFUSED: 403,
  CEREMONY_NOT_OPEN: 404,
  CEREMONY_EXISTS: 409,
  CEREMONY_BUSY: 409,
  CEREMONY_TURN_ENDED: 403,
  NAME_FIXED: 409,
  NAME_NOT_REQUESTED: 409,
  NAME_SIGNED: 409,
  NAME_TAKEN: 409,
  PKG_APPLICATION_UNKNOWN: 404,
  PKG_APPLICATION_EXISTS: 409,
  PKG_APPLICATIONS_FULL: 503,
  PKG_NOT_OPERATOR: 403,
  PKG_NOT_APPROVED: 403,
  PKG_ROLES_NOT_APPROVED: 403,
  PKG_POSSESSION_UNPROVEN: 403,
  PKG_PSEUDONYM_NOT_YOURS: 403,
  PKG_PSEUDONYM_TAKEN: 409,
  PKG_PSEUDONYMS_FULL: 409,
  PKG_IDENTITY_NOT_YOURS: 403,
  PKG_IDENTITY_NOT_OWNED: 403,
  PKG_PSEUDONYM_REVOKED: 403,
  PKG_PARAMETERS_MISMATCH: 503,
  PKG_OFFER_NOT_YOURS: 403,
  OFFER_OTHER_PRICE: 403,
  COMPLAINT_REFUSED: 403,
  PKG_UPDATE_NEEDED: 410,
  ROLE_APPROVED: 409,
  ROLE_NOT_REQUESTED: 409,
  JUDGE_NOT_IN_TURN: 403,
  AUTHORITY_SHARE_MISSING: 503,
  AUTHORITY_KEEPER_FAILED: 503,
};

/** Starts the server with the routes of `addRoutes`. @throws AppError if the port or the home is unusable */
export async function startAuthorityServer(
  config: ServerConfig,
  addRoutes: (app: FastifyInstance, base: AuthorityBase) => Promise<readonly BackgroundTask[]>,
): Promise<RunningService> {
  const { listen, clock, log } = config;
  const database = openServiceDatabase(config.home, 'pkg.sqlite', [`${replayStoreSchema}; ${issuanceSchema}`]);
  const scheduler = new ServiceScheduler(log, config.world);
  let service: RunningService | undefined;
  const stop = async () => {
    await Promise.all([scheduler.close(), service === undefined ? database.close() : service.stop()]);
  };
  try {
    const options = { name: say`PKG`, listen, limits: { ...defaultHttpLimits, ...config.httpLimits }, clock, log, statuses };
    const app = createHttpServer(options);
    const base = await openBase(config, database, scheduler);
    const tasks = await addRoutes(app, { ...base, operatorRoutes: operatorRoutesOf(app, base.requireOperator) });
    service = await startHttpService(app, options, async () => {
      await scheduler.close();
      for (const task of tasks) await task.stop?.();
      database.close();
    });
    for (const task of tasks) await task.start?.();
    scheduler.start();
    return { url: service.url, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function openBase(config: ServerConfig, database: DatabaseSync, scheduler: ServiceScheduler) {
  const { home, rpcUrl, documents, keeper, engine, clock, random, log, operatorKey } = config;
  const authentication = new RequestAuthentication({ serviceName: say`PKG`, clock, replays: createReplayStore(database), signerRate });
  const requireOperator = async (request: FastifyRequest, bodyFollows = false): Promise<void> => {
    const keyOf = (keyId: Hex) => {
      if (keyId === operatorKey) return keyId;
      throw new AppError('PKG_NOT_OPERATOR', {
        what: 'Only the operator of the key service (PKG) may do this.',
        consequence: 'The request was refused and changed nothing.',
        remedy: "Sign with the operator's key.",
      });
    };
    await authentication.signer(request, keyOf, bodyFollows);
  };
  const keys = await openAuthorityKeys(documents, random, await keeper.accountKey());
  const stopped = scheduler.signal;
  return {
    home,
    rpcUrl,
    access: new ChainAccess(() => [keySigner(keys.requestKey)]),
    documents,
    database,
    engine,
    keys,
    keeper,
    authentication,
    requireOperator,
    clock,
    random,
    log,
    scheduler,
    stopped,
  };
}
