/**
 * Knows which revision of each period a maker holds of one machine, in its home or in its table, and stores new ones.
 * One object serves one round of the subscription (docs/spec/channels.md#receiving-through-a-channel).
 */

import { type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { ArchivedMessages, ReceivedFeed } from '../../../platform/home/archive-messages.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { PeriodMap, partOf } from '../../../platform/rules/archive/period-map.ts';
import type { SentRevision } from '../../../platform/rules/archive/sent-revision.ts';
import { hasReceived } from '../../../platform/tables/received-files.ts';
import type { HeldRevision, RevisionRun } from '../../feeds/rules/revisions.ts';
import { removeData } from '../../listings/purchases/lost-payments.ts';
import { PeriodSet } from '../../periods/rules/period-set.ts';
import type { Collector } from '../../subscriptions/collector.ts';
import { describeKept } from '../../subscriptions/purchases/kept-deliveries.ts';
import type { SubscriptionSnapshot } from '../../subscriptions/rules/buyer-rules.ts';
import type { PaidPeriod } from '../../subscriptions/rules/feed-books.ts';
import { messageIdOf } from '../../subscriptions/rules/sent-periods.ts';
import type { TemplateChecks } from '../../subscriptions/template-checks.ts';
import type { OpenedTable } from '../message-table.ts';
import type { Channel } from '../rules/channel.ts';
import type { DataHeader } from '../rules/data-message.ts';
import { surplusRevisions } from '../rules/receiver-rules.ts';

export class Holdings {
  readonly #openHome: OpenHome;
  readonly #closing: AbortSignal;
  readonly #collector: Collector;
  readonly #snapshot: SubscriptionSnapshot;
  readonly #feed: ReceivedFeed;
  readonly #firstRevisable: number;
  readonly #messages: ArchivedMessages;

  constructor(
    { openHome, closing }: MemberContext,
    collector: Collector,
    snapshot: SubscriptionSnapshot,
    buyer: Hex,
    firstRevisable: number,
  ) {
    this.#openHome = openHome;
    this.#closing = closing;
    this.#collector = collector;
    this.#snapshot = snapshot;
    this.#feed = { buyer, listingId: snapshot.subscribed.listingId };
    this.#firstRevisable = firstRevisable;
    this.#messages = archiveOf(openHome.home).messages;
  }

  runs(from: number): RevisionRun[] {
    const held = this.#known(from);
    for (const period of this.#collector.gaps.keys()) if (this.#isLost(period)) held.delete(period);
    return held.runs.map(({ first, count, value }) => [first, count, value.revision]);
  }

  async of(period: number): Promise<HeldRevision | undefined> {
    const delivery = this.#snapshot.books.deliveryFor(period);
    if (delivery === undefined) return undefined;
    const revision = delivery.revision ?? 0;
    if (this.#isLost(period)) return { revision, root: undefined, isLost: true };
    const root = await this.#rootOf(delivery);
    if (root !== undefined || period < this.#firstRevisable) return { revision, root };
    const inTable = await this.#collector.heldOrigin(period);
    return inTable && inTable.revision >= revision ? inTable : { revision, root };
  }

  /** Records the revisions that the table has and the home lacks, as after a restore of the home. */
  async adoptTable(checks: TemplateChecks): Promise<void> {
    const inTable = await this.#collector.heldRuns();
    const adopted = new PeriodMap(inTable.map(([first, count, revision]) => ({ first, count, value: this.#valueOf(revision, 'adopted') })));
    for (const { first, count, value } of this.#known(0).runs)
      for (const run of adopted.within(first, first + count))
        if (run.value.revision <= value.revision) adopted.delete(run.first, run.count);
    if (adopted.runs.length === 0) return;
    const revised = adopted.runs.filter(({ value }) => value.revision > 0);
    await checks.forget(revised.flatMap(({ first, count }) => new PeriodSet([[first, count]]).list()));
    await this.#openHome.archive([]);
    this.#messages.addRuns(this.#feed, adopted.runs);
    for (const run of adopted.runs) this.#snapshot.books.sent.set(run);
  }

  /** Stores a checked message durably. @throws AppError `HOME_BUSY`, `DISK_*` */
  async store(channel: Channel, { period, revision, datasetId, root }: DataHeader, { files, bytes }: OpenedTable): Promise<void> {
    const { books, subscribed } = this.#snapshot;
    const message = {
      ...this.#feed,
      offerId: messageIdOf(channel, period, revision),
      keyOfferId: channel.offerId,
      owner: channel.owner,
      terms: subscribed.terms,
      period,
      revision,
      datasetId,
      root,
      arrivedMs: this.#openHome.clock.nowMs(),
      bytes,
    };
    const run = { first: period, count: 1, value: this.#valueOf(revision, datasetId === null ? 'empty' : 'rows') };
    await this.#openHome.archive([]);
    this.#messages.add(message, run, files, period > books.lastDelivered);
    books.sent.set(run);
    if (revision === 0) return;

    const surplus = surplusRevisions(this.#messages.revisions(this.#feed, period)).map(({ offerId }) => offerId);
    await removeData(this.#openHome, surplus);
    this.#messages.forget(surplus);
  }

  #valueOf(revision: number, kind: SentRevision['kind']): SentRevision {
    const { subscriptionId, version } = this.#snapshot.subscribed;
    return { subscriptionId, version, revision, kind };
  }

  #known(from: number): PeriodMap<{ revision: number }> {
    const { books } = this.#snapshot;
    const sold = books.soldRuns.flatMap(([first, count]) => partOf({ first, count, value: { revision: 0 } }, from, Infinity));
    const sent = books.sent.within(from, Infinity).map((run) => ({ ...run, value: { revision: run.value.revision } }));
    return new PeriodMap([...sold, ...sent]);
  }

  /** Whether the table lacks a period that the home knows only from that table, or only from the chain, which may be forged. */
  #isLost(period: number): boolean {
    if (period < this.#firstRevisable || !this.#collector.gaps.get(period)) return false;
    const delivery = this.#snapshot.books.deliveryFor(period);
    return delivery?.isSent ? delivery.isAdopted === true : delivery !== undefined && !hasReceived(this.#openHome, delivery.offerId);
  }

  async #rootOf({ offerId, isSent, kept }: PaidPeriod): Promise<Hex | undefined> {
    const { trade, chain } = this.#openHome;
    if (isSent) return this.#messages.find(offerId)?.root;
    if (kept)
      return hasReceived(this.#openHome, offerId)
        ? (await describeKept(this.#openHome, offerId, { signal: this.#closing })).root
        : undefined;
    const offer = await trade.offer(BigInt(offerId));
    const record = offer && (await chain.dataRecord(offer.datasetId));
    return record ? toHex(toBigEndian(record.datasetRoot, 32)) : undefined;
  }
}
