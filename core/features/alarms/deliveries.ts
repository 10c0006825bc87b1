/** Reads each delivery and revision of a fleet's machine once, for its alarms and latest values. It does nothing for other feeds. */
import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../base/app-error.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import { whyAbsent } from '../listings/orders/automatic-purchase.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import type { SubscriptionRecord } from '../subscriptions/record.ts';
import { paymentsCovered, type SubscriptionSnapshot } from '../subscriptions/rules/buyer-rules.ts';
import type { PaidPeriod } from '../subscriptions/rules/feed-books.ts';
import { applyEvidence, markScanned, markUnscanned } from './rules/alarm-log.ts';
import { type Evidence, emptyEvidence } from './rules/evidence.ts';
import { TREND_PERIODS } from './rules/latest.ts';
import type { Limit } from './rules/limits.ts';
import type { AlarmStore, MachineRef } from './store.ts';

export class DeliveryAlarms {
  readonly #member: MemberContext;
  readonly #subscription: { readonly record: SubscriptionRecord };
  readonly #store: AlarmStore;
  /** The periods whose data this home lacks. Each round would otherwise look for all of them again. */
  #absent = new PeriodSet();

  constructor(member: MemberContext, subscription: { readonly record: SubscriptionRecord }, store: AlarmStore) {
    this.#member = member;
    this.#subscription = subscription;
    this.#store = store;
  }

  get limits(): Limit[] {
    const { fleet } = this.#subscription.record;
    return fleet === undefined ? [] : this.#store.limitsOf(fleet);
  }

  /** Makes the next `update` retry the periods whose data was absent. */
  reset(): void {
    this.#absent = new PeriodSet();
  }

  /** Call this before a revision is stored. The next `update` then reads it, even after a crash. */
  async forget(period: number): Promise<void> {
    const { fleet } = this.#subscription.record;
    if (fleet === undefined) return;
    this.#absent.delete(period);
    this.#store.update(fleet, (log) => markUnscanned(log, period));
    await this.#store.flush();
  }

  /** Reads the new periods for which `isFetched` holds. */
  async update(snapshot: SubscriptionSnapshot, isFetched: (payment: PaidPeriod) => boolean, signal: AbortSignal): Promise<void> {
    const { fleet } = this.#subscription.record;
    if (fleet === undefined) return;
    const store = this.#store;
    const { scanned } = store.logOf(fleet);
    const payments = paymentsCovered(snapshot, new PeriodSet(scanned ?? [])).toSorted((left, right) => left.period - right.period);
    if (scanned === null) {
      // A feed can have years of deliveries from before it was watched.
      const old = payments.splice(0, payments.length - TREND_PERIODS).map(({ period }) => period);
      store.update(fleet, (log) => markScanned(log, old));
    }
    for (const payment of payments.filter((each) => !this.#absent.has(each.period) && isFetched(each))) {
      signal.throwIfAborted();
      if (payment.isAdopted) store.update(fleet, (log) => markScanned(log, [payment.period]));
      else if (await this.#isAbsent(payment)) this.#absent.add(payment.period);
      else await this.#scan(fleet, payment, signal);
    }
    await store.flush();
  }

  async #isAbsent({ isEmpty, offerId, period }: PaidPeriod): Promise<boolean> {
    if (isEmpty) return false;
    return (await whyAbsent(this.#member.openHome, offerId, sealedForOf(this.#subscription.record.listing, period))) !== null;
  }

  async #scan(machine: MachineRef, payment: PaidPeriod, signal: AbortSignal): Promise<void> {
    const rules = this.#store.rulesOf(machine);
    const evidence = payment.isEmpty ? emptyEvidence(payment.period) : await this.#read(machine, payment, rules.limits, signal);
    // If the limits have changed meanwhile, the next round reads the period again.
    if (evidence !== null && isDeepStrictEqual(rules.limits, this.limits))
      this.#store.update(machine, (log) => applyEvidence(log, evidence, rules));
  }

  /** Returns null if the data is unreadable. That must not keep other periods from the table, and the next round tries again. */
  async #read(
    { template }: MachineRef,
    { offerId, period }: PaidPeriod,
    limits: readonly Limit[],
    signal: AbortSignal,
  ): Promise<Evidence | null> {
    const { openHome, host } = this.#member;
    try {
      return await (await openHome.tables).periodEvidence(offerId, period, template, limits, { signal });
    } catch (error) {
      if (!isAppError(error)) throw error;
      host.log(`${error.code} ${error.text.what}`);
      return null;
    }
  }
}
