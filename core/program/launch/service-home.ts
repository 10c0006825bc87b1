/**
 * Starts a service from its home folder: a validator, an authority (the key service, or PKG) or a storage node (proxy).
 * In that folder, `service.json` specifies the kind of service and the listen address.
 * `network.json` describes the network, but a validator has `genesis.json` instead. The service's keys are stored in encrypted documents.
 */

import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { fromHex } from '../../base/bytes.ts';
import type { Verify } from '../../consensus/signing.ts';
import { createMclEngine } from '../../crypto/mcl-engine.ts';
import { decodePublicParameters } from '../../crypto/scheme-encodings.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { startKeeper } from '../../network/authority/keeper/keeper-client.ts';
import type { Keeper } from '../../network/authority/keeper/share-keeper.ts';
import { isNode } from '../../network/company/node-folder.ts';
import type { ChainGate } from '../../network/validator/chain-gate.ts';
import { sharedLedgerFolders } from '../../network/validator/ledger-sharing.ts';
import type { ProposedBlocks } from '../../network/validator/ports/proposed-blocks.ts';
import type { OrderingEvent, OrderingStatus } from '../../network/validator/ports/rbft-ordering.ts';
import { seedsDocument } from '../../network/validator/seeds.ts';
import type { ValidatorConfig } from '../../network/validator/validator.ts';
import { copyKeyFiles } from '../../platform/ceremony/key-copies.ts';
import { ChainAccess } from '../../platform/chain/connection/chain-access.ts';
import { providerOf } from '../../platform/chain/connection/connect.ts';
import { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { indexedMarkets } from '../../platform/chain/index/indexed-trade.ts';
import { createAuthoritiesReader } from '../../platform/chain/readers/ethers-authorities.ts';
import { EthersTransactionSender } from '../../platform/chain/transactions/ethers-transaction-sender.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import { HomeStore } from '../../platform/home/home-store.ts';
import { freshnessOf, serviceChainReader } from '../../platform/hosting/service-chain.ts';
import {
  type ListenSettings,
  readServiceDescription,
  type ServiceDescription,
  type ServiceName,
} from '../../platform/hosting/service-description.ts';
import { addLocalRoute } from '../../platform/http/connection/local-routes.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import { addressFor, type ListenAddress, type RunningService, type ServiceLog } from '../../platform/http/server/http-service.ts';
import { readGenesisFile } from '../../platform/ledger/genesis-file.ts';
import { artifactsOf } from '../../platform/network-file/folders.ts';
import { FOLLOW_MS, FollowedNetwork } from '../../platform/network-file/followed-network.ts';
import { trustIn } from '../../platform/network-file/home-trust.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import { servedCertificate } from '../../platform/network-file/served-certificate.ts';
import { verificationOf } from '../../platform/network-file/verification-view.ts';
import type { BlockedTask } from '../../platform/operations/blocked-task.ts';
import type { VerificationView } from '../../platform/operations/network.ts';
import { withJudges } from '../../platform/rules/authorities/judges.ts';
import type { CopyStatus } from '../../platform/rules/messages/copies.ts';
import { ServiceScheduler, type ServiceWorld, systemWorld } from '../../platform/scheduler/service-scheduler.ts';
import { superviseService } from '../../platform/scheduler/supervised-service.ts';
import { keepLimitsFixed } from '../../platform/system/link.ts';
import { systemRandom } from '../../platform/system/system-random.ts';
import type { ProxyStorage } from '../../trade/storage-node/proxy.ts';
import { openProxyKeys } from '../../trade/storage-node/state.ts';

export interface Running {
  readonly name: ServiceName;
  readonly url: string;
  /** Proxies only. */
  readonly storage?: () => Promise<ProxyStorage>;
  readonly localFileBytes?: () => Promise<number | undefined>;
  readonly copies?: () => Promise<CopyStatus | undefined>;
  /** Proxies, and authorities that have joined a network. */
  readonly verification?: () => Promise<VerificationView | undefined>;
  /** Validators only. */
  readonly status?: () => OrderingStatus;
  /** Validators only. Writes a snapshot of the ledger to a new folder. */
  readonly copyLedger?: (folder: string) => Promise<void>;
  blockedTasks(): BlockedTask[];
  stop(): Promise<void>;
}
type Started = Omit<Running, 'blockedTasks'>;

interface ServiceContext {
  readonly store: HomeStore;
  readonly log: ServiceLog;
  readonly world: ServiceWorld;
}

/**
 * Starts the service in `home`, which the passphrase or key in `lock` opens.
 * If an error later ends the running service, `onFailure` is called with that error. `colocated` lists all homes that this process runs.
 * Validators among them may share a ledger, their copy of the chain.
 */
export async function startService(
  home: string,
  lock: DocumentLock,
  log: ServiceLog,
  onFailure: (error: unknown) => void = () => undefined,
  colocated: readonly string[] = [],
): Promise<Running> {
  const { service } = await readServiceDescription(home); // fail before the passphrase is checked
  if (service === 'validator') await refuseInClosedNode(home);
  return startOpened(await HomeStore.open(home, lock), log, onFailure, systemWorld, colocated);
}

/**
 * In a closed network, outsiders must not read the chain. A validator gets that access check (`ChainGate`) only from `node up`, which
 * starts all of a company's services together as a node. So this function refuses to start such a node's validator on its own.
 */
async function refuseInClosedNode(home: string): Promise<void> {
  const parent = dirname(realpathSync(home));
  const node = basename(parent) === 'validators' ? dirname(parent) : parent;
  if (!isNode(node) || !existsSync(join(node, 'network.json')) || !(await networkIn(node)).network.closed) return;
  throw new AppError('VALIDATOR_OF_NODE', {
    what: 'This validator cannot run without the rest of its node. Only members may read this closed network, but a validator that runs alone would show the chain to anybody.',
    consequence: 'Nothing was started and nothing was changed.',
    remedy: 'Start the whole node with `vouchsafe node up`.',
  });
}

/**
 * Starts a service from a home that is already open. This avoids unlocking the home again, which is slow.
 * The home is closed when the service stops.
 */
export async function startOpened(
  store: HomeStore,
  log: ServiceLog,
  onFailure: (error: unknown) => void = () => undefined,
  parentWorld = systemWorld,
  colocated: readonly string[] = [],
  gate?: ChainGate,
): Promise<Running> {
  keepLimitsFixed();
  const scheduler = new ServiceScheduler(log, parentWorld, basename(store.folder)).start();
  const { world } = scheduler;
  try {
    const description = await readServiceDescription(store.folder);
    routeToLocalPort(store.folder, description.listen, scheduler.signal);
    const running =
      description.service === 'validator'
        ? await startOrderingValidator(description, { store, log, world }, onFailure, { parentWorld, colocated, gate })
        : await startPkgOrProxy(description, { store, log, world });
    // With TLS, the service listens on all interfaces, so report the URL with the host name from its certificate.
    const url = description.listen.tls === undefined ? running.url : addressFor(description.listen);
    return { ...running, url, blockedTasks: () => scheduler.blockedTasks(), stop: () => scheduler.close().then(running.stop) };
  } catch (error) {
    await scheduler.close();
    await store.close();
    throw error;
  }
}

function routeToLocalPort(home: string, { front }: ListenSettings, stopped: AbortSignal): void {
  if (front?.localPort === undefined) return;
  const origins = front.urls.map((url) => new URL(url).origin);
  const remove = addLocalRoute(home, async (origin) => (origins.includes(origin) ? front.localPort : undefined));
  stopped.addEventListener('abort', remove);
}

/** All validators in this process use the same signature cache. */
let verify: Verify | undefined;
/** All validators in this process use the same cache of decoded blocks. */
let blocks: ProposedBlocks | undefined;

async function startOrderingValidator(
  { listen, listenForPeers }: Extract<ServiceDescription, { service: 'validator' }>,
  context: ServiceContext,
  onFailure: (error: unknown) => void,
  { parentWorld, colocated, gate }: { parentWorld: ServiceWorld; colocated: readonly string[]; gate: ChainGate | undefined },
): Promise<Started> {
  const { store, log, world } = context;
  const home = store.folder;
  // Import on demand, so a process loads only the code of the services that it runs.
  const { start } = await import('../../network/validator/validator.ts');
  const { startRbftOrdering } = await import('../../network/validator/ports/rbft-ordering.ts');
  const { rememberingVerifier } = await import('../../platform/system/node-ed25519.ts');
  const { openValidatorKeys } = await import('../../network/validator/state.ts');
  const document = await readGenesisFile(join(home, 'genesis.json'));
  const keys = await openValidatorKeys(homeDocuments(store), home);
  const seeds = await homeDocuments(store).load(seedsDocument);
  const { ProposedBlocks } = await import('../../network/validator/ports/proposed-blocks.ts');
  verify ??= rememberingVerifier();
  const shared = verify;
  const config: ValidatorConfig = {
    folder: resolve(home, 'ledger'),
    sharedFolders: sharedLedgerFolders(home, colocated),
    replacesDamaged: true,
    world: parentWorld, // a shared ledger can outlive this validator
    onEvent: log,
    genesis: document,
    clock: world.clock,
    verify: shared,
    ...(await listenAddress(listen, context)),
    log: (line) => log({ event: 'validator', data: { line } }),
    onFailure,
    gate,
    knownAccounts: () => gate?.knownAccounts,
    order: (ledger, surroundings) => {
      blocks ??= new ProposedBlocks(surroundings.keccak256);
      return startRbftOrdering({
        ...surroundings,
        ledger,
        folder: home,
        keys,
        validators: document.validators,
        seeds,
        listen: listenForPeers,
        gate,
        blocks,
        verify: shared,
        onEvent: (event) => log({ event: event.kind, data: logFieldsOf(event) }),
      });
    },
  };
  const validator = await start(config);
  return {
    name: 'validator',
    status: () => validator.status() as OrderingStatus,
    url: validator.rpcUrl,
    copyLedger: (folder) => validator.copyLedger(folder),
    stop: () => validator.stop().finally(() => store.close()),
  };
}

async function listenAddress(settings: ListenSettings, { store, log, world }: ServiceContext): Promise<ListenAddress> {
  const { host, port, publicHosts, front } = settings;
  const tls = settings.tls === 'sealed' ? await servedCertificate(store, log, world) : settings.tls;
  return { host, port, front, ...(publicHosts && { publicHosts }), ...(tls && { tls }) };
}

/** Returns the log fields of an event. Proofs of misbehaviour are left out, because the chain records them. */
function logFieldsOf(event: OrderingEvent): Record<string, string | number> {
  if (event.kind !== 'misbehaviour') return { ...event };
  return { kind: event.evidence.kind, accused: event.accused, epoch: event.epoch };
}

type PkgOrProxy =
  (Extract<ServiceDescription, { service: 'pkg' }> & { readonly keeper: Keeper }) | Extract<ServiceDescription, { service: 'proxy' }>;

/**
 * Starts an authority or a storage node, which can later restart itself.
 * An authority also gets a keeper, the child process that holds its share of the network's secret.
 */
async function startPkgOrProxy(
  description: Exclude<ServiceDescription, { service: 'validator' }>,
  context: ServiceContext,
): Promise<Started> {
  const { store, log, world } = context;
  if (description.service === 'pkg') {
    const endedTransactions = await import('../migrations/ended-transactions.ts');
    // The outbox reports a damaged entry when its step runs.
    await endedTransactions.migrate({ documents: homeDocuments(store), warn: () => undefined });
  }
  const kind = description.service === 'pkg' ? { ...description, keeper: startKeeper(store) } : description;
  const stopKeeper = async () => (kind.service === 'pkg' ? kind.keeper.stop() : undefined);
  const start = async (_: unknown, restart: () => void) =>
    (await startWithoutNetwork(kind, context, restart)) ?? startInNetwork(kind, context, restart);
  const service = await superviseService({ name: basename(store.folder), log, world, start, mustStart: true }).catch(
    async (error: unknown) => {
      await stopKeeper();
      throw error;
    },
  );
  const { name, url, storage } = service.first as Started;
  return {
    name,
    url,
    verification: async () => (await service.afterRestart())?.verification?.(),
    localFileBytes: async () => (await service.afterRestart())?.localFileBytes?.(),
    copies: async () => (await service.afterRestart())?.copies?.(),
    ...(storage && { storage: async () => ((await service.afterRestart())?.storage ?? storage)() }),
    stop: () =>
      service
        .stop()
        .finally(stopKeeper)
        .finally(() => store.close()),
  };
}

/** Starts an authority that has not joined a network. Returns null for any other service. */
async function startWithoutNetwork(description: PkgOrProxy, context: ServiceContext, restart: () => void): Promise<Started | null> {
  const { store, log, world } = context;
  const home = store.folder;
  if (description.service !== 'pkg' || description.card === undefined || existsSync(join(home, 'network.json'))) return null;
  const { startNewcomer } = await import('../../network/authority/newcomer.ts');
  const ports = { documents: homeDocuments(store), engine: await createMclEngine(), clock: world.clock, random: systemRandom, log };
  // If `front` is set, the authority is part of a node, and would read the chain through that node's validator.
  // Do not use that validator yet, because it has no chain until the founding or invitation is approved.
  const rpcUrl = description.listen.front === undefined ? description.rpcUrl : undefined;
  const config = { ...description, ...ports, world, home, rpcUrl, listen: await listenAddress(description.listen, context) };
  return { name: 'pkg', ...(await startNewcomer(config, description.card, restart)) };
}

async function proxyAccess(store: HomeStore): Promise<ChainAccess> {
  const { signing } = await openProxyKeys(homeDocuments(store), systemRandom);
  return new ChainAccess(() => [keySigner(signing)]);
}

/**
 * Starts a PKG or proxy that belongs to a network. A network with a single PKG can later divide it among several companies, which replaces
 * the contract `EntityRegistry`. The service then calls `restart`, because its chain readers cannot switch to another registry.
 */
async function startInNetwork(description: PkgOrProxy, context: ServiceContext, restart: () => void): Promise<Started> {
  const { store, log, world } = context;
  const home = store.folder;
  const rpcUrl = description.service === 'pkg' ? description.rpcUrl : undefined;
  // Only a storage node needs access tokens for a closed chain. An authority reads from its own validator, which asks for none.
  const access = description.service === 'proxy' ? await proxyAccess(store) : undefined;
  const followed = new FollowedNetwork(home, await networkIn(home), { rpcUrl, access });
  const { network } = followed;
  const { chainId, confirmations } = network.chain;
  const provider = providerOf(network, { rpcUrl, access, trust: trustIn(home), log });
  const engine = await createMclEngine();
  const hasMarket = network.markets.length > 0;
  const index = new ChainIndex(provider, followed, home);
  const trade = indexedMarkets(index);
  const common = {
    listen: await listenAddress(description.listen, context),
    networkFile: () => followed.text,
    home,
    documents: homeDocuments(store),
    engine,
    chain: serviceChainReader(index),
    freshness: provider.follower === null ? undefined : freshnessOf(provider.follower),
    network: { chainId: BigInt(chainId), ...network.contracts },
    clock: world.clock,
    world,
    random: systemRandom,
    log,
  };
  const scheduler = new ServiceScheduler(log, world).start();
  const shutDown = async (running: RunningService): Promise<void> => {
    await scheduler.close();
    index.close(); // first, because the service would wait for an index that is being built
    await running.stop();
    provider.destroy();
  };
  const verification = () => verificationOf(provider);
  const abandon = (error: unknown): never => {
    void scheduler.close();
    index.close();
    provider.destroy();
    throw error;
  };
  followed.onRenewed.push(() => {
    provider.adopt(followed.network);
    if (followed.network.agreement !== network.agreement || followed.network.chain.confirmations !== confirmations) return restart();
    if (followed.network.contracts.entityRegistry !== network.contracts.entityRegistry) restart();
  });
  if (description.service === 'pkg') {
    const { startPkg } = await import('../../network/authority/pkg/pkg.ts');
    const { judgePolicy } = await import('../policies/judge.ts');
    const sender = new EthersTransactionSender(provider, network.contracts, confirmations);
    const pkg = await startPkg({
      ...common,
      followed,
      provider,
      trade,
      sender,
      index,
      authorities: network.authorities ? createAuthoritiesReader(provider, network.authorities.contract, confirmations) : null,
      operatorKey: description.operatorKey,
      card: description.card,
      keeper: description.keeper,
      judgePolicy,
      rpcUrl,
    }).catch(abandon);
    followed.start('pkg', log, scheduler);
    return { name: 'pkg', url: pkg.url, verification, stop: () => shutDown(pkg) };
  }
  const { startProxy } = await import('../storage-node/start.ts');
  const artifactsFolder = artifactsOf(home, description.artifactsFolder);
  const missing = Object.entries(network.circuits)
    .filter(([, files]) =>
      [files.witnessCalculator, files.provingKey].some(({ sha256 }) => !existsSync(join(artifactsFolder, sha256.slice(2)))),
    )
    .map(([circuit]) => circuit);
  if (missing.length > 0) log({ event: 'proving-keys-missing', data: { folder: artifactsFolder, circuits: missing.join(', ') } });
  const proxy = await startProxy({
    ...common,
    chain: withJudges(common.chain, followed),
    index,
    artifactsFolder,
    quotas: () => readServiceDescription(home).then((read) => (read.service === 'proxy' && read.quotas) || {}),
    ...(hasMarket && { sales: { trade, index }, copying: { followed } }),
    parameters: decodePublicParameters(engine, fromHex(network.pkg.parameters)),
  }).catch(abandon);
  followed.start('proxy', log, scheduler);
  scheduler.repeat('proving-keys-not-copied', FOLLOW_MS, (signal) => copyKeyFiles(artifactsFolder, followed.network, signal));
  return {
    name: 'proxy',
    url: proxy.url,
    verification,
    storage: () => proxy.storage(),
    localFileBytes: async () => proxy.localFileBytes(),
    copies: () => proxy.copies(),
    stop: () => shutDown(proxy),
  };
}
