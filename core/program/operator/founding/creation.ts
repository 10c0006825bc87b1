/**
 * Creates a network: its keys, public parameters, blockchain, contracts and proving keys.
 * Each validator, each storage node (proxy) and the key service (PKG, or authority) gets a *home*, an encrypted folder for its keys and
 * data. The network's coins start in the *treasury*, the operator's account.
 * Invariant: the signed network file, which describes the network to its members, is written last.
 * Until then, an interrupted creation resumes with the same keys.
 */

import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { bareHost, isDialable, urlHost } from '../../../base/hosts.ts';
import { networkNameMax } from '../../../base/limits.ts';
import { storageQuorum } from '../../../base/quorums.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { groupMembersMax, groupMembersMin, groupsMax, groupsMin } from '../../../consensus/limits.ts';
import { addressOfPrivateKey } from '../../../crypto/key-derivation.ts';
import { requestKeyFrom } from '../../../crypto/request-key.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { chainIdMax, type GenesisDocument, genesisHash } from '../../../ledger/genesis.ts';
import { addressOf } from '../../../network/authority/home.ts';
import { openOperatorKeys } from '../../../network/company/operator-keys.ts';
import { finalHeight, type NetworkSite, networkCircuits, publishCircuit } from '../../../network/founding/deployment.ts';
import { randomChainId, TREASURY_WEI } from '../../../network/founding/new-chain.ts';
import { planInvalid } from '../../../network/rules/founding-file.ts';
import { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { waitUntilIncluded } from '../../../platform/chain/transactions/ethers-transaction-sender.ts';
import { homeDocuments } from '../../../platform/home/home-documents.ts';
import { HomeStore, shareHomeKey } from '../../../platform/home/home-store.ts';
import { type ListenSettings, readServiceDescription, writeServiceDescription } from '../../../platform/hosting/service-description.ts';
import type { CertificateFiles } from '../../../platform/http/certificates/service-certificate.ts';
import { addressFor } from '../../../platform/http/server/http-service.ts';
import { requireReachable } from '../../../platform/http/server/reachability.ts';
import { readGenesisFile } from '../../../platform/ledger/genesis-file.ts';
import { certifyServices } from '../../../platform/network-file/certificates.ts';
import { type NetworkShape, networkFolders } from '../../../platform/network-file/folders.ts';
import { makeMissingCircuits } from '../../../platform/proving/circuit-artifacts.ts';
import { type Confirmations, type Network, readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { firstProxies } from '../../../platform/rules/network/network-proxies.ts';
import { QUALITY_CIRCUIT } from '../../../platform/rules/network/quality-keys.ts';
import { systemWorld } from '../../../platform/scheduler/service-scheduler.ts';
import { writeFileAtomically, writing } from '../../../platform/system/atomic-file.ts';
import { freePorts, requireFreePorts } from '../../../platform/system/free-ports.ts';
import { ALL_ADDRESSES } from '../../../platform/system/ip-addresses.ts';
import { poll, retry } from '../../../platform/system/polling.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';
import { textFile } from '../../../platform/system/text-file.ts';
import { marketCircuits } from '../../../proofs/conditions/statements.ts';
import { listedProxyKeys } from '../../../trade/storage-node/state.ts';
import { type Running, startOpened } from '../../launch/service-home.ts';
import { deployAlone, type Founding, foundTogether, gatherFounders } from './founding.ts';
import { makeValidatorHomes } from './validator-homes.ts';

/** The amount that the treasury receives on a development chain such as anvil. The coins come from that chain's unlocked account. */
const EXTERNAL_FUNDING_WEI = 10n ** 21n;

const PORT_MAX = 65_535;
const FINAL_POLL_MS = 2000;

interface ValidatorPorts {
  readonly rpc: number;
  readonly peers: number;
}

export interface NetworkPlan {
  readonly home: string;
  /** The passphrase or key that protects all new homes. */
  readonly lock: DocumentLock;
  readonly name: string;
  /** The JSON-RPC address of an existing chain. If this field is absent, the network gets a chain of its own. */
  readonly externalChain?: { readonly rpcUrl: string; readonly confirmations: Confirmations };
  readonly chainId: number;
  /** The number of validators in each group. The minimum is four groups of three. Ignored on an external chain. */
  readonly groups: readonly number[];
  readonly proxies: number;
  readonly threshold: number;
  /**
   * The host name or IP address at which other machines reach the services.
   * If `reach` is absent, the services accept connections only from this machine.
   * If `tls` is absent, the network creates its own certificate authority.
   */
  readonly reach?: { readonly host: string; readonly tls?: CertificateFiles };
  /**
   * The PKG, the proxies and the validators get consecutive ports, starting at this one. Each validator needs two ports.
   * Pass 0 to use any free ports.
   */
  readonly firstPort: number;
  /**
   * Set if all validators will run in one process. They are then listed at this one peer address, listen on loopback, and share two copies
   * of the chain (ledgers). `otherPorts` are reserved, so no service gets one of them.
   */
  readonly sharedPeers?: { readonly host: string; readonly port: number; readonly otherPorts: readonly number[] };
  /** Set if other companies are co-founders of the network. */
  readonly founding?: Founding;
  /** Adds a key for proofs of quality tests. Ignored if there are co-founders, because the founding that they approve has no such key. */
  readonly withQualityKey?: boolean;
  /** Called with a description of each part that is created. */
  readonly onStep?: (step: Sentence) => void;
  /** Reports the progress of building any missing proving keys. Building takes minutes, and happens only in a source checkout. */
  readonly onProvingKeys?: (text: string, fraction: number) => void;
  /** Cancels the wait for the proving keys or for the founders' approvals. */
  readonly signal?: AbortSignal;
  /** Called when a stage begins or makes progress. */
  readonly onStage?: (stage: CreationStage, fraction: number) => void;
}

/** The stages of creating a network, from first to last. */
type CreationStage = 'keys' | 'circuits' | 'chain' | 'contracts' | 'file';

/** The approximate overall progress at the start of each stage. */
const stageBegins: Readonly<Record<CreationStage, number>> = { keys: 0, circuits: 0.1, chain: 0.4, contracts: 0.5, file: 0.95 };

/** Returns the id of the chain in `home`. A new chain gets a random id, to avoid collisions with other networks. */
export async function ownChainId(home: string): Promise<number> {
  return (await storedGenesis(home))?.chainId ?? randomChainId(systemRandom);
}

/** Returns the number of proxies and the validator group sizes of the network that was created in `home`. */
export async function networkShape(home: string): Promise<NetworkShape> {
  const { network } = readNetworkFile(await textFile(join(home, 'network.json'), say`the file of the network`));
  const genesis = await storedGenesis(home);
  return { proxies: firstProxies(network).proxies.length, groups: genesis?.validators.map(({ length }) => length) ?? [] };
}

export async function storedGenesis(home: string): Promise<GenesisDocument | null> {
  const path = join(home, 'genesis.json');
  return existsSync(path) ? readGenesisFile(path) : null;
}

type Folders = ReturnType<typeof networkFolders>;

/** Creates the network and returns its file. @throws AppError `NETWORK_EXISTS`, `NETWORK_PLAN_INVALID`, `CHAIN_*`, `CHANGE_*` */
export async function createNetwork(plan: NetworkPlan): Promise<Network> {
  checkPlan(plan);
  const folders = networkFolders(plan.home, { proxies: plan.proxies, groups: plan.externalChain ? [] : plan.groups });
  if (existsSync(folders.networkFile))
    throw new AppError('NETWORK_EXISTS', {
      what: say`There is a network in ${plan.home} already.`,
      consequence: 'It was not changed.',
      remedy: 'Start it, or choose another folder for a new network.',
    });
  if (plan.founding === undefined && (await addressOf(plan.home)) !== null)
    throw planInvalid(
      say`${plan.home} already contains a company's authority service, so the folder can only be used for a network of several companies. To create one, add at least one other company as a founder.`,
    );
  const restored = await restoreNetworkFile(plan, folders);
  if (restored !== null) return restored;
  const ports = await checkedPorts(plan);
  enterStage(plan, 'keys');
  const founders = plan.founding && (await gatherFounders(plan, plan.founding, ports.pkg));
  await writing(plan.home, () => mkdir(plan.home, { recursive: true, mode: 0o700 }));

  const stores: HomeStore[] = [];
  /** Each home is opened only once, because hashing the passphrase is slow. */
  const open = async (folder: string, sibling?: HomeStore): Promise<HomeStore> => {
    if (sibling !== undefined) await shareHomeKey(sibling.folder, folder);
    const store = await (sibling === undefined
      ? HomeStore.openOrCreate(folder, plan.lock)
      : HomeStore.openWithKey({ folder, key: sibling.accessForChild().key.slice() }));
    stores.push(store);
    return store;
  };
  try {
    const site = await prepareSite(plan, folders, ports, open);
    const colocated = plan.sharedPeers ? site.validators.map(({ folder }) => folder) : [];
    const file = await withServices([...site.validators, ...(founders ? [site.pkg] : [])], { ...site, colocated }, async () => {
      if (plan.externalChain?.confirmations === 'finalized') await requireFinalizedTag(site.provider);
      if (plan.externalChain) await fundFromUnlockedAccount(site.provider, addressOfPrivateKey(fromHex(site.keys.treasuryKey)));
      enterStage(plan, 'contracts');
      if (founders) return foundTogether(site, founders, plan);
      const deployed = await deployAlone(site, addressFor(listenSettingsAt(plan, ports.pkg)));
      if (site.network.chain.confirmations !== 0) await waitUntilFinal(site, plan);
      return deployed;
    });
    enterStage(plan, 'file');
    await writeServiceSettings(plan, site, file);
    await writeFileAtomically(folders.networkFile, utf8(file));
    plan.onStep?.(say`signed network file`);
    return readNetworkFile(file).network;
  } finally {
    for (const store of stores) await store.close();
  }
}

const requireFinalizedTag = withChainErrors(async (provider: ChainProvider) => {
  if ((await provider.finalizedNumber()) > 0) return;
  throw new AppError('NETWORK_PLAN_INVALID', {
    what: 'This chain reports no finalized block, so Vouchsafe cannot tell when a payment is safe.',
    consequence: 'Nothing was deployed; the keys that were made are kept.',
    remedy: 'Add `--confirmations` with the number of later blocks after which this chain never drops a block.',
  });
});

/** Services and members read only final blocks, so they cannot start before the contracts are in one. */
async function waitUntilFinal(site: NetworkSite, { signal, onStep }: NetworkPlan): Promise<void> {
  const deployedAt = await withChainErrors(() => site.provider.getBlockNumber())();
  onStep?.(say`all contracts; waiting until block ${deployedAt} is final`);
  const isFinal = async () => (await finalHeight(site)) >= deployedAt || undefined;
  const attempt = () => retry(isFinal, (error) => isAppError(error, 'CHAIN_UNREACHABLE'), { everyMs: FINAL_POLL_MS, signal });
  await poll(attempt, { everyMs: FINAL_POLL_MS, signal, awaited: 'the block with the contracts to become final' });
}

function enterStage({ onStage }: NetworkPlan, stage: CreationStage): void {
  onStage?.(stage, stageBegins[stage]);
}

/**
 * Restores a lost network file from the PKG's copy. Returns null if the creation of the network was never completed.
 * If the file were not restored, `createNetwork` would deploy new contracts, and members would lose access to their data and money.
 */
async function restoreNetworkFile({ founding }: NetworkPlan, folders: Folders): Promise<Network | null> {
  const hasCopy = (folder: string) => existsSync(join(folder, 'network.json'));
  // With several founders, the PKG gets its copy of the network file before the proxies do.
  // So in that case, the network is complete only if every proxy has a copy too.
  if (!hasCopy(folders.pkg) || (founding && !folders.proxies.every(hasCopy))) return null;
  const text = await textFile(join(folders.pkg, 'network.json'), say`the file of the network`);
  const { network } = readNetworkFile(text);
  await writeFileAtomically(folders.networkFile, utf8(text));
  return network;
}

/** Creates everything that needs no running chain: homes, keys, proving keys, the genesis document and certificates. */
async function prepareSite(
  plan: NetworkPlan,
  folders: Folders,
  ports: Ports,
  open: (folder: string, sibling?: HomeStore) => Promise<HomeStore>,
): Promise<NetworkSite> {
  const { onStep = () => undefined, onProvingKeys = () => undefined, name, chainId, threshold } = plan;
  const operator = await open(folders.operator);
  const keys = await openOperatorKeys(operator);
  const pkg = await open(folders.pkg);
  // Opening a home needs much memory, so homes must not be opened in parallel.
  const proxyHomes = await mapConcurrently(folders.proxies, 1, (folder) => open(folder));
  const proxies = await mapConcurrently(proxyHomes.entries(), 1, async ([position, home]) => {
    const listed = await listedProxyKeys(homeDocuments(home));
    return { index: position + 1, url: addressFor(listenSettingsAt(plan, ports.proxies[position] as number)), ...listed };
  });
  onStep(say`keys and public parameters`);

  const withQualityKey = plan.withQualityKey === true && plan.founding === undefined;
  await makeMissingCircuits(withQualityKey ? [...marketCircuits, QUALITY_CIRCUIT] : marketCircuits, onProvingKeys, plan.signal);
  enterStage(plan, 'circuits');
  const circuits = await networkCircuits(folders.artifacts, onStep);
  const qualityCircuit = withQualityKey ? await publishCircuit(QUALITY_CIRCUIT, folders.artifacts) : undefined;
  enterStage(plan, 'chain');
  // With `sharedPeers`, all validators run in one process.
  // Their homes then share one encryption key, so that the process needs the slow passphrase hash only once when it starts.
  let first: HomeStore | undefined;
  const openValidator = async (folder: string) => {
    const store = await open(folder, plan.sharedPeers && first);
    first ??= store;
    return store;
  };
  const groups = await mapConcurrently(folders.validators, 1, (group) => mapConcurrently(group, 1, openValidator));
  const nodes = await prepareChain(plan, groups, ports.validators, addressOfPrivateKey(fromHex(keys.treasuryKey)));
  const chain = { chainId, ...nodes, confirmations: plan.externalChain?.confirmations ?? 0 };
  const validators = groups.flat();
  // With several founders, the PKG needs no new certificate. The list of authorities already pins the PKG's existing certificate.
  const services = [...(plan.founding ? [] : [pkg]), ...proxyHomes, ...validators];
  const trusted = plan.reach && !plan.reach.tls ? { authority: await certifyServices(services, certifiedHost(plan)) } : {};

  // For the progress bar, each contract and each verifying key counts as one equal part.
  const parts = 5 + Object.keys(circuits).length + (withQualityKey ? 3 : 0);
  let deployedParts = 0;
  const onDeployed = (step: Sentence): void => {
    onStep(step);
    plan.onStage?.('contracts', stageBegins.contracts + ((stageBegins.file - stageBegins.contracts) * ++deployedParts) / parts);
  };
  const provider = new ChainProvider(chain.rpcUrls, chainId, trusted);
  const network = { name, chain, ...trusted };
  return { network, market: { circuits, threshold, proxies }, qualityCircuit, keys, operator, pkg, validators, provider, onDeployed };
}

/**
 * Writes the files that the PKG and the proxies need to start.
 * Takes the ports from the network file `file` instead of the plan, because an earlier, interrupted run may have chosen other ports.
 */
async function writeServiceSettings(plan: NetworkPlan, { keys }: NetworkSite, file: string): Promise<void> {
  const { network } = readNetworkFile(file);
  const { proxies } = firstProxies(network);
  const folders = networkFolders(plan.home, { proxies: proxies.length, groups: [] });
  const listenAt = (url: string) => listenSettingsAt(plan, Number(new URL(url).port) || (plan.reach ? 443 : 80));
  for (const [position, { url }] of proxies.entries()) {
    const folder = folders.proxies[position] as string;
    await writeServiceDescription(folder, { version: 1, service: 'proxy', listen: listenAt(url), artifactsFolder: '../artifacts' });
    await writeFileAtomically(join(folder, 'network.json'), utf8(file));
  }
  if (plan.founding) return;
  // The PKG gets its files after the proxies. Once the PKG has the network file, `restoreNetworkFile` treats the network as complete.
  const operatorKey = toHex(requestKeyFrom(fromHex(keys.decisionKey)).publicKey);
  await writeServiceDescription(folders.pkg, { version: 1, service: 'pkg', listen: listenAt(network.pkg.url), operatorKey });
  await writeFileAtomically(join(folders.pkg, 'network.json'), utf8(file));
}

/**
 * Refuses a plan that differs from the existing genesis document.
 * The plan must not replace the existing chain, because that chain may belong to a live network whose network file was lost.
 */
function requireSameGenesis(plan: NetworkPlan, existingGenesis: GenesisDocument | null, ports: readonly ValidatorPorts[]): void {
  if (existingGenesis === null) return;
  const taken = existingGenesis.validators.flat().map(({ port }) => port);
  const groups = existingGenesis.validators.map(({ length }) => length).join(', ');
  const host = existingGenesis.validators[0]?.[0]?.host;
  const isSame =
    plan.externalChain === undefined &&
    host === peerHostOf(plan) &&
    existingGenesis.chainId === plan.chainId &&
    groups === plan.groups.join(', ') &&
    (plan.firstPort === 0 || taken.every((port, position) => port === ports[position]?.peers));
  if (isSame) return;
  throw new AppError('NETWORK_PLAN_INVALID', {
    what: say`The network in ${plan.home} was partly created with other settings. These settings cannot change: host ${host ?? ''}, chain id ${existingGenesis.chainId}, groups of ${groups} validators, peer ports from ${taken[0] ?? 0}.`,
    consequence: 'Nothing was created.',
    remedy: 'Repeat the command with its original options, or choose another folder.',
  });
}

function checkPlan(plan: NetworkPlan): void {
  if (!(Number.isInteger(plan.proxies) && plan.proxies >= 1 && plan.proxies <= 32))
    throw planInvalid(say`A network must have 1 to 32 storage nodes.`);
  if (!(Number.isInteger(plan.threshold) && plan.threshold >= 1 && plan.threshold <= plan.proxies))
    throw planInvalid(
      say`The threshold must be between 1 and the number of storage nodes. It says how many storage nodes must work together for a delivery.`,
    );
  if (plan.proxies < storageQuorum(plan.threshold))
    throw planInvalid(
      say`If ${plan.threshold} storage nodes must work together for a delivery (the threshold), a network needs at least ${storageQuorum(plan.threshold)} storage nodes.`,
    );
  if (plan.firstPort !== 0 && !(plan.firstPort + countPorts(plan) - 1 <= PORT_MAX))
    throw planInvalid(
      say`The validators, the key service (PKG) and the storage nodes need ${countPorts(plan)} ports, and no port can be above ${PORT_MAX}.`,
    );
  if (!plan.externalChain) {
    const few = plan.groups.length < groupsMin || plan.groups.some((members) => !(members >= groupMembersMin));
    const many = plan.groups.length > groupsMax || plan.groups.some((members) => members > groupMembersMax);
    if (few || many)
      throw planInvalid(
        say`A network must have ${groupsMin} to ${groupsMax} groups of ${groupMembersMin} to ${groupMembersMax} validators. A smaller network would tolerate no failure.`,
      );
  }
  if (!plan.externalChain && !(plan.chainId >= 1 && plan.chainId <= chainIdMax))
    throw planInvalid(say`The chain id must be between 1 and ${chainIdMax}.`);
  if (plan.reach !== undefined && !isDialable(plan.reach.host))
    throw planInvalid(say`"${plan.reach.host}" is neither the name of a machine nor an IP address.`);
  if (plan.name === '' || plan.name.length > networkNameMax)
    throw planInvalid(say`The name of a network must have 1 to ${networkNameMax} characters.`);
}

/** The number of proxies whose ports come before the validators' ports. */
const PROXIES_BEFORE_VALIDATORS = 3;

function countPorts({ proxies, groups, externalChain }: NetworkPlan): number {
  return 1 + proxies + (externalChain ? 0 : 2 * groups.reduce((total, members) => total + members, 0));
}

interface Ports {
  readonly pkg: number;
  readonly proxies: readonly number[];
  readonly validators: readonly ValidatorPorts[];
}

async function checkedPorts(plan: NetworkPlan): Promise<Ports> {
  const ports = await choosePorts(plan);
  requireSameGenesis(plan, await storedGenesis(plan.home), ports.validators);
  if (plan.firstPort !== 0) await requireFreePorts(listenSettingsAt(plan, 0).host, plan.firstPort, countPorts(plan));
  if (plan.reach !== undefined) await requireReachable(certifiedHost(plan), ports.pkg, plan.reach.tls);
  return ports;
}

async function choosePorts(plan: NetworkPlan): Promise<Ports> {
  const portCount = countPorts(plan);
  const taken = plan.sharedPeers ? [plan.sharedPeers.port, ...plan.sharedPeers.otherPorts] : [];
  const anyFree = async () => (await freePorts(portCount + taken.length)).filter((port) => !taken.includes(port)).slice(0, portCount);
  const ports = plan.firstPort === 0 ? await anyFree() : Array.from({ length: portCount }, (_, offset) => plan.firstPort + offset);
  const [pkg, ...others] = ports as [number, ...number[]];
  // The ports are assigned in this order: the PKG, the first three proxies, the validators, and any further proxies.
  // That way, a plan with more proxies does not move the first validator's port.
  const before = Math.min(plan.proxies, PROXIES_BEFORE_VALIDATORS);
  const forValidators = others.slice(before, others.length - (plan.proxies - before));
  const half = forValidators.length / 2;
  return {
    pkg,
    proxies: [...others.slice(0, before), ...others.slice(before + forValidators.length)],
    validators: forValidators
      .slice(0, half)
      .map((rpc, position) => ({ rpc, peers: plan.sharedPeers?.port ?? (forValidators[half + position] as number) })),
  };
}

/** Returns the host name or IP address at which clients reach the services. */
function hostOf({ reach }: NetworkPlan): string {
  return bareHost(reach?.host ?? '127.0.0.1');
}

function peerHostOf(plan: NetworkPlan): string {
  return plan.sharedPeers?.host ?? hostOf(plan);
}

/** Returns the host in the normalized form that it has in a URL. Clients compare this form with the name in the certificate. */
function certifiedHost(plan: NetworkPlan): string {
  return new URL(`https://${urlHost(hostOf(plan))}`).hostname;
}

/** Returns a service's listen address and public address. */
function listenSettingsAt({ reach }: NetworkPlan, port: number): ListenSettings {
  if (reach === undefined) return { host: '127.0.0.1', port };
  return { host: ALL_ADDRESSES, port, publicHosts: [new URL(`https://${urlHost(reach.host)}:${port}`).host], tls: reach.tls ?? 'sealed' };
}

/** Creates the validators' homes and then the genesis document. For an external chain, only returns the chain's URL. */
async function prepareChain(
  plan: NetworkPlan,
  validators: readonly (readonly HomeStore[])[],
  ports: readonly ValidatorPorts[],
  treasury: Hex,
): Promise<{ rpcUrls: string[]; genesisHash: Hex | null }> {
  if (plan.externalChain) return { rpcUrls: [plan.externalChain.rpcUrl], genesisHash: null };
  const genesis =
    (await storedGenesis(plan.home)) ??
    (await makeValidatorHomes({
      file: join(plan.home, 'genesis.json'),
      homes: validators,
      places: ports.map(({ rpc, peers }) => ({ rpc: listenSettingsAt(plan, rpc), peers })),
      host: peerHostOf(plan),
      chainId: plan.chainId,
      alloc: { [treasury]: TREASURY_WEI },
      operator: treasury,
    }));
  const descriptions = await Promise.all(validators.flat().map(({ folder }) => readServiceDescription(folder)));
  return { rpcUrls: descriptions.map(({ listen }) => addressFor(listen)), genesisHash: genesisHash(genesis) };
}

/** Starts the services, runs `work`, and stops them again. Validators among the `colocated` homes share their ledgers. */
export async function withServices<Result>(
  services: readonly HomeStore[],
  { provider, colocated }: { readonly provider: ChainProvider; readonly colocated: readonly string[] },
  work: () => Promise<Result>,
): Promise<Result> {
  const running: Running[] = [];
  const failed = Promise.withResolvers<never>();
  try {
    for (const store of services) running.push(await startOpened(store, () => undefined, failed.reject, systemWorld, colocated));
    return await Promise.race([work(), failed.promise]);
  } finally {
    provider.destroy();
    await Promise.all(running.map((service) => service.stop()));
  }
}

/**
 * Funds the treasury from the unlocked account of a development chain (anvil, hardhat).
 * On other chains the treasury must already hold coins.
 */
async function fundFromUnlockedAccount(provider: ChainProvider, treasury: Hex): Promise<void> {
  if ((await provider.getBalance(treasury)) > 0n) return;
  const [unlocked] = (await provider.send('eth_accounts', []).catch(() => [])) as string[];
  if (unlocked !== undefined) {
    const value = `0x${EXTERNAL_FUNDING_WEI.toString(16)}`;
    const hash = (await provider.send('eth_sendTransaction', [{ from: unlocked, to: treasury, value }])) as string;
    await waitUntilIncluded(provider, hash);
    return;
  }
  throw new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`The treasury ${treasury} has no coins on this chain to deploy contracts with.`,
      consequence: 'Nothing was deployed; the keys that were made are kept.',
      remedy: say`Send coins to ${treasury} and run the same command again.`,
    },
    { data: { treasury } },
  );
}
