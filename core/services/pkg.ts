/**
 * The PKG's HTTP service (paper sections 6.1 and 6.2; docs/formats.md, "PKG over HTTP"). It enrols pseudonyms (pkg-enrolments.ts) and
 * issues identity keys (pkg-identity-keys.ts).
 */
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { openServiceDatabase } from '../adapters/home/service-database.ts';
import {
  createHttpServer,
  defaultHttpLimits,
  type HttpLimits,
  type ListenAddress,
  type RunningService,
  type ServiceLog,
  startHttpService,
} from '../adapters/http/http-service.ts';
import { type RateLimit, RateLimiter } from '../adapters/http/rate-limiter.ts';
import { createReplayStore, replayStoreSchema } from '../adapters/http/replay-store.ts';
import { AppError, isAppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import type { Clock, Random } from '../base/ports.ts';
import { say } from '../base/sentence.ts';
import type { PairingEngine } from '../crypto/pairing-engine.ts';
import type { ChainReader } from '../sharing/chain-reader.ts';
import type { Documents } from '../sharing/documents.ts';
import { contractDomain } from '../sharing/enrolment.ts';
import { type PkgInfo, pkgMessagesVersion } from '../sharing/pkg-messages.ts';
import { tradeMessagesVersion } from '../sharing/trade/messages.ts';
import { Judge, type JudgeOptions } from './judge.ts';
import { type EnrolmentLimits, PkgEnrolments } from './pkg-enrolments.ts';
import { PkgIdentityKeys } from './pkg-identity-keys.ts';
import { addJudgements } from './pkg-judgements.ts';
import { addOpenings } from './pkg-openings.ts';
import { Applications, issuanceSchema, openPkgAuthority } from './pkg-state.ts';
import { RequestAuthentication } from './request-authentication.ts';

interface PkgLimits extends EnrolmentLimits {
  readonly signerRate: RateLimit;
  /** Limits new applications by IP address, because an applicant has no identity yet. */
  readonly applicationRate: RateLimit;
}

const defaultPkgLimits: PkgLimits = {
  applicationsMax: 10_000,
  pseudonymsMax: 1024,
  enrolmentSeconds: 365 * 24 * 3600,
  signerRate: { burst: 60, perSecond: 5 },
  applicationRate: { burst: 50, perSecond: 0.05 },
};

export interface PkgConfig {
  readonly listen: ListenAddress;
  /** Folder of the database (nonces, issuance log). */
  readonly home: string;
  /** The PKG's sealed documents, already unlocked. */
  readonly documents: Documents;
  readonly engine: PairingEngine;
  readonly chain: ChainReader;
  readonly network: {
    readonly chainId: bigint;
    readonly entityRegistry: Hex;
    readonly dataRecords: Hex;
    readonly sharingMarket: Hex;
  };
  /** Set if the network has a market of version 2. */
  readonly sales?: Pick<JudgeOptions, 'trade' | 'sender' | 'coinsOf' | 'certificateAuthority'>;
  /** Ed25519 public key of the operator, who decides applications. */
  readonly operatorKey: Hex;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: ServiceLog;
  /** Returns the text of the signed network file, which clients fetch to update their copy. */
  readonly networkFile?: () => string;
  readonly limits?: Partial<PkgLimits>;
  readonly httpLimits?: Partial<HttpLimits>;
}

const statuses = {
  PKG_APPLICATION_UNKNOWN: 404,
  PKG_APPLICATION_EXISTS: 409,
  PKG_APPLICATIONS_FULL: 503,
  PKG_NOT_OPERATOR: 403,
  PKG_NOT_APPROVED: 403,
  PKG_ROLES_NOT_APPROVED: 403,
  PKG_POSSESSION_UNPROVEN: 403,
  PKG_PSEUDONYM_TAKEN: 409,
  PKG_PSEUDONYMS_FULL: 409,
  PKG_IDENTITY_NOT_YOURS: 403,
  PKG_IDENTITY_NOT_OWNED: 403,
  PKG_PSEUDONYM_REVOKED: 403,
  PKG_PARAMETERS_MISMATCH: 503,
  PKG_OFFER_NOT_YOURS: 403,
  PKG_HEADER_NOT_OPENED: 422,
};

/** Starts the PKG. @throws AppError if the port or the home is unusable, or the chain records different public parameters */
export async function startPkg(config: PkgConfig): Promise<RunningService> {
  const database = openServiceDatabase(config.home, 'pkg.sqlite', [`${replayStoreSchema}; ${issuanceSchema}`]);
  try {
    const options = {
      name: say`PKG`,
      listen: config.listen,
      limits: { ...defaultHttpLimits, ...config.httpLimits },
      clock: config.clock,
      log: config.log,
      statuses,
    };
    const app = createHttpServer(options);
    const judge = await addPkg(config, database, app);
    const service = await startHttpService(app, options, async () => {
      await judge?.stop();
      database.close();
    });
    // The judge clears its working folder, so start it only after binding the port. If another PKG were running from this home, binding
    // would have failed.
    await judge?.start();
    return service;
  } catch (error) {
    database.close();
    throw error;
  }
}

async function addPkg(config: PkgConfig, database: DatabaseSync, app: FastifyInstance): Promise<Judge | undefined> {
  const { engine, random, clock, chain, sales, network, log, operatorKey } = config;
  const limits = { ...defaultPkgLimits, ...config.limits };
  const authority = await openPkgAuthority(config.documents, engine, random);
  const applications = await Applications.open(config.documents);
  const authentication = new RequestAuthentication({
    serviceName: say`PKG`,
    clock,
    replays: createReplayStore(database),
    signerRate: limits.signerRate,
  });
  const requireOperator = async (request: FastifyRequest): Promise<void> => {
    await authentication.signer(request, (keyId) => {
      if (keyId === operatorKey) return keyId;
      throw new AppError('PKG_NOT_OPERATOR', {
        what: "Only the PKG's operator may do this.",
        consequence: 'The request was refused and changed nothing.',
        remedy: "Sign with the operator's key.",
      });
    });
  };
  const common = { applications, authentication, clock, random, log };
  const identityKeys = new PkgIdentityKeys({ ...common, engine, authority, chain, trade: sales?.trade, network, database });
  try {
    await identityKeys.confirmParameters();
  } catch (error) {
    // The PKG starts even if the chain is offline. It accepts applications, but issues no keys until the chain answers.
    if (!isAppError(error, 'CHAIN_UNREACHABLE')) throw error;
    log({ event: 'chain-unreachable', data: { service: 'PKG' } });
  }
  const enrolments = new PkgEnrolments({
    ...common,
    account: authority.enrolmentAccount,
    domain: contractDomain(network.chainId, network.entityRegistry),
    requireOperator,
    applicationLimiter: new RateLimiter(limits.applicationRate, clock),
    limits,
  });

  const info: PkgInfo = {
    version: pkgMessagesVersion,
    chainId: network.chainId.toString(),
    contracts: { entityRegistry: network.entityRegistry, dataRecords: network.dataRecords, sharingMarket: network.sharingMarket },
    publicParameters: authority.encodedParameters,
    parametersHash: authority.parametersHash,
    enrolmentAddress: authority.enrolmentAccount.address.toLowerCase() as Hex,
  };
  app.get('/v1/info', async () => info);
  app.get('/v2/network', async () => ({ version: tradeMessagesVersion, file: config.networkFile?.() ?? null }));
  enrolments.addRoutes(app);
  identityKeys.addRoutes(app);
  if (sales === undefined) return undefined;
  addOpenings(app, { engine, authority, authentication, chain, trade: sales.trade, network, random, log });
  const { documents, home } = config;
  const judge = new Judge({
    ...sales,
    engine,
    authority,
    applications,
    chain,
    network,
    documents,
    folder: join(home, 'judge'),
    clock,
    random,
    log,
  });
  addJudgements(app, judge, requireOperator);
  return judge;
}
