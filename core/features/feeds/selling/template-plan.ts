/**
 * Fits an owner's feed, which delivers a machine's readings period by period, to a buyer's template (docs/spec/fleets.md).
 * A buyer who collects readings from many similar machines uses a template to prescribe their columns, units and sampling rates.
 * This file matches the machine's series (one per sensor) to those columns, and checks that the feed meets the template.
 * An optional column for which the machine has no series is called absent.
 * A latest reading far outside the template's range gets a warning, because it usually means a wrong unit or series.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Sentence, say } from '../../../base/sentence.ts';
import { formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import type { Series, SeriesSummary } from '../../../dataset/readings/readings.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { convertReading } from '../../listings/rules/column-notes.ts';
import { periodRange, shortestPeriodMs } from '../../periods/rules/periods.ts';
import type { FeedChoice, FeedPlanView } from '../operations/feeds.ts';
import { expectedValues, neededValues, type PeriodPromise } from '../rules/coverage.ts';
import { contentOf, misfitOf, type Shaped, shapeMisfitOf, type Template, type TemplateColumn, takeOf } from '../rules/template.ts';
import { differenceQuestion, matchSeries, type SeriesAnswers } from '../rules/template-series.ts';
import { columnsOf, invalidChoice } from './choice.ts';
import type { Layout } from './conditions.ts';
import { listedAdaptions, listedColumns, listedTakes } from './listing.ts';
import { cellInterval, type Rate } from './rates.ts';
import { type FeedColumn, type StoredFeed, seriesOf } from './records.ts';

/**
 * Returns `earlier` with the chosen columns added.
 * If a chosen column has the title of the template's next column, or of an absent column, it fills that position.
 * @throws AppError `FEED_INVALID`
 */
export function templatedColumns(
  template: Template,
  chosen: FeedChoice['columns'],
  known: readonly SeriesSummary[],
  earlier: readonly FeedColumn[] = [],
): FeedColumn[] {
  const byName = new Map(known.map((series) => [series.name, series]));
  let columns = [...earlier];
  for (const choice of chosen) {
    const title = (choice.title ?? choice.series ?? '').normalize('NFC').trim();
    const absentAt = columns.findIndex((column) => column.series === null && column.title === title);
    const position = absentAt < 0 ? columns.length : absentAt;
    const templateColumn = template.columns[position];
    if (templateColumn?.title === title && templateColumn.optional && choice.series === null) {
      columns[position] = absentColumn(template, templateColumn);
      continue;
    }

    if (templateColumn?.title !== title && template.columns.some((column) => column.title === title))
      throw invalidChoice(
        say`The column "${title}" already has a series, or cannot be added at the position that it has in the template.`,
        say`To change that, add a new feed.`,
      );
    const found = byName.get(choice.series ?? '');
    // One series can fill several columns of a template if each has another rule, such as the mean and the maximum.
    const canShare = ({ unit, take }: FeedColumn) =>
      templateColumn?.title === title && unit === templateColumn.unit && take !== takeOf(templateColumn, template.cadence);
    const others = columns.toSpliced(position, 1).map((other) => (canShare(other) ? { ...other, series: null } : other));
    const checked = columnsOf([choice], found ? [found] : known, others);
    if (templateColumn?.title !== title) columns = [...columns, ...checked.slice(-1)];
    else
      columns[position] = matchedColumn(
        template,
        templateColumn,
        found ?? { name: choice.series ?? '', kind: templateColumn.kind, unit: null },
        choice,
      );
  }
  if (seriesOf(columns).length === 0) throw invalidChoice(say`A feed needs a series for at least one column.`);
  requireOneUnitPerSeries(columns);
  return columns;
}

function requireOneUnitPerSeries(columns: readonly FeedColumn[]): void {
  for (const { series, title, converted } of columns) {
    const first = columns.find((column) => column.series === series) as FeedColumn;
    if (series !== null && !isDeepStrictEqual(first.converted, converted))
      throw invalidChoice(
        say`The series "${series}" would have one unit for "${first.title}", and another for "${title}".`,
        say`Give the same unit for both columns.`,
      );
  }
}

/** Appends the template's remaining optional columns as absent ones, so an extra column of the owner cannot take their position. */
export function withAbsentColumns(template: Template, columns: readonly FeedColumn[]): FeedColumn[] {
  const lacking = template.columns.slice(columns.length);
  const canGrow =
    lacking.every(({ optional }) => optional) && columns.every(({ title }, position) => title === template.columns[position]?.title);
  return [...columns, ...(canGrow ? lacking.map((column) => absentColumn(template, column)) : [])];
}

function absentColumn({ cadence }: Template, templateColumn: TemplateColumn): FeedColumn {
  const { title, unit, kind } = templateColumn;
  const take = takeOf(templateColumn, cadence);
  return { series: null, title, unit, kind, ...(take && { take }) };
}

function matchedColumn(template: Template, templateColumn: TemplateColumn, series: Series, answers: SeriesAnswers): FeedColumn {
  const match = matchSeries(templateColumn, series, answers);
  if (match.fit === 'differs') throw invalidChoice(match.why, say`Choose another series, or correct its unit.`);
  if (match.fit === 'unsure')
    throw invalidChoice(
      say`The source does not show that "${series.name}" has ${contentOf(templateColumn)}.`,
      say`Check the unit, and confirm it.`,
    );
  if (match.fit === 'difference')
    throw invalidChoice(
      differenceQuestion(series.name),
      say`Say whether the values are temperatures or temperature differences (--difference).`,
    );
  return {
    ...absentColumn(template, templateColumn),
    series: series.name,
    ...(match.fit === 'converts' && { converted: match.conversion }),
  };
}

/** Returns the choice from which {@link templatedColumns} or `columnsOf` makes this column again. */
export function choiceOfColumn({ series, title, unit, take, converted }: FeedColumn): FeedChoice['columns'][number] {
  return { series, title, take, unit: converted?.from ?? unit, ...(converted && { isDifference: converted.isDifference === true }) };
}

/**
 * Returns `layout` with the template's sampling rates, to which the promised coverage refers.
 * A faster machine keeps its own rate, and one that is too slow is refused.
 * @throws AppError `FEED_INVALID`
 */
export function templatedLayout({ columns, promise: { coverage } }: Template, layout: Layout): Layout {
  const lengthMs = shortestPeriodMs(layout);
  const rates = layout.rates.map((rate, position): Rate => {
    const { title = '', intervalMs } = columns[position] ?? {};
    if (coverage === null || intervalMs === undefined || layout.columns[position]?.series === null) return rate;
    const values = expectedValues(lengthMs, cellInterval(rate, layout.cadence) ?? intervalMs);
    const needed = neededValues(coverage, lengthMs, intervalMs);
    if (values < needed)
      throw invalidChoice(
        say`"${title}" has about ${values} values in a period, but the template asks for ${needed}.`,
        say`Set the machine to send readings more often, or ask the buyer for another template.`,
      );
    return { ...rate, intervalMs: Math.min(intervalMs, rate.intervalMs ?? Infinity) };
  });
  return { ...layout, rates };
}

type Templated = Pick<StoredFeed, 'template' | 'unpromised'>;

/**
 * Returns why a listing does not fit the feed's template, or null if it fits.
 * A feed that promises no conditions only needs the template's shape.
 */
export function misfitUnder({ template, unpromised }: Templated, listing: Shaped): Sentence | null {
  return template === undefined ? null : (unpromised ? shapeMisfitOf : misfitOf)(template, listing);
}

/** Refuses a planned feed that does not fit its template. @throws AppError `FEED_INVALID` */
export function requireFit(
  planned: Templated & Pick<StoredFeed, 'columns' | 'cadence' | 'firstPeriod' | 'recordWithinSeconds'>,
  promised: Pick<PeriodPromise, 'conditions' | 'sampling' | 'everyReading'>,
): void {
  const { cadence, firstPeriod, recordWithinSeconds } = planned;
  const feed = { cadence, firstPeriod, ...listedTakes(planned), ...(recordWithinSeconds && { recordWithinSeconds }) };
  const misfit = misfitUnder(planned, { ...promised, absent: [], ...listedAdaptions(planned), columns: listedColumns(planned), feed });
  if (misfit !== null) throw invalidChoice(misfit);
}

/**
 * Adapts a feed's preview to a template.
 * It drops the suggestions, because the template fixes those choices, and adds the time from which subscribers get readings.
 */
export function templatedView(view: FeedPlanView, { cadence, firstPeriod }: Layout): FeedPlanView {
  const from = new Date(periodRange(cadence, firstPeriod).fromMs);
  return {
    ...view,
    suggested: [],
    suggestedPromise: { coverage: null, maxGapSeconds: null },
    suggestedEvery: null,
    suggestedTakes: [],
    suggestedPeriodSeconds: null,
    warnings: view.suggestedEvery === null ? view.warnings : [...view.warnings, view.suggestedEvery.why],
    becomesPublic: [say`Subscribers get the readings of the chosen series from ${from} on.`, ...view.becomesPublic],
  };
}

/** Warns if a change by the owner has made the feed miss its template. */
export function misfitWarnings(feed: Templated, listing: Shaped): Sentence[] {
  const misfit = misfitUnder(feed, listing);
  return misfit ? [say`The feed does not fit the template "${feed.template?.name ?? ''}". ${misfit}`] : [];
}

/** A value is far outside a range if it misses the range by more than this part of the range's width. */
const FAR = 0.1;

/** Returns the latest reading of a column's series in the column's unit, or null if there is no such number. */
export function presentValue({ series, kind, unit, converted }: FeedColumn, known: readonly SeriesSummary[]): string | null {
  const reading = kind === 'number' ? parseDecimal(known.find(({ name }) => name === series)?.last ?? '', '.') : null;
  const value = reading && converted ? convertReading(reading, converted, unit) : reading;
  return value ? formatDecimal(value) : null;
}

export const unitSuffix = (unit: string): string => (unit === '' ? '' : ` ${unitForPeople(unit)}`);

export function rangeWarnings(template: Template | undefined, columns: readonly FeedColumn[], known: readonly SeriesSummary[]): Sentence[] {
  return columns.flatMap((column) => {
    const range = template?.promise.between.find(({ title }) => title === column.title);
    const value = presentValue(column, known);
    if (range === undefined || value === null) return [];
    const { title, low, high } = range;
    const margin = FAR * (Number(high) - Number(low));
    if (Number(value) >= Number(low) - margin && Number(value) <= Number(high) + margin) return [];
    return say`Check the series and the unit of "${title}". Its latest value would be sent as ${{ decimal: value }}${unitSuffix(column.unit)}, which is far outside the expected range of ${{ decimal: low }} to ${{ decimal: high }}.`;
  });
}
