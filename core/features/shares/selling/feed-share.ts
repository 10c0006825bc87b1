/**
 * Shares a running machine's readings with one partner. The owner picks either a source (the connection to the machine) or an existing
 * feed, which delivers readings period by period. The partner subscribes to a feed that only partners can receive. A matching feed is
 * reused, and otherwise a new one is created. The result is a plan, whose `view` previews the share and whose `add` creates it.
 * A template is a buyer's specification of the columns and periods.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Hex, toHex } from '../../../base/bytes.ts';
import { formatCoins } from '../../../base/coins.ts';
import { feedSuggestions } from '../../../base/defaults.ts';
import { gapWaitSetting } from '../../../base/feed-settings.ts';
import { say } from '../../../base/sentence.ts';
import { roleByName } from '../../../dataset/column-role.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { footprintOfSeries } from '../../../trade/rules/same-readings.ts';
import { settingsForTemplate, templateChoice, unpromisedChoice } from '../../feeds/operations/feeds.ts';
import { cadenceOf } from '../../feeds/selling/choice.ts';
import { formerSeries } from '../../feeds/selling/corrected-columns.ts';
import { type OpenFeeds, requireUnended } from '../../feeds/selling/feeds.ts';
import type { PlannedChoice } from '../../feeds/selling/plan.ts';
import { type FeedColumn, type StoredFeed, seriesOf, settingsOf } from '../../feeds/selling/records.ts';
import { choiceOfColumn, misfitUnder, misfitWarnings, templatedColumns } from '../../feeds/selling/template-plan.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { newPublicConditions, requireNoNewPublicColumns } from '../../listings/partners/public-conditions.ts';
import { inheritedSkipped, type Listing, SHARES_MAX } from '../../listings/rules/listing.ts';
import { isSealedShare } from '../../listings/rules/seals/audience.ts';
import { type Bounds, hasShareEnded, type Share, sharedPeriods } from '../../listings/rules/share-rules.ts';
import { requireListing, storeShare } from '../../listings/selling/own-listings.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { type Cadence, periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { Sources } from '../../sources/sources.ts';
import type { ShareChoice } from '../operations/shares.ts';
import { shareError } from '../rules/lookup.ts';
import { otherReadersFinder } from './other-readers.ts';
import { isFreeShare, plannedReaders, publicTrade, requireNoSourceOptions, type SharePlan, seenWithInvitation } from './own-share.ts';

type FeedBounds = Bounds & { readonly fromMs: number };

interface WantedFeed extends Omit<PlannedChoice, 'price' | 'between' | 'checkOnDelivery' | 'admits' | 'terms'> {
  readonly fromMs: number;
}

/**
 * The owner's choice, plus the paused periods that must never be sent.
 * Only internal callers set `skipped`, when a new feed continues an earlier one.
 */
export type FeedShareChoice = ShareChoice & Pick<Listing, 'skipped'>;

export const publicSealedPeriods = say`They can see which periods are delivered, and the rough size of each. That shows when the machine ran.`;
export const revealsSuppliedMachine = say`You also send these series to a maker's fleet, which normally hides from other members when the machine runs. Each period of this share is recorded on the chain, and reveals that.`;

export async function planFeedShare(member: MemberContext, feeds: OpenFeeds, sources: Sources, asked: FeedShareChoice): Promise<SharePlan> {
  const { openHome } = member;
  const nowMs = openHome.clock.nowMs();
  // From here on, a missing start means all stored readings.
  const choice = { ...asked, fromMs: asked.fromMs === 0 ? undefined : (asked.fromMs ?? nowMs) };
  if (choice.source === undefined) requireNoSourceOptions(choice);
  else requireTemplateOptions(choice);
  const feed = choice.feed === undefined ? undefined : requireUnended(feeds.find(choice.feed)[1].stored);
  const stored = feed && (await requireListing(openHome, feed.listingId));
  const listed = stored && newestListing(stored);
  const requestedFeed = feed && listed ? copyFeedSettings(feed, listed) : await feedOfSource(feeds, sources, choice);
  const terms = listed?.terms ?? (choice.terms as Hex | undefined) ?? null;
  const candidates = [...(listed?.partnersOnly ? [listed] : []), ...(await partnerFeeds(openHome, feeds, requestedFeed, terms))];
  const named = candidates.filter(({ title }) => title === (choice.feedName ?? title));
  const existing = chooseFeedToReuse(named, choice);
  const price = priceOf(choice, existing);
  const hidesColumns = existing === undefined ? isFreeShare(choice) : existing.sealedData === true;

  const { template, unpromised } = requestedFeed;
  const reusedFeed = feeds.running().find(({ listingId }) => listingId === existing?.listingId);
  const hasDeadline = Boolean(template?.recordWithinSeconds) && !(reusedFeed ?? requestedFeed).unpromised;
  // A feed can promise to record each period on the chain within a deadline.
  // Such a feed cannot meet the deadline for past periods, so it starts now at the earliest.
  const isNewWithDeadline = hasDeadline && existing === undefined;
  const earliestMs = isNewWithDeadline ? Math.max(requestedFeed.fromMs, nowMs) : requestedFeed.fromMs;
  const bounds = boundsOf({ ...requestedFeed, fromMs: earliestMs }, existing, choice);
  // It also uploads every period, so it must have none from before the share.
  const fromMs = isNewWithDeadline ? bounds.fromMs : earliestMs;
  const name = existing?.title ?? choice.feedName ?? freeName(feeds, requestedFeed.name);
  const promised = template ? (unpromised ? unpromisedChoice : templateChoice)(template) : { between: [], checkOnDelivery: true };
  const settings = settingsForTemplate(hasDeadline ? (template ?? null) : null, requestedFeed);
  const newFeedChoice: PlannedChoice = {
    ...requestedFeed,
    ...promised,
    ...settings,
    fromMs,
    sharedFromMs: bounds.fromMs,
    name,
    price,
    admits: 'link',
  };

  const { warnings, conditions } =
    existing === undefined
      ? await planOf(feeds, newFeedChoice, hidesColumns)
      : { warnings: misfitWarnings(reusedFeed ?? requestedFeed, existing), conditions: existing.conditions };
  const conditionsNeedingConsent = hidesColumns && existing === undefined && !choice.publicConditions ? conditions : undefined;
  if (listed?.partnersOnly && listed.listingId !== existing?.listingId)
    warnings.push(
      say`An existing feed cannot switch between a free share and one with a price. Your partner therefore gets the feed "${name}", which has the same series as "${listed.title}".`,
    );
  if (listed !== undefined && !listed.partnersOnly)
    warnings.push(
      template
        ? say`Your partner gets the feed "${name}", which fits the same template. If nobody needs the link of "${listed.title}", you can end that feed.`
        : say`Others can subscribe to "${listed.title}", so you could not end it for just one partner. Your partner therefore gets the feed "${name}", which has the same series, but not its conditions or deadline.`,
    );
  if (choice.fromMs !== undefined && bounds.fromMs - choice.fromMs >= 1000 * requestedFeed.periodSeconds)
    warnings.push(say`The feed "${name}" begins at ${new Date(bounds.fromMs)}. Earlier readings are not sent, even if they arrive later.`);
  if (await isSentToMaker(feeds, requestedFeed)) warnings.push(revealsSuppliedMachine);
  for (const series of reusedFeed ? formerSeries(reusedFeed) : [])
    warnings.push(say`Earlier periods of the feed "${name}" may hold the series "${series}", which you have replaced since.`);
  if (reusedFeed?.state === 'paused') warnings.push(say`The feed "${name}" is paused. Your partner gets nothing until you resume it.`);

  const footprint = footprintOfSeries(requestedFeed.source, seriesOf(requestedFeed.columns), bounds);
  const exposure = (await otherReadersFinder(openHome))(footprint);
  if (exposure !== null) warnings.push(exposure);

  return {
    view: {
      ...plannedReaders(existing === undefined || isSealedShare(existing), existing),
      kind: 'feed',
      title: name,
      price,
      periodSeconds: requestedFeed.periodSeconds,
      ...bounds,
      columns: existing?.columns.slice(1).map(({ title }) => title) ?? requestedFeed.columns.map(({ title = '' }) => title),
      isPriceFixed: existing !== undefined,
      exposure,
      needsConsent: conditionsNeedingConsent ? newPublicConditions(conditionsNeedingConsent) : null,
      becomesPublic: [
        publicTrade,
        hidesColumns
          ? publicSealedPeriods
          : say`They can see the units, any rounding, and the rows and size of each delivered period. That shows when the machine ran.`,
        ...(conditions.slots.length > 1 ? [say`They can see the feed's conditions, with the names of their columns.`] : []),
        ...(hasDeadline
          ? [
              say`Even without buyers, the feed's records in the network show when the machine ran and when its readings met the conditions.`,
            ]
          : []),
        seenWithInvitation,
        ...((existing ? existing.feed?.hours : requestedFeed.hours) ? [say`The invitation also shows the working hours.`] : []),
      ],
      warnings,
    },
    async add(partner) {
      if (conditionsNeedingConsent) requireNoNewPublicColumns(conditionsNeedingConsent);
      const pauses = inheritedSkipped(choice.skipped, ...(stored?.versions ?? []).map(({ listing }) => listing.skipped));
      const listingId = existing?.listingId ?? (await feeds.addForPartners(newFeedChoice, { terms, ...pauses }, hidesColumns));
      return addShare(openHome, await requireListing(openHome, listingId), partner, bounds, asked.fromMs === undefined);
    },
  };
}

/** Whether an invited machine sends one of these series. */
async function isSentToMaker(feeds: OpenFeeds, { source, columns }: WantedFeed): Promise<boolean> {
  const supplied = (await feeds.supplied()).filter((feed) => feed.source === source);
  const sent = new Set(supplied.flatMap((feed) => seriesOf(feed.columns)));
  return seriesOf(columns).some((series) => sent.has(series));
}

function requireTemplateOptions(choice: ShareChoice): void {
  const { template, unpromised, series } = choice;
  const has = (...values: unknown[]) => values.some((value) => value !== undefined);
  if (template !== undefined && (series === undefined || has(choice.periodSeconds, choice.every)))
    throw shareError(
      'SHARE_INVALID',
      say`With a template, you must choose the series. You cannot choose the period or the rows, because the template sets them.`,
    );
  if (unpromised ? template === undefined || !isFreeShare(choice) : has(choice.gapWaitSeconds))
    throw shareError('SHARE_INVALID', say`Only a free share with a template can send periods that do not meet the template's conditions.`);
}

async function planOf(feeds: OpenFeeds, choice: PlannedChoice, hidesColumns: boolean) {
  const { notes, warnings, suggestedEvery, conditions } = (await feeds.plan(choice, hidesColumns)).view;
  return { conditions, warnings: [...notes, ...warnings, ...(suggestedEvery === null ? [] : [suggestedEvery.why])] };
}

/** Describes a feed with the same series and periods as `feed`. */
function copyFeedSettings(feed: StoredFeed, listing: Listing): WantedFeed {
  const { name, source, cadence, pseudonymIndex, template } = feed;
  return {
    name,
    source,
    pseudonymIndex,
    template,
    columns: feed.columns.map(choiceOfColumn),
    periodSeconds: cadence.periodSeconds,
    zone: cadence.zone ?? undefined,
    every: cadence.every ?? undefined,
    fromMs: periodRange(cadence, feed.firstPeriod).fromMs,
    hours: listing.feed?.hours,
    ...settingsOf(feed),
  };
}

async function feedOfSource(feeds: OpenFeeds, sources: Sources, choice: ShareChoice): Promise<WantedFeed> {
  const { source = '', periodSeconds = feedSuggestions.periodSeconds, every } = choice;
  const known = await (await sources.journalOf(source)).series();
  if (known.length === 0) {
    const what = say`The source "${source}" has no readings yet.`;
    throw shareError('SHARE_INVALID', what, say`Share it when its first readings have arrived.`);
  }
  const chosen = choice.series ?? known.map(({ name }) => ({ series: name }));
  const columns = await feeds.withTitles({ source, template: choice.template }, chosen);
  const firstMs = known.reduce((least, series) => Math.min(least, series.firstMs), Infinity);
  const { feedName, template, hours, gapWaitSeconds = gapWaitSetting.default } = choice;
  // The chosen start can lie before the oldest reading, because a backlog may still arrive.
  const chosenMs = choice.fromMs ?? firstMs;
  // If the owner names the feed, other shares will not reuse it, so it needs no periods from before this share.
  const fromMs = Math.max(0, feedName === undefined ? Math.min(firstMs, chosenMs) : chosenMs);
  const requestedFeed = { name: feedName ?? source, source, columns, periodSeconds, every, hours, fromMs, pseudonymIndex: 0 };
  if (template === undefined) return requestedFeed;
  const { zone, every: rows, periodSeconds: length } = templateChoice(template);
  return {
    ...requestedFeed,
    template,
    zone,
    every: rows,
    periodSeconds: length,
    columns: templatedColumns(template, columns, known).map(choiceOfColumn),
    ...(choice.unpromised && { unpromised: { gapWaitSeconds } }),
  };
}

/**
 * Chooses the existing feed that a share reuses, if any. If the owner has chosen no price,
 * a feed with a price also qualifies, and the new partner pays that price.
 */
function chooseFeedToReuse(candidates: readonly Listing[], choice: ShareChoice): Listing | undefined {
  if (!isFreeShare(choice)) return candidates.find(({ sealedData }) => !sealedData);
  return candidates.find(({ sealedData, price }) => sealedData || (choice.price === undefined && price !== '0'));
}

/** Returns the listings of the feeds for partners that deliver exactly what is wanted. */
async function partnerFeeds(openHome: LocalHome, feeds: OpenFeeds, requestedFeed: WantedFeed, terms: Hex | null): Promise<Listing[]> {
  const found: Listing[] = [];
  for (const { source, cadence, columns, listingId, pseudonymIndex, template, unpromised } of feeds.running()) {
    if (!isDeepStrictEqual(template, requestedFeed.template) || Boolean(unpromised) !== Boolean(requestedFeed.unpromised)) continue;
    const hasColumn = ({ series, title, unit, take, isDifference }: WantedFeed['columns'][number]) =>
      columns.some((column) => {
        const own = choiceOfColumn(column);
        const hasUnit = own.unit === (unit ?? own.unit) && own.isDifference === isDifference;
        return own.series === series && own.title === title && hasUnit && hasTake(column, take, cadence);
      });
    if (
      source !== requestedFeed.source ||
      pseudonymIndex !== requestedFeed.pseudonymIndex ||
      !isDeepStrictEqual(cadence, cadenceOf(requestedFeed))
    )
      continue;
    if (columns.length !== requestedFeed.columns.length || !requestedFeed.columns.every(hasColumn)) continue;
    const listing = newestListing(await requireListing(openHome, listingId));
    if (misfitUnder({ template, unpromised }, listing) !== null) continue;
    if (listing.partnersOnly && !listing.ended && listing.terms === terms) found.push(listing);
  }
  return found;
}

/**
 * Whether a column combines each interval's readings by the chosen rule, such as `mean`.
 * If none was chosen, it must use the default: the feed's rule, or `last` for a column whose name shows a counter, code or state.
 */
function hasTake(column: FeedColumn, chosen: FeedColumn['take'], { every }: Cadence): boolean {
  if (every === null || column.kind === 'text') return true;
  const { take = every.take } = column;
  const isMeasurement = (roleByName(column) ?? 'measurement') === 'measurement';
  return take === (chosen ?? every.take) || (chosen === undefined && every.take === 'mean' && take === 'last' && !isMeasurement);
}

/** Appends a number to a name that is taken. Unlike a word, a number suits every language. */
function freeName(feeds: OpenFeeds, preferredName: string): string {
  const taken = new Set(feeds.running().map(({ name }) => name));
  let name = preferredName;
  for (let number = 2; taken.has(name); number++) name = `${preferredName.slice(0, 70).toWellFormed()} (${number})`;
  return name;
}

function priceOf({ price }: ShareChoice, existing: Listing | undefined): string {
  if (existing === undefined) return price ?? '0';
  if (price === undefined || price === existing.price) return existing.price;
  throw shareError(
    'SHARE_INVALID',
    say`All partners of the feed "${existing.title}" pay one price: ${{ decimal: formatCoins(BigInt(existing.price)) }} coins.`,
    say`Leave the price out, or change the price of that feed first.`,
  );
}

/** Narrows the chosen times to the feed's whole periods. */
function boundsOf(requestedFeed: WantedFeed, existing: Listing | undefined, choice: ShareChoice): FeedBounds {
  const { fromMs = null, untilMs = null } = choice;
  const cadence = cadenceOf(requestedFeed);
  const earliest = Math.max(periodAt(cadence, requestedFeed.fromMs), existing?.feed?.firstPeriod ?? 0);
  const { first, last } = sharedPeriods(cadence, { fromMs, untilMs }, { first: earliest, last: Infinity });
  if (first > last)
    throw shareError(
      'SHARE_INVALID',
      say`No whole period of the feed lies between these times.`,
      say`Choose an earlier start or a later end. Without a start, the share begins now.`,
    );
  return { fromMs: periodRange(cadence, first).fromMs, untilMs: untilMs === null ? null : periodRange(cadence, last).toMs };
}

/** A share that `beginsNow` repeats an earlier one that also began at its creation, but never one that sends the past. */
async function addShare(openHome: LocalHome, stored: StoredListing, partner: string, bounds: FeedBounds, beginsNow: boolean): Promise<Hex> {
  const listing = newestListing(stored);
  const running = sharesOf(stored).filter(({ shareId }) => !hasShareEnded(listing, shareId));
  const hasStart = ({ fromMs, createdAtMs }: Share) =>
    fromMs === bounds.fromMs || (beginsNow && fromMs !== null && fromMs >= createdAtMs && fromMs < bounds.fromMs);
  const same = running.find((share) => share.with === partner && hasStart(share) && share.untilMs === bounds.untilMs);
  if (same !== undefined) return same.shareId;
  if (running.length + (listing.endedShares?.length ?? 0) >= SHARES_MAX)
    throw shareError(
      'SHARE_INVALID',
      say`A feed can have at most ${SHARES_MAX} shares, including ended ones.`,
      say`Create a new feed by sharing the same source with other series, or with another length of period.`,
    );
  const shareId = toHex(openHome.random.bytes(8));
  const share = { shareId, with: partner, createdAtMs: openHome.clock.nowMs(), firstVersion: listing.version, confirmed: null };
  await storeShare(openHome, listing.listingId, { ...share, ...bounds });
  return shareId;
}
