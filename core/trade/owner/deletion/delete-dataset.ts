/**
 * Deletes an owner's dataset in three stages. A background job removes the local files, then withdraws the offers and the catalogue entry,
 * and finally asks the storage nodes to delete their copies.
 * Invariants: the deletion's record is saved first, and from then on nothing can use the dataset. Every step is safe to repeat.
 * The nodes are asked only when no offer can open any more, because an offer that nobody can deliver costs the owner its deposit.
 * The nodes keep the order's *mark*, which is derived from the owner's keys. A restore looks for it, and so brings no deleted dataset back.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { Outcome } from '../../../platform/member/work/agenda/schedule.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { proxyClients } from '../../../platform/network-file/proxy-clients.ts';
import { tradesByVersion2 } from '../../../platform/network-file/upgraded.ts';
import { type DeletionOrder, deletionMark } from '../../../platform/rules/market/deletion.ts';
import { resultsOf } from '../../../platform/rules/messages/service-ports.ts';
import { everyProxy } from '../../../platform/rules/network/network-proxies.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';
import { eraseDataset, hasParts, requireDataset } from '../../datasets/datasets.ts';
import { type Deletion, isAutomatic, loadDeletion, newDeletion, saveDeletion } from '../../datasets/deletion-records.ts';
import { saveDerivedLineage } from '../../datasets/lineage.ts';
import { withdrawEntry } from '../../market/catalogue/entries.ts';
import type { NodeDeletionView } from '../../operations/deletions.ts';
import { datasetDocument } from '../../rules/datasets/dataset-record.ts';
import { isDraft, saleDocument } from '../../rules/sale-record.ts';
import type { OwnerPolicy } from '../policy.ts';
import { finishSending, unendedSales, withdrawOffers } from '../withdrawal.ts';
import { awaitedNodes } from './retired-nodes.ts';

/** The pause before the nodes are asked again equals the age of the deletion, within these bounds. */
const PAUSE_SECONDS = { least: 30, most: 6 * 3600 };
/**
 * How far a storage node may lag behind the chain.
 * Until it sees that an offer was withdrawn, it answers that it must keep the dataset for that offer.
 */
const LAG_MS = 1500;

/**
 * Saves the owner's decision to delete a dataset. The background job `deletion` does the rest.
 * @throws AppError `DATASET_UNKNOWN`
 */
export async function beginDeletion(openHome: OpenHome, policy: OwnerPolicy, datasetId: Hex): Promise<void> {
  const { documents, clock } = openHome;
  const known = await loadDeletion(documents, datasetId);
  if (known?.state === 'deleting') return;
  if (known !== undefined) return void (await saveDeletion(documents, { ...known, state: 'deleting', asksAll: true }));

  const work = await requireDataset(openHome, datasetId);
  const { name, pseudonymIndex } = work;
  await policy.deletion.dropCaches(openHome, work);
  // Keep the record of where the data came from.
  // A buyer's exclusive right outlasts the dataset, and a watched folder must still recognise the imported file.
  await saveDerivedLineage(openHome, datasetId);
  await saveDeletion(documents, newDeletion({ datasetId, name, pseudonymIndex, askedAtMs: clock.nowMs(), sent: null }));
}

/** Advances a deletion as far as possible. */
export async function advanceDeletion(member: MemberContext, datasetId: Hex, { signal }: Caller): Promise<Outcome> {
  const { openHome } = member;
  const { documents, clock } = openHome;
  const begun = await loadDeletion(documents, datasetId);
  if (begun?.state !== 'deleting') return { kind: 'done' };
  let deletion = await deleteLocally(member, begun);

  // Ask the chain too, because a member who was restored from an old backup may not know that the dataset was published.
  const record = deletion.sent === null ? await whileOnline(() => openHome.chain.dataRecord(datasetId), null) : null;
  const sent = deletion.sent ?? (record && { headerHash: record.headerHash, ciphertextHash: record.ciphertextHash });
  if (sent !== null) {
    await finishSending(openHome, `record-${datasetId.slice(2)}`, signal);
    const hadOpenOffer = (await openHome.index.offers({ datasetId, states: ['open'] })).total > 0;
    await withdrawOffers(openHome, datasetId, deletion.pseudonymIndex, signal);
    const isUnlisted = deletion.isUnlisted || (await unlist(member, deletion));
    deletion = { ...deletion, sent, isUnlisted, asksAll: false, nodes: await deleteAtNodes(openHome, deletion, sent, signal) };
    if (hadOpenOffer && deletion.nodes.some(({ state }) => state === 'kept')) {
      await delay(LAG_MS, undefined, { signal });
      deletion = { ...deletion, nodes: await deleteAtNodes(openHome, deletion, sent, signal) };
    }
  } else if (!deletion.isUnlisted) {
    // Even a dataset that was never recorded can be on sale, as a copy without the original file.
    if (await member.ownerPolicy.deletion.wasOnSale(openHome, datasetId)) await unlist(member, deletion);
  }

  const awaited = await awaitedNodes(openHome, begun, deletion.nodes, new ClockWatch(openHome.home, clock).trustedMs());
  const next: Deletion = { ...deletion, state: awaited.length === 0 ? 'deleted' : 'deleting' };
  if (!isDeepStrictEqual(next, begun)) {
    await saveDeletion(documents, next);
    member.changed('datasets', 'catalogue');
  }
  if (awaited.length === 0) return { kind: 'done' };

  const now = Number(await openHome.trade.timeSeconds());
  const ageMs = clock.nowMs() - deletion.askedAtMs;
  const pause = Math.min(Math.max(Math.floor(ageMs / 1000), PAUSE_SECONDS.least), PAUSE_SECONDS.most);
  const ends = awaited.flatMap(({ until }) => (until !== null && until > now ? until : []));
  // There are hundreds of automatic deletions and nobody waits for them, so they sleep until a node's stated deadline instead of polling.
  if (isAutomatic(deletion) && ends.length === awaited.length) return { kind: 'sleeps', dueAt: Math.min(...ends) };
  return { kind: 'waits', dueAt: Math.min(now + pause, ...ends) };
}

/** Stops the work on the dataset, and removes its files and documents. Works offline. */
async function deleteLocally({ openHome, ownerPolicy, agenda, changed }: MemberContext, deletion: Deletion): Promise<Deletion> {
  const { documents } = openHome;
  const { datasetId } = deletion;
  const load = () => documents.load(datasetDocument(datasetId));
  if ((await load()) === undefined) return deletion;
  // Stop selling now, without waiting for the network. What is on sale may be a part, which is a separate dataset and would stay available.
  if (!isAutomatic(deletion)) await ownerPolicy.deletion.endLocally({ openHome, changed }, datasetId);

  // Offers stop first, because the job of an offer can start the job of its dataset.
  for (const { offerId } of (await unendedSales(openHome, datasetId)).filter(isDraft)) await agenda.remove({ kind: 'offer', id: offerId });
  await agenda.remove({ kind: 'dataset', id: datasetId });
  // Remove only early drafts. A draft whose key has reached the storage nodes may already be an offer, which only the chain can show.
  for (const { offerId, state } of await unendedSales(openHome, datasetId))
    if (state === 'drafted' || state === 'proved') await documents.remove(saleDocument(offerId));

  // The dataset's job has stopped, so its record now shows whether a storage node may hold the ciphertext.
  const work = await load();
  const sent = work && 'headerHash' in work ? { headerHash: work.headerHash, ciphertextHash: work.ciphertextHash } : deletion.sent;
  const saved = await saveDeletion(documents, { ...deletion, sent });
  // This comes last, so a crash makes the next run repeat the steps above.
  await eraseDataset(openHome, datasetId, { isUnused: isAutomatic(deletion) && !(await hasParts(openHome, datasetId)) });
  changed('datasets', 'offers', 'requirements');
  return saved;
}

/** Takes the dataset off sale, and withdraws its catalogue entry. Returns false if too few storage nodes have confirmed that. */
async function unlist({ openHome, ownerPolicy }: MemberContext, { datasetId, pseudonymIndex }: Deletion): Promise<boolean> {
  const owner = openHome.keysOf(pseudonymIndex).account.address;
  try {
    if (!tradesByVersion2(openHome)) return true;
    await ownerPolicy.deletion.endAtNodes(openHome, datasetId);
    await withdrawEntry(openHome, { datasetId, pseudonymIndex, owner });
    return true;
  } catch (error) {
    // The deletion can continue at the reachable nodes.
    // A node drops the catalogue entry together with the dataset, and a node that has not confirmed is asked again.
    if (isAppError(error, 'CATALOGUE_UNREACHABLE') || isAppError(error, 'STORAGE_NODES_TOO_FEW')) return false;
    throw error;
  }
}

type Client = ReturnType<typeof proxyClients>[number];
type NodeResponse = Pick<NodeDeletionView, 'state' | 'until' | 'error'>;

/** Sends the order to the nodes that have not confirmed it, also to retired ones. Returns the state of every node. */
function deleteAtNodes(
  openHome: OpenHome,
  { datasetId, pseudonymIndex, nodes, asksAll }: Deletion,
  sent: NonNullable<Deletion['sent']>,
  signal: AbortSignal,
): Promise<Deletion['nodes']> {
  const { network, world } = openHome;
  const keys = openHome.keysOf(pseudonymIndex);
  const order = { ...sent, mark: deletionMark(keys, network.chain.chainId, datasetId) };
  return Promise.all(
    everyProxy(network).map(async (proxy, position) => {
      const { index: number, url, signingKey } = proxy;
      const node = { number, url, signingKey, retired: position >= network.proxies.length };
      const confirmed = nodes.find((known) => known.signingKey === signingKey && known.state === 'deleted');
      if (confirmed !== undefined && !asksAll) return confirmed;
      const response = await deleteAtNode(world.storageNodes(network, [proxy], keys)[0] as Client, datasetId, order, signal);
      return confirmed !== undefined && response.state === 'away' ? confirmed : { ...node, ...response };
    }),
  );
}

async function deleteAtNode(client: Client, datasetId: Hex, order: DeletionOrder, signal: AbortSignal): Promise<NodeResponse> {
  try {
    const until = await client.deleteDataset(datasetId, order, signal);
    return { state: until === null ? 'deleted' : 'kept', until, error: null };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { state: error.code === 'SERVICE_UNREACHABLE' ? 'away' : 'refused', until: null, error: viewOfError(error) };
  }
}

/**
 * Returns a function that tells whether a node holds the owner's order to delete a dataset.
 * A node that does not answer is not asked again, so it delays a restore only once.
 */
export function deletionFinder({ network, world }: OpenHome): (keys: PseudonymKeys, datasetId: Hex) => Promise<boolean> {
  const reachable = new Set(everyProxy(network));
  return async (keys, datasetId) => {
    const proxies = [...reachable];
    const nodes = world.storageNodes(network, proxies, keys);
    const mark = deletionMark(keys, network.chain.chainId, datasetId);
    for await (const response of resultsOf(nodes, (node, _, signal) => node.deletionMark(datasetId, signal))) {
      if ('value' in response && response.value === mark) return true;
      if ('failure' in response && response.failure.code === 'SERVICE_UNREACHABLE')
        reachable.delete(proxies[response.position] as (typeof proxies)[0]);
    }
    return false;
  };
}
