/**
 * The background task of one feed, which sells a machine's readings in periods, such as hours.
 * It follows the source's journal of readings, and "closes" each period when it is due, by storing its table as a dataset.
 * It hands closed periods for sale to the feed's listing (its published price and conditions), and deletes them after the retention time.
 * After a crash or a restored backup, the chain can have periods that the feed does not know. Linking them to the feed is called adoption
 * (see adoption.ts). Invariants: a period closes only after the adoption has run. All changes run one at a time.
 */

import { isDeepStrictEqual } from 'node:util';
import { isAppError } from '../../../base/app-error.ts';
import { DATE_WAIT_MS, HARMLESS_STEP_MS } from '../../../base/clock-jump.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { steadyMs } from '../../../base/ports.ts';
import { say } from '../../../base/sentence.ts';
import type { Finding } from '../../../platform/member/work/health/findings.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { ClockWatch } from '../../../platform/system/clock-watch.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { isSkipped, type Listing } from '../../listings/rules/listing.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { loadListing } from '../../listings/selling/own-listings.ts';
import type { StockItem, Wanted } from '../../listings/selling/ports.ts';
import { type Calendar, calendarOf } from '../../periods/rules/calendar.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { Sources } from '../../sources/sources.ts';
import type { PeriodPromise } from '../rules/coverage.ts';
import { adoptPeriods } from './adoption.ts';
import { closePeriod } from './close-period.ts';
import { ClosedPeriods } from './closed-periods.ts';
import { hasLostCorrection, latestCorrection } from './corrected-columns.ts';
import { Recorder } from './deadline-recorder.ts';
import { addChart, isChartable } from './later-chart.ts';
import { lostColumnError } from './listing.ts';
import { OpenPeriods } from './open-periods.ts';
import type { FetchDataset, SuppliedMachines, TakesRevisions } from './ports.ts';
import type { PeriodRevision, SentRevision } from './records.ts';
import { feedDocument, type StoredFeed, soldColumns } from './records.ts';
import type { RevisingContext } from './revise-period.ts';
import { type ChannelUse, readChannelUse } from './revise-period.ts';
import { RevisionQueue } from './revision-queue.ts';

export interface FeedPorts {
  readonly member: MemberContext;
  readonly sources: Sources;
  readonly selling: Selling;
  readonly suppliedMachines: SuppliedMachines;
  readonly takesRevisions: TakesRevisions;
  readonly fetchDataset: FetchDataset;
  /** Returns the problem of the feed's channel, or null. */
  readonly examineChannel: (feed: Feed, nowMs: number) => Promise<Finding | null>;
  /** Lists the periods that still have to reach the maker through the feed's channel. The retention keeps them. */
  readonly unacknowledgedPeriods: (feed: Feed) => Promise<readonly number[]>;
}

/**
 * The pause before an incomplete adoption is retried.
 * It is also how often an idle feed lets its source drop readings that it no longer needs.
 */
const SLOW_MS = 10 * 60_000;
/** The longest pause between two steps. */
const POLL_MS = 10_000;
/** The pause while a period is being recorded, because its offers wait for that. */
const RECORDING_POLL_MS = 1000;
/** After a restored backup, the retention deletes nothing for this long. */
const RETENTION_PAUSE_MS = 7 * DAY_MS;

const skippingVersions = ({ versions }: StoredListing) => versions.flatMap(({ listing }) => (listing.skipped ? listing : []));

export class Feed {
  readonly task: Task;
  readonly closed: ClosedPeriods;
  readonly open: OpenPeriods;
  readonly revisions: RevisionQueue;
  /** Records each period on the chain in time. Only a feed with a deadline has a recorder. */
  readonly recorder: Recorder | undefined;
  readonly #clockWatch: ClockWatch;
  readonly #ports: FeedPorts;
  readonly #listeners = new Set<() => void>();
  #stored: StoredFeed;
  #listing: StoredListing;
  #calendar: Calendar;
  #skipping: readonly Listing[];
  #revisionsFor: ChannelUse['revisionsFor'] = 'none';
  #begunAtMs: number | undefined;
  #isDateUnset = false;
  #adoption: { readonly atMs: number; readonly isComplete: boolean } | undefined;
  #positionSavedAtMs: number | undefined;

  private constructor(ports: FeedPorts, stored: StoredFeed, listing: StoredListing, closed: ClosedPeriods) {
    this.#ports = ports;
    this.#clockWatch = new ClockWatch(ports.member.openHome.home, ports.member.openHome.clock);
    this.#stored = stored;
    this.#listing = listing;
    this.#calendar = this.#calendarOf(listing);
    this.#skipping = skippingVersions(listing);
    this.closed = closed;
    const skips = (period: number) => this.isSkipped(period);
    this.revisions = new RevisionQueue(closed, skips);
    this.open = new OpenPeriods(closed, skips, (period) => this.revisions.noteLate(period));
    this.recorder = stored.recordWithinSeconds === undefined ? undefined : new Recorder(ports.member, ports.selling, closed);
    const taskName = () => `feed ${this.#stored.name}`;
    this.task = ports.member.scheduler.add({
      get name() {
        return taskName();
      },
      run: async () => Math.min(await this.#step(), this.#longestPauseMs()),
      topics: ['feeds'],
    });
  }

  static async load(ports: FeedPorts, stored: StoredFeed, listing: StoredListing): Promise<Feed> {
    const feed = new Feed(ports, stored, listing, await new ClosedPeriods(ports.member, stored.listingId).open());
    ports.selling.supply(stored.listingId, { next: (wanted) => feed.#onSale(wanted) });
    return feed;
  }

  get stored(): StoredFeed {
    return this.#stored;
  }

  /** The conditions that the newest version of the listing promises. */
  get promised(): PeriodPromise {
    return { ...newestListing(this.#listing), cadence: this.#stored.cadence };
  }

  get calendar(): Calendar {
    return this.#calendar;
  }

  /** Whether this period fell into a pause that the owner has chosen to skip, so it is never sent. */
  isSkipped(period: number): boolean {
    return isSkipped(this.#skipping, period);
  }

  begin(): void {
    this.#begunAtMs = this.#ports.member.openHome.clock.nowMs();
    this.#isDateUnset = this.#clockWatch.isDateUnset();
    this.task.start();
  }

  /** Updates the open periods for a view. Does nothing if the background task is running, because that task updates them. */
  async refresh(): Promise<void> {
    if (this.#begunAtMs === undefined && this.#stored.state !== 'ended') await this.task.mutex(() => this.#poll());
  }

  /** Stores a change. No period closes while `edit` runs. */
  async change(edit: (stored: StoredFeed) => StoredFeed | Promise<StoredFeed>): Promise<void> {
    try {
      await this.task.mutex(async () => {
        const before = this.#stored;
        await this.#save(await edit(before));
        if (latestCorrection(this.#stored) !== latestCorrection(before)) this.open.rewind();
        await this.#followListing();
        await this.#queueRevisions();
        await this.#savePosition();
      });
    } finally {
      this.#announce();
      this.task.wake();
    }
  }

  /** Calls `listener` whenever the feed may have other periods to send. Returns a function that stops this. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Lists the newest revision of each period that a channel may send now, oldest period first. */
  async sendable({ first, last }: Pick<Wanted, 'listing' | 'first' | 'last'>): Promise<PeriodRevision[]> {
    const maySend = await this.#sendingRule();
    const found: PeriodRevision[] = [];
    for (const period of this.closed.numbers) {
      const revision = period >= first && period <= last && maySend(period) ? await this.closed.sendableRevision(period) : null;
      if (revision !== null) found.push({ period, revision });
    }
    return found;
  }

  /** Marks the newest revision of a period as sent, so it never changes. Returns null if the period must not be sent now. */
  takeForSending(period: number): Promise<SentRevision | null> {
    return this.task.mutex(async () => ((await this.#sendingRule())(period) ? this.closed.markSent(period) : null));
  }

  async #sendingRule(): Promise<(period: number) => boolean> {
    const listing = await this.#reloadListing();
    const skipping = skippingVersions(listing);
    const isReady = this.#isRunning && lostColumnError(this.#stored, newestListing(listing)) === null;
    return (period) => isReady && !this.#isChanging(period) && !isSkipped(skipping, period);
  }

  #isChanging(period: number): boolean {
    return this.open.has(period) || this.revisions.isCorrecting(period);
  }

  get #isRunning(): boolean {
    return this.#stored.state === 'running' && this.#adoption !== undefined;
  }

  /** After a restored backup, a newer version that skips periods may have been downloaded since the feed's last step. */
  async #reloadListing(): Promise<StoredListing> {
    return (await loadListing(this.#ports.member.openHome, this.#stored.listingId)) ?? this.#listing;
  }

  #announce(): void {
    this.#ports.selling.wake();
    this.#ports.member.changed('feeds');
    for (const listener of this.#listeners) listener();
  }

  /**
   * Returns the periods to offer to a subscriber. A period that was reopened for late readings is not offered until it has closed again.
   */
  async #onSale(wanted: Wanted): Promise<StockItem[]> {
    if (!this.#isRunning) return [];
    const listing = await this.#reloadListing();
    if (hasLostCorrection(this.#stored, newestListing(listing))) return [];
    const skipping = skippingVersions(listing);
    const isDue = (period: number) => !this.#isChanging(period) && wanted.isDue(period) && !isSkipped(skipping, period);
    return this.closed.onSale(this.#stored, { ...wanted, isDue });
  }

  /**
   * Returns the longest pause before the next step. An ended feed without periods only has to retry its adoption, so it can pause for long.
   */
  #longestPauseMs(): number {
    if (this.#stored.state === 'ended' && this.closed.numbers.length === 0) return SLOW_MS;
    return this.recorder?.isBusy ? RECORDING_POLL_MS : POLL_MS;
  }

  /** One run of the background task, which closes or revises at most one period. Returns the pause before the next run. */
  async #step(): Promise<number> {
    const { clock } = this.#ports.member.openHome;
    if (this.#adoption !== undefined) await this.#removeExpired();
    if (await this.#followListing()) await this.#savePosition();
    if (this.#stored.state !== 'ended') await this.#poll();
    if (this.#positionSavedAtMs === undefined || Math.abs(clock.nowMs() - this.#positionSavedAtMs) > SLOW_MS) await this.#savePosition();
    await this.#queueRevisions();
    await this.#adopt();
    await this.#recordInTime();

    if (this.#stored.state !== 'running' || hasLostCorrection(this.#stored, newestListing(this.#listing))) return Infinity;
    const nowMs = clock.nowMs();
    if (this.#isDateUnset) this.#extendGrace();
    const closing = this.open.next(this.#closingSettings, nowMs);
    const revising = this.revisions.next();
    if (closing !== undefined && closing.atMs <= nowMs) await this.#closePeriod(closing.period);
    else if (revising !== undefined && revising.atMs <= nowMs) await this.#revisePeriod(revising.period);
    else return Math.min(closing?.atMs ?? Infinity, revising?.atMs ?? Infinity) - nowMs;
    return 0;
  }

  /** After a boot without the date, the source holds its readings back. The step that sets the clock must not use up the grace either. */
  #extendGrace(): void {
    const { clock, connection, index } = this.#ports.member.openHome;
    this.#isDateUnset = this.#clockWatch.isDateUnset();
    // A later step may prove the readings' times wrong, so periods stay open while the network is away or its time is ahead.
    const isBehind = 1000 * (index.status().blockSeconds ?? 0) > clock.nowMs() + HARMLESS_STEP_MS;
    if (this.#isDateUnset && steadyMs(clock) >= DATE_WAIT_MS && connection.view().chain.state === 'working' && !isBehind) return;
    this.#begunAtMs = clock.nowMs();
    this.open.listenFrom(this.#begunAtMs);
  }

  /** The settings by which periods close. An incomplete period need not wait if its missing readings can follow in a revision. */
  get #closingSettings(): StoredFeed {
    const stored = this.#stored;
    return stored.revises && this.#revisionsFor === 'all' ? { ...stored, unpromised: { gapWaitSeconds: 0 } } : stored;
  }

  async #queueRevisions(): Promise<void> {
    const { openHome } = this.#ports.member;
    if (this.#stored.state === 'ended') return;
    this.#revisionsFor = (await readChannelUse(this.#listing, this.#ports.takesRevisions)).revisionsFor;
    await this.revisions.update(this.#stored, this.#revisionsFor !== 'none', openHome.clock.nowMs());
  }

  /**
   * Copies the listing's name, conditions and end into the feed's document, because the listing can be newer after a crash or a restored
   * backup. Returns whether the document changed.
   */
  async #followListing(): Promise<boolean> {
    const { member } = this.#ports;
    const stored = this.#stored;
    const listing = stored.state === 'ended' ? undefined : await loadListing(member.openHome, stored.listingId);
    if (listing === undefined) return false;
    if (listing !== this.#listing) {
      this.#calendar = this.#calendarOf(listing);
      this.#skipping = skippingVersions(listing);
      this.open.dropSkipped();
    }
    this.#listing = listing;
    const { title: name, conditions, ended } = newestListing(listing);
    if (!ended && name === stored.name && isDeepStrictEqual(conditions, stored.conditions)) return false;
    await this.#save({ ...stored, name, conditions, state: ended ? 'ended' : stored.state });
    member.changed('feeds');
    return true;
  }

  #calendarOf({ versions }: StoredListing): Calendar {
    const listings = versions.map(({ listing }) => listing);
    return calendarOf(listings, this.#ports.member.openHome.clock.nowMs());
  }

  async #poll(): Promise<void> {
    const { member, sources } = this.#ports;
    const nowMs = member.openHome.clock.nowMs();
    if (await this.open.poll(await sources.journalOf(this.#stored.source), this.#stored, nowMs)) member.changed('feeds');
    if (this.#begunAtMs === undefined) return;
    this.#begunAtMs = Math.min(this.#begunAtMs, nowMs);
    this.open.listenFrom(this.#begunAtMs);
  }

  async #adopt(): Promise<void> {
    const { member } = this.#ports;
    const atMs = member.openHome.clock.nowMs();
    if (this.#adoption !== undefined && (this.#adoption.isComplete || Math.abs(atMs - this.#adoption.atMs) < SLOW_MS)) return;
    const onRestored = async () => {
      if (this.#adoption === undefined) await this.#suspendRetention();
    };
    const context = { member, feed: this.#stored, closed: this.closed, onRestored };
    this.#adoption = { atMs, isComplete: await adoptPeriods({ ...context, fetchDataset: this.#ports.fetchDataset }) };
    await this.#removeExpired();
    this.#announce();
  }

  /** Runs a step that builds a period's table, and stores it as a dataset. Throws while the period's readings are in doubt. */
  async #build<Result>(step: (context: RevisingContext) => Promise<Result>): Promise<Result> {
    const { member, sources, selling } = this.#ports;
    const context = {
      member,
      selling,
      journal: await sources.settledJournalOf(this.#stored.source),
      feed: this.#closingSettings,
      closed: this.closed,
      promised: this.promised,
      cursor: this.open.seen,
      versions: this.#listing.versions.map(({ listing }) => listing),
      isTaken: this.#revisionsFor !== 'none',
    };
    return step(context).catch((error: unknown) => {
      // The failed attempt may have left a dataset behind. Running the adoption again removes it.
      if (!isAppError(error, 'SOURCE_QUESTION')) this.#adoption = { atMs: 0, isComplete: false };
      throw error;
    });
  }

  async #revisePeriod(period: number): Promise<void> {
    await this.#build((context) => this.revisions.revise(context, period));
    this.#announce();
  }

  async #closePeriod(period: number): Promise<void> {
    const { member, selling } = this.#ports;
    const feed = this.#stored;
    const made = await this.#build((context) => closePeriod(context, period));
    if (made === 'incomplete') {
      this.open.awaitReadings(period);
      return member.changed('feeds');
    }
    if (made !== null) this.recorder?.add(period);
    this.open.delete(period);
    this.#announce();
    await this.#savePosition();

    if (this.recorder === undefined && made !== null) await this.#recordForAbsent(period);
    if (!feed.chartLater || !made?.table || made.reason !== null || !isChartable(made.check)) return;
    const { chartLater: _, ...charted } = this.#stored;
    if (await addChart(member, selling, feed, made.table)) await this.#save(charted);
  }

  async #recordInTime(): Promise<void> {
    const stored = this.#stored;
    if (this.recorder === undefined || stored.state === 'ended') return;
    const listing = await loadListing(this.#ports.member.openHome, stored.listingId);
    const recording = await this.recorder.reconcile(stored, listing?.versions.map((version) => version.listing) ?? []);
    if (!isDeepStrictEqual(recording, stored.recording)) await this.#save({ ...stored, recording });
  }

  /**
   * Records a recent period on the chain if all subscribers still have unbought offers. Normally a period is recorded when it is offered,
   * but such subscribers may get no new offer for a long time. Recording it now proves how early the data existed.
   */
  async #recordForAbsent(period: number): Promise<void> {
    const { member, selling } = this.#ports;
    const { listingId, cadence, graceMs, waitMs } = this.#stored;
    const datasetId = (await this.closed.get(period))?.datasetId;
    const { reason } = await this.closed.verdict(period, this.promised);
    const isOld = periodRange(cadence, period + 1).toMs + graceMs + waitMs < member.openHome.clock.nowMs();
    if (!datasetId || reason !== null || isOld) return;
    const subscribers = (await selling.buyersOf(listingId)).filter(({ isActive, state }) => isActive && state === 'admitted');
    // A record would show every member that the machine ran in this period, which a channel hides.
    if ((await readChannelUse(await this.#reloadListing(), this.#ports.takesRevisions)).hasChannel) return;
    if (subscribers.length > 0 && subscribers.every(({ openOffers }) => openOffers > 0))
      await member.agenda.add({ kind: 'dataset', id: datasetId });
  }

  /**
   * Suspends the deletion of old periods after a backup was restored.
   * The owner may have raised the retention time after that backup, and needs time to do so again.
   */
  async #suspendRetention(): Promise<void> {
    const { openHome, host } = this.#ports.member;
    const { name, keepDays, keepAllUntilMs = 0 } = this.#stored;
    const nowMs = openHome.clock.nowMs();
    if (nowMs < keepAllUntilMs) return;
    const untilMs = nowMs + RETENTION_PAUSE_MS;
    const { isRestored: _, ...stored } = this.#stored;
    await this.#save({ ...stored, keepAllUntilMs: untilMs });
    host.notify('notice', {
      about: { kind: 'feed', id: name, side: 'owner' },
      title: say`Check how long the restored feed "${name}" keeps its periods`,
      body: say`According to the backup, the feed keeps its periods for ${keepDays} days. Vouchsafe starts to delete older periods on ${new Date(untilMs)}, unless you change this setting of the feed.`,
    });
  }

  async #removeExpired(): Promise<void> {
    const { member } = this.#ports;
    const trustedMs = this.#clockWatch.trustedMs();
    if (trustedMs < (this.#stored.keepAllUntilMs ?? 0)) return;
    // `ClockWatch` cannot detect every jump of the system clock, so a period must also have expired by the chain's time.
    const chainMs = 1000 * (member.openHome.index.status().blockSeconds ?? 0);
    const old = await this.closed.expired(this.#stored, Math.min(trustedMs, chainMs));
    if (old.length === 0) return;
    if (this.#stored.isRestored) return this.#suspendRetention();
    const awaited = new Set(await this.#ports.unacknowledgedPeriods(this));
    const expired = old.filter((period) => !awaited.has(period));
    const newest = expired.at(-1);
    if (newest === undefined) return;
    await this.#save({ ...this.#stored, goneBefore: Math.max(this.#stored.goneBefore, newest + 1) });
    for (const period of expired) await this.closed.remove(period);
    member.changed('feeds');
  }

  /** Stores the feed's position in the journal and on the chain, and lets the source drop earlier readings. */
  async #savePosition(): Promise<void> {
    const { member, sources } = this.#ports;
    const { clock, index } = member.openHome;
    const { source, listingId, state, columns, cursor: before, checkedBlock: checked } = this.#stored;
    const cursor = this.open.needed ?? before;
    const checkedBlock = this.#adoption?.isComplete ? (index.status().block ?? checked) : checked;
    if (cursor !== before || checkedBlock !== checked) await this.#save({ ...this.#stored, cursor, checkedBlock });
    if (state !== 'ended') await sources.use(source, listingId, cursor, soldColumns(columns), this.#stored.name);
    else await sources.release(source, listingId);
    this.#positionSavedAtMs = clock.nowMs();
  }

  async #save(stored: StoredFeed): Promise<void> {
    await this.#ports.member.openHome.documents.save(feedDocument(stored.listingId), stored);
    this.#stored = stored;
  }
}
