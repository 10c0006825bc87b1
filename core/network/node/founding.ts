/**
 * Implements the command `vouchsafe node found`, with which several companies found a network together. Each company runs its services as a
 * *node* in the folder `home`, and publishes the node's URL and keys as a signed *card*. The command sends the proposal to the node's own
 * authority (its key service, in the subfolder `pkg`). That service carries out the founding, so the command can be ended at any time.
 */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { AppError, isAppError } from '../../base/app-error.ts';
import { authoritiesMax, networkNameMax } from '../../base/limits.ts';
import { withoutJoiners } from '../../base/names.ts';
import { say } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { proxyClients } from '../../platform/network-file/proxy-clients.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import { makeMissingCircuits } from '../../platform/proving/circuit-artifacts.ts';
import { authorityCard, type Network } from '../../platform/rules/network/network-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { marketCircuits } from '../../proofs/conditions/statements.ts';
import { hasJoined } from '../authority/home.ts';
import { infoAt } from '../company/authority-cards.ts';
import { nodeCardAt } from '../company/node-cards.ts';
import { ownNodeCard } from '../company/node-folder.ts';
import { readOperatorKeys } from '../company/operator-keys.ts';
import { ownAuthority } from '../company/own-authority.ts';
import { networkCircuits } from '../founding/deployment.ts';
import { waitUntilJoined } from '../founding/first-file.ts';
import { planInvalid } from '../rules/founding-file.ts';
import { type NodeCard, nodeAddress } from '../rules/nodes/card.ts';
import { requireFittingFounders } from '../rules/nodes/founding.ts';
import { type FoundingProgress, foundingProposedSchema, foundingStatusSchema } from '../rules/nodes/founding-progress.ts';

const POLL_MS = 500;
const STORAGE_START_MS = 30_000;
const path = '/v3/founding-plan';

export interface OwnNode {
  readonly home: string;
  readonly lock: DocumentLock;
  readonly signal?: AbortSignal | undefined;
}

interface FoundingOrder extends OwnNode {
  /** The other founders' nodes. This node's own address is ignored. */
  readonly addresses: readonly string[];
  /** The network's name. The default lists the founders. */
  readonly name?: string | undefined;
  readonly onProvingKeys?: (text: string, fraction: number) => void;
}

/**
 * Proposes a new network, and approves it for our company. A repeated call keeps the proposal's id and approvals.
 * @throws AppError `NETWORK_EXISTS`, `NETWORK_PLAN_INVALID`, `NODE_*`, `HOME_*`, `SERVICE_*`
 */
export async function proposeFounding(order: FoundingOrder): Promise<FoundingProgress> {
  const { home, signal, onProvingKeys = () => undefined } = order;
  if (hasJoined(join(home, 'pkg')))
    throw new AppError('NETWORK_EXISTS', {
      what: say`There is a network in ${home} already.`,
      consequence: 'It was not changed.',
      remedy: 'To invite another company, use `vouchsafe node add`.',
    });
  const own = await ownNodeCard(home);
  const authority = await authorityOf(order);
  // If the same proposal exists, return it without contacting the other founders, because they may be offline or may have joined already.
  const known = await foundingAt(authority, signal);
  if (known !== null && isRepeated(known, own, order)) return known;
  const cards = await foundersOf(own, order);
  const name = withoutJoiners(order.name ?? defaultName(cards));
  if (!authorityCard.shape.name.safeParse(name).success)
    throw planInvalid(say`The name of a network must be one line of 1 to ${networkNameMax} characters.`);
  const { connection, signer } = authority;
  await makeMissingCircuits(marketCircuits, onProvingKeys, signal);
  const circuits = await networkCircuits(join(home, 'artifacts'), () => undefined);
  const request = { method: 'POST', path, value: { version: 3, settings: { name, cards, circuits } }, signer, signal, isSlow: true };
  return (await connection.requestJson(request, foundingProposedSchema)).progress;
}

function isRepeated(known: FoundingProgress, own: NodeCard, { addresses, name = known.name }: FoundingOrder): boolean {
  return withoutJoiners(name) === known.name && isDeepStrictEqual(new Set(known.addresses), new Set([nodeAddress(own), ...addresses]));
}

async function foundersOf(own: NodeCard, { addresses, signal }: FoundingOrder): Promise<NodeCard[]> {
  const others = addresses.filter((address) => address !== nodeAddress(own));
  if (others.length < 1 || others.length >= authoritiesMax) throw planInvalid(say`Specify 1 to ${authoritiesMax - 1} other founders.`);
  const cards = [own, ...(await Promise.all(others.map((address) => nodeCardAt(address, signal))))];
  requireFittingFounders(cards);
  for (const { authority } of cards.slice(1))
    if ((await infoAt(authority, signal)).network !== null) throw planInvalid(say`${authority.name} already belongs to a network.`);
  return cards;
}

function defaultName(cards: readonly NodeCard[]): string {
  const names = cards.map(({ authority }) => authority.name);
  while (names.join(', ').length > networkNameMax) names.pop();
  return names.join(', ');
}

/** Whether this node already shares a network with the nodes at all these addresses. */
export async function isFoundedWith(home: string, addresses: readonly string[]): Promise<boolean> {
  const pkg = join(home, 'pkg');
  if (!hasJoined(pkg)) return false;
  const { nodes = [] } = (await networkIn(pkg)).network;
  return addresses.every((address) => nodes.some(({ url }) => address.startsWith(`${url}#`)));
}

/**
 * Waits until the network is founded, and returns it. There is no time limit, and the wait continues if the node restarts.
 * @throws AppError `FOUNDING_ENDED`, `HOME_*`
 */
export async function waitUntilFounded(node: OwnNode & { readonly onProgress?: (progress: FoundingProgress) => void }): Promise<Network> {
  const { home, signal, onProgress } = node;
  const authority = await authorityOf(node);
  let last: FoundingProgress | undefined;
  const attempt = async () => {
    if (hasJoined(join(home, 'pkg'))) return hasJoined(home) || undefined;
    const progress = await foundingAt(authority, signal).catch((error: unknown) => {
      if (!isAppError(error)) throw error;
      // Keep polling after an error, because the authority restarts when it joins the network.
      return last === undefined || hasJoined(join(home, 'pkg')) ? last : { ...last, error: error.sentences.what };
    });
    if (progress === null) throw foundingEnded();
    if (progress !== undefined) onProgress?.(progress);
    last = progress;
    return undefined;
  };
  await poll(attempt, { everyMs: POLL_MS, signal, awaited: 'the nodes of all founders, including yours, to found the network' });
  const { network } = await networkIn(home);
  await waitForServices(network, signal);
  return network;
}

/** Gives the founders' services a moment to start. A node that is offline now joins by itself later. */
async function waitForServices(network: Network, signal: AbortSignal | undefined): Promise<void> {
  const authorities = (network.authorities?.members ?? []).map((card) => waitUntilJoined(card, signal));
  const storage = proxyClients(network, network.proxies).map((client) => {
    const ask = () => client.info(signal).catch((error: unknown) => (isAppError(error) ? undefined : Promise.reject(error)));
    return poll(ask, { everyMs: POLL_MS, forMs: STORAGE_START_MS, signal, awaited: 'the storage nodes to start' });
  });
  await Promise.all([...authorities, ...storage]);
}

export async function foundingAt({ connection, signer }: AuthorityOperatorClient, signal?: AbortSignal): Promise<FoundingProgress | null> {
  return (await connection.requestJson({ method: 'GET', path, signer, signal }, foundingStatusSchema)).progress;
}

/** Connects to the node's authority. Takes no lock on the operator's home, because other commands need that home while this one waits. */
async function authorityOf({ home, lock }: OwnNode): Promise<AuthorityOperatorClient> {
  return ownAuthority(home, (await readOperatorKeys(home, lock)).decisionKey);
}

function foundingEnded(): AppError {
  return new AppError('FOUNDING_ENDED', {
    what: 'The proposal to found the network has expired, or another proposal has replaced it.',
    consequence: 'The network is not founded yet.',
    remedy: 'Propose the founding again.',
  });
}
