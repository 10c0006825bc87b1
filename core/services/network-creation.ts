/**
 * Creates a network: keys, public parameters, chain, contracts, proving keys and the homes of its services.
 * Invariant: the signed network file is written last. Until then, an interrupted creation resumes with the same keys.
 */

import { existsSync } from 'node:fs';
import { copyFile, link, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { deployContracts } from '../adapters/chain/contract-deployment.ts';
import { ChainProvider } from '../adapters/chain/ethers-provider.ts';
import { sendAndWait, waitUntilIncluded } from '../adapters/chain/ethers-transaction-sender.ts';
import { homeDocuments } from '../adapters/home/home-documents.ts';
import { HomeStore } from '../adapters/home/home-store.ts';
import { addressFor } from '../adapters/http/http-service.ts';
import { requireReachable } from '../adapters/http/reachability.ts';
import type { CertificateFiles } from '../adapters/http/service-certificate.ts';
import { readGenesisFile } from '../adapters/ledger/genesis-file.ts';
import type { ArtifactFile } from '../adapters/proving/built-artifacts.ts';
import { circuitArtifacts, makeMissingCircuits } from '../adapters/proving/circuit-artifacts.ts';
import { partialSuffix, renameDurably, writeFileAtomically, writing } from '../adapters/system/atomic-file.ts';
import { freePorts, requireFreePorts } from '../adapters/system/free-ports.ts';
import { systemRandom } from '../adapters/system/system-random.ts';
import { textFile } from '../adapters/system/text-file.ts';
import { AppError } from '../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../base/bytes.ts';
import { networkNameMax } from '../base/limits.ts';
import { type Sentence, say } from '../base/sentence.ts';
import { groupMembersMax, groupMembersMin, groupsMax, groupsMin } from '../consensus/limits.ts';
import { addressOfPrivateKey } from '../crypto/key-derivation.ts';
import { requestKeyFrom } from '../crypto/request-key.ts';
import type { DocumentLock } from '../crypto/sealed-document.ts';
import { chainIdMax, type GenesisDocument, genesisHash } from '../ledger/genesis.ts';
import { marketCircuits } from '../proofs/conditions/statements.ts';
import type { VerifyingKey } from '../proofs/verifying-key.ts';
import type { Documents } from '../sharing/documents.ts';
import {
  type AuthorityCard,
  type Network,
  type NetworkCircuit,
  type NetworkContent,
  readNetworkFile,
  signNetworkFile,
} from '../sharing/network-file.ts';
import { firstProxies } from '../sharing/network-proxies.ts';
import { type AuthorityKeys, openAuthorityKeys, publicKeysOf } from './authority/keys.ts';
import { type FoundedSecret, foundAlone } from './authority/sole-founding.ts';
import { certifyServices } from './network-certificates.ts';
import { type NetworkShape, networkFolders } from './network-folders.ts';
import { openOperatorKeys } from './network-operator.ts';
import { openProxyKeys, type ProxyKeys } from './proxy-state.ts';
import { type Running, readServiceDescription, type ServicePlace, startOpened, writeServiceDescription } from './service-home.ts';
import { makeValidatorHomes } from './validator-homes.ts';

/** The treasury's genesis balance on our own chain: a billion coins. */
const TREASURY_WEI = 10n ** 27n;
/** Funds for the PKG's account, which pays the fees of verdicts. */
export const JUDGE_WEI = 10n ** 18n;
/** The amount that the treasury takes from a development chain's unlocked account. */
const EXTERNAL_FUNDING_WEI = 10n ** 21n;

const PORT_MAX = 65_535;

/** A validator has one port for clients and one for its peers. */
interface ValidatorPorts {
  readonly rpc: number;
  readonly peers: number;
}

export interface NetworkPlan {
  readonly home: string;
  /** The passphrase or key that protects all new homes. */
  readonly lock: DocumentLock;
  readonly name: string;
  /** An existing chain's JSON-RPC address; without it the network gets a chain of its own. */
  readonly externalChain?: { readonly rpcUrl: string; readonly confirmations: number };
  readonly chainId: number;
  /** The number of validators in each group. The minimum is four groups of three. Ignored on an external chain. */
  readonly groups: readonly number[];
  readonly proxies: number;
  readonly threshold: number;
  /**
   * The public host of the services. If it is absent, they serve only this machine. If `tls` is absent, the network creates its own
   * certificate authority.
   */
  readonly reach?: { readonly host: string; readonly tls?: CertificateFiles };
  /** The first port of the range for the PKG, the proxies and the validators. Each validator needs two ports. Pass 0 to pick free ports. */
  readonly firstPort: number;
  /** Called with a description of each part that is created. */
  readonly onStep?: (step: Sentence) => void;
  /** Reports progress while a source checkout builds missing proving keys, which takes minutes. */
  readonly onProvingKeys?: (text: string, fraction: number) => void;
  /** Cancels the wait for the proving keys. */
  readonly signal?: AbortSignal;
  /** Called when a stage begins or makes progress. */
  readonly onStage?: (stage: CreationStage, fraction: number) => void;
}

/** The stages of a creation, in their order. */
type CreationStage = 'keys' | 'circuits' | 'chain' | 'contracts' | 'file';

/** The approximate overall progress at the start of each stage. */
const stageBegins: Readonly<Record<CreationStage, number>> = { keys: 0, circuits: 0.1, chain: 0.4, contracts: 0.5, file: 0.95 };

/** Returns the id of the chain in `home`. A new chain gets a random id, to avoid collisions with other networks. */
export async function ownChainId(home: string): Promise<number> {
  const genesis = await storedGenesis(home);
  if (genesis !== null) return genesis.chainId;
  const drawn = new DataView(systemRandom.bytes(4).buffer).getUint32(0);
  // Pick from the upper half of the id range, to avoid the small ids of public chains.
  return (chainIdMax + 1) / 2 + (drawn >>> 1);
}

/** Returns the number of proxies and the validator group sizes of the network that was created in `home`. */
export async function networkShape(home: string): Promise<NetworkShape> {
  const { network } = readNetworkFile(await textFile(join(home, 'network.json'), say`the file of the network`));
  const genesis = await storedGenesis(home);
  return { proxies: firstProxies(network).proxies.length, groups: genesis?.validators.map(({ length }) => length) ?? [] };
}

async function storedGenesis(home: string): Promise<GenesisDocument | null> {
  const path = genesisFile(home);
  return existsSync(path) ? readGenesisFile(path) : null;
}

function genesisFile(home: string): string {
  return networkFolders(home, { proxies: 0, groups: [] }).genesis;
}

/** Creates the network and returns its file. @throws AppError `NETWORK_EXISTS`, `NETWORK_PLAN_INVALID`, `CHAIN_*` */
export async function createNetwork(plan: NetworkPlan): Promise<Network> {
  const { onStep = () => undefined, onStage = () => undefined, onProvingKeys = () => undefined, lock } = plan;
  const enter = (stage: CreationStage): void => onStage(stage, stageBegins[stage]);
  checkPlan(plan);
  const groups = plan.externalChain ? [] : plan.groups;
  const folders = networkFolders(plan.home, { proxies: plan.proxies, groups });
  if (existsSync(folders.networkFile))
    throw new AppError('NETWORK_EXISTS', {
      what: say`There is a network in ${plan.home} already.`,
      consequence: 'It was not changed.',
      remedy: 'Start it, or name another folder for a new one.',
    });
  const made = await restoreNetworkFile(folders);
  if (made !== null) return made;
  const ports = await checkedPorts(plan);
  await writing(plan.home, () => mkdir(plan.home, { recursive: true, mode: 0o700 }));

  enter('keys');
  const stores: HomeStore[] = [];
  /** Each home is opened only once, because hashing the passphrase is slow. */
  const open = async (folder: string): Promise<HomeStore> => {
    const store = await HomeStore.openOrCreate(folder, lock);
    stores.push(store);
    return store;
  };
  try {
    const operator = await openOperatorKeys(await open(folders.operator));
    const pkg = homeDocuments(await open(folders.pkg));
    const card = soleCard(plan, ports, await openAuthorityKeys(pkg, systemRandom));
    const proxyKeys: ProxyKeys[] = [];
    for (const folder of folders.proxies) proxyKeys.push(await openProxyKeys(homeDocuments(await open(folder)), systemRandom));
    onStep(say`keys and public parameters`);

    await makeMissingCircuits(marketCircuits, onProvingKeys, plan.signal);
    enter('circuits');
    const circuits = await networkCircuits(folders.artifacts, onStep);
    enter('chain');
    const treasuryKey = fromHex(operator.treasuryKey);
    const validators: HomeStore[][] = [];
    for (const group of folders.validators) {
      const members: HomeStore[] = [];
      for (const folder of group) members.push(await open(folder));
      validators.push(members);
    }
    const chain = await prepareChain(plan, validators, ports.validators, addressOfPrivateKey(treasuryKey));
    const services = stores.filter(({ folder }) => folder !== folders.operator);
    const trusted = plan.reach && !plan.reach.tls ? { authority: await certifyServices(services, certifiedHost(plan)) } : {};
    const provider = new ChainProvider(chain.rpcUrls, plan.chainId, trusted);
    const contracts = await withChain(validators.flat(), provider, async () => {
      if (plan.externalChain) await fundFromUnlockedAccount(provider, addressOfPrivateKey(treasuryKey));
      // For the progress bar, each of the five contracts and each verifying key counts as one equal part.
      const parts = 5 + Object.keys(circuits).length;
      let made = 0;
      const onPart = (step: Sentence): void => {
        onStep(step);
        onStage('contracts', stageBegins.contracts + ((stageBegins.file - stageBegins.contracts) * ++made) / parts);
      };
      enter('contracts');
      return deploy(plan, provider, treasuryKey, { pkg, card, proxyKeys, circuits }, onPart);
    });

    enter('file');
    const content = describeNetwork(plan, { ports, chain, contracts, card, proxyKeys, circuits });
    const file = signNetworkFile({ ...content, ...trusted }, fromHex(operator.networkKey));
    const text = utf8(file);
    const operatorKey = toHex(requestKeyFrom(fromHex(operator.decisionKey)).publicKey);
    await describeServices(plan, folders, ports, operatorKey, text);
    await writeFileAtomically(folders.networkFile, text);
    onStep(say`signed network file`);
    return readNetworkFile(file).network;
  } finally {
    for (const store of stores) await store.close();
  }
}

/**
 * Restores a lost network file from the PKG's copy. Returns null if the network was never completed. Without this step, `createNetwork`
 * would deploy new contracts, and members would lose access to their data and money.
 */
async function restoreNetworkFile(folders: ReturnType<typeof networkFolders>): Promise<Network | null> {
  const copy = join(folders.pkg, 'network.json');
  if (!existsSync(copy)) return null;
  const text = await textFile(copy, say`the file of the network`);
  const { network } = readNetworkFile(text);
  await writeFileAtomically(folders.networkFile, utf8(text));
  return network;
}

async function deploy(
  plan: NetworkPlan,
  provider: ChainProvider,
  deployerKey: Uint8Array,
  { pkg, card, proxyKeys, circuits }: Pick<NetworkParts, 'card' | 'proxyKeys' | 'circuits'> & { readonly pkg: Documents },
  onStep: (step: Sentence) => void,
): Promise<NetworkParts['contracts']> {
  const verifyingKeys = Object.fromEntries(
    Object.entries(circuits).map(([circuit, entry]) => [circuit, entry.verifyingKey as VerifyingKey]),
  );
  await sendAndWait(provider, new Wallet(toHex(deployerKey), provider), { to: card.account, value: JUDGE_WEI }, 0);
  const firstBlock = Math.max(0, (await provider.getBlockNumber()) - (plan.externalChain?.confirmations ?? 0));
  const secret = await foundAlone({ provider, deployerKey, onStep }, pkg);
  const { contract: enrolmentAccount, parametersHash } = secret;
  const deployment = { provider, deployerKey, enrolmentAccount, parametersHash, development: true, verifyingKeys, onStep };
  return {
    firstBlock,
    secret,
    ...(await deployContracts({ ...deployment, proxies: proxyKeys.map(({ account }) => account.address), threshold: plan.threshold })),
  };
}

/** The inputs of the network file. */
interface NetworkParts {
  readonly contracts: Awaited<ReturnType<typeof deployContracts>> & { readonly firstBlock: number; readonly secret: FoundedSecret };
  readonly circuits: Network['circuits'];
  readonly ports: Ports;
  readonly chain: Pick<Network['chain'], 'genesisHash' | 'rpcUrls'>;
  readonly card: AuthorityCard;
  readonly proxyKeys: readonly ProxyKeys[];
}

/** Returns the card of a network's only authority. It has the network's name, without the characters that a card forbids. */
function soleCard(plan: NetworkPlan, ports: Ports, keys: AuthorityKeys): AuthorityCard {
  return { name: plan.name.replaceAll(/[\p{C}\p{Z}]/gu, ' '), url: addressFor(placeAt(plan, ports.pkg)), ...publicKeysOf(keys) };
}

function describeNetwork(plan: NetworkPlan, { ports, chain, contracts, card, proxyKeys, circuits }: NetworkParts): NetworkContent {
  const { contract, parameters, parametersHash } = contracts.secret;
  const common = {
    format: 'vouchsafe-network' as const,
    name: plan.name,
    development: true,
    chain: {
      chainId: plan.chainId,
      genesisHash: chain.genesisHash,
      rpcUrls: chain.rpcUrls,
      confirmations: plan.externalChain?.confirmations ?? 0,
    },
    pkg: { url: card.url, enrolmentAddress: contract, parameters, parametersHash },
    authorities: { contract, members: [card] },
  };
  const { threshold } = plan;
  const proxies = proxyKeys.map(({ signing, message }, position) => ({
    index: position + 1,
    url: addressFor(placeAt(plan, ports.proxies[position] as number)),
    signingKey: toHex(signing.publicKey),
    messageKey: toHex(message.publicKey),
  }));
  const { entityRegistry, dataRecords, groth16Verifier: verifier, tradeMarket: address } = contracts;
  const signing = proxies.map((proxy, position) => ({ ...proxy, account: (proxyKeys[position] as ProxyKeys).account.address }));
  const market = { version: 2 as const, address, verifier, circuits, threshold, proxies: signing };
  return {
    ...common,
    version: 2,
    serial: 1,
    firstBlock: contracts.firstBlock,
    contracts: { entityRegistry, dataRecords, markets: [market] },
  };
}

/** Writes the files that the PKG and the proxies need to start. */
async function describeServices(
  plan: NetworkPlan,
  folders: ReturnType<typeof networkFolders>,
  ports: Ports,
  operatorKey: Hex,
  networkFile: Uint8Array,
): Promise<void> {
  for (const [position, folder] of folders.proxies.entries()) {
    const listen = placeAt(plan, ports.proxies[position] as number);
    await writeServiceDescription(folder, { version: 1, service: 'proxy', listen, artifactsFolder: '../artifacts' });
    await writeFileAtomically(join(folder, 'network.json'), networkFile);
  }
  // The PKG's files are written last, because its copy of the network file marks the network as complete.
  await writeServiceDescription(folders.pkg, { version: 1, service: 'pkg', listen: placeAt(plan, ports.pkg), operatorKey });
  await writeFileAtomically(join(folders.pkg, 'network.json'), networkFile);
}

function refuse(what: Sentence): never {
  throw new AppError('NETWORK_PLAN_INVALID', { what, consequence: 'Nothing was made.', remedy: 'Correct it and try again.' });
}

/**
 * Refuses a plan that differs from the existing genesis document. The chain is never recreated, because it may belong to a live network
 * whose network file was lost.
 */
function requireSameGenesis(plan: NetworkPlan, begun: GenesisDocument | null, ports: readonly ValidatorPorts[]): void {
  if (begun === null) return;
  const taken = begun.validators.flat().map(({ port }) => port);
  const groups = begun.validators.map(({ length }) => length).join(', ');
  const host = begun.validators[0]?.[0]?.host;
  const isSame =
    plan.externalChain === undefined &&
    host === hostOf(plan) &&
    begun.chainId === plan.chainId &&
    groups === plan.groups.join(', ') &&
    (plan.firstPort === 0 || taken.every((port, position) => port === ports[position]?.peers));
  if (isSame) return;
  throw new AppError('NETWORK_PLAN_INVALID', {
    what: say`The network in ${plan.home} was begun with other settings, which cannot change: host ${host ?? ''}, chain id ${begun.chainId}, groups of ${groups} validators, peer ports from ${taken[0] ?? 0}.`,
    consequence: 'Nothing was made.',
    remedy: 'Repeat the command with its original options, or name another folder.',
  });
}

function checkPlan(plan: NetworkPlan): void {
  if (!(Number.isInteger(plan.proxies) && plan.proxies >= 1 && plan.proxies <= 32)) refuse(say`A network must have 1 to 32 storage nodes.`);
  if (!(Number.isInteger(plan.threshold) && plan.threshold >= 1 && plan.threshold <= plan.proxies))
    refuse(say`The threshold must be between 1 and the number of storage nodes.`);
  if (plan.proxies < 2 * plan.threshold - 1)
    refuse(say`With the threshold ${plan.threshold}, a network needs at least ${2 * plan.threshold - 1} storage nodes.`);
  if (plan.firstPort !== 0 && !(plan.firstPort + portsOf(plan) - 1 <= PORT_MAX))
    refuse(say`The validators, the PKG and the storage nodes need ${portsOf(plan)} ports, and no port can be above ${PORT_MAX}.`);
  if (!plan.externalChain) {
    const few = plan.groups.length < groupsMin || plan.groups.some((members) => !(members >= groupMembersMin));
    const many = plan.groups.length > groupsMax || plan.groups.some((members) => members > groupMembersMax);
    if (few || many)
      refuse(
        say`A network must have ${groupsMin} to ${groupsMax} groups of ${groupMembersMin} to ${groupMembersMax} validators. A smaller network would tolerate no failure.`,
      );
  }
  if (!plan.externalChain && !(plan.chainId >= 1 && plan.chainId <= chainIdMax))
    refuse(say`The chain id must be between 1 and ${chainIdMax}.`);
  if (plan.reach !== undefined && !(/^[0-9A-Za-z.-]{1,253}$/.test(plan.reach.host) && URL.canParse(`https://${plan.reach.host}`)))
    refuse(say`"${plan.reach.host}" is neither the name of a machine nor an IPv4 address.`);
  if (plan.name === '' || plan.name.length > networkNameMax)
    refuse(say`The name of a network must have 1 to ${networkNameMax} characters.`);
}

/** Stores the proving keys and witness calculators, named by hash, in the folder that the proxies serve. */
export async function networkCircuits(folder: string, onStep: (step: Sentence) => void): Promise<Record<string, NetworkCircuit>> {
  await writing(folder, () => mkdir(folder, { recursive: true }));
  const circuits: Record<string, NetworkCircuit> = {};
  for (const name of marketCircuits) {
    const { witnessCalculator, provingKey, verifyingKey } = await circuitArtifacts(name);
    circuits[name] = {
      witnessCalculator: await publish(witnessCalculator, folder),
      provingKey: await publish(provingKey, folder),
      verifyingKey,
    };
    onStep(say`keys of ${name}`);
  }
  return circuits;
}

async function publish({ path, sha256, bytes }: ArtifactFile, folder: string): Promise<{ sha256: Hex; bytes: number }> {
  const target = join(folder, sha256.slice(2));
  if (!existsSync(target)) {
    // The keys are large, so try a hard link before copying.
    await link(path, target).catch(async () => {
      const partial = `${target}${partialSuffix}`;
      await writing(target, async () => {
        await copyFile(path, partial);
        await renameDurably(partial, target);
      });
    });
  }
  return { sha256, bytes };
}

/** The number of proxies whose ports come before the validators' ports. */
const PROXIES_BEFORE_VALIDATORS = 3;

/** Returns the number of ports that a network needs. */
function portsOf({ proxies, groups, externalChain }: NetworkPlan): number {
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
  if (plan.firstPort !== 0) await requireFreePorts(placeAt(plan, 0).host, plan.firstPort, portsOf(plan));
  if (plan.reach !== undefined) await requireReachable(certifiedHost(plan), ports.pkg, plan.reach.tls);
  return ports;
}

async function choosePorts(plan: NetworkPlan): Promise<Ports> {
  const wanted = portsOf(plan);
  const ports = plan.firstPort === 0 ? await freePorts(wanted) : Array.from({ length: wanted }, (_, offset) => plan.firstPort + offset);
  const [pkg, ...others] = ports as [number, ...number[]];
  // Additional proxies get the last ports, so that adding them does not move the first validator's port.
  const before = Math.min(plan.proxies, PROXIES_BEFORE_VALIDATORS);
  const forValidators = others.slice(before, others.length - (plan.proxies - before));
  const half = forValidators.length / 2;
  return {
    pkg,
    proxies: [...others.slice(0, before), ...others.slice(before + forValidators.length)],
    validators: forValidators.slice(0, half).map((rpc, position) => ({ rpc, peers: forValidators[half + position] as number })),
  };
}

/** Returns the host name or IP address at which clients reach the services. */
function hostOf({ reach }: NetworkPlan): string {
  return reach?.host ?? '127.0.0.1';
}

/** Returns the host in its normalized URL form, which clients compare with the certificate. */
function certifiedHost(plan: NetworkPlan): string {
  return new URL(`https://${hostOf(plan)}`).hostname;
}

/** Returns a service's listen address and public address. */
function placeAt({ reach }: NetworkPlan, port: number): ServicePlace {
  if (reach === undefined) return { host: '127.0.0.1', port };
  return { host: '0.0.0.0', port, publicHosts: [new URL(`https://${reach.host}:${port}`).host], tls: reach.tls ?? 'sealed' };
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
      file: genesisFile(plan.home),
      homes: validators,
      places: ports.map(({ rpc, peers }) => ({ rpc: placeAt(plan, rpc), peers })),
      host: hostOf(plan),
      chainId: plan.chainId,
      alloc: { [treasury]: TREASURY_WEI },
      operator: treasury,
    }));
  const rpcUrls = await Promise.all(
    validators.flat().map(async ({ folder }) => {
      const { listen } = await readServiceDescription(folder);
      return addressFor(listen);
    }),
  );
  return { rpcUrls, genesisHash: genesisHash(genesis) };
}

/** Runs `work` against the chain. Our own chain is started first and stopped afterwards. */
async function withChain<Result>(validators: readonly HomeStore[], provider: ChainProvider, work: () => Promise<Result>): Promise<Result> {
  const running: Running[] = [];
  const failed = Promise.withResolvers<never>();
  try {
    for (const store of validators) running.push(await startOpened(store, () => undefined, failed.reject));
    return await Promise.race([work(), failed.promise]);
  } finally {
    provider.destroy();
    await Promise.all(running.map((service) => service.stop()));
  }
}

/**
 * Funds the treasury from the unlocked account of a development chain (anvil, hardhat). On other chains the treasury must already hold
 * coins.
 */
async function fundFromUnlockedAccount(provider: ChainProvider, treasury: Hex): Promise<void> {
  if ((await provider.getBalance(treasury)) > 0n) return;
  const accounts = (await provider.send('eth_accounts', []).catch(() => [])) as string[];
  const [unlocked] = accounts;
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
