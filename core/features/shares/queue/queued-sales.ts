/**
 * Queues an owner's decisions to share data with a partner, or to list it for sale, while the network is down (docs/spec/background-work.md). Once
 * the network answers, this class notifies its host, the app, which calls `take`, sends the entry, and reports the result with `settle`.
 * The host does the sending, because that involves two folders of keys and data (homes): the user's own, and a second one from which the
 * app keeps selling while it is locked. Invariant: an entry is saved as `sending` before anything is signed for it, and such an entry is
 * neither cancelled nor replaced.
 */
import { hash } from 'node:crypto';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { corrects } from '../../../dataset/table/changes.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import { connectionParts } from '../../../platform/operations/connection.ts';
import type { ResponseOf } from '../../../platform/operations/table.ts';
import type { NextRun, Task } from '../../../platform/scheduler/task.ts';
import { requireDataset, requireKnownZone } from '../../../trade/datasets/datasets.ts';
import { lineageOf } from '../../../trade/datasets/lineage.ts';
import { termsOfDataset } from '../../../trade/datasets/terms-of-use.ts';
import { histories } from '../../../trade/datasets/versions.ts';
import { requirePlainDataset } from '../../../trade/rules/datasets/dataset-record.ts';
import { checkedConditions } from '../../listings/selling/dataset-draft.ts';
import { ensureEpoch, loadEpoch } from '../../listings/selling/partners.ts';
import type { QueuedListing, QueuedShare, QueueEntryView, SaleDecision, SaleOutcome } from '../operations/queue.ts';
import { outdatedError } from './agreement.ts';
import { isUnsent, type QueuedSale, queuedSaleDocument, queuedSales } from './records.ts';

/** The pause between two attempts to send the queued entries, while the chain is reachable. */
const RETRY_MS = 10_000;

export class QueuedSales {
  readonly #member: MemberContext;
  readonly #mutex = createQueue();
  readonly #task: Task;

  constructor(member: MemberContext) {
    this.#member = member;
    this.#task = member.scheduler.add({ name: 'queued sales', run: () => this.#announceDue(), isInterruptible: true });
  }

  begin(): void {
    this.#task.start();
  }

  async list(): Promise<QueueEntryView[]> {
    return (await queuedSales(this.#member.openHome)).map(describeSale);
  }

  async addShare(request: QueuedShare): Promise<{ id: string }> {
    const { openHome } = this.#member;
    const { plan, ...choice } = request;
    const source = choice.datasetId === undefined ? undefined : await requireDataset(openHome, choice.datasetId as Hex);
    if (source !== undefined) await requireKnownZone(openHome, source.datasetId);
    return this.#add(choice, { decision: { kind: 'share', request }, title: source?.name ?? plan.title });
  }

  /**
   * Queues a listing. It first runs the checks that work offline, so the owner can still correct the form.
   * @throws AppError `LISTING_NOT_MET`
   */
  async addListing(request: QueuedListing, signal: AbortSignal): Promise<{ id: string }> {
    const { openHome } = this.#member;
    const datasetId = request.datasetId as Hex;
    const dataset = await requireDataset(openHome, datasetId);
    requirePlainDataset(dataset);
    await checkedConditions(openHome, request, { signal });
    return this.#add(datasetId, { decision: { kind: 'listing', request }, title: dataset.name });
  }

  /** Removes an entry from the queue. Returns false if it is gone, or if its sending has begun. */
  cancel(id: string): Promise<boolean> {
    return this.#mutex(async () => {
      const sale = await this.#load(id);
      if (sale === undefined || !describeSale(sale).cancellable) return false;
      await this.#remove(id);
      return true;
    });
  }

  /**
   * Marks an entry as `sending`, and returns it for the host to send. Returns null if there is nothing to send.
   * An outdated entry is marked as failed instead.
   */
  take(id: string): Promise<ResponseOf<'queue.take'>> {
    return this.#mutex(async () => {
      const sale = await this.#load(id);
      if (sale === undefined || !isUnsent(sale)) return null;
      let decision: SaleDecision;
      try {
        decision = await this.#agreedDecision(sale);
      } catch (error) {
        if (!isAppError(error)) throw error;
        await this.#save({ ...sale, state: 'failed', error: viewOfError(error) });
        return null;
      }
      await this.#save({ ...sale, state: 'sending', error: null });
      return { decision, title: sale.title, isRepeated: sale.state === 'sending' };
    });
  }

  settle(id: string, outcome: SaleOutcome): Promise<void> {
    return this.#mutex(async () => {
      const sale = await this.#load(id);
      if (sale !== undefined) await (outcome.state === 'done' ? this.#remove(id) : this.#save({ ...sale, ...outcome }));
    });
  }

  /** Stores an entry, replacing an earlier one with the same `key`. @throws AppError `QUEUE_SENDING` */
  #add(key: unknown, sale: Pick<QueuedSale, 'decision' | 'title'>): Promise<{ id: string }> {
    const { openHome } = this.#member;
    requireUpgraded(openHome);
    const id = hash('sha256', JSON.stringify(key)).slice(0, 24);
    return this.#mutex(async () => {
      if ((await this.#load(id))?.state === 'sending') throw stillSending();
      const epoch = await ensureEpoch(openHome);
      const terms = await this.#termsOf(sale.decision);
      const sinceMs = openHome.clock.nowMs();
      await this.#save({ ...sale, version: 1, id, state: 'queued', sinceMs, error: null, epoch, terms, shareId: null });
      this.#task.wake();
      return { id };
    });
  }

  /**
   * Checks that a queued decision still applies, and returns it.
   * The epoch is a random value that no backup contains, so a different epoch shows that the entry was restored.
   * @throws AppError `QUEUE_OUTDATED`, `DATASET_*`
   */
  async #agreedDecision({ decision, epoch, terms, sinceMs }: QueuedSale): Promise<SaleDecision> {
    if (epoch !== (await loadEpoch(this.#member.openHome))) throw outdatedError(say`This entry of the queue comes from a backup.`);
    if (terms !== (await this.#termsOf(decision))) throw outdatedError(say`The terms of use have changed since you queued this.`);
    if (await this.#isCorrectedSince(decision, sinceMs)) throw outdatedError(say`You have corrected the readings since you queued this.`);
    // A share without a start begins when the owner decided, and not when it is sent.
    if (decision.kind === 'share')
      return {
        ...decision,
        request: { ...decision.request, fromMs: decision.request.fromMs ?? decision.request.plan.fromMs ?? undefined },
      };
    return decision;
  }

  async #termsOf({ request: { datasetId } }: SaleDecision): Promise<Hex | null> {
    const { openHome } = this.#member;
    if (datasetId === undefined) return null;
    await requireDataset(openHome, datasetId as Hex);
    return termsOfDataset(openHome, datasetId as Hex);
  }

  /** Whether a version that was made since `sinceMs` has changed or removed readings of the dataset, which may be a part. */
  async #isCorrectedSince({ request: { datasetId } }: SaleDecision, sinceMs: number): Promise<boolean> {
    const { openHome } = this.#member;
    if (datasetId === undefined) return false;
    const { root } = await lineageOf(openHome, datasetId as Hex);
    const newestId = (await histories(openHome))(root).existing.at(-1)?.datasetId;
    if (newestId === undefined || (await requireDataset(openHome, newestId)).createdAtMs <= sinceMs) return false;
    return corrects((await (await openHome.tables).compare(datasetId as Hex, newestId, {})).changes);
  }

  async #announceDue(): Promise<NextRun> {
    const { openHome, host } = this.#member;
    const ids = (await queuedSales(openHome)).filter(isUnsent).map(({ id }) => id);
    if (ids.length === 0) return null;
    // This fails offline. The scheduler then runs the task again as soon as the chain answers.
    await openHome.index.catchUp();
    await openHome.connection.probe();
    const connection = openHome.connection.view();
    if (connectionParts.every((part) => connection[part].state !== 'down')) host.notify('sales-due', ids);
    return RETRY_MS;
  }

  #load(id: string): Promise<QueuedSale | undefined> {
    return this.#member.openHome.documents.load(queuedSaleDocument(id));
  }

  /** Saves an entry. The owner is notified if it has failed, or if a share is ready and its invitation can now be saved. */
  async #save(sale: QueuedSale): Promise<void> {
    const { openHome, host, changed } = this.#member;
    const { id, state, title, error, shareId, decision } = sale;
    await openHome.documents.save(queuedSaleDocument(id), sale);
    changed('outbox');
    const { datasetId } = decision.request;
    if (shareId !== null) {
      const about = { kind: 'share', id: shareId, side: 'owner' } as const;
      host.notify('notice', { about, title: say`The share of "${title}" is ready`, body: say`You can now save its invitation.` });
    } else if (state === 'failed' && error !== null) {
      const about = { kind: datasetId === undefined ? 'share' : 'dataset', id: datasetId ?? '', side: 'owner' } as const;
      host.notify('notice', { about, title: say`"${title}" was not sent`, body: error.what });
    }
  }

  async #remove(id: string): Promise<void> {
    await this.#member.openHome.documents.remove(queuedSaleDocument(id));
    this.#member.changed('outbox');
  }
}

function describeSale({ id, decision, title, state, sinceMs, error, shareId }: QueuedSale): QueueEntryView {
  const share = decision.kind === 'share' ? decision.request : undefined;
  return {
    id,
    kind: decision.kind,
    subject: decision.request.datasetId ?? share?.feed ?? share?.source ?? '',
    title,
    partner: share?.with ?? null,
    state,
    cancellable: state === 'queued' || state === 'failed',
    sinceMs,
    error,
    share: share === undefined || shareId === null ? null : { shareId, admits: share.admits },
  };
}

function stillSending(): AppError {
  return new AppError('QUEUE_SENDING', {
    what: 'Vouchsafe has begun to send your earlier choice for this data.',
    consequence: 'Nothing was changed.',
    remedy: 'Wait until it is sent, and then change it.',
  });
}
