/**
 * Brings a subscription's paid data into the buyer's table, a Delta table or CSV file that other programs read. A feed is bought in
 * numbered periods, such as hours. Each *fill* fetches the paid periods that are missing from the home (the member's data folder), compares
 * them with the table, writes the missing ones, and then repairs or compacts the table (docs/spec/subscriptions.md). Invariant: a paid period
 * that has been compared with the table is either in the table, or in `gaps`.
 */

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type AppError, ignoreAppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { isBlamedOn } from '../../base/error-traits.ts';
import { type LocalizedText, say, sentenceOf } from '../../base/sentence.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { type MemberContext, progressOf } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import { isCsvPath } from '../../platform/operations/destination.ts';
import { PeriodMap } from '../../platform/rules/archive/period-map.ts';
import { sealedForOf } from '../../platform/rules/market/sealed-payload.ts';
import { type TransferOptions, transientErrors } from '../../platform/rules/messages/service-ports.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import type { HeldRevision, RevisionRun } from '../feeds/rules/revisions.ts';
import { keepsChanging, knownAs } from '../feeds/tables/refusals.ts';
import { type GrowingTarget, machineKey, periodFileName, wantedPeriod } from '../feeds/tables/shapes.ts';
import { fetchPaid, whyAbsent } from '../listings/orders/automatic-purchase.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { feedOffer } from './bookkeeper.ts';
import { type Delivered, describeDelivery, withTableLock, writeDeliveries } from './delivery-table.ts';
import { type Destination, targetOf } from './destination.ts';
import { type FleetRequirements, misfitIn, suppliedColumns } from './fleet-rules.ts';
import type { DeliveryScanner } from './parts.ts';
import { refusalOfUnclaimed } from './purchases/agreed.ts';
import { refusalOfKept } from './purchases/kept-deliveries.ts';
import type { SubscriptionRecord } from './record.ts';
import { coveredRange, paymentsCovered, refusalOfPaid, type SubscriptionSnapshot } from './rules/buyer-rules.ts';
import { type FeedBooks, isWanted, type PaidPeriod } from './rules/feed-books.ts';
import { BATCH_MAX, type QueuedDelivery } from './table-batches.ts';
import { TableWatcher, type TableWriter } from './table-watcher.ts';
import type { TemplateChecks } from './template-checks.ts';
import { readBoughtVersion } from './versions.ts';

/** Limits on the writes and steps in one fill. A compaction that needs more steps continues after the table's next check. */
const WRITES_MAX = 4;
const STEPS_MAX = 100;

const takenText = say`The table already has this period from another feed of the machine.`;
const outdatedText = say`The table keeps an earlier version of this period, because it is append-only or set not to replace periods.`;
const supersededText = say`The table has lost a newer version of this period than this computer has. The earlier version is not written again.`;

interface WatchedTable {
  readonly target: GrowingTarget;
  readonly watcher: TableWatcher;
}

export class Collector implements TableWriter {
  /** Why the data of a paid offer could not be fetched. */
  readonly failures = new Map<string, LocalizedText>();
  /** The paid periods that the table lacks, each with its reason. A period without a reason only waits to be written. */
  readonly gaps = new Map<number, LocalizedText | null>();
  /** The periods that were written to the table, or may have been by a failed attempt, and still need a `delivery` event. */
  readonly written = new Set<number>();
  readonly #member: MemberContext;
  readonly #checks: TemplateChecks;
  readonly #alarms: DeliveryScanner;
  /**
   * A fleet's table collects many machines, and a machine's feed can be replaced. These are the free periods that the table already has
   * from another feed of the same machine. Nothing is lost by skipping them, so they do not count as gaps.
   */
  readonly #repeated = new Set<number>();
  /** The paid periods that the table has. */
  #held = new PeriodSet();
  /** The newest revision of each revised period. `#held` has the period only once the table has that revision. */
  readonly #revisions = new Map<number, number>();
  /** The value of `books.sent.changes` when `#revisions` was updated. */
  #seenChanges = 0;
  /** The unarchived offers that have been fetched, or that cannot be. */
  #fetched = new Set<string>();
  /** The other versions of the listing under which periods were bought, or why they cannot be read. */
  readonly #versions = new Map<number, Listing | AppError>();
  readonly #beforeUpkeep: (snapshot: SubscriptionSnapshot) => Promise<void>;
  #watched: WatchedTable | undefined;
  /** The id of the table's last snapshot that was seen to have all of `#held`. */
  #snapshotId: string | undefined;
  /** The table that was compared last, and whether that table is set to be compacted. */
  #table: { readonly target: GrowingTarget; readonly compact: boolean } | undefined;
  /** Whether the next fill must compare the table, even if nothing new is paid. */
  #isStale = true;
  #fillTask: Task | undefined;
  /** How many payments the books (the subscription's record of offers and payments) had when the table was last filled. */
  #filledCount = 0;

  /** `beforeUpkeep` runs before a compaction, while each new delivery still has a file of its own. */
  constructor(
    member: MemberContext,
    checks: TemplateChecks,
    alarms: DeliveryScanner,
    beforeUpkeep: (snapshot: SubscriptionSnapshot) => Promise<void>,
  ) {
    this.#member = member;
    this.#checks = checks;
    this.#alarms = alarms;
    this.#beforeUpkeep = beforeUpkeep;
  }

  /** Starts regular checks of the table with the next {@link fill}. A check wakes `fillTask` if the table needs another fill. */
  watch(fillTask: Task): void {
    this.#fillTask = fillTask;
  }

  wake(): void {
    this.#isStale = true;
    this.#fillTask?.wake();
  }

  async findLosses(snapshotId: string, signal?: AbortSignal): Promise<boolean> {
    const held = this.#held;
    if (this.#watched === undefined || snapshotId === this.#snapshotId || held.size === 0) return false;
    const { target, watcher } = this.#watched;
    const wanted = held.list().map((period) => wantedPeriod(period, this.#revisions.get(period)));
    const { missing, damaged } = await watcher.holdings(this, target, wanted, signal);
    // The user may have chosen another table meanwhile.
    if (held !== this.#held) return false;
    this.#snapshotId = snapshotId;
    for (const period of missing) {
      held.delete(period);
      this.gaps.set(period, null);
    }
    if (missing.length > 0) watcher.reportDamage(damaged);
    return missing.length > 0;
  }

  async close(): Promise<void> {
    await this.#watched?.watcher.leave(this);
  }

  destinationView({ into, compact = false, bucket, keepDays }: Destination) {
    return {
      keepDays: keepDays ?? null,
      compact: this.#table?.target.path === into ? this.#table.compact : compact,
      bucket: bucket ? { endpoint: bucket.endpoint, region: bucket.region, awsProfile: bucket.awsProfile } : null,
    };
  }

  /** Whether the table replaces the rows of a revised period. While the table cannot be read, the fleet's setting decides. */
  async takesRevisions(record: SubscriptionRecord): Promise<boolean> {
    const watched = await this.#follow(record);
    if (!watched?.target.replacesPeriods) return false;
    const { target, watcher } = watched;
    // The next fill gets the same error, and shows it.
    if (watcher.isAppendOnly === undefined) await watcher.holdings(this, target, [], this.#member.closing).catch(ignoreAppError);
    return !watcher.isAppendOnly;
  }

  /** Returns this feed's periods in the table. Call {@link takesRevisions} first, which selects the table. */
  async heldRuns(): Promise<RevisionRun[]> {
    if (this.#watched === undefined) return [];
    const { target, watcher } = this.#watched;
    return watcher.read(this, (tables) => tables.deliveryRuns(target, { signal: this.#member.closing }));
  }

  async heldOrigin(period: number): Promise<HeldRevision | null> {
    if (this.#watched === undefined) return null;
    const { target, watcher } = this.#watched;
    return watcher.read(this, (tables) => tables.deliveryOrigin(target, period, { signal: this.#member.closing }));
  }

  isBehind(books: FeedBooks): boolean {
    return this.#filledCount < books.paidCount();
  }

  /** Whether the table has a period, or null if that has not been checked yet. */
  isInTable(period: number): boolean | null {
    if (this.#held.has(period)) return true;
    return this.gaps.has(period) ? false : null;
  }

  /** Returns the full paths or bucket addresses of the table files that hold a delivery, or null if it is not written yet. */
  async filesOf(payment: PaidPeriod, { into }: Destination): Promise<string[] | null> {
    const { period, revision = 0, isEmpty } = payment;
    if (!this.#isFetched(payment)) return null;
    if (into === null) return [];
    const target = this.#table?.target;
    if (target?.path !== into || !this.#held.has(period) || revision > (this.#revisions.get(period) ?? 0)) return null;
    if (isEmpty) return [];
    if (isCsvPath(into)) return [into];
    const { openHome, closing: signal } = this.#member;
    // Ask the table about a delivery from an earlier run, because a compaction may have merged its file into another.
    const names = this.written.has(period)
      ? [periodFileName(period, machineKey(target.fleet?.machine), revision)]
      : await withTableLock(openHome, target, (tables) => tables.deliveryFiles(target, period, { signal }));
    return names.length === 0 ? null : names.map((name) => (target.bucket === null ? join(into, name) : `${into}/${name}`));
  }

  /** Makes the next {@link fill} try everything again, as after a start of the program. */
  reset(): void {
    this.failures.clear();
    this.#fetched.clear();
    this.#versions.clear();
    this.#checks.reset();
    this.#alarms.reset();
    this.#watched?.watcher.forgetFailures();
    this.#watched?.watcher.batches.drop(this);
    this.#forgetTable();
  }

  /** Fetches the paid periods that the home lacks, and writes those that the table lacks. */
  async fill(snapshot: SubscriptionSnapshot, record: SubscriptionRecord, caller: Caller): Promise<void> {
    const count = snapshot.books.paidCount();
    const covered = coveredRange(snapshot);
    const unarchived = snapshot.books.unarchived.filter((payment) => isWanted(payment, covered));
    this.#fetched = new Set(unarchived.map(({ offerId }) => offerId).filter((offerId) => this.#fetched.has(offerId)));
    for (const payment of unarchived) if (!this.#fetched.has(payment.offerId)) await this.#fetch(payment, caller);
    await this.#alarms.update(snapshot, (payment) => this.#isFetched(payment), caller.signal);
    await this.#checks.update(snapshot, (payment) => this.#isFetched(payment), caller.signal);

    const watched = await this.#follow(record);
    this.#noteRevisions(snapshot.books);
    if (this.#fillTask !== undefined) watched?.watcher.start();
    if (watched !== undefined) await this.#compareRuns(watched, snapshot);
    const fresh = watched === undefined ? [] : this.#lacking(snapshot).filter(({ period }) => !this.gaps.get(period));
    // Mark the new periods as gaps first, so that they show even if the table cannot be reached.
    if (this.#table !== undefined) for (const { period } of fresh) this.gaps.set(period, null);
    if (watched !== undefined && (this.#isStale || fresh.length > 0)) await this.#reconcile(watched, snapshot, record, caller);
    this.#filledCount = count;
  }

  /** Finds the gaps without fetching or writing data, for a command that runs no background work. */
  async inspect(snapshot: SubscriptionSnapshot, record: SubscriptionRecord): Promise<void> {
    const watched = await this.#follow(record);
    if (watched === undefined) return;
    this.#noteRevisions(snapshot.books);
    await this.#compareRuns(watched, snapshot);
    const payments = paymentsCovered(snapshot, this.#held);
    if (payments.some(({ period }) => !this.gaps.has(period))) await this.#compare(watched, payments, snapshot, record);
  }

  /** Registers with the watcher of the subscription's current table, and unregisters from the previous watcher if the table has changed. */
  async #follow(record: SubscriptionRecord): Promise<WatchedTable | undefined> {
    const target = targetOf(record.listing, record) ?? undefined;
    const before = this.#watched?.target;
    if (isDeepStrictEqual(target, before)) return this.#watched;
    await this.#watched?.watcher.leave(this);
    if (target?.path !== before?.path || !isDeepStrictEqual(target?.fleet, before?.fleet)) this.#forgetTable();
    this.#watched = target && { target, watcher: TableWatcher.join(this.#member, target, record, this) };
    return this.#watched;
  }

  /** Makes the next comparison include the periods with a new revision, and those that the table may replace by now. */
  #noteRevisions(books: FeedBooks): void {
    for (const { period, revision = 0 } of books.revisedSince(this.#seenChanges)) {
      if (revision === this.#revisions.get(period)) continue;
      this.#revisions.set(period, revision);
      this.#held.delete(period);
      this.gaps.delete(period);
    }
    this.#seenChanges = books.sent.changes;
    if (this.#mayReplace) for (const [period, reason] of this.gaps) if (reason === outdatedText) this.gaps.delete(period);
  }

  /** Makes the first comparison of the sent periods run by run, because a fleet has millions of them after a year. */
  async #compareRuns({ target, watcher }: WatchedTable, { books, subscribed }: SubscriptionSnapshot): Promise<void> {
    if (this.#table !== undefined || this.#held.size > 0 || books.sent.last < 0) return;
    const { snapshotId } = await watcher.holdings(this, target, [], this.#member.closing);
    const inTable = new PeriodMap((await this.heldRuns()).map(([first, count, revision]) => ({ first, count, value: { revision } })));
    this.#snapshotId = snapshotId;
    for (const sent of books.sent.runs.filter(({ value }) => value.subscriptionId === subscribed.subscriptionId))
      for (const { first, count, value } of inTable.within(sent.first, sent.first + sent.count))
        if (value.revision >= sent.value.revision) for (let period = first; period < first + count; period++) this.#held.add(period);
  }

  get #mayReplace(): boolean {
    return this.#watched?.target.replacesPeriods === true && !this.#watched.watcher.isAppendOnly;
  }

  /**
   * Returns the fetched payments that the table is not known to have, except those that wait for a batch.
   * Those paid since the fetch wait for the next fill.
   */
  #lacking(snapshot: SubscriptionSnapshot): PaidPeriod[] {
    const fetched = paymentsCovered(snapshot, this.#held).filter((payment) => this.#isFetched(payment));
    return fetched.filter((payment) => !this.#repeated.has(payment.period) && !this.#watched?.watcher.batches.isWaiting(this, payment));
  }

  #isFetched(payment: PaidPeriod): boolean {
    return payment.isArchived || payment.isSent || payment.kept !== undefined || this.#fetched.has(payment.offerId);
  }

  /**
   * Writes the missing deliveries, and then repairs or compacts the table.
   * Writing comes first, so that a failed compaction delays no delivery.
   */
  async #reconcile(watched: WatchedTable, snapshot: SubscriptionSnapshot, record: SubscriptionRecord, caller: Caller): Promise<void> {
    const { target, watcher } = watched;
    const { signal } = caller;
    let writes = 0;
    this.#isStale = true;
    for (let step = 0; step < STEPS_MAX; step++) {
      signal.throwIfAborted();
      const payments = this.#lacking(snapshot);
      const { damaged, needsUpkeep, snapshotId, merged } = await this.#compare(watched, payments, snapshot, record, signal);
      if (damaged.length > 0) watcher.reportDamage(damaged);
      if (await this.findLosses(snapshotId, signal)) continue;

      const paid = payments.filter(({ period }) => this.gaps.get(period) === null);
      if (paid.length > 0 || damaged.length > 0) writes++;
      if (writes > WRITES_MAX) throw keepsChanging(target.path);
      for (const { period } of paid) this.written.add(period);
      if (paid.length > 0) await this.#write(watched, paid, new Set(merged), record, caller);
      else if (needsUpkeep) {
        await this.#beforeUpkeep(snapshot);
        if (!(await watcher.maintain(this, target, signal))) break;
      } else break;
    }
    this.#isStale = false;
    this.#member.changed('subscriptions');
  }

  /** A sale gets a commit of its own. So does a sent period, unless the fleet replaces periods. */
  async #write(
    { target, watcher }: WatchedTable,
    paid: readonly PaidPeriod[],
    merged: ReadonlySet<number>,
    { fleet }: SubscriptionRecord,
    { signal, onProgress }: Caller,
  ): Promise<void> {
    const { openHome } = this.#member;
    const checkOf = fleet && ((delivery: Delivered) => this.#checks.written(delivery, fleet.template));
    const { single = [], batched = [] } = Object.groupBy(paid, ({ isSent }) => (isSent && target.replacesPeriods ? 'batched' : 'single'));
    await writeDeliveries(openHome, target, single, { signal, onProgress: progressOf('copy', onProgress), checkOf });
    while (batched.length > 0) {
      const queued: QueuedDelivery[] = [];
      for (const payment of batched.splice(0, BATCH_MAX)) {
        const delivery = await describeDelivery(openHome, payment, { checkOf, signal });
        queued.push({ writer: this, target, delivery, rewrites: merged.has(payment.period) });
      }
      // A one-off command must not leave deliveries waiting.
      await watcher.batches.add(this, queued, this.#fillTask?.isActive ?? false, signal);
    }
  }

  async #fetch({ offerId, period }: PaidPeriod, caller: Caller): Promise<void> {
    caller.signal.throwIfAborted();
    try {
      await fetchPaid(this.#member, offerId, caller);
    } catch (error) {
      // Record a permanent failure and continue, because one lost delivery must not block the later ones.
      if (!isAppError(error) || transientErrors.includes(error.code) || isBlamedOn(error, 'disk')) throw error;
      this.failures.set(offerId, error.sentences.what);
    }
    this.#fetched.add(offerId);
    // `inspect` may have recorded the data as absent before this fetch.
    this.gaps.delete(period);
  }

  /** Looks the payments up in the table, and adds each to either `#held` or `gaps`. */
  async #compare(
    { target, watcher }: WatchedTable,
    payments: readonly PaidPeriod[],
    snapshot: SubscriptionSnapshot,
    record: SubscriptionRecord,
    signal?: AbortSignal,
  ) {
    const periods = payments.map(({ period }) => period);
    const wanted = payments.map(({ period, revision }) => wantedPeriod(period, revision));
    const holdings = await watcher.holdings(this, target, wanted, signal);
    const missing = new Set(holdings.missing);
    this.#table = { target, compact: holdings.compact };
    if (this.#held.size === 0) this.#snapshotId = holdings.snapshotId;

    for (const period of periods.filter((each) => !missing.has(each))) {
      this.#held.add(period);
      this.gaps.delete(period);
    }
    if (holdings.otherName !== null) for (const period of missing) this.gaps.set(period, knownAs(holdings.otherName));
    if (!this.#mayReplace) for (const period of holdings.outdated) this.gaps.set(period, outdatedText);
    for (const period of holdings.superseded) this.gaps.set(period, supersededText);
    for (const period of holdings.taken) {
      this.gaps.set(period, takenText);
      if (!snapshot.subscribed.isFree) continue;
      this.#repeated.add(period);
      this.gaps.delete(period);
      missing.delete(period);
    }
    for (const payment of payments.filter(({ period }) => missing.has(period) && !this.gaps.get(period)))
      this.gaps.set(payment.period, payment.isEmpty ? null : await this.whyLeftOut(payment, snapshot, record, record.fleet));
    return holdings;
  }

  #forgetTable(): void {
    this.#held = new PeriodSet();
    this.#repeated.clear();
    this.written.clear();
    this.gaps.clear();
    this.#table = undefined;
    this.#isStale = true;
  }

  /**
   * Returns why a paid period must not be written to a table, or null if it may be.
   * Its data may be absent, have been bought against the purchase rules, or not fit `fleet`.
   */
  async whyLeftOut(
    payment: PaidPeriod,
    snapshot: SubscriptionSnapshot,
    record: SubscriptionRecord,
    fleet?: FleetRequirements,
  ): Promise<LocalizedText | null> {
    const { openHome, closing } = this.#member;
    const options = { signal: closing };
    const { offerId, period, version } = payment;
    const absence = await whyAbsent(openHome, offerId, sealedForOf(record.listing, period));
    if (absence !== null) return this.failures.get(offerId) ?? absence;
    const supplied = fleet && suppliedColumns(fleet.template, record.listing);
    const title = supplied === undefined ? null : await (await openHome.tables).misfitColumn(offerId, supplied, options);
    if (title !== null) return say`The delivery lacks the column "${title}" with the kind and unit of the fleet's template.`;
    // A data message was checked against the accepted version when it arrived.
    if (payment.isSent) return fleet ? misfitIn(fleet, record.listing) : null;

    const refusalUnder = async (listing: Listing) =>
      (await (payment.kept ? refusalOfKept : refusalOfSale)(openHome, payment, snapshot, listing, options)) ??
      (fleet ? misfitIn(fleet, listing) : null);
    // The period may have been bought under another version of the listing.
    // Most versions differ only in price or terms, so check against the current version first, which needs no call to the storage nodes.
    const refusal = await refusalUnder(record.listing);
    if ((refusal === null && fleet === undefined) || version === record.listing.version) return refusal;
    const bought = await this.#readVersion(record, version);
    if (!isAppError(bought)) return refusalUnder(bought);
    return say`The purchase cannot be checked against version ${version} of the listing. ${sentenceOf(bought.sentences.what)}`;
  }

  /**
   * Returns a version of the listing, or the `LISTING_*` error that prevents reading it. Both are cached.
   * @throws AppError `CATALOGUE_UNREACHABLE`
   */
  async #readVersion(record: SubscriptionRecord, version: number): Promise<Listing | AppError> {
    let found = this.#versions.get(version);
    try {
      found ??= await readBoughtVersion(this.#member.openHome, record, version);
    } catch (error) {
      if (!isAppError(error) || !error.code.startsWith('LISTING_')) throw error;
      found = error;
    }
    this.#versions.set(version, found);
    return found;
  }
}

/** Returns why a paid offer is not a valid delivery of `listing`, or null if it is valid. */
async function refusalOfSale(
  openHome: ReadingHome,
  { offerId, subscriptionId }: PaidPeriod,
  snapshot: SubscriptionSnapshot,
  listing: Listing,
  options: TransferOptions,
) {
  const offer = await openHome.index.read((tables) => {
    const indexed = tables.offer(BigInt(offerId));
    assert(indexed !== undefined, 'a paid delivery must have an offer');
    return feedOffer(tables, indexed, subscriptionId);
  });
  return refusalOfPaid(offer, snapshot, listing) ?? refusalOfUnclaimed(openHome, offer, listing, options);
}
