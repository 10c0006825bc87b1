/**
 * Sends a `delivery` event to the hosting app or command whenever a bought period of a subscribed feed is ready to use.
 * If a revision replaces an announced period, the event is `revision`, so a script that appends each delivery doubles no rows.
 * `vouchsafe run` writes these events to its log, so that scripts can react to new data (docs/manual/command-line.md#scripts-and-servers).
 * Invariant: a period is stored as announced only after its event. A crash can therefore repeat an event, but loses none.
 */

import { english } from '../../base/sentence.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { whyAbsent } from '../listings/orders/automatic-purchase.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { type Cadence, periodRange } from '../periods/rules/periods.ts';
import type { Collector } from './collector.ts';
import type { Contents } from './contents.ts';
import type { SubscriptionRecord } from './record.ts';
import { paymentsCovered, type SubscriptionSnapshot } from './rules/buyer-rules.ts';
import type { PaidPeriod } from './rules/feed-books.ts';

interface SubscriptionPort {
  readonly record: SubscriptionRecord;
  readonly task: Task;
  readonly collector: Collector;
  readonly contents: Contents;
  save(change: Partial<SubscriptionRecord>): Promise<void>;
}

export class DeliveryEvents {
  isLatestRounded = false;
  readonly #member: MemberContext;
  readonly #subscription: SubscriptionPort;

  constructor(member: MemberContext, subscription: SubscriptionPort) {
    this.#member = member;
    this.#subscription = subscription;
  }

  /**
   * On the first call for a subscription, marks all periods paid so far as announced.
   * Call this before buying, because a newly bought period would otherwise get no event.
   */
  async begin({ books }: SubscriptionSnapshot): Promise<void> {
    if (this.#subscription.record.announced === undefined)
      await this.#subscription.save({ announced: PeriodSet.of(books.payments().map(({ period }) => period)).runs });
  }

  /** Records durably that a period needs a `revision` event, unless even its first version has had no event yet. */
  async expectRevision(period: number): Promise<void> {
    const { record } = this.#subscription;
    if (!new PeriodSet(record.announced).has(period)) return;
    const revised = new PeriodSet(record.revised);
    revised.add(period);
    await this.#subscription.save({ revised: revised.runs });
  }

  /** Announces the new deliveries and revisions that have arrived, and those that were written again. */
  async send(snapshot: SubscriptionSnapshot): Promise<void> {
    const { task, collector } = this.#subscription;
    // A one-off command has no event log, so new deliveries are announced by the next `vouchsafe run`.
    if (!task.isActive) return;
    await this.begin(snapshot);

    const { record } = this.#subscription;
    const announced = new PeriodSet(record.announced);
    const countBefore = announced.size;
    const unchanged = new PeriodSet(record.announced);
    const revised = new PeriodSet(record.revised);
    const revisedBefore = revised.size;
    for (const period of [...collector.written, ...revised.list()]) unchanged.delete(period);
    const due = paymentsCovered(snapshot, unchanged);

    for (const payment of due.sort((left, right) => left.period - right.period)) {
      // The home that wrote an adopted period into the table has announced it.
      const files = payment.isAdopted ? [] : await collector.filesOf(payment, record);
      if (files === null) continue;
      const event = revised.has(payment.period) ? 'revision' : 'delivery';
      // A period is marked before its revision is stored, and storing can fail.
      const isStored = event === 'delivery' || (payment.revision ?? 0) > 0;
      if (isStored && (await this.#isInHome(payment))) await this.#notify(event, snapshot.subscribed.cadence, payment, files);
      revised.delete(payment.period);
      announced.add(payment.period);
      collector.written.delete(payment.period);
    }
    if (announced.size > countBefore) await this.#subscription.save({ announced: announced.runs });
    if (revised.size < revisedBefore) await this.#subscription.save({ revised: revised.runs });
  }

  async #isInHome(payment: PaidPeriod): Promise<boolean> {
    if (payment.isAdopted) return false;
    const sealedFor = sealedForOf(this.#subscription.record.listing, payment.period);
    return payment.isEmpty || (await whyAbsent(this.#member.openHome, payment.offerId, sealedFor)) === null;
  }

  async #notify(event: 'delivery' | 'revision', cadence: Cadence, payment: PaidPeriod, files: string[]): Promise<void> {
    const { record, contents } = this.#subscription;
    const { offerId, period, revision, isEmpty } = payment;
    const { rows, rounding } = isEmpty ? { rows: 0, rounding: [] } : await contents.outline(offerId);
    const { fromMs, toMs } = periodRange(cadence, period);
    const { openHome, host, closing: signal } = this.#member;
    this.isLatestRounded = rounding.length > 0 && (await (await openHome.tables).isRoundedToFit(offerId, { signal }));
    host.notify(event, {
      subscriptionId: record.subscriptionId,
      listingId: record.listing.listingId,
      title: record.listing.title,
      ...(record.fleet && { fleet: record.fleet.name, machine: record.fleet.machine }),
      offerId,
      period,
      ...(revision !== undefined && { revision }),
      start: new Date(fromMs).toISOString(),
      end: new Date(toMs).toISOString(),
      rows,
      rounding: rounding.map(english),
      into: record.into,
      files,
    });
  }
}
