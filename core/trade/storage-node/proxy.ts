/**
 * Starts the HTTP service of a storage node, which the code calls a proxy and the paper a semi-trusted cloud server
 * (docs/spec/formats-http.md, "Proxy over HTTP"). The proxy stores encrypted datasets, their headers (encrypted keys) and shares of
 * re-encryption keys, and never holds plaintext. If the chain permits a delivery, it uses its share to make a fragment, one part of the key
 * for the buyer. It also serves the files needed for proofs (artifacts). Features add their own data and routes through extension.ts.
 */

import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { isAppError } from '../../base/app-error.ts';
import { toHex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import type { Clock, Random } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import { mapConcurrently } from '../../base/task-queue.ts';
import type { PairingEngine } from '../../crypto/pairing-engine.ts';
import type { PublicParameters } from '../../crypto/scheme-algebra.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { enableAutoVacuum, openServiceDatabase, throwIfDiskFull } from '../../platform/home/service-database.ts';
import { CLOCK_POLL_MS, checkClock } from '../../platform/hosting/clock-jumps.ts';
import { accessEnded, hasLostAccess } from '../../platform/hosting/closed-network.ts';
import { type EntityTerms, RequestAuthentication } from '../../platform/hosting/request-authentication.ts';
import type { Freshness } from '../../platform/hosting/service-chain.ts';
import {
  createHttpServer,
  defaultHttpLimits,
  type HttpLimits,
  type ListenAddress,
  type RunningService,
  type ServiceLog,
  startHttpService,
} from '../../platform/http/server/http-service.ts';
import { type RateLimit, RateLimiter } from '../../platform/http/server/rate-limiter.ts';
import { createReplayStore } from '../../platform/http/server/replay-store.ts';
import { networkConfirmsDate } from '../../platform/network-file/network-date.ts';
import { defaultQuotas, type QuotaSettings } from '../../platform/operations/unattended.ts';
import { type ChainReader, entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import { ENTRIES_MAX } from '../../platform/rules/market/catalogue.ts';
import { type NodeLimits, tradeMessagesVersion } from '../../platform/rules/market/messages.ts';
import type { CopyStatus } from '../../platform/rules/messages/copies.ts';
import { type ProxyInfo, proxyMessagesVersion, uploadChunkBytesMax } from '../../platform/rules/messages/proxy-messages.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { failureLog, ServiceScheduler, type ServiceWorld } from '../../platform/scheduler/service-scheduler.ts';
import { ClockWatch } from '../../platform/system/clock-watch.ts';
import { addArtifactRoutes } from './artifacts.ts';
import { addCatalogueRoutes, type CatalogueLimits } from './catalogue.ts';
import { ProxyCleanup } from './cleanup.ts';
import { type Copying, ProxyCopies } from './copies.ts';
import { DamagedFiles } from './damaged-files.ts';
import { DeletionOrders } from './deletion-orders.ts';
import { ProxyDeletions } from './deletions.ts';
import { DiskSpace } from './disk-space.ts';
import type { NodeContext, NodeExtension, OpenExtension } from './extension.ts';
import { notFreed, OVERHEAD_BYTES } from './footprint.ts';
import { ProxyHeaders } from './headers.ts';
import { addInventoryRoute } from './inventory.ts';
import { proxyMigrations } from './migrations.ts';
import { addNameRoutes } from './names.ts';
import { NewsTickets } from './news-tickets.ts';
import type { NodeBasics } from './node-basics.ts';
import { peerAuthentication } from './peer-authentication.ts';
import { type PreviewLimits, previewsIn } from './previews.ts';
import { quotaWatch } from './quota-watch.ts';
import { addProxyReadiness } from './readiness.ts';
import { ProxySales, type SaleMarket } from './sales.ts';
import { ProxyShares } from './shares.ts';
import { openProxyKeys } from './state.ts';
import { bucketOf, openBlobs } from './storage.ts';
import { ProxyUploads, type UploadLimits, type UploadStorage } from './uploads.ts';
import { combinedUsage, StorageUsage, type UsageLimits } from './usage.ts';

export interface ProxyLimits extends UploadLimits, UsageLimits, CatalogueLimits, PreviewLimits {
  readonly signerRate: RateLimit;
  /**
   * Limits the rate at which each signer may send key shares and ask for fragments.
   * Each such request blocks the event loop for about 40 ms.
   */
  readonly heavyRate: RateLimit;
}

const defaultProxyLimits: ProxyLimits = {
  ciphertextBytesMax: 16 * 2 ** 30,
  ...defaultQuotas,
  ownerUploadsMax: 8,
  freeBytesMin: 2 ** 30,
  uploadLifetimeMs: 7 * 24 * 3600 * 1000,
  uploadStartMs: 3600 * 1000,
  overheadBytes: OVERHEAD_BYTES,
  ownerEntriesMax: 250,
  totalEntriesMax: ENTRIES_MAX,
  ownerPreviewBytesMax: 64 * 2 ** 20,
  totalPreviewBytesMax: 2 * 2 ** 30,
  signerRate: { burst: 200, perSecond: 50 },
  heavyRate: { burst: 50, perSecond: 2 },
};

export interface StorageNodeConfig {
  readonly listen: ListenAddress;
  /** The folder that holds the database, the uploads and the ciphertexts. */
  readonly home: string;
  /** The store of encrypted documents that contains the proxy's keys. The store must be unlocked. */
  readonly documents: Documents;
  /** Folder of the artifacts to serve, if any. Each file is named by its SHA-256 in hexadecimal. */
  readonly artifactsFolder?: string;
  readonly engine: PairingEngine;
  /** The public parameters from the signed network file. */
  readonly parameters: PublicParameters;
  readonly chain: ChainReader;
  readonly freshness?: Freshness | undefined;
  readonly network: NodeBasics['network'];
  /** Reads the market contracts. Absent until the network is upgraded. */
  readonly sales?: SaleMarket;
  /**
   * If both this and `sales` are set, the proxy stores confirmed names, copies data from the other proxies, and checks its files for
   * damage.
   */
  readonly copying?: Copying;
  /**
   * Used to look up when a pseudonym (a member's account) was revoked.
   * A closed network, which outsiders may not read, needs this to end that pseudonym's access.
   */
  readonly index?: Pick<ChainIndex, 'events'>;
  readonly clock: Clock;
  readonly world?: ServiceWorld;
  readonly random: Random;
  readonly log: ServiceLog;
  /** Returns the text of the signed network file, which clients fetch to update their copy. */
  readonly networkFile?: () => string;
  /** The features' parts of the node. A node must always start with the same extensions, because they add to its database's migrations. */
  readonly extensions: readonly NodeExtension[];
  readonly limits?: Partial<ProxyLimits>;
  /** Reads the quotas that the node's operator has set. They override `limits`, and may change while the proxy runs. */
  readonly quotas?: () => Promise<QuotaSettings>;
  readonly httpLimits?: Partial<HttpLimits>;
}

/** How often the proxy deletes the shares of offers that have ended, and the datasets whose deletion had to wait. */
const deletionMs = 24 * 3600 * 1000;

const quotaPollMs = 10_000;

const statuses: Partial<Record<ErrorCode, number>> = {
  PROXY_UPLOAD_UNKNOWN: 404,
  PROXY_UPLOAD_OFFSET: 409,
  PROXY_CIPHERTEXT_EXISTS: 412,
  PROXY_UPLOAD_DIGEST_MISMATCH: 422,
  PROXY_QUOTA_EXCEEDED: 403,
  PROXY_STORAGE_FULL: 507,
  PROXY_WRITE_FAILED: 507,
  PROXY_BUCKET_FAILED: 502,
  PROXY_HEADER_HASH_MISMATCH: 422,
  PROXY_HEADER_NOT_YOURS: 403,
  PROXY_HEADER_UNKNOWN: 404,
  PROXY_HEADER_NOT_RECORDED: 403,
  PROXY_GRANT_UNKNOWN: 404,
  PROXY_GRANT_REFUSED: 403,
  PROXY_GRANT_NOT_FOR_ME: 403,
  PROXY_GRANT_COMMITMENTS: 422,
  PROXY_SHARE_REFUSED: 422,
  PROXY_SHARE_DAMAGED: 500,
  PROXY_NOT_THE_CONSUMER: 403,
  PROXY_NOT_THE_OWNER: 403,
  PROXY_FILE_MISSING: 409,
  PROXY_DATASET_DELETED: 410,
  PROXY_OFFER_NOT_SOLD: 403,
  PROXY_MARKET_UNKNOWN: 503,
  OFFER_EXCLUSIVE: 409,
  PROXY_ENTRY_OUTDATED: 409,
  PROXY_NAME_INVALID: 403,
  PROXY_TERMS_UNKNOWN: 404,
  PROXY_PREVIEW_UNKNOWN: 404,
  REQUEST_RANGE_REFUSED: 416,
};

export type ProxyStorage = UploadStorage & Required<QuotaSettings> & { readonly headers: number };

interface ProxyReports {
  /** Returns storage statistics from the database. This method is cheap enough to be called every second. */
  storage(): Promise<ProxyStorage>;
  /** The size of the encrypted files on the local disk. It is 0 if the files are stored in an object storage bucket. */
  localFileBytes(): number;
  copies(): Promise<CopyStatus | undefined>;
}

/** Starts a proxy. @throws AppError if the port or the home is unusable */
export async function startStorageNode(config: StorageNodeConfig): Promise<RunningService & ProxyReports> {
  const database = openServiceDatabase(config.home, 'proxy.sqlite', proxyMigrations(config.extensions));
  const scheduler = new ServiceScheduler(config.log, config.world);
  const extensions: OpenExtension[] = [];
  const closeDatabases = async () => {
    database.close();
    for (const { store } of extensions) store?.close();
  };
  try {
    for (const extension of config.extensions) extensions.push(extension.open(config.home, config.random));
    // Make SQLite overwrite deleted data, so that no deleted share remains on disk. The log may hold what a migration has deleted.
    database.exec('PRAGMA secure_delete = ON; PRAGMA temp_store = MEMORY; PRAGMA wal_checkpoint(TRUNCATE)');
    // A member may replace what it deletes (fair-share.ts), so deleted rows must really free their room.
    enableAutoVacuum(database);
    const options = {
      name: say`storage node`,
      logName: 'proxy',
      listen: config.listen,
      limits: { ...defaultHttpLimits, ...config.httpLimits },
      clock: config.clock,
      log: config.log,
      statuses: Object.assign({}, ...config.extensions.map((extension) => extension.statuses), statuses),
    };
    const app = createHttpServer(options);
    const reports = await addProxy(config, database, extensions, app, scheduler);
    // Fastify runs `onClose` hooks in reverse order, so the scheduler closes before the resources that its tasks use.
    app.addHook('onClose', () => scheduler.close());
    const running = await startHttpService(app, options, closeDatabases);
    scheduler.start();
    return { ...running, ...reports };
  } catch (error) {
    await scheduler.close();
    await closeDatabases();
    throwIfDiskFull(config.home, error);
    throw error;
  }
}

/**
 * Schedules the daily deletion of data that no trade needs.
 * Starting and stopping the proxy do not wait for it, because its duration grows with the number of trades.
 */
function deleteEndedDaily(
  scheduler: ServiceScheduler,
  stores: readonly { deleteEnded(signal: AbortSignal): Promise<void> }[],
  log: ServiceLog,
): void {
  const deleteEnded = async () => void (await mapConcurrently(stores, 1, (holder) => holder.deleteEnded(scheduler.signal)));
  const onFailure = (error: unknown) => {
    // A halted chain causes `SERVICE_BUSY`. Like an unreachable chain, that is not this storage node's fault.
    const waitsForChain = isAppError(error, 'CHAIN_UNREACHABLE') || isAppError(error, 'SERVICE_BUSY');
    failureLog(log, waitsForChain ? 'chain-unreachable' : 'request-failed', { service: 'proxy' })(error);
  };
  scheduler.repeat('deletion-failed', deletionMs, deleteEnded, { onFailure, isInterruptible: true }).start();
}

async function addProxy(
  config: StorageNodeConfig,
  database: DatabaseSync,
  extensions: readonly OpenExtension[],
  app: FastifyInstance,
  scheduler: ServiceScheduler,
): Promise<ProxyReports> {
  const { clock, random, chain, freshness, network, engine, log } = config;
  const limits = { ...defaultProxyLimits, ...config.limits };
  const keys = await openProxyKeys(config.documents, random);
  const bucket = await bucketOf(config.documents);
  const blobs = await openBlobs(config.home, bucket, log);
  app.addHook('onClose', async () => blobs.close?.());
  const authentication = new RequestAuthentication({
    serviceName: say`storage node`,
    clock,
    replays: createReplayStore(database),
    signerRate: limits.signerRate,
  });
  const authenticated = (terms: EntityTerms) => (request: FastifyRequest) => authentication.entity(request, chain, terms);
  const liveOwner: EntityTerms = { roles: entityRoles.owner, expiredAllowed: false };
  // An upgraded network accepts revoked pseudonyms here, because a revoked buyer must still receive the data that they have bought.
  const party: EntityTerms = { roles: 0, expiredAllowed: true, revokedAllowed: config.sales !== undefined };
  const isClosed = () => config.copying?.followed.network.closed === true;
  const withAccess = (terms: EntityTerms) => async (request: FastifyRequest) => {
    const entity = await authentication.entity(request, chain, terms);
    if (isClosed() && config.index && (await hasLostAccess(config.index, entity, clock.nowMs()))) throw accessEnded();
    return entity;
  };
  const authenticateParty = withAccess(party);
  const { authenticatePeer, authenticateReader } = peerAuthentication(authentication, config.copying, authenticateParty);
  const orders = new DeletionOrders(database);
  const separate = combinedUsage(extensions.flatMap(({ store }) => store ?? []));
  const usage = new StorageUsage(database, limits, separate);
  const disk = new DiskSpace({ home: config.home, database, limits, separate, hasBucket: bucket !== null });
  const newsSources = extensions.flatMap(({ news }) => news ?? []);
  const tickets = new NewsTickets(clock, random, newsSources);
  if (config.listen.front !== undefined)
    tickets.addRoutes(app, { authenticateParty, networkSerial: () => config.copying?.followed.network.serial ?? 0 });
  const watch = new ClockWatch(config.home, clock);
  scheduler.repeat('clock-jumped', CLOCK_POLL_MS, async (signal) => {
    if (watch.isDateUnset() && config.networkFile !== undefined) {
      const listed = readNetworkFile(config.networkFile()).network;
      if (await networkConfirmsDate(listed, clock, signal)) await watch.endUnsetDate();
    }
    return checkClock(watch);
  });
  const basics: NodeBasics = {
    home: config.home,
    database,
    blobs,
    hasBucket: bucket !== null,
    disk,
    usage,
    previews: previewsIn(database, limits, disk),
    damaged: new DamagedFiles(database),
    orders,
    engine,
    keys,
    chain,
    freshness,
    network,
    clock,
    watch,
    scheduler,
    log,
    authenticateOwner: authenticated(liveOwner),
    authenticateParty,
    authenticateReceiver: withAccess({ ...party, freshness }),
    authenticateReader,
  };
  const authenticateAuthor = authenticated({ roles: 0, expiredAllowed: true, bodyFollows: true });
  const node: NodeContext = { ...basics, limits, notFreed, sales: config.sales, authenticateAuthor, authenticatePeer };
  const uploads = await ProxyUploads.open({
    ...basics,
    limits,
    clock: { nowMs: () => watch.trustedMs() },
    folder: join(config.home, 'uploads'),
    authenticateUploader: authenticated({ ...liveOwner, bodyFollows: true }),
  });
  scheduler.repeat('stray-files-not-removed', deletionMs, () => uploads.removeStrayFiles(scheduler.signal));
  const headers = new ProxyHeaders(basics);
  const shares = new ProxyShares({ engine, parameters: config.parameters, keys, random, headers });
  const authenticate = authenticated({ roles: 0, expiredAllowed: true, revokedAllowed: true });
  const deletions = new ProxyDeletions({ ...basics, trade: config.sales?.trade, uploads, authenticate });
  const files = { artifactsFolder: config.artifactsFolder, headers, uploads, deletions };
  const copyKinds = extensions.flatMap((extension) => Object.entries(extension.copyKinds(node)));
  const copies =
    config.sales && config.copying && new ProxyCopies({ ...basics, limits, ...files, ...config.sales, ...config.copying }, copyKinds);
  copies?.attach(app);
  const sales =
    config.sales &&
    new ProxySales({
      ...basics,
      ...config.sales,
      heavyLimiter: new RateLimiter(limits.heavyRate, clock),
      hasFile: (record) => uploads.hasWhole(record),
      copyNow: async (record) => copies?.copyNow(record),
      headers,
      shares,
    });
  sales?.addRoutes(app);
  deletions.addRoutes(app);
  const cleanup = new ProxyCleanup({
    ...basics,
    index: config.sales?.index,
    uploads,
    async freeExtensions(owner) {
      for (const extension of extensions) await extension.freeOwner(node, owner);
    },
    deletions,
    signal: scheduler.signal,
  });
  scheduler.repeat('storage-not-freed', quotaPollMs, () => cleanup.freeOrdered(), { isInterruptible: true });
  deleteEndedDaily(scheduler, [...(sales === undefined ? [] : [sales]), deletions, cleanup], log);

  const info: ProxyInfo = {
    version: proxyMessagesVersion,
    chainId: network.chainId.toString(),
    sharingMarket: network.sharingMarket,
    signingKey: toHex(keys.signing.publicKey),
    messageKey: toHex(keys.message.publicKey),
    ciphertextBytesMax: limits.ciphertextBytesMax,
    uploadChunkBytesMax,
  };
  app.get('/v1/info', async () => info);
  app.get('/v2/info', async () => ({
    version: tradeMessagesVersion,
    chainId: network.chainId.toString(),
    account: keys.account.address,
    signingKey: toHex(keys.signing.publicKey),
    messageKey: toHex(keys.message.publicKey),
  }));
  app.get('/v2/network', async () => ({ version: tradeMessagesVersion, file: config.networkFile?.() ?? null }));
  app.get('/v2/limits', async (request): Promise<Partial<NodeLimits>> => {
    const { pseudonym } = await authenticateParty(request);
    const usedBytes = usage.bytesOf(pseudonym);
    const ownLimits: Partial<NodeLimits> = {
      version: tradeMessagesVersion,
      quotaBytes: limits.ownerBytesMax,
      usedBytes,
      freeBytes: Math.max(
        0,
        Math.min(limits.ownerBytesMax - usedBytes, usage.room(), usage.roomOf(pseudonym), disk.reportedRoomOf(pseudonym)),
      ),
      datasetOverheadBytes: 2 * limits.overheadBytes,
    };
    return Object.assign(ownLimits, ...extensions.map((extension) => extension.limitsOf(node, pseudonym)));
  });
  addProxyReadiness(app, { ...basics, world: config.world });
  uploads.addRoutes(app);
  headers.addRoutes(app);
  addCatalogueRoutes(app, node);
  for (const extension of extensions) extension.attach(app, node);
  if (config.copying !== undefined) {
    const authenticateMember = authenticated({ roles: 0, expiredAllowed: true });
    const readers = peerAuthentication(authentication, config.copying, authenticateMember);
    addNameRoutes(app, { database, followed: config.copying.followed, authenticateMember, ...readers });
  }
  addInventoryRoute(app, node, random);
  if (config.artifactsFolder !== undefined) addArtifactRoutes(app, config.artifactsFolder, config.home, log);
  const quotaUse = quotaWatch({ limits, read: async () => (await config.quotas?.()) ?? {}, storage: () => uploads.storage(), log });
  await quotaUse();
  scheduler.repeat('quotas-not-applied', quotaPollMs, async () => void (await quotaUse()));
  return {
    storage: async () => ({ ...(await quotaUse()), headers: headers.count }),
    localFileBytes: () => (bucket === null ? usage.totals().bytes : 0),
    copies: async () => copies?.status,
  };
}
