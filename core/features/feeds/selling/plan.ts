/**
 * Previews a feed before the owner adds it. A feed sells a machine's readings in periods, such as hours.
 * The preview, called a plan, tries the owner's settings on the past readings in the source's journal.
 * It shows which periods could have been sold, suggests better settings, and says what would become public. Nothing is stored.
 */
import { DAY_SECONDS } from '../../../base/durations.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { JournalReader, SeriesSummary } from '../../../dataset/readings/readings.ts';
import { type MadeTable, readableTable } from '../../../dataset/readings/table-of-readings.ts';
import { SEGMENT_CELLS } from '../../../dataset/table/constants.ts';
import { decimalText, indexOfFact } from '../../../dataset/table/facts.ts';
import { greater, lesser, powerOfTen } from '../../../dataset/table/integers.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import { RUN_VALUES_MIN } from '../../../dataset/table/preview.ts';
import { PROVING_BUDGET_SECONDS } from '../../../proofs/conditions/proof-plan.ts';
import { provingSeconds } from '../../../proofs/conditions/proving-time.ts';
import { provedTests, type Requirement } from '../../../proofs/conditions/requirement.ts';
import type { KnownColumn } from '../../../proofs/conditions/trial.ts';
import { qualityProofCount } from '../../../proofs/quality/statements.ts';
import { requireNoTests } from '../../listings/partners/public-conditions.ts';
import { absenceNote, conversionExample } from '../../listings/rules/column-notes.ts';
import { fitsInOffers } from '../../listings/rules/delivery.ts';
import { testedConditions } from '../../listings/rules/listed-tests.ts';
import { roundRange } from '../../listings/rules/suggestion.ts';
import { fixedCalendar, isOff } from '../../periods/rules/calendar.ts';
import { periodAt, periodRange, rowInterval } from '../../periods/rules/periods.ts';
import { type FeedChoice, type FeedPeriodView, type FeedPlanView, readersOfHours } from '../operations/feeds.ts';
import { type PeriodPromise, summaryOf } from '../rules/coverage.ts';
import { planWarnings, suggestedEvery, suggestedPromise } from './advice.ts';
import { cadenceOf, checkDeadline, columnsOf, firstPeriodOf, invalidChoice } from './choice.ts';
import { observeRoles, withRules } from './column-rules.ts';
import { conditionsOf } from './conditions.ts';
import { isChartable } from './later-chart.ts';
import { listedAdaptions, listedColumns } from './listing.ts';
import { periodTable } from './period-table.ts';
import { cellInterval, measureRates } from './rates.ts';
import { type FeedColumn, type StoredFeed, seriesOf } from './records.ts';
import { shiftAdvice } from './shift-advice.ts';
import { rangeWarnings, requireFit, templatedColumns, templatedLayout, templatedView } from './template-plan.ts';
import { type PastPeriod, tryOnPast } from './test-trial.ts';

export const PERIODS_SHOWN = 48;
/** The plan reads no further period after this many cells, so that it answers within seconds. */
const CELLS_READ = 500_000;
const RISING_PERIODS = 6;
/** Quality tests are tried on a whole week, because a machine may idle only at the weekend. */
const TRIAL_SECONDS = 7 * DAY_SECONDS;

const deadlineWarnings = [
  say`A period that misses its deadline is never sent. A pause, an outage, or an app that stops while it is locked can cause that.`,
  say`If the data serves as evidence for a warranty, do not promise ranges, because a period with a value outside them is never sent. Also keep the periods for enough days.`,
];

type Shape = Pick<StoredFeed, 'columns' | 'cadence' | 'firstPeriod' | 'unpromised'>;

/** The owner's settings. `unpromised` marks a feed that promises no conditions, and is set only when a source is shared with a partner. */
export interface PlannedChoice extends FeedChoice, Pick<StoredFeed, 'unpromised'> {
  /** The start of the share for which the feed is made. Earlier periods are not uploaded. */
  readonly sharedFromMs?: number;
}

export interface Plan extends Shape {
  readonly promised: PeriodPromise;
  readonly view: FeedPlanView;
  readonly typicalRows: number;
  /** The past periods that the feed would send, from the first to the last one with readings. */
  readonly historyPeriods: number;
  /** The table of the newest past period that meets the conditions. It is used for the listing's preview chart. */
  readonly example: MadeTable | null;
  /** Whether the chart waits for a period that closes later. */
  readonly chartLater: boolean;
}

/**
 * Validates the owner's settings, and returns the plan.
 * If `existingColumns` is given, those columns of a running feed replace the chosen ones.
 * @throws AppError `FEED_INVALID`
 */
export async function planFeed(
  journal: JournalReader,
  choice: PlannedChoice,
  nowMs: number,
  existingColumns?: FeedColumn[],
): Promise<Plan> {
  const known = await journal.series();
  const { template, unpromised } = choice;
  const columnsWithoutRules =
    existingColumns ?? requireFitInOffers(template ? templatedColumns(template, choice.columns, known) : columnsOf(choice.columns, known));
  const roles = await observeRoles(journal, columnsWithoutRules);
  const { columns, ...rules } = withRules(columnsWithoutRules, choice.every ?? null, roles);
  const names = new Set(seriesOf(columns));
  const chosen = known.filter(({ name }) => names.has(name));

  const cadence = cadenceOf(choice);
  const hasDeadline = choice.recordWithinSeconds !== undefined;
  const fromMs = choice.fromMs ?? (hasDeadline ? nowMs : undefined);
  // A source may hold years of readings, so by default a feed begins with those that arrived in its last 30 days.
  const recent = fromMs === undefined ? (await journal.series(30_000 * DAY_SECONDS)).filter(({ name }) => names.has(name)) : [];
  const shape = { columns, cadence, unpromised, firstPeriod: firstPeriodOf(cadence, fromMs, recent, nowMs) };
  checkDeadline(choice, cadence, shape.firstPeriod, nowMs);

  const measured = { ...shape, rates: await measureRates(journal, columns, known) };
  const layout = template && !unpromised ? templatedLayout(template, measured) : measured;
  const { minRows = 1, coverage = null, maxGapSeconds = null } = choice;
  const adaptions = listedAdaptions(shape);
  const between = withoutAbsentRanges(choice, columns);
  const promise = { between, minRows, coverage, maxGapSeconds, tests: choice.tests };
  const promised = {
    ...conditionsOf(promise, layout),
    ...adaptions,
    columns: listedColumns(shape),
    cadence,
    everyReading: !choice.checkOnDelivery,
  };
  if (template) requireNoTests(testedConditions(promised));
  requireFit({ ...shape, template, recordWithinSeconds: choice.recordWithinSeconds }, promised);

  const newest = Math.min(periodAt(cadence, nowMs) - 1, periodAt(cadence, Math.max(0, ...chosen.map(({ lastMs }) => lastMs))));
  const { periods, facts, example, tried } = await pastPeriods(journal, shape, promised, newest, choice);
  const chartLater = choice.chart === true && example === null;
  const firstMs = Math.max(choice.sharedFromMs ?? 0, Math.min(nowMs, ...chosen.map((series) => series.firstMs)));
  const historyPeriods = Math.max(0, newest + 1 - Math.max(shape.firstPeriod, periodAt(cadence, firstMs)));
  const counts = periods.flatMap(({ rows }) => (rows === 0 ? [] : rows)).sort((left, right) => left - right);
  const rowMs = cadence.every?.ms ?? rowInterval(measured.rates.map((rate) => cellInterval(rate, cadence)));
  const typicalRows = counts[counts.length >> 1] ?? (rowMs === null ? 1 : Math.ceil((1000 * cadence.periodSeconds) / rowMs));

  const shifts = shiftAdvice(choice.hours, cadence, promise, nowMs);
  const view = {
    conditions: promised.conditions,
    ...(!template && { testTrial: await tryOnPast(tried, promise, layout, roles) }),
    periods,
    // Suggest ranges only for measurements. A counter eventually exceeds every range, and a new code or state is what buyers want to see.
    suggested: columns.flatMap(({ title }, index) => (roles[index] === 'measurement' ? suggestedRange(title, facts, index + 1) : [])),
    suggestedPromise: suggestedPromise(promise, layout, facts),
    suggestedEvery: suggestedEvery(measured),
    suggestedTakes: rules.suggestedTakes,
    suggestedPeriodSeconds: shifts.periodSeconds,
    warnings: [
      ...rangeWarnings(template, columns, known),
      ...rules.warnings,
      ...shifts.warnings,
      ...planWarnings(promise, layout, choice.price),
      ...(hasDeadline ? deadlineWarnings : []),
    ],
    notes: [...columnExamples(columns, known), ...withholdingNotes(between.length > 0, unpromised)],
    ...proofCost(promised.conditions, promised.everyReading, typicalRows),
    becomesPublic: becomesPublic(choice, choice.chart === true && example !== null, chartLater),
  };
  return { ...shape, promised, view: template ? templatedView(view, layout) : view, typicalRows, historyPeriods, example, chartLater };
}

/** Returns the promised ranges, without those for optional columns of the buyer's template that this machine leaves empty. */
function withoutAbsentRanges({ between, template }: FeedChoice, columns: readonly FeedColumn[]): FeedChoice['between'] {
  const isOptional = (title: string) => template?.columns.some((column) => column.title === title && column.optional);
  return between.filter(({ title }) => !isOptional(title) || columns.some((column) => column.title === title && column.series !== null));
}

function columnExamples(columns: readonly FeedColumn[], known: readonly SeriesSummary[]): LocalizedText[] {
  return columns.flatMap((column) => {
    if (column.series === null) return absenceNote(column.title);
    if (columns.find(({ series }) => series === column.series) !== column) return [];
    return column.converted ? conversionExample(column, column.converted, known.find(({ name }) => name === column.series)?.last) : [];
  });
}

function withholdingNotes(hasRange: boolean, unpromised: Shape['unpromised']): LocalizedText[] {
  if (hasRange)
    return [
      say`If you promise a range, a period with a value outside that range is not sent. For example, the hour in which a machine overheats would be missing.`,
    ];
  if (unpromised === undefined) return [];
  const wait = intervalText(1000 * unpromised.gapWaitSeconds);
  return [
    say`Every period that has readings is sent, even if a value is outside the expected range.`,
    ...(unpromised.gapWaitSeconds > 0
      ? [say`If readings are missing, Vouchsafe waits up to ${wait} after the end of a period before it sends that period.`]
      : []),
  ];
}

/** Returns `columns` if their description fits into an offer. @throws AppError `FEED_INVALID` */
export function requireFitInOffers(columns: FeedColumn[]): FeedColumn[] {
  if (fitsInOffers(columns)) return columns;
  throw invalidChoice(
    "The feed has too many columns, because the list of their units does not fit into a delivery's description.",
    say`Choose fewer series.`,
  );
}

/** Returns how many proofs a period needs under this order, and how long they take on one core. */
export function proofCost(order: Requirement, everyReading: boolean, rows: number): Pick<FeedPlanView, 'proofs' | 'proofSeconds'> {
  const columns = everyReading ? order.slots.length : 0;
  const tests = provedTests(order).length;
  const proofs = Math.ceil(rows / SEGMENT_CELLS) * columns + qualityProofCount(rows) * tests;
  return { proofs, proofSeconds: provingSeconds(rows, { columns, tests }, 1) };
}

/** Whether the proofs of one day's periods fit the budget that the app has for one trade. */
export function fitsProvingBudget(order: Requirement, rows: number, periodSeconds: number): boolean {
  const seconds = provingSeconds(rows, { columns: order.slots.length, tests: provedTests(order).length });
  return (seconds * DAY_SECONDS) / periodSeconds <= PROVING_BUDGET_SECONDS;
}

/**
 * Tries the settings on recent periods.
 * Returns a view of each period, the statistics of their columns (`facts`), a table for the preview chart, and the periods
 * on which to try quality tests.
 */
async function pastPeriods(journal: JournalReader, shape: Shape, promised: PeriodPromise, newest: number, choice: FeedChoice) {
  const calendar = fixedCalendar(choice.hours);
  const periods: FeedPeriodView[] = [];
  const facts: (readonly KnownColumn[])[] = [];
  let example: MadeTable | null = null;
  const tried: PastPeriod[] = [];
  const triedCount = choice.template ? 0 : TRIAL_SECONDS / shape.cadence.periodSeconds;
  const oldest = Math.max(shape.firstPeriod, newest + 1 - Math.max(PERIODS_SHOWN, triedCount));
  for (let period = newest, cells = 0; period >= oldest && cells < CELLS_READ; period--) {
    const made = await periodTable(journal, shape, promised, period);
    const rows = made?.table?.rows ?? 0;
    cells += made?.table === null ? CELLS_READ / 4 : rows * shape.columns.length;
    if (made?.table && newest - period < triedCount)
      tried.push({ table: readableTable(made.table), check: made.check, isUsable: made.reason === null });
    if (periods.length === PERIODS_SHOWN) continue;

    const { fromMs: startMs, toMs: endMs } = periodRange(shape.cadence, period);
    const reason = made?.reason ?? made?.check?.miss ?? null;
    const emptyState = isOff(calendar, { fromMs: startMs, toMs: endMs }) ? 'off-hours' : 'no-data';
    const state = made === null ? emptyState : reason === null ? 'waiting' : 'outside';
    periods.unshift({ startMs, endMs, state, rows, sales: 0, late: 0, reason, ...summaryOf(made?.check?.columns ?? []) });
    if (made?.table) facts.push(made.check.known);
    if (state === 'waiting' && made?.table && (!choice.chart || isChartable(made.check))) example ??= made.table;
  }
  return { periods, facts, example, tried };
}

/** Returns round bounds around all values of a column. Returns nothing for a constant, or for values that only rise. */
function suggestedRange(title: string, periods: readonly (readonly KnownColumn[])[], position: number): FeedPlanView['suggested'] {
  const columns = periods.flatMap((known) => (known[position]?.kind === 'number' ? known[position] : []));
  if (columns.length === 0) return [];
  const decimals = Math.max(0, ...columns.map((column) => column.decimals));
  const all = (fact: string) =>
    columns.map((column) => (column.facts[indexOfFact('number', fact) as number] as bigint) * powerOfTen(decimals - column.decimals));
  const least = all('least').reduce((a, b) => lesser(a, b));
  const greatest = all('greatest').reduce((a, b) => greater(a, b));
  // Values that only rise come from a meter, even if it is named like a measurement. The periods are sorted newest first.
  const earlierHighs = all('greatest').slice(1);
  const onlyRises = columns.length >= RISING_PERIODS && all('least').every((low, index) => low >= (earlierHighs[index] ?? low));
  if (least === greatest || onlyRises) return [];
  return [{ title, ...roundRange(decimalText(least, decimals), decimalText(greatest, decimals)) }];
}

function becomesPublic(
  { admits, recordWithinSeconds, hours, tests = [] }: FeedChoice,
  hasChart: boolean,
  chartLater: boolean,
): LocalizedText[] {
  return [
    admits === 'link'
      ? say`Only those who have the link see the listing.`
      : say`Every member sees the listing, with its name, columns, units, conditions and price.`,
    ...(hours ? [readersOfHours(admits)] : []),
    ...(hasChart ? [say`The listing shows a chart of the latest past period that meets the conditions.`] : []),
    ...(chartLater ? [say`The listing gets a chart once a period meets the conditions and has at least ${RUN_VALUES_MIN} rows.`] : []),
    say`Every member sees the offers to subscribers, with their columns, conditions and price.`,
    say`These offers show when the machine ran, how many rows each period has, and which periods missed the conditions.`,
    ...(tests.length > 0 ? [say`They also show which quality test a withheld period failed.`] : []),
    ...(recordWithinSeconds
      ? [say`Even without buyers, the feed's records in the network show when the machine ran and when its readings met the conditions.`]
      : []),
  ];
}
