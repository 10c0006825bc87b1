/**
 * Lets a customer correct a machine that sends to its maker's fleet: which series (one sensor's readings) fills a column, or the unit of
 * that series (docs/spec/fleets.md). This file checks the choice, describes its effect, and stores it in the machine's feed.
 * The feed's background task then builds the affected periods again.
 */
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../../base/assert.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { SeriesSummary } from '../../../dataset/readings/readings.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { footprintOfSeries } from '../../../trade/rules/same-readings.ts';
import { columnsAt, hasLostCorrection, latestCorrection, needsCorrection, withCorrection } from '../../feeds/selling/corrected-columns.ts';
import type { Feed } from '../../feeds/selling/feed.ts';
import { type FeedColumn, type StoredFeed, seriesOf } from '../../feeds/selling/records.ts';
import { type Reach, readChannelUse, readReach, uncorrectedTexts } from '../../feeds/selling/revise-period.ts';
import { presentValue, rangeWarnings, templatedColumns, unitSuffix, withAbsentColumns } from '../../feeds/selling/template-plan.ts';
import type { Listing } from '../../listings/rules/listing.ts';
import { hasShareEnded, sharedPeriods } from '../../listings/rules/share-rules.ts';
import { currentListing, requireListing } from '../../listings/selling/own-listings.ts';
import { sharesOf } from '../../listings/selling/partners.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import { otherReadersFinder } from '../../shares/selling/other-readers.ts';
import type { CorrectionChoice, CorrectionPlanView, MatchedColumn } from '../operations/invited-fleets.ts';
import { withFollowingExtremes } from '../rules/matching.ts';
import { invalid, requireMachine } from './machines.ts';
import type { SuppliedMachine } from './record.ts';
import type { Supply, SupplyContext } from './supply.ts';

interface Correction {
  readonly fromPeriod: number;
  readonly changed: readonly FeedColumn[];
  /** The stored feed itself if nothing changes. */
  readonly corrected: StoredFeed;
}

/** Stores a correction. Safe to repeat. @throws AppError `SUPPLY_INVALID`, `FEED_INVALID` */
export async function correctMachine(context: SupplyContext, supply: Supply, choice: CorrectionChoice): Promise<void> {
  const machine = await requireUnendedMachine(supply, choice);
  await context.feeds.correct(machine.listingId, async (listing) => (await prepare(context, supply, machine, listing, choice)).corrected);
}

/** Describes a correction without storing it. Throws like {@link correctMachine}. */
export async function planCorrection(context: SupplyContext, supply: Supply, choice: CorrectionChoice): Promise<CorrectionPlanView> {
  const { member, feeds, sources } = context;
  const machine = await requireUnendedMachine(supply, choice);
  const [{ takesRevisions }, feed] = feeds.find(machine.listingId);
  const { stored } = feed;
  const listing = await currentListing(member.openHome, machine.listingId);
  const own = await requireListing(member.openHome, machine.listingId);
  const correction = await prepare(context, supply, machine, listing, choice);
  const { fromPeriod, changed, corrected } = correction;
  const { fromMs } = periodRange(stored.cadence, fromPeriod);
  const journal = await sources.journalOf(stored.source);
  const known = await journal.series();
  const isTaken = (await readChannelUse(own, takesRevisions)).revisionsFor !== 'none';
  const counts = await countPeriods(feed, correction, await readReach(journal, stored, feed.closed), isTaken);

  const warnings = rangeWarnings(supply.template, corrected.columns, known);
  if (counts.outOfReach > 0) warnings.push(uncorrectedTexts['out-of-reach'](counts.outOfReach));
  if (counts.notTaken > 0) warnings.push(uncorrectedTexts['not-taken'](counts.notTaken));
  for (const { name, firstMs } of known.filter((series) => seriesOf(changed).includes(series.name)))
    if (periodAt(stored.cadence, firstMs) > fromPeriod)
      warnings.push(say`The source has no readings of "${name}" before ${new Date(firstMs)}.`);
  if (stored.state === 'paused') warnings.push(say`The machine is paused. Its periods are corrected when you resume it.`);
  for (const share of sharesOf(own).filter(({ shareId }) => shareId !== machine.shareId && !hasShareEnded(listing, shareId)))
    warnings.push(say`You also share this machine with ${share.with}, who gets the corrected columns in all further deliveries.`);
  const footprint = footprintOfSeries(stored.source, seriesOf(changed), { fromMs, untilMs: null });
  const exposure = (await otherReadersFinder(member.openHome))(footprint);
  if (exposure !== null) warnings.push(exposure);

  const columns = changed.map((column) => ({
    title: column.title,
    before: describeColumn(differingColumn(stored, column, fromPeriod) ?? column, known),
    after: describeColumn(column, known),
  }));
  return { fromMs, columns, ...counts, warnings };
}

async function requireUnendedMachine(supply: Supply, choice: CorrectionChoice): Promise<SuppliedMachine> {
  const machine = requireMachine(supply, choice.machine);
  if ((await supply.stateOfMachine(machine)) !== 'ended') return machine;
  throw invalid(say`The machine ${machine.name} has ended, so it cannot be corrected.`, say`Add the machine again.`);
}

async function prepare(
  { member, feeds, sources }: SupplyContext,
  supply: Supply,
  { listingId, shareId }: SuppliedMachine,
  listing: Listing,
  choice: CorrectionChoice,
): Promise<Correction> {
  const [, { stored, closed }] = feeds.find(listingId);
  const { cadence, firstPeriod } = stored;
  const nowMs = member.openHome.clock.nowMs();
  const { fromMs = nowMs } = choice;
  if (fromMs > nowMs) throw invalid(say`A correction cannot start in the future.`);
  const own = await requireListing(member.openHome, listingId);
  const share = sharesOf(own).find((each) => each.shareId === shareId);
  assert(share !== undefined, 'a machine is stored after its share');
  const { first } = sharedPeriods(cadence, share, { first: firstPeriod, last: Infinity });

  // A backup from before a correction has the wrong columns, so they must not apply to any later or open period.
  const lost = own.versions.find((version) => hasLostCorrection(stored, version.listing))?.listing;
  const latestStart = lost ? Math.min(periodAt(cadence, 1000 * lost.sinceSeconds), (closed.numbers.at(-1) ?? -1) + 1) : Infinity;
  const fromPeriod = Math.max(first, Math.min(periodAt(cadence, fromMs), latestStart));
  const named = withFollowingExtremes(supply.template, stored.columns, choice.columns);
  const chosen = chosenColumns(supply, stored, named, await (await sources.journalOf(stored.source)).series());
  const changed = chosen.filter((column) => lost || differingColumn(stored, column, fromPeriod));
  if (changed.length === 0) return { fromPeriod, changed, corrected: stored };

  const number = Math.max(latestCorrection(stored), listing.corrections ?? 0) + 1;
  return { fromPeriod, changed, corrected: withCorrection(withListedColumns(supply, stored, listing), changed, fromPeriod, number) };
}

/** Validates the customer's choice, and returns the columns that it names. Each keeps its start. */
function chosenColumns({ template }: Supply, feed: StoredFeed, chosen: readonly MatchedColumn[], known: readonly SeriesSummary[]) {
  const everFilled = [...feed.columns, ...(feed.corrections ?? []).map(({ before }) => before)].filter(({ series }) => series !== null);
  for (const { title, series } of chosen) {
    if (!template.columns.some((column) => column.title === title)) throw invalid(say`The template has no column "${title}".`);
    const earlier = everFilled.filter((column) => column.title === title);
    if (earlier.length === 0 && series !== null)
      throw invalid(
        say`The column "${title}" has no series that could be corrected.`,
        say`Choose a further series for the machine. On the command line, use fleet supplied answer.`,
      );
    if (series !== null && !seriesOf(earlier).includes(series) && !known.some(({ name }) => name === series))
      throw invalid(say`The source has no readings of "${series}".`);
  }

  const isChosen = ({ title }: FeedColumn) => chosen.some((column) => column.title === title);
  const emptied = feed.columns.map((column) => (isChosen(column) ? { ...column, series: null } : column));
  const matched = templatedColumns(template, [...chosen], known, emptied);
  return feed.columns.flatMap((column, position) => {
    const { converted: _, ...kept } = column;
    const { series, converted } = matched[position] as FeedColumn;
    return isChosen(column) ? { ...kept, series, ...(converted && { converted }) } : [];
  });
}

/** A restored backup can also lack columns that were added later. They come back empty, because a listing must not lose a column. */
function withListedColumns({ template }: Supply, feed: StoredFeed, listing: Listing): StoredFeed {
  const listed = { ...template, columns: template.columns.slice(0, listing.columns.length - 1) };
  return { ...feed, columns: withAbsentColumns(listed, feed.columns) };
}

/** Returns a column with the same title, but another series or unit, that the feed has in some period from `fromPeriod` on. */
function differingColumn(feed: StoredFeed, column: FeedColumn, fromPeriod: number): FeedColumn | undefined {
  const starts = [fromPeriod, ...(feed.corrections ?? []).map((each) => Math.max(fromPeriod, each.fromPeriod))];
  return starts
    .flatMap((period) => columnsAt(feed, period))
    .findLast(
      ({ title, series, converted }) =>
        title === column.title && !isDeepStrictEqual([series, converted], [column.series, column.converted]),
    );
}

async function countPeriods(feed: Feed, { fromPeriod, corrected }: Correction, isInReach: Reach, isTaken: boolean) {
  const counts = { periods: 0, outOfReach: 0, notTaken: 0 };
  for (const period of feed.closed.numbers) {
    const closed = period < fromPeriod || feed.isSkipped(period) ? undefined : await feed.closed.get(period);
    if (closed === undefined || !needsCorrection(corrected, closed)) continue;
    if (!(await isInReach(closed))) counts.outOfReach++;
    else if (isTaken || (await feed.closed.isUnsent(period))) counts.periods++;
    else counts.notTaken++;
  }
  return counts;
}

function describeColumn(column: FeedColumn, known: readonly SeriesSummary[]): Sentence {
  const { series, unit, converted } = column;
  if (series === null) return say`The column is empty.`;
  const own = converted?.from ?? unit;
  const origin = own === '' ? say`The series "${series}".` : say`The series "${series}", measured in ${unitForPeople(own)}.`;
  const value = presentValue(column, known);
  return value === null ? origin : say`${origin} Its latest reading gives ${{ decimal: value }}${unitSuffix(unit)}.`;
}
