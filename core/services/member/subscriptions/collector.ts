/**
 * Brings each paid period of a subscription into the home, and from there into the buyer's table (docs/spec/deliveries.md).
 * Invariant: a paid period that has been compared with the table is either in the table, or in `gaps`.
 */

import { join } from 'node:path';
import { keepsChanging } from '../../../adapters/export/growing/refusals.ts';
import { type GrowingTarget, type Holdings, periodFileName } from '../../../adapters/export/growing/shapes.ts';
import { type AppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { english, type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import { isCsvPath } from '../../../operations/destination.ts';
import { coveredRange, paymentsCovered, refusalOfPaid, type Standing } from '../../../sharing/listings/buyer-rules.ts';
import { type FeedBooks, isWanted, type PaidPeriod } from '../../../sharing/listings/feed-books.ts';
import { linkOf } from '../../../sharing/listings/link.ts';
import type { Listing } from '../../../sharing/listings/listing.ts';
import { orderIn } from '../../../sharing/listings/order.ts';
import { PeriodSet } from '../../../sharing/listings/period-set.ts';
import { misfitOf, type Template } from '../../../sharing/listings/template.ts';
import { transientErrors } from '../../../sharing/service-ports.ts';
import type { Task } from '../../scheduler/task.ts';
import { readListing } from '../listings/reading.ts';
import { type Member, progressOf } from '../member.ts';
import { collect, whyAbsent } from '../orders/by-rule.ts';
import type { Caller } from '../progress.ts';
import { withTableLock, writeDeliveries } from '../trade/delivery-folder.ts';
import { feedOffer } from './bookkeeper.ts';
import { type Destination, targetOf } from './destination.ts';
import type { SubscriptionRecord } from './record.ts';

const CHECK_MS = 40_000;
/** The limits of one fill. The next check takes up the remaining steps of a compaction. */
const WRITES_MAX = 4;
const STEPS_MAX = 100;

export class Collector {
  /** Why the data of a paid offer could not be fetched. */
  readonly failures = new Map<string, LocalizedText>();
  /** The paid periods that the table lacks, each with its reason. A period without a reason only waits to be written. */
  readonly gaps = new Map<number, LocalizedText | null>();
  /** The periods whose writing has begun since their last event. A write that fails may have added some of them. */
  readonly written = new Set<number>();
  readonly #member: Member;
  /** The paid periods that the table has. */
  #held = new PeriodSet();
  /** The unarchived offers that have been fetched, or that cannot be. */
  #fetched = new Set<string>();
  /** The other versions of the listing under which periods were bought, or why they cannot be read. */
  readonly #versions = new Map<number, Listing | AppError>();
  readonly #beforeUpkeep: (standing: Standing) => Promise<void>;
  /** The table that the last comparison could not open. */
  #unreadable: GrowingTarget | undefined;
  /** The table that was compared last, and its own setting. */
  #table: { readonly target: GrowingTarget; readonly compact: boolean } | undefined;
  /** Whether the next fill must compare the table, even if nothing new is paid. */
  #isStale = true;
  /** Whether the user knows of the damage that is being repaired. */
  #hasNotified = false;
  #watcher: Task | undefined;
  /** How many payments the books had when the table was last filled. */
  #filled = 0;

  /** `beforeUpkeep` runs while each new delivery still has a file of its own. */
  constructor(member: Member, beforeUpkeep: (standing: Standing) => Promise<void>) {
    this.#member = member;
    this.#beforeUpkeep = beforeUpkeep;
  }

  /** From now on, checks the table regularly, and wakes `filling` if it needs a {@link fill}. */
  watch(filling: Task): void {
    const run = async (signal: AbortSignal) => {
      if (await this.#needsFill(signal)) {
        this.#isStale = true;
        filling.wake();
      }
      return CHECK_MS;
    };
    this.#watcher ??= this.#member.scheduler.add({ name: `table of ${filling.options.name}`, run }).start(CHECK_MS);
  }

  async close(): Promise<void> {
    await this.#watcher?.stop();
  }

  destinationView({ into, compact = false, bucket, keepDays }: Destination) {
    return {
      keepDays: keepDays ?? null,
      compact: this.#table?.target.path === into ? this.#table.compact : compact,
      bucket: bucket ? { endpoint: bucket.endpoint, region: bucket.region, awsProfile: bucket.awsProfile } : null,
    };
  }

  isBehind(books: FeedBooks): boolean {
    return this.#filled < books.paidCount();
  }

  /** Returns null for a period that has not been compared with a table. */
  isInTable(period: number): boolean | null {
    if (this.#held.has(period)) return true;
    return this.gaps.has(period) ? false : null;
  }

  /** Returns the full paths or bucket addresses that a delivery was written to, or null if it is still on its way. */
  filesOf(payment: PaidPeriod, { into }: Destination): string[] | null {
    const { period } = payment;
    if (!this.#isFetched(payment)) return null;
    if (into === null) return [];
    return this.#table?.target.path === into && this.#held.has(period) ? [fileOf(this.#table.target, period)] : null;
  }

  /** Makes the next {@link fill} try everything again, as after a start of the program. */
  reset(): void {
    this.failures.clear();
    this.#fetched.clear();
    this.#versions.clear();
    this.#forgetTable();
  }

  /** Fetches the paid periods that the home lacks, and writes those that the table lacks. */
  async fill(standing: Standing, record: SubscriptionRecord, caller: Caller): Promise<void> {
    const count = standing.books.paidCount();
    const covered = coveredRange(standing);
    const unarchived = standing.books.unarchived.filter((payment) => isWanted(payment, covered));
    this.#fetched = new Set(unarchived.map(({ offerId }) => offerId).filter((offerId) => this.#fetched.has(offerId)));
    for (const payment of unarchived) if (!this.#fetched.has(payment.offerId)) await this.#fetch(payment, caller);
    const target = targetOf(record.listing, record);
    if (target?.path !== this.#table?.target.path) this.#forgetTable();
    // The books may have got further payments meanwhile, which wait for the next fill.
    const payments = (except?: PeriodSet) => paymentsCovered(standing, except).filter((payment) => this.#isFetched(payment));
    const fresh = target === null ? [] : payments(this.#held).filter(({ period }) => !this.gaps.get(period));
    // They count as lacking even if the table cannot be reached.
    if (this.#table !== undefined) for (const { period } of fresh) this.gaps.set(period, null);
    if (target !== null && (this.#isStale || fresh.length > 0)) await this.#reconcile(target, payments(), standing, record, caller);
    this.#filled = count;
  }

  /** Finds the gaps without fetching or writing data, for a command that runs no background work. */
  async inspect(standing: Standing, record: SubscriptionRecord): Promise<void> {
    const target = targetOf(record.listing, record);
    if (target !== null && paymentsCovered(standing, this.#held).some(({ period }) => !this.gaps.has(period)))
      await this.#compare(target, paymentsCovered(standing), standing, record);
  }

  #isFetched(payment: PaidPeriod): boolean {
    return payment.isArchived ?? this.#fetched.has(payment.offerId);
  }

  /** Deliveries come before upkeep, so a compaction that finds no room holds up none of them. */
  async #reconcile(
    target: GrowingTarget,
    payments: readonly PaidPeriod[],
    standing: Standing,
    record: SubscriptionRecord,
    caller: Caller,
  ): Promise<void> {
    const { participant } = this.#member;
    const { signal } = caller;
    let writes = 0;
    this.#isStale = true;
    for (let step = 0; step < STEPS_MAX; step++) {
      signal.throwIfAborted();
      const { damaged, needsUpkeep, hasLost } = await this.#compare(target, payments, standing, record, signal);
      if (hasLost || damaged.length > 0) this.#notifyOfDamage(record, target.path, damaged);
      const paid = payments.filter(({ period }) => this.gaps.get(period) === null);
      if (paid.length > 0 || damaged.length > 0) writes++;
      if (writes > WRITES_MAX) throw keepsChanging(target.path);
      for (const { period } of paid) this.written.add(period);
      if (paid.length > 0) await writeDeliveries(participant, target, paid, { signal, onProgress: progressOf('copy', caller.onProgress) });
      else if (needsUpkeep) {
        await this.#beforeUpkeep(standing);
        await withTableLock(participant, target, (tables) => tables.maintainTable(target, { signal }));
      } else break;
    }
    this.#isStale = false;
    this.#hasNotified = false;
    this.#member.changed('subscriptions');
  }

  /** A table that opens again is filled at once, because the next retry can be ten minutes away. */
  async #needsFill(signal: AbortSignal): Promise<boolean> {
    const wasUnreadable = this.#unreadable !== undefined;
    const target = this.#unreadable ?? (this.#isStale ? undefined : this.#table?.target);
    if (target === undefined) return false;
    try {
      const { missing, needsUpkeep } = await this.#holdings(target, this.#held.list(), signal);
      return wasUnreadable || missing.length > 0 || needsUpkeep;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // The fill meets the same error, and shows it on the subscription.
      return !wasUnreadable;
    }
  }

  #holdings(target: GrowingTarget, periods: readonly number[], signal?: AbortSignal): Promise<Holdings> {
    return withTableLock(this.#member.participant, target, (tables) => tables.deliveriesHeld(target, periods, signal ? { signal } : {}));
  }

  #notifyOfDamage({ subscriptionId: id, listing }: SubscriptionRecord, path: string, damaged: readonly string[]): void {
    if (this.#hasNotified) return;
    this.#hasNotified = true;
    const { host } = this.#member;
    const body = damageText(path, damaged);
    host.log(english(body));
    host.notify('notice', { about: { kind: 'subscription', id, side: 'consumer' }, title: say`Subscription "${listing.title}"`, body });
  }

  async #fetch({ offerId, period }: PaidPeriod, caller: Caller): Promise<void> {
    caller.signal.throwIfAborted();
    try {
      await collect(this.#member, offerId, caller);
    } catch (error) {
      // One delivery that is lost for good must not hold up the later ones.
      if (!isAppError(error) || transientErrors.includes(error.code) || error.code.startsWith('DISK_')) throw error;
      this.failures.set(offerId, error.sentences.what);
    }
    this.#fetched.add(offerId);
    // An inspection may have found the data absent.
    this.gaps.delete(period);
  }

  /** Sorts the payments into those that the table has and the gaps. `hasLost` says that it lacks a period that it had. */
  async #compare(
    target: GrowingTarget,
    payments: readonly PaidPeriod[],
    standing: Standing,
    record: SubscriptionRecord,
    signal?: AbortSignal,
  ) {
    const periods = payments.map(({ period }) => period);
    const { missing, damaged, needsUpkeep, compact } = await this.#holdings(target, periods, signal).catch((error: unknown) => {
      this.#unreadable = target;
      throw error;
    });
    this.#unreadable = undefined;
    const hasLost = missing.some((period) => this.#held.has(period));
    const lacking = new Set(missing);
    this.#table = { target, compact };
    for (const payment of payments) {
      const { period } = payment;
      if (lacking.has(period)) {
        this.gaps.set(period, this.gaps.get(period) ?? (await this.whyLeftOut(payment, standing, record, record.fleet?.template)));
        this.#held.delete(period);
      } else {
        this.#held.add(period);
        this.gaps.delete(period);
      }
    }
    return { damaged, needsUpkeep, hasLost };
  }

  #forgetTable(): void {
    this.#held = new PeriodSet();
    this.written.clear();
    this.gaps.clear();
    this.#table = undefined;
    this.#unreadable = undefined;
    this.#isStale = true;
  }

  /** Leaves out absent data, offers that the user has bought by hand against the rules, and versions that do not fit `template`. */
  async whyLeftOut(
    { offerId, subscriptionId }: PaidPeriod,
    standing: Standing,
    record: SubscriptionRecord,
    template?: Template,
  ): Promise<LocalizedText | null> {
    const { participant } = this.#member;
    const absence = await whyAbsent(participant, offerId);
    if (absence !== null) return this.failures.get(offerId) ?? absence;
    const { offer, version } = await participant.index.read((tables) => {
      const indexed = tables.offer(BigInt(offerId));
      const order = indexed && orderIn(tables.request(indexed.requestId)?.words ?? '');
      assert(indexed !== undefined && !!order, 'a paid delivery must answer a subscription');
      return { offer: feedOffer(tables, indexed, subscriptionId), version: order.version };
    });
    const refusalUnder = (listing: Listing) => refusalOfPaid(offer, standing, listing) ?? (template ? misfitOf(template, listing) : null);
    // Most versions differ only in price or terms. Their deliveries need no answer from the storage nodes.
    const refusal = refusalUnder(record.listing);
    if ((refusal === null && template === undefined) || version === record.listing.version) return refusal;
    const bought = await this.#readVersion(record, version);
    if (!isAppError(bought)) return refusalUnder(bought);
    return say`The purchase cannot be checked against version ${version} of the listing. ${sentenceOf(bought.sentences.what)}`;
  }

  /** @throws AppError `CATALOGUE_UNREACHABLE` */
  async #readVersion({ listing: { listingId }, secret }: SubscriptionRecord, version: number): Promise<Listing | AppError> {
    let found = this.#versions.get(version);
    try {
      found ??= (await readListing(this.#member.participant, linkOf({ listingId, secret }), version)).listing;
    } catch (error) {
      if (!isAppError(error) || !error.code.startsWith('LISTING_')) throw error;
      found = error;
    }
    this.#versions.set(version, found);
    return found;
  }
}

function fileOf({ path, bucket }: GrowingTarget, period: number): string {
  if (bucket !== null) return `${path}/${periodFileName(period)}`;
  return isCsvPath(path) ? path : join(path, periodFileName(period));
}

function damageText(path: string, damaged: readonly string[]): LocalizedText {
  const [first] = damaged;
  if (first === undefined) return say`Deliveries have disappeared from ${path}. Vouchsafe writes them again.`;
  if (isCsvPath(path))
    return say`${path} was changed or damaged. Vouchsafe writes it again, and keeps the other file with ".changed" in its name.`;
  return say`Vouchsafe repairs ${path}. Missing or damaged files: ${damaged.length}, beginning with ${first}.`;
}
