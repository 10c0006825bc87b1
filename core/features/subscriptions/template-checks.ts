/**
 * Checks a machine's delivered data against its fleet's template, which says what value ranges and how many readings are expected. This is
 * needed where the feed itself does not promise them, as with the machines of invited customers. Each period (such as an hour) is checked
 * once for each revision (docs/spec/fleets.md, "Invited machines"). Invariant: a period's result is
 * stored before its rows reach the table. The copy of the data in the home (the member's data folder) is deleted only after that.
 */

import { DAY_MS } from '../../base/durations.ts';
import { english } from '../../base/sentence.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import type { Template } from '../feeds/rules/template.ts';
import { describeMiss, type Miss, resultOf } from '../feeds/rules/template-check.ts';
import type { WrittenCheck } from '../feeds/tables/shapes.ts';
import { whyAbsent } from '../listings/orders/automatic-purchase.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import type { Delivered } from './delivery-table.ts';
import { absentIn, isChecked } from './fleet-rules.ts';
import type { StoredSubscription, SubscriptionRecord } from './record.ts';
import { paymentsCovered, type SubscriptionSnapshot } from './rules/buyer-rules.ts';
import type { PaidPeriod } from './rules/feed-books.ts';
import { CheckResults } from './stored-checks.ts';

/** How long a machine is flagged after a period was skipped or had values outside their range. Three days outlast a weekend. */
export const ATTENTION_MS = 3 * DAY_MS;

interface SubscriptionPort {
  readonly record: SubscriptionRecord;
  save(change: Partial<StoredSubscription>): Promise<void>;
}

export class TemplateChecks {
  readonly #member: MemberContext;
  readonly #subscription: SubscriptionPort;
  #known: { readonly template: Template; readonly results: CheckResults } | undefined;
  /** The periods that are checked, and those whose data this home lacks. */
  #done = new PeriodSet();
  #isSaved = true;

  constructor(member: MemberContext, subscription: SubscriptionPort) {
    this.#member = member;
    this.#subscription = subscription;
  }

  /** The results so far. Undefined if no checks are needed, because the feed is in no fleet or promises all that the template asks for. */
  get results(): CheckResults | undefined {
    const { fleet, checks } = this.#subscription.record;
    if (fleet === undefined || !isChecked(fleet)) return undefined;
    if (this.#known?.template !== fleet.template) {
      this.#known = { template: fleet.template, results: new CheckResults(fleet.template, checks) };
      this.#done = PeriodSet.of(Object.values(this.#known.results.periods).flatMap((periods) => periods.list()));
    }
    return this.#known.results;
  }

  /** Whether a period with values outside their range has arrived recently. */
  get needsAttention(): boolean {
    const nowMs = this.#member.openHome.clock.nowMs();
    return this.results?.misses.values().some(({ miss, checkedMs }) => miss.kind === 'range' && nowMs - checkedMs < ATTENTION_MS) ?? false;
  }

  /** Makes the next `update` retry the periods whose data was absent. */
  reset(): void {
    this.#known = undefined;
  }

  /** Drops the results of replaced periods durably, so the next `update` checks them again. */
  async forget(periods: readonly number[]): Promise<void> {
    const { results } = this;
    if (results === undefined) return;
    for (const period of periods) {
      results.forget(period);
      this.#done.delete(period);
    }
    await this.#subscription.save({ checks: results.stored });
  }

  /** Checks the new periods for which `isFetched` holds. */
  async update(snapshot: SubscriptionSnapshot, isFetched: (payment: PaidPeriod) => boolean, signal: AbortSignal): Promise<void> {
    const { openHome } = this.#member;
    const { results } = this;
    const { fleet, listing } = this.#subscription.record;
    if (results === undefined || fleet === undefined) return;
    const done = this.#done;
    for (const payment of paymentsCovered(snapshot, done).filter(isFetched)) {
      signal.throwIfAborted();
      const { period } = payment;
      if (payment.isEmpty) {
        // A correction has left no rows.
        results.periods.incomplete.add(period);
        this.#isSaved = false;
      } else if (!payment.isAdopted && (await whyAbsent(openHome, payment.offerId, sealedForOf(listing, period))) === null) {
        const miss = await this.#check(payment, fleet.template);
        results.note(period, miss, openHome.clock.nowMs());
        this.#isSaved = false;
      }
      done.add(period);
    }

    if (!this.#isSaved) await this.#subscription.save({ checks: results.stored });
    this.#isSaved = true;
  }

  /** Returns the values of the check columns that the table and exports get for a delivery. Its data must be in the home. */
  async written(delivery: Delivered, template: Template): Promise<WrittenCheck> {
    const { results } = this;
    const isMet = results === undefined || results.resultOf(delivery.period) === 'met';
    const miss = isMet ? null : (results.misses.get(delivery.period)?.miss ?? (await this.#check(delivery, template)));
    return { result: resultOf(miss), reason: miss === null ? '' : english(describeMiss(miss)) };
  }

  async #check({ offerId, period }: Delivered, template: Template): Promise<Miss | null> {
    const absent = absentIn(template, this.#subscription.record.listing);
    const extremes = this.#subscription.record.fleet?.checkedExtremes ?? [];
    const { openHome, closing } = this.#member;
    return (await openHome.tables).checkTemplate(offerId, template, period, absent, extremes, { signal: closing });
  }
}
