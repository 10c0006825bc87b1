/**
 * Repeats a member's actions that were lost when the network was restored from a backup, such as confirmations, deletions, enrolments and
 * publications. This is the last stage of the reconciliation (docs/spec/recovery.md#after-a-restore-of-the-network).
 * Each step reads the chain first, so it is safe to repeat. No step buys data or makes an offer (rule L6).
 * A home is the folder with a member's keys and data. An enrolment registers a pseudonym, one of the member's accounts, on the chain.
 */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { enrolDelegate, withMutex } from '../../../features/delegates/maintenance.ts';
import { periodOfSalt } from '../../../features/feeds/rules/period-salt.ts';
import { feedDocument } from '../../../features/feeds/selling/records.ts';
import { createChainHistory } from '../../../platform/chain/readers/chain-history.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import { delegatesIn } from '../../../platform/member/membership/delegate-records.ts';
import type { JobName } from '../../../platform/member/work/agenda/stored-jobs.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { hasDocument } from '../../../platform/rules/documents/documents.ts';
import type { SaleProxy } from '../../../platform/rules/market/ports.ts';
import { failureToReport, resultsOf } from '../../../platform/rules/messages/service-ports.ts';
import { submitOrAcceptDone } from '../../../platform/rules/workflows/workflow.ts';
import { isTransient } from '../../../platform/scheduler/retry-policy.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import { loadPurchase } from '../../../trade/buyer/purchases.ts';
import { closeRequest, requests } from '../../../trade/buyer/requests/publish-request.ts';
import { loadDeletion, newDeletion, saveDeletion, unfinishedDeletions } from '../../../trade/datasets/deletion-records.ts';
import { deletionFinder } from '../../../trade/owner/deletion/delete-dataset.ts';
import { withdrawOffer } from '../../../trade/owner/withdrawal.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { uploadFiles } from '../../../trade/rules/datasets/dataset-workflow.ts';
import { endOf } from '../../../trade/rules/offer-end.ts';
import type { RepeatStep, Report } from './report.ts';

type Step = (member: MemberContext, report: Report, caller: Caller) => Promise<void>;

/**
 * The function for each step. `stops` withdraws unwanted offers and closes requests again.
 * `grants` checks that the storage nodes can still deliver the running offers.
 */
export const repeaters: Readonly<Record<RepeatStep, Step>> = {
  async stops({ openHome }, report) {
    for (const { offer, pseudonymIndex } of await earlierOffers(openHome, report))
      if (report.unwanted.includes(String(offer.offerId))) await withdrawOffer(openHome, offer, pseudonymIndex);
    for (const work of await requests(openHome))
      if (work.state === 'published' && work.isClosed && (await openHome.trade.request(work.requestId)) !== null)
        await closeRequest(openHome, work);
  },

  async confirmations({ openHome }, { purchases }, { signal }) {
    for (const offerId of purchases) {
      const work = await loadPurchase(openHome, offerId);
      if (work?.state !== 'ended' || work.outcome !== 'paid') continue;
      const offer = await openHome.trade.offer(BigInt(offerId));
      if (offer?.state !== 'sold') continue;
      const tools = tradeTools(openHome, { signal }, offer.market);
      const { account } = openHome.keysOf(work.pseudonymIndex);
      const hasEnded = async () => (await endOf(tools, offer.offerId, account)) !== undefined;
      const call = { contract: 'tradeMarket', method: 'confirm', arguments: [offerId] } as const;
      await submitOrAcceptDone(hasEnded, () => tools.outbox.perform(`confirm-${offerId}`, account, call, signal));
    }
  },

  async grants({ openHome }, report, { signal }) {
    for (const { offer, pseudonymIndex } of await earlierOffers(openHome, report))
      await handleLostGrant(openHome, offer, pseudonymIndex, signal);
  },

  async deletions(member, _, caller) {
    for (const id of await unfinishedDeletions(member.openHome.documents)) await runJob(member, { kind: 'deletion', id }, caller);
  },

  async enrolments({ openHome }, _, { signal }) {
    const { membership, chain, documents } = openHome;
    await membership.enrolLost();
    if (openHome.delegate !== undefined) return;
    await withMutex(openHome, async () => {
      for (const record of await delegatesIn(documents))
        if (record.state === 'working' && (await chain.entity(record.address)) === null) await enrolDelegate(openHome, record, signal);
    });
  },

  async publications(member, report, caller) {
    for (const id of report.requests) await runJob(member, { kind: 'requirement', id }, caller);
    for (const id of report.datasets) if (await hasDataset(member.openHome, id)) await runJob(member, { kind: 'dataset', id }, caller);
  },

  /**
   * A feed publishes a machine's readings as a series of datasets, and deletes each one when its retention time ends.
   * This step repeats those deletions. The home has no record of the datasets, so we search the chain.
   */
  async retention(member, _, caller) {
    const { openHome } = member;
    const { documents, chain, clock } = openHome;
    const history = createChainHistory(openHome.index);
    const isDeleted = deletionFinder(openHome);
    const feeds = await openHome.records(feedDocument);
    for (const [pseudonymIndex, own] of Map.groupBy(feeds, (feed) => feed.pseudonymIndex)) {
      const keys = openHome.keysOf(pseudonymIndex);
      for (const { datasetId, transactionHash } of await history.records(keys.account.address)) {
        caller.signal.throwIfAborted();
        if ((await hasDataset(openHome, datasetId)) || (await loadDeletion(documents, datasetId)) || (await isDeleted(keys, datasetId)))
          continue;

        const salt = await history.saltIn(transactionHash, (candidate) => datasetIdOf(keys.account.address, candidate) === datasetId);
        const feed = salt && own.find(({ listingId, goneBefore }) => (periodOfSalt(listingId, salt) ?? Infinity) < goneBefore);
        const record = await chain.dataRecord(datasetId);
        if (!feed || record === null) continue;
        const sent = { headerHash: record.headerHash, ciphertextHash: record.ciphertextHash };
        const deletion = newDeletion({ datasetId, name: feed.name, pseudonymIndex, askedAtMs: clock.nowMs(), sent });
        await saveDeletion(documents, { ...deletion, isUnlisted: true, ofFeed: true });
        await runJob(member, { kind: 'deletion', id: datasetId }, caller);
      }
    }
  },
};

function hasDataset({ documents }: OpenHome, datasetId: Hex): Promise<boolean> {
  return hasDocument(documents, datasetDocument(datasetId));
}

/**
 * Queues a job. A single command has no background work, so it runs the job and waits for it.
 * If the job is refused, its error is logged, and the other jobs continue.
 */
async function runJob({ agenda, host }: MemberContext, job: JobName, caller: Caller): Promise<void> {
  if (!caller.skipsBackgroundWork) return agenda.add(job);
  await agenda.attend(job, caller).catch((error: unknown) => {
    if (!isAppError(error) || isTransient(error)) throw error;
    host.log(error.message);
    return agenda.add(job);
  });
}

/** Returns the member's open and sold offers that already existed when the home was compared with the restored chain. */
async function earlierOffers({ index, pseudonyms }: OpenHome, { block }: Report) {
  const found = [];
  for (const { index: pseudonymIndex, address } of pseudonyms)
    for (const offer of (await index.offers({ owners: [address], states: ['open', 'sold'] })).items)
      if (offer.blockNumber <= block) found.push({ offer, pseudonymIndex });
  return found;
}

/**
 * Handles an offer whose re-encryption key (its grant) the storage nodes have lost.
 * The offer is withdrawn, or its files are uploaded again if it is already sold.
 * Otherwise a buyer could get both the dataset's key and a refund, because the judges, who decide unconfirmed sales, would lack the file.
 */
async function handleLostGrant(openHome: OpenHome, offer: IndexedOffer, pseudonymIndex: number, signal: AbortSignal): Promise<void> {
  const tools = tradeTools(openHome, { signal }, offer.market);
  const nodes = tools.proxies(openHome.keysOf(pseudonymIndex));
  const failures = new Map<SaleProxy, AppError>();
  for await (const response of resultsOf(nodes, (node, _, ended) => node.saleGrant(offer.offerId, ended)))
    if ('failure' in response) failures.set(nodes[response.position] as SaleProxy, response.failure);
  if (nodes.length - failures.size >= tools.deployment.market.threshold) return;

  const lacking = nodes.filter((node) => failures.get(node)?.code === 'PROXY_GRANT_UNKNOWN');
  if (lacking.length === 0) throw failureToReport([...failures.values()]);
  if ((await withdrawOffer(openHome, offer, pseudonymIndex)) !== undefined) return;
  const dataset = await openHome.documents.load(datasetDocument(offer.datasetId));
  if (dataset?.state !== 'ready') return;
  const ciphertextPath = (await openHome.tables).ciphertextPath(offer.datasetId);
  for (const node of lacking) await uploadFiles(node, dataset, ciphertextPath, tools.transfer);
}
