/**
 * Handles the operations with which an owner plans, adds, changes, pauses and ends feeds (docs/spec/feeds.md). A feed sells chosen series
 * of readings from one source, such as a machine, in periods of fixed length. Buyers see its price and conditions in a listing, and a
 * change publishes a new version of that listing. Each feed's background work is in feed.ts. A feed can instead be shared with invited
 * partners, and can then be sealed (end-to-end encrypted).
 */
import { isDeepStrictEqual } from 'node:util';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { mapFeedSettings } from '../../../base/feed-settings.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { createQueue, mapConcurrently } from '../../../base/task-queue.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers } from '../../../platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { removeRecord } from '../../../platform/rules/documents/documents.ts';
import { listingIdOf } from '../../../platform/rules/seals/derived.ts';
import { withTestRecords } from '../../../trade/buyer/requests/request-check.ts';
import { saveTerms } from '../../../trade/datasets/terms-of-use.ts';
import { newestListing } from '../../listings/listing-records.ts';
import { checkedOrder } from '../../listings/orders/accepted-listing.ts';
import { requireNoNewPublicColumns, requireNoTests } from '../../listings/partners/public-conditions.ts';
import { orderedConditions, testedConditions } from '../../listings/rules/listed-tests.ts';
import { type Listing, skippedField } from '../../listings/rules/listing.ts';
import { currentListing, loadListing } from '../../listings/selling/own-listings.ts';
import { requireSource } from '../../sources/stored-sources.ts';
import { type FeedChoice, type FeedView, type feedOperations, feedSettings } from '../operations/feeds.ts';
import { withDefaultTitles } from '../rules/readable-titles.ts';
import { feedError, invalidChoice, requireTimeToRecord } from './choice.ts';
import { Feed, type FeedPorts } from './feed.ts';
import { demandOf, feedSubject } from './health.ts';
import { type ListingContent, lostColumnError, publishFeed, removeExample } from './listing.ts';
import { fitsProvingBudget, type Plan, type PlannedChoice, planFeed, proofCost, requireFitInOffers } from './plan.ts';
import { type FeedColumn, feedDocument, isAdapted, type StoredFeed, settingsOf, soldColumns, storedSettings } from './records.ts';
import { pausedPeriods, revisedColumns, revisedConditions, revisedHours } from './revision.ts';
import { addStretch, tableOfStretch } from './source-import.ts';
import { checkRoom, type FeedSize, fetchLimits, type Sized, sizeOf } from './storage-limits.ts';
import { requireFit } from './template-plan.ts';
import { feedView, periodViews } from './views.ts';

type Operation = keyof typeof feedOperations;

/**
 * How long new readings wait before they wake a feed, for each other feed on the same source.
 * Every feed reads all arrivals of its source, so the delay limits the work when there are many feeds.
 */
const SHARED_SOURCE_MS = 200;

export async function loadFeeds(ports: FeedPorts): Promise<OpenFeeds> {
  const feeds = new OpenFeeds(ports);
  for (const stored of await ports.member.openHome.records(feedDocument)) await feeds.resume(stored);
  return feeds;
}

export class OpenFeeds implements Feature<Operation> {
  readonly #ports: FeedPorts;
  /** Oldest first. */
  readonly #all: Feed[] = [];
  /** Feeds are added and changed one at a time, because their names must be unique and they share the space at the storage nodes. */
  readonly #mutex = createQueue();
  #stopListening: (() => void) | undefined;

  constructor(ports: FeedPorts) {
    this.#ports = ports;
    ports.member.health.watch(() => this.#all.map((feed) => feedSubject(ports, feed)));
    ports.sources.demandsOn = (source) => this.#readersOf(source).map(demandOf);
  }

  readonly handlers: Handlers<Operation> = {
    'feed.plan': async ({ isChange, ...choice }) => (isChange ? this.#planChange(choice) : (await this.plan(choice)).view),
    'feed.add': async (choice) => feedView(this.#ports, await this.#mutex(() => this.#add(choice))),
    'feed.change': (request) => this.#mutex(() => this.#change(request.name, (stored) => this.#publishRevision(stored, request))),
    'feed.list': () => mapConcurrently(this.#all, 1, (feed) => feedView(this.#ports, feed)),
    'feed.get': ({ name }) => feedView(this.#ports, this.#requireFeed(name)),
    'feed.periods': ({ name, ...page }) => periodViews(this.#ports, this.#requireFeed(name), page),
    'feed.pause': ({ name }) => this.#change(name, (stored) => this.#paused(stored)),
    'feed.resume': ({ name, skipsPaused }) => this.#change(name, (stored) => this.#resumed(stored, skipsPaused)),
    'feed.end': ({ name }) =>
      this.#change(name, async (stored) => {
        await this.#ports.selling.end(stored.listingId);
        return { ...stored, state: 'ended' };
      }),
    'feed.approve': async ({ name, buyer, approved }) => {
      const feed = this.#requireFeed(name);
      await this.#ports.selling.approve(requireUnended(feed.stored).listingId, buyer as Hex, approved);
      return feedView(this.#ports, feed);
    },
    'source.import': async (request, { signal }) => {
      const { member, sources } = this.#ports;
      const { kind } = await requireSource(member.openHome.documents, request.name);
      return addStretch(member, request, await tableOfStretch(await sources.settledJournalOf(request.name), kind, request), signal);
    },
  };

  /** @throws AppError `FEED_UNKNOWN` */
  find(name: string): [FeedPorts, Feed] {
    return [this.#ports, this.#requireFeed(name)];
  }

  ofListing(listingId: Hex): Feed | undefined {
    return this.#all.find(({ stored }) => stored.listingId === listingId);
  }

  /** Returns the feeds that have not ended. */
  running(): StoredFeed[] {
    return this.#all.map(({ stored }) => stored).filter(({ state }) => state !== 'ended');
  }

  /** Returns the feeds that have not ended, and that send a machine's readings to its maker. */
  async supplied(): Promise<StoredFeed[]> {
    const machines = await this.#ports.suppliedMachines(this.#ports.member.openHome);
    return this.running().filter((feed) => machines.some(({ listingId }) => listingId === feed.listingId));
  }

  /** Adds a feed that only invited partners can receive. Returns the id of its listing. */
  async addForPartners(choice: PlannedChoice, shared: Pick<ListingContent, 'terms' | 'skipped'>, hidesColumns: boolean): Promise<Hex> {
    return (
      await this.#mutex(() => this.#add(choice, { ...shared, partnersOnly: true, ...(!hidesColumns && { vouched: [] }) }, hidesColumns))
    ).stored.listingId;
  }

  /** Stores the feed that `correct` returns, and publishes its listing. `correct` gets the newest version that the storage nodes have. */
  async correct(listingId: Hex, correct: (listing: Listing) => Promise<StoredFeed>): Promise<void> {
    const { openHome } = this.#ports.member;
    const edit = async (stored: StoredFeed) => {
      const content = await currentListing(openHome, requireUnended(stored).listingId);
      const corrected = await correct(content);
      if (corrected === stored) return stored;
      await publishFeed(openHome, this.#ports.selling, corrected, { ...content, hours: content.feed?.hours });
      // Search the whole journal again, because a new series may have readings in periods that had none.
      return { ...corrected, cursor: 0 };
    };
    await this.#mutex(() => this.#requireFeed(listingId).change(edit));
  }

  /** Stores whether a period that was sent is sent again with its late readings. */
  async setRevising(listingId: Hex, isOn: boolean): Promise<void> {
    await this.#requireFeed(listingId).change(({ revises: _, ...stored }) => (isOn ? { ...stored, revises: true } : stored));
  }

  begin(): void {
    this.#stopListening = this.#ports.sources.onArrival((source) => {
      const readers = this.#readersOf(source);
      // A blocked feed retries by its own timer.
      for (const { task } of readers) if (task.blockingError === null) task.wake(SHARED_SOURCE_MS * (readers.length - 1));
    });
    for (const feed of this.#all) feed.begin();
  }

  async close(): Promise<void> {
    this.#stopListening?.();
    await this.#mutex.idle();
  }

  /** Loads a stored feed. A feed without a listing is a leftover of a refused or interrupted `feed.add`, and is removed. */
  async resume(stored: StoredFeed): Promise<void> {
    const { member, sources } = this.#ports;
    await removeExample(member.openHome, stored);
    const listing = await loadListing(member.openHome, stored.listingId);
    if (listing === undefined) {
      await sources.release(stored.source, stored.listingId);
      return removeRecord(member.openHome.documents, feedDocument(stored.listingId));
    }
    const feed = await Feed.load(this.#ports, stored, listing);
    this.#all.push(feed);
    this.#all.sort((left, right) => left.stored.createdAtMs - right.stored.createdAtMs);
    if (this.#stopListening !== undefined) feed.begin();
  }

  #readersOf(source: string): Feed[] {
    return this.#all.filter(({ stored }) => stored.source === source && stored.state !== 'ended');
  }

  /**
   * Finds a feed by its name or the id of its listing.
   * The name of an ended feed can be reused, so a feed that has not ended takes precedence.
   */
  #requireFeed(name: string): Feed {
    const found = this.#all.filter(({ stored }) => stored.name === name || stored.listingId === name);
    const feed = found.find(({ stored }) => stored.state !== 'ended') ?? found.at(-1);
    if (feed !== undefined) return feed;
    throw feedError('FEED_UNKNOWN', say`There is no feed "${name}".`, say`Look up the name in the list of feeds, and try again.`);
  }

  async #planUnchecked(choice: PlannedChoice, kept?: FeedColumn[]): Promise<Plan> {
    const { member, sources } = this.#ports;
    const titled = { ...choice, columns: await this.withTitles(choice, choice.columns) };
    const plan = await planFeed(await sources.journalOf(choice.source), titled, member.openHome.clock.nowMs(), kept);
    const { promised, view, typicalRows, cadence } = plan;
    const orderOf = (isProved: boolean) =>
      promised.tests === undefined ? promised.conditions : withTestRecords(member.openHome, orderedConditions(promised), isProved);
    const isOpen = choice.checkOnDelivery === undefined && choice.template === undefined;
    const everyReading = isOpen ? fitsProvingBudget(orderOf(true), typicalRows, cadence.periodSeconds) : promised.everyReading;
    const order = orderOf(everyReading);
    return {
      ...plan,
      promised: { ...promised, everyReading },
      view: { ...view, ...(promised.tests && { testedConditions: order }), ...proofCost(order, everyReading, typicalRows) },
    };
  }

  /** Gives the chosen columns their default titles. A series that has the name of a template's column fills that column. */
  async withTitles(
    { source, template }: Pick<FeedChoice, 'source' | 'template'>,
    chosen: FeedChoice['columns'],
    earlier: readonly FeedColumn[] = [],
  ): Promise<FeedChoice['columns']> {
    const { kind } = await requireSource(this.#ports.member.openHome.documents, source);
    const asked = template?.columns.map(({ title }) => title) ?? [];
    const matched = chosen.map((column) => ({ ...column, title: column.title ?? asked.find((title) => title === column.series) }));
    return withDefaultTitles(matched, kind, [...asked, ...earlier.map(({ title }) => title)]);
  }

  /**
   * Previews a change to a feed. If the feed has converted or empty columns, its stored columns are used, because the request cannot
   * describe them without the buyer's template.
   */
  async #planChange(choice: FeedChoice): Promise<Plan['view']> {
    const adapted = this.running().find((feed) => feed.name === choice.name && isAdapted(feed));
    return (await this.#planUnchecked(choice, adapted?.columns)).view;
  }

  async plan(choice: PlannedChoice, hidesColumns = false): Promise<Plan> {
    this.#requireFreeName(choice.name);
    const plan = await this.#planUnchecked(choice);
    const size = {
      ...plan,
      pseudonymIndex: choice.pseudonymIndex,
      ...feedSettings.parse(choice),
      // An invited machine sends its history through a channel, a few periods at a time.
      historyPeriods: choice.unpromised ? 0 : plan.historyPeriods,
      ...(hidesColumns && { sealedData: true as const }),
    };
    const warnings = await this.#checkRoom(size, plan.typicalRows);
    return { ...plan, view: { ...plan.view, warnings: [...plan.view.warnings, ...warnings] } };
  }

  #requireFreeName(name: string): void {
    if (this.running().some((feed) => feed.name === name))
      throw feedError('FEED_EXISTS', say`A feed with the name "${name}" exists already.`, say`Choose another name, or change that feed.`);
  }

  async #checkRoom(feed: Sized & Pick<StoredFeed, 'pseudonymIndex'>, rows: number, replaced?: Hex): Promise<LocalizedText[]> {
    const { openHome } = this.#ports.member;
    const others: FeedSize[] = [];
    for (const { stored, closed } of this.#all) {
      const listing = await loadListing(openHome, stored.listingId);
      if (listing === undefined || stored.pseudonymIndex !== feed.pseudonymIndex || stored.listingId === replaced) continue;
      others.push({ ...sizeOf(stored, newestListing(listing).rows), closed: closed.numbers.length, hasEnded: stored.state === 'ended' });
    }
    return checkRoom(await fetchLimits(openHome, feed.pseudonymIndex), sizeOf(feed, rows), others);
  }

  async #add(
    choice: PlannedChoice,
    shared?: Pick<ListingContent, 'partnersOnly' | 'vouched' | 'terms' | 'skipped'>,
    hidesColumns = false,
  ): Promise<Feed> {
    const { member, sources, selling } = this.#ports;
    const { openHome } = member;
    const { name, source, pseudonymIndex, price, admits, needsApproval, description = '', keywords = [], recordWithinSeconds } = choice;
    requireUpgraded(openHome);
    const owner = openHome.pseudonyms.find(({ index }) => index === pseudonymIndex)?.address;
    if (owner === undefined)
      throw invalidChoice(
        say`Your account (pseudonym) ${pseudonymIndex} is not registered in the network.`,
        say`Finish joining the network, or choose another account (pseudonym).`,
      );

    const plan = await this.plan(choice, hidesColumns);
    const { columns, cadence, promised, firstPeriod, typicalRows: rows, example, chartLater } = plan;
    await checkedOrder(openHome, promised);
    const terms = await saveTerms(openHome, choice.terms ?? null);
    const salt = toHex(openHome.random.bytes(32));
    const stored: StoredFeed = {
      version: 1,
      listingId: listingIdOf(owner, salt),
      salt,
      pseudonymIndex,
      ...(hidesColumns && { sealedData: true }),
      name,
      createdAtMs: openHome.clock.nowMs(),
      state: 'running',
      source,
      columns,
      cadence,
      firstPeriod,
      conditions: promised.conditions,
      ...storedSettings(feedSettings.parse(choice)),
      ...(recordWithinSeconds && { recordWithinSeconds }),
      ...(chartLater && { chartLater }),
      ...(choice.template && { template: choice.template }),
      ...(choice.unpromised && { unpromised: choice.unpromised }),
      cursor: 0,
      goneBefore: 0,
      checkedBlock: openHome.index.status().block ?? 0,
    };

    await openHome.documents.save(feedDocument(stored.listingId), stored);
    try {
      await sources.use(source, stored.listingId, 0, soldColumns(columns), name);
      const listed = { ...promised, price, admits, needsApproval, description, keywords, terms, rows, hours: choice.hours ?? undefined };
      await publishFeed(openHome, selling, stored, { ...listed, ...shared }, choice.chart ? example : null);
    } finally {
      await this.resume(stored);
      member.changed('feeds', 'sources');
    }
    return this.#requireFeed(stored.listingId);
  }

  async #change(name: string, edit: Parameters<Feed['change']>[0]): Promise<FeedView> {
    const feed = this.#requireFeed(name);
    await feed.change(edit);
    return feedView(this.#ports, feed);
  }

  #paused(stored: StoredFeed): StoredFeed {
    if (requireUnended(stored).state === 'paused') return stored;
    return { ...stored, state: 'paused', pausedAtMs: this.#ports.member.openHome.clock.nowMs() };
  }

  /**
   * Returns the feed as running. With `skipsPaused`, the periods of the pause are never sent.
   * The skipped periods are published in the listing, so they stay skipped even if the owner restores an earlier backup.
   */
  async #resumed(stored: StoredFeed, skipsPaused: boolean): Promise<StoredFeed> {
    const { pausedAtMs: _, ...resumed } = { ...requireUnended(stored), state: 'running' as const };
    if (!skipsPaused || stored.state !== 'paused') return resumed;
    const newestClosed = this.#requireFeed(stored.listingId).closed.numbers.at(-1) ?? -1;
    const skipped = pausedPeriods(stored, newestClosed, this.#ports.member.openHome.clock.nowMs());
    return this.#publishRevision(resumed, { name: stored.name }, [skipped]);
  }

  /**
   * Publishes the next version of the feed's listing, and returns the changed feed.
   * The caller stores the feed afterwards, so an interrupted change can be repeated.
   */
  async #publishRevision(stored: StoredFeed, request: RequestOf<'feed.change'>, skipped: Listing['skipped'] = []): Promise<StoredFeed> {
    const { member, sources, selling } = this.#ports;
    const before = await currentListing(member.openHome, requireUnended(stored).listingId);
    const { price = before.price, description = before.description, keywords = before.keywords, addColumns = [] } = request;
    const { newName: name = before.title } = request;
    const settings = mapFeedSettings((_, setting) => request[setting] ?? settingsOf(stored)[setting]);
    const { keepDays } = settings;
    requireTimeToRecord(stored.recordWithinSeconds, settings, say`Shorten the time that the feed waits for late readings.`);
    if (request.newName !== undefined && name !== stored.name) this.#requireFreeName(name);
    if (keepDays > stored.keepDays) await this.#checkRoom({ ...stored, keepDays }, before.rows, stored.listingId);

    const journal = await sources.journalOf(stored.source);
    const { template, gapWaitSeconds } = request;
    if (gapWaitSeconds !== undefined && !stored.unpromised)
      throw invalidChoice(
        say`You can set a waiting time for missing readings only for a feed without conditions.`,
        say`Leave that setting out.`,
      );
    const followed = { ...stored, ...(template && { template }), ...(gapWaitSeconds !== undefined && { unpromised: { gapWaitSeconds } }) };
    const titled = await this.withTitles(followed, addColumns, stored.columns);
    const columns =
      addColumns.length > 0 || template ? await revisedColumns(journal, followed, before, titled, request.addedFromMs) : stored.columns;
    const revised = { ...followed, ...storedSettings(settings), name, columns: requireFitInOffers(columns) };
    const lost = lostColumnError(revised, before);
    if (lost !== null) throw lost;

    const promised = await revisedConditions(journal, revised, before, request);
    if (revised.template || before.partnersOnly) requireNoTests(testedConditions(promised));
    if (!isDeepStrictEqual(testedConditions(promised), testedConditions(before)))
      await checkedOrder(member.openHome, { ...promised, everyReading: before.everyReading });
    if (template) requireFit(revised, { ...promised, everyReading: before.everyReading });
    if (before.sealedData && !request.publicConditions) requireNoNewPublicColumns(promised.conditions, before.conditions);
    const terms = request.terms === undefined ? before.terms : await saveTerms(member.openHome, request.terms);
    // Changing the operating hours needs the chain's time.
    // Offline, the version would get this computer's time, and a slow clock could excuse periods that were already missed.
    if (request.hours !== undefined) await member.openHome.trade.timeSeconds();
    const { admits, everyReading, rows } = before;
    const hours = revisedHours(before, request.hours);
    const content = {
      ...promised,
      price,
      description,
      keywords,
      terms,
      admits,
      everyReading,
      rows,
      hours,
      ...skippedField(before.skipped, skipped),
    };
    await publishFeed(member.openHome, selling, revised, content);
    return revised;
  }
}

export function requireUnended(stored: StoredFeed): StoredFeed {
  if (stored.state !== 'ended') return stored;
  throw feedError('FEED_ENDED', say`The feed "${stored.name}" has ended.`, say`To send these series again, add a new feed.`);
}
