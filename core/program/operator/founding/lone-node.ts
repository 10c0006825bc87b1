/**
 * Handles `vouchsafe node up --found`, with which one company hosts a network alone (docs/spec/nodes.md).
 * It creates the network in the folder `home`, and converts that folder into a *node*, which runs all services behind a single port.
 * For a new network, it also performs the *hand-over*, which moves control from the operator's keys to the contract `Authorities`.
 * Invariant: the network file (the signed list of services) names the node only after the hand-over.
 * Until then, a repeated call resumes the work.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Wallet } from 'ethers';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { bareHost } from '../../../base/hosts.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { putJson, putText } from '../../../network/company/files.ts';
import { defaultPorts, hostnameOf, LOOPBACK, settingsInvalid } from '../../../network/company/node-endpoint.ts';
import { endpointHome, foundersValidators, isNode, readNode } from '../../../network/company/node-folder.ts';
import { readOperatorKeys } from '../../../network/company/operator-keys.ts';
import { transferControlToAuthorities } from '../../../network/founding/hand-over.ts';
import { checkedName, createNode, initialEndpoint } from '../../../network/node/creation.ts';
import { homeKeys } from '../../../network/node/home-keys.ts';
import { authorityKeysIn } from '../../../network/node/homes.ts';
import { portRefusal } from '../../../network/node/port-check.ts';
import { writeRoleFiles } from '../../../network/node/role-files.ts';
import { presentAuthority } from '../../../network/node/take-over.ts';
import type { OperatorRequest } from '../../../network/operations/operator.ts';
import { nodeStorageMax } from '../../../network/rules/nodes/layout.ts';
import { listedAlone, sharedContentOf } from '../../../network/rules/nodes/plan-effects.ts';
import { groupParity } from '../../../network/validator/ledger-sharing.ts';
import { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { nameEffect } from '../../../platform/chain/contracts/call-effects.ts';
import { encodeCall } from '../../../platform/chain/contracts/contract-calls.ts';
import { createAuthoritiesReader } from '../../../platform/chain/readers/ethers-authorities.ts';
import { sendAndWait } from '../../../platform/chain/transactions/ethers-transaction-sender.ts';
import { lockHome } from '../../../platform/home/home-lock.ts';
import { HomeStore } from '../../../platform/home/home-store.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { findLedgers } from '../../../platform/ledger/spare-ledgers.ts';
import { type HeldNetwork, networkIn } from '../../../platform/network-file/renewal.ts';
import { signCall } from '../../../platform/rules/authorities/calls.ts';
import { networkFileHash, signNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { renameDurably, writing } from '../../../platform/system/atomic-file.ts';
import { canListen } from '../../../platform/system/ip-addresses.ts';
import { storedGenesis, withServices } from './creation.ts';
import { initNetwork } from './init.ts';

type FoundNodeOptions = OperatorRequest<'ownNetwork.foundNode'> & { readonly home: string; readonly lock: DocumentLock };

/**
 * The threshold is the number of storage nodes (proxies) that must cooperate to deliver data. Here they all run in one process, so a
 * threshold above 1 would protect nothing. The second storage node exists to repair the first one's files.
 */
const storage = { proxies: nodeStorageMax, threshold: 1 };

/**
 * Creates the network and its node, or resumes an interrupted attempt.
 * @throws AppError `NODE_SETTINGS_INVALID`, `SERVICE_*`, `HOME_*`, `NETWORK_PLAN_INVALID`, `CHAIN_*`
 */
export async function foundNode(options: FoundNodeOptions, log: (line: string) => void, context: CallContext): Promise<void> {
  const { home, lock } = options;
  if (await isComplete(home)) return void (await createNode(options));

  const ports = isNode(home) ? {} : await prepareNetwork(options, log, context);
  using _processLock = lockHome(home, 'node.lock');
  await createNode({ ...options, ...ports, ...(await founderOptions(options)) });
  // Write the services' settings again, in case an earlier run crashed right after writing `node.json`. The node's validators are meant
  // to share two copies of the chain (ledgers). Without these settings, they would create an unnecessary third copy.
  await writeRoleFiles(home, await readNode(home));
  const known = await networkIn(home);
  await giveEndpointLedger(home, known);
  // Hand over automatically only if this module created the network.
  // The operator of an existing network must confirm the hand-over, and lists the node in a separate change.
  if ((await sharedPeerPort(home)) !== undefined) await listAndHandOver(home, lock, known);
}

/**
 * Returns whether the founding is complete, which means that the network file lists this node.
 * Throws if the folder belongs to, or waits for, a network of several companies.
 */
async function isComplete(home: string): Promise<boolean> {
  const network = existsSync(join(home, 'network.json')) ? (await networkIn(home)).network : undefined;
  if (isNode(home) && (await readNode(home)).founded !== undefined) return network?.nodes !== undefined;
  if (network === undefined ? isNode(home) : (network.authorities?.members.length ?? 1) > 1 || network.nodes !== undefined)
    throw settingsInvalid(
      say`The folder ${home} belongs to a network of several companies, or holds a node that is waiting to join such a network.`,
      say`Start it without \`--found\`, or found the network in a new folder.`,
    );
  return false;
}

/** A network that this module has created may get a public host while it is open, because the founding ends by closing it. */
async function founderOptions({ home, open }: FoundNodeOptions) {
  return { isFounder: true, open: open || (await sharedPeerPort(home)) !== undefined };
}

/** Checks the settings, and creates the network unless the folder has one. Returns the node's ports. */
async function prepareNetwork(options: FoundNodeOptions, log: (line: string) => void, context: CallContext) {
  const { home, lock } = options;
  const hasNetwork = existsSync(join(home, 'network.json'));
  const present = hasNetwork ? await presentAuthority(home, lock) : undefined;
  const name = checkedName({ ...options, name: options.name ?? present?.name }, undefined);
  // Use the default validator port if it is free.
  // Otherwise 0 selects any free port, which is enough because only this computer uses that port at first.
  const fallbackPort = (await canListen(LOOPBACK, defaultPorts.validatorPort)) ? undefined : 0;
  const preferredPort = options.validatorPort || (await sharedPeerPort(home)) || (options.validatorPort ?? fallbackPort);
  const { place } = await initialEndpoint({ ...options, validatorPort: preferredPort, ...(await founderOptions(options)) }, present);

  const refusal = await portRefusal(place);
  if (refusal !== null && !options.startsLater) throw refusal;
  if (refusal !== null) log(`${refusal.text.what} ${refusal.text.remedy}`);

  const { port, validatorPort } = place;
  const sharedPeers = { host: bareHost(hostnameOf(place)), port: validatorPort, otherPorts: [port, place.listen?.port ?? port] };
  if (!hasNetwork) await initNetwork({ home, lock, name, ...storage, sharedPeers }, log, context);
  return { port, validatorPort };
}

/**
 * Returns the peer port that all validators of the genesis document share, or undefined.
 * Only a network that this module created has such a port.
 */
export async function sharedPeerPort(home: string): Promise<number | undefined> {
  const ports = new Set((await storedGenesis(home))?.validators.flat().map(({ port }) => port));
  return ports.size === 1 ? [...ports][0] : undefined;
}

/**
 * Gives a ledger (a copy of the chain) to the node's *endpoint*, the validator that answers members' queries.
 * The endpoint shares one ledger with the odd-numbered groups of the network's original validators.
 * That ledger moves into the endpoint's folder, because the original validators' folders may be removed later.
 */
async function giveEndpointLedger(home: string, { network }: HeldNetwork): Promise<void> {
  const ledger = join(home, endpointHome, 'ledger');
  const odd = foundersValidators(home).filter((name) => groupParity(name) === 1);
  const folders = odd.map((name) => join(home, name, 'ledger'));
  const [longest] = existsSync(ledger) ? [] : (await findLedgers(folders, network.chain.genesisHash as Hex)).found;
  if (longest !== undefined) await writing(ledger, () => renameDurably(longest.folder, ledger));
  const genesis = await storedGenesis(home);
  if (genesis !== null) await putJson(join(home, endpointHome, 'genesis.json'), genesis);
}

async function listAndHandOver(home: string, lock: DocumentLock, known: HeldNetwork): Promise<void> {
  const settings = await readNode(home);
  const { card } = settings;
  const { networkKey } = await readOperatorKeys(home, lock);
  const listed = listedAlone(sharedContentOf(known.text), card);
  // The network is new, so no member knows the validators' individual ports, and the file lists only the node's endpoint.
  // The node's root certificate also becomes the network's root (`authority`).
  const chain = { ...listed.chain, rpcUrls: listed.chain.rpcUrls.slice(0, 1) };
  const content = { ...listed, serial: listed.serial + 1, chain, authority: card.authority.authority, closed: true as const };
  const file = signNetworkFile(content, fromHex(networkKey));
  await handOverAlone(home, lock, known, file);
  for (const name of [...settings.storage, 'pkg', '']) await putText(join(home, name, 'network.json'), file);
  await writeRoleFiles(home, settings);
}

/**
 * Records the new network file on the chain, and completes the hand-over. Only the validators are started, so no public port is needed.
 * The only authority's signature counts as the majority.
 */
async function handOverAlone(home: string, lock: DocumentLock, { network, text }: HeldNetwork, file: string): Promise<void> {
  const keyOf = homeKeys(home, lock);
  const { treasuryKey } = await readOperatorKeys(home, lock);
  const { account } = await authorityKeysIn(HomeStore.openToRead(join(home, 'pkg'), lock));
  const { contract } = sharedContentOf(text).authorities;
  const provider = new ChainProvider(network.chain.rpcUrls, network.chain.chainId);

  const recordFile = async () => {
    const { networkFile } = await createAuthoritiesReader(provider, contract, 0).state();
    if (networkFile === networkFileHash(file)) return;
    // The call needs no deadline, because it is valid only while the chain stores the current hash.
    const call = { ...nameEffect(contract, networkFile, networkFileHash(file)), until: Number.MAX_SAFE_INTEGER };
    const signature = signCall(account, { chainId: BigInt(network.chain.chainId), contract }, call);
    const data = encodeCall('authorities', 'make', [call, [signature]]);
    await sendAndWait(provider, new Wallet(treasuryKey, provider), { to: contract, data }, 0);
  };

  const validators: HomeStore[] = [];
  try {
    for (const name of foundersValidators(home))
      validators.push(await HomeStore.openWithKey({ folder: join(home, name), key: await keyOf(name) }));
    const colocated = [join(home, endpointHome), ...validators.map(({ folder }) => folder)];
    await withServices(validators, { provider, colocated }, async () => {
      await recordFile();
      await transferControlToAuthorities(provider, treasuryKey, network);
    });
  } finally {
    for (const store of validators) await store.close();
  }
}
