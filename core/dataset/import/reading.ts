/**
 * Inspects a table before it is imported. `readTable` makes a *plan* for parsing the file, and collects statistics in a *pass* over all
 * rows. The result, a `Reading`, describes the columns, times and sensors, and has the *recipe* with which the import converts the cells.
 * It also lists every decision for the user, and a question for every ambiguity.
 */

import { type LocalizedText, say } from '../../base/sentence.ts';
import { UNKNOWN_ZONE } from '../table/exported.ts';
import { checkResult } from './check/check-result.ts';
import { checkedPlan } from './checked-plan.ts';
import { markOf } from './columns/decimal-marks.ts';
import { durationQuestions, parserOf } from './columns/durations.ts';
import { buildColumnRecipe, fileContextOf, missingIn, settleSeries } from './columns/kinds.ts';
import { LabelSurvey } from './columns/label-survey.ts';
import { constantIds } from './columns/labels.ts';
import { describeMissing } from './columns/missing-values.ts';
import { parseNumber, plainDecimal, toNumber } from './columns/numbers.ts';
import { withoutOutliers } from './columns/outliers.ts';
import { conversionNotes, lossOf, timeLoss, timeStorage } from './columns/precision.ts';
import { aboutColumns } from './columns/renaming.ts';
import { splitQuestions } from './columns/roles.ts';
import { SERIES_MAX, sensorFinder } from './columns/series.ts';
import { ColumnSummary, type NumberTest } from './columns/summary.ts';
import { textQuestions } from './columns/text-questions.ts';
import { unitChangeQuestion, withUnitColumns } from './columns/unit-columns.ts';
import { reviseUnits, settleUnits } from './columns/units.ts';
import { describeClock, describeTime, layoutQuestions, markDecisions, nameOf, numberQuestions, tableDecisions } from './decisions.ts';
import { ownText } from './formats/records.ts';
import { missingInTitles } from './layout/titles.ts';
import { type ImportOptions, withOptions } from './options.ts';
import { type Plan, type RowSource, type SeriesColumns, timeColumnsOf } from './plan.ts';
import type { ColumnReading, ColumnRecipe, Pass, Reading, Recipe, SeriesSummary, Span } from './recipe.ts';
import { noBurst } from './refusals.ts';
import { codeQuestions, gapCount, gapDecisions } from './rows/gap-reports.ts';
import { RowSorter } from './rows/row-sorter.ts';
import { type BlockVisitor, eachFileRow, type RowVisitor } from './rows/rows.ts';
import { memoryScratch, type Scratch, type WithScratch } from './rows/scratch.ts';
import { repairDecisions } from './time/backward-steps.ts';
import { burstQuestions, burstsOf } from './time/bursts.ts';
import { timeQuestions } from './time/candidates.ts';
import { inOneOrder } from './time/changing-order.ts';
import { clockResetsOf } from './time/clock-resets.ts';
import { offsetColumnQuestions } from './time/offset-column.ts';
import { TimeReader } from './time/reader.ts';
import { TimeSummary } from './time/summary.ts';
import { isoOffset, isoTime } from './time/times.ts';
import { unixTimeQuestions } from './time/unix-times.ts';
import { describeZones } from './time/zone-hints.ts';
import { missingZoneQuestions } from './time/zone-marks.ts';

const TROUBLES_MAX = 20;
const UNITS_MAX = 4;

/** Matches the numbers that count as missing, by column index or sensor key. */
type OutlierTests = ReadonlyMap<string | number, NumberTest | undefined>;
type NewSummary = (column: number, key: string | number) => ColumnSummary;

/**
 * Reads all rows and describes the table.
 * @throws AppError `DATASET_EMPTY`, `DATASET_CSV_MALFORMED`, or any error from reading the file
 */
export async function readTable(
  given: RowSource,
  importOptions: ImportOptions = {},
  withScratch: WithScratch = (work) => work(memoryScratch()),
): Promise<Reading> {
  const asGiven = await checkedPlan(given, importOptions, readRows);
  const ordered = await inOneOrder(given, asGiven, importOptions);
  const source = ordered?.source ?? given;
  let { plan, pass } = ordered === null ? asGiven : await checkedPlan(source, { ...importOptions, dateOrder: ordered.dateOrder }, readRows);
  const readAgain = async (changes: Partial<Plan>, outliers?: OutlierTests): Promise<void> => {
    plan = { ...plan, ...changes };
    pass = await readRows(source, plan, importOptions, outliers);
  };
  const toReading = async (): Promise<Reading> => {
    if (pass.times.order === 'unsorted') await withScratch((scratch) => compareUnsorted(source, plan, pass, scratch));
    return readingOf(source, plan, pass, importOptions);
  };
  const singleHours = pass.notes.clock?.settle(importOptions.repeatedHour);
  if (singleHours?.size) await readAgain({ singleHours });
  const { realTimes, decisions, questions } = await clockResetsOf(source, { plan, pass }, importOptions);
  if (realTimes !== undefined) await readAgain({ realTimes });
  let reading = await toReading();
  const unitChange = unitChangeQuestion(reading);
  if (unitChange !== undefined) {
    const split = await readTable(given, withOptions(importOptions, unitChange.answers[0] ?? {}), withScratch);
    return { ...split, questions: [unitChange, ...split.questions] };
  }
  const { burst } = importOptions;
  const bursts = await burstsOf(reading.recipe);
  if (burst !== undefined) {
    const seconds = bursts[burst - 1];
    if (seconds === undefined) throw noBurst(burst, bursts.length);
    reading = await readAgain({ burst: seconds }).then(toReading);
  }
  const { series, columns } = reading.recipe;
  const keyed = series.size > 0 ? [...series] : columns.map((column) => [column.position, column] as const);
  reading = await withoutOutliers(reading, importOptions, (tests) =>
    readAgain({}, new Map<string | number, NumberTest | undefined>(keyed.map(([key, { id }]) => [key, tests.get(id)]))).then(toReading),
  );
  if (burst !== undefined)
    decisions.push(say`Only burst ${burst} of ${bursts.length} is read. Import the file again for each other burst.`);
  else questions.push(...burstQuestions(bursts, pass.offset));
  // Even a small step is too coarse for dense samples.
  const losses = reading.losses.map((loss) =>
    loss.topic[0] === 'rounded-times' && bursts.length > 0 ? { ...loss, needsAnswer: true } : loss,
  );
  return { ...reading, losses, decisions: [...reading.decisions, ...decisions], questions: [...reading.questions, ...questions] };
}

/** Makes one pass over all rows, and collects their statistics. */
async function readRows(source: RowSource, plan: Plan, { missing = [] }: ImportOptions, outliers?: OutlierTests): Promise<Pass> {
  const marks = [...missing, ...missingInTitles(plan.layout)].flatMap((text) => parseNumber(text, '.') ?? parseNumber(text, ',') ?? []);
  const declaredMissing = new Set(marks.map(({ value }) => toNumber(value)));
  const { layout, mark, series: seriesColumns } = plan;
  const summaryOf: NewSummary = (column, key) =>
    new ColumnSummary(markOf(plan, column), parserOf(plan, column), declaredMissing, outliers?.get(key));
  const columns = Array.from({ length: layout.width }, (_, column) => summaryOf(column, column));
  // A time column needs only a count of its missing cells. So its summary receives only the rows that have no time.
  const timeColumns = new Set(timeColumnsOf(plan.time));
  const times = new TimeSummary();
  const dateReaders = plan.dates.map((date) => ({ position: date.parts[0]?.column ?? 0, reader: new TimeReader(date, mark) }));
  const dates = new Map<number, TimeSummary | null>(dateReaders.map(({ position }) => [position, new TimeSummary()]));
  const series = new Map<string, SeriesSummary>();
  const offsets = new Set<number | null>();
  const bareDates = new Set<number>();
  const zonedDates = new Set<number>();
  let lastOffset: number | null | undefined;
  let rows = 0;
  const addSensors = seriesColumns && sensorCollector(seriesColumns, series, summaryOf);
  const labels = new LabelSurvey(plan);
  const addTime = (time: TimeReader): void => {
    times.add(time.seconds, time.nanos);
    if (time.offset !== lastOffset) offsets.add(time.offset);
    lastOffset = time.offset;
  };
  const addBlock: BlockVisitor = (block, line, timeOf) => {
    rows += block.rows;
    for (const [column, summary] of columns.entries()) if (!timeColumns.has(column)) summary.addBlock(block, column, line);
    for (let row = 0; row < block.rows; row++) {
      const time = timeOf(row);
      addTime(time);
      labels.add(block, time, row);
    }
  };
  const addRow: RowVisitor = (cells, line, time) => {
    rows++;
    for (let column = 0; column < columns.length; column++)
      if (time === null || !timeColumns.has(column)) (columns[column] as ColumnSummary).add(cells[column] ?? '', line);
    if (time !== null) {
      addTime(time);
      labels.add(cells, time);
    } else times.skip();
    for (const { position, reader } of dateReaders) {
      const found = reader.readOther(cells, plan.zone);
      if (found === 'time') dates.get(position)?.add(reader.seconds, reader.nanos);
      else if (found === 'other') dates.set(position, null);
      if (found === 'time') (reader.offset === null ? bareDates : zonedDates).add(position);
    }
    addSensors?.(cells, line, time);
  };
  const notes = await eachFileRow(source, plan, addRow, addBlock);
  const constants = new Set(constantIds(plan, columns));
  // Drop the series that are empty, because not every machine has every column, and those that only repeat a constant id.
  const unused = [...series].filter(([, { values, rows, position }]) => values.missing === rows || constants.has(position));
  if (seriesColumns?.values && unused.length < series.size && series.size < SERIES_MAX) for (const [key] of unused) series.delete(key);
  // Times with different offsets are reported in UTC.
  const offset = offsets.size > 1 ? 0 : (lastOffset ?? null);
  const hasMixedDates = [...bareDates.intersection(zonedDates)].some((column) => dates.get(column));
  const isPartlyZoned = (offsets.size > 1 && offsets.has(null)) || hasMixedDates;
  return { rows, notes, labels, columns, times, dates, series, offset, bareDates, isPartlyZoned };
}

function sensorCollector(columns: SeriesColumns, series: Map<string, SeriesSummary>, summaryOf: NewSummary): RowVisitor {
  const positions = columns.values ?? [columns.value];
  const sensorsIn = sensorFinder(columns);
  return (cells, line, time) => {
    const keys = sensorsIn(cells);
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index] as string;
      const position = positions[index] as number;
      let sensor = series.get(key);
      if (sensor === undefined) {
        if (series.size >= SERIES_MAX) continue;
        sensor = { position, times: new TimeSummary(), values: summaryOf(position, key), units: new Set(), rows: 0 };
        series.set(ownText(key), sensor);
      }
      const cell = cells[position] ?? '';
      // If there are series but no columns that name a sensor, the table comes from joining several files.
      // An empty cell there belongs to another file's column, so it is not counted.
      if (cell === '' && columns.keys.length === 0) continue;
      sensor.rows++;
      const unit = columns.unit < 0 || position !== columns.value ? '' : (cells[columns.unit] ?? '').trim();
      if (unit !== '' && sensor.units.size < UNITS_MAX) sensor.units.add(unit);
      sensor.values.add(cell, line);
      if (time !== null) sensor.times.add(time.seconds, time.nanos);
    }
  };
}

/** Sorts the times of an unsorted table. Uses the sorted times to count duplicate times and to find the longest gap. */
async function compareUnsorted(source: RowSource, plan: Plan, { times, series }: Pass, scratch: Scratch): Promise<void> {
  const sorter = new RowSorter(scratch);
  // Use the key strings that are already in `series`, not the strings from the cells.
  // A string from a cell is a substring of a large chunk of the file. Keeping that substring would keep the whole chunk in memory.
  const keys = new Map([...series.keys()].map((key) => [key, key]));
  const sensorsIn = plan.series && sensorFinder(plan.series);
  const values = plan.series?.values;
  await eachFileRow(source, plan, (cells, _line, time) => {
    const sensors = sensorsIn?.(cells).filter((_, index) => values === undefined || cells[values[index] as number]);
    if (time !== null) sorter.add(sensors?.flatMap((key) => keys.get(key) ?? []) ?? [], time);
  });
  await sorter.drain((sensors, time) => {
    if (time === null) return;
    times.addSorted(time);
    for (const sensor of sensors) series.get(sensor)?.times.addSorted(time);
  });
}

function readingOf(source: RowSource, plan: Plan, pass: Pass, importOptions: ImportOptions): Reading {
  const fileContext = fileContextOf(plan, pass, importOptions);
  const { layout } = plan;
  const { settledBy, dependsOnOrder, redated } = pass.notes;
  // A date such as 04/04/2026 is the same in both orders.
  const isSame = !dependsOnOrder && plan.time?.otherOrder && plan.time.parts[0]?.part === 'date';
  const isSettled = redated === 0 && (settledBy !== null || isSame);
  const time = plan.time !== null && isSettled ? { ...plan.time, otherOrder: null, example: settledBy ?? '' } : plan.time;
  const { times, offset } = pass;
  const decisions = [
    ...source.decisions,
    ...tableDecisions(plan, pass.notes),
    ...gapDecisions(plan, pass.notes.codes),
    ...markDecisions(plan),
  ];
  const questions = [...(source.questions ?? []), ...layoutQuestions(layout), ...splitQuestions(plan, source)];
  const recipes = withUnitColumns(pass.columns.map((_, position) => buildColumnRecipe(plan, pass, position, fileContext, decisions)));
  const filled = recipes.filter(
    ({ position, summary }) => layout.names[position] !== '' || summary.missing < pass.rows || summary.marks.size > 0,
  );
  if (filled.length < layout.width)
    decisions.push(say`Number of empty, unnamed columns that are left out: ${layout.width - filled.length}.`);
  const dataColumns = filled.filter((column) => !countsRows(plan, column, pass.rows));
  if (dataColumns.length < filled.length) decisions.push(say`An unnamed column holds only row numbers and is left out.`);
  for (const column of constantIds(plan, pass.columns))
    decisions.push(say`The column "${nameOf(layout, column)}" is the same for all machines and is left out.`);
  const sensors = settleSeries(plan, pass, recipes, fileContext, decisions);
  if (pass.series.size >= SERIES_MAX)
    decisions.push(say`Only the first ${SERIES_MAX} sensors are read. Split the file to import any others.`);
  const revised = reviseUnits(sensors.length > 0 ? sensors : dataColumns);
  questions.push(...codeQuestions(plan, pass.notes.codes, revised));
  const recorded = settleUnits(revised, importOptions, decisions, questions);
  const series = [...pass.series].map(([key, sensor], index) => ({ key, sensor, recipe: recorded[index] as ColumnRecipe }));
  // If the table has one row per sensor and time, the dataset stores the sensors instead of the file's own columns.
  // So discard the messages about the units of those columns.
  const kept = series.length > 0 ? settleUnits(dataColumns, {}, [], []) : recorded;
  decisions.push(...recorded.flatMap(conversionNotes));
  describeMissing(recorded, fileContext, importOptions, decisions, questions);
  const isAmbiguous = ({ position }: ColumnRecipe) => (pass.columns[position]?.notation.opens ?? 0) > 0;
  // The mark also decides the fractions of elapsed times.
  const ambiguous = time?.parts.some(({ part }) => part === 'seconds since the start') ? [] : recorded.filter(isAmbiguous);
  questions.push(...numberQuestions(plan).map((question) => aboutColumns(question, ambiguous)));
  questions.push(...textQuestions(plan, recorded, importOptions), ...timeQuestions(plan, importOptions));
  questions.push(...durationQuestions(plan, recorded, importOptions));
  questions.push(...unixTimeQuestions(plan, importOptions), ...offsetColumnQuestions(plan, importOptions));
  const recipe: Recipe = {
    source,
    plan,
    columns: kept,
    series: new Map(series.map(({ key, recipe }) => [key, recipe])),
    zone: zoneOf(plan, offset),
    bareDates: recorded.flatMap(({ kind, position, name }) => (kind === 'time' && pass.bareDates.has(position) ? name : [])),
    badValues: gapCount(pass.notes.codes),
    skippedLines: pass.notes.between + pass.notes.footers.length,
    times,
  };
  questions.push(...checkResult(recipe, pass, importOptions, decisions));
  const hasTime = time !== null && times.count > 0;
  if (hasTime) describeTime(plan, time, offset, decisions, questions);
  else decisions.push(say`No column holds the times of the rows.`);
  questions.push(...missingZoneQuestions(recipe, pass));
  if (hasTime) describeZones(plan, pass.notes, importOptions, decisions, questions);
  if (hasTime && plan.zone !== null && pass.notes.clock !== null && (pass.notes.clock.isUsed || time.isFromZone))
    describeClock(plan.zone, pass.notes.clock, decisions, questions);
  if (hasTime) decisions.push(...repairDecisions(plan), ...timeWarnings(pass));
  const timeNames = time?.parts.map(({ column }) => nameOf(layout, column)) ?? [];
  const troubles = new Set([...pass.notes.misdatedLines, ...kept.flatMap(({ odd }) => odd.slice(0, 3).map(({ line }) => line))]);
  const ofTimes = hasTime ? timeLoss(timeNames.join(' '), times, timeStorage(times).decimals) : null;
  const ofColumns = recorded.flatMap((column) => {
    const loss = column.times === times ? null : lossOf(column);
    return loss === null ? [] : aboutColumns(loss, [column]);
  });
  return {
    rows: pass.rows,
    header: layout.names,
    columns: kept.map(columnReading),
    time: hasTime ? { columns: timeNames, ...spanOf(times, offset), order: times.order } : null,
    series: series.map(({ sensor, recipe }) => ({ ...columnReading(recipe), rows: sensor.rows, ...spanOf(sensor.times, offset) })),
    decisions,
    questions,
    losses: ofTimes === null ? ofColumns : [ofTimes, ...ofColumns],
    troubles: [...troubles].toSorted((left, right) => left - right).slice(0, TROUBLES_MAX),
    recipe,
  };
}

function timeWarnings({ rows, notes, times, offset, series }: Pass): readonly LocalizedText[] {
  const warnings: LocalizedText[] = [];
  const { order, stepsBack, hoursBack, count, repeated } = times;
  const empty = rows - count - notes.misdated;
  if (empty > 0) warnings.push(say`Number of rows with an empty time: ${empty}. They are kept.`);
  const runsBack = series.size === 0 || [...series.values()].some((sensor) => sensor.times.stepsBack > 0);
  if (runsBack && offset === null && order === 'unsorted' && stepsBack === hoursBack && stepsBack * 1000 < count + 1000)
    warnings.push(say`The times jump back by up to an hour, perhaps because summer time ended. Number of such jumps: ${stepsBack}.`);
  const repeats = series.size === 0 ? repeated : [...series.values()].reduce((most, sensor) => Math.max(most, sensor.times.repeated), 0);
  if (repeats > 0) warnings.push(say`Number of rows that repeat an earlier time: ${repeats}. They are kept.`);
  return warnings;
}

function zoneOf({ zone }: Plan, offset: number | null): string | null {
  if (zone !== null && !/^(utc|z)$/i.test(zone.name)) return zone.name;
  if (zone === null && offset === null) return UNKNOWN_ZONE;
  return offset ? isoOffset(offset) : null;
}

function columnReading(recipe: ColumnRecipe): ColumnReading {
  const { name, unit, kind, numbers } = recipe;
  const text = (value: typeof numbers.least) => (kind === 'number' && numbers.count > 0 && value !== null ? plainDecimal(value) : null);
  return { name, unit, kind, missing: missingIn(recipe), min: text(numbers.least), max: text(numbers.greatest), sum: text(numbers.sum) };
}

function spanOf(times: TimeSummary, offset: number | null): Span {
  const text = (moment: TimeSummary['earliest']) => (moment === null ? null : isoTime(moment, offset));
  return { first: text(times.earliest), last: text(times.latest), duplicates: times.repeated };
}

/** Returns whether a column is an unnamed row counter that starts at 0 or 1. */
function countsRows({ layout }: Plan, { position, numbers }: ColumnRecipe, rows: number): boolean {
  if (!layout.hasNames || layout.names[position] !== '' || numbers.count !== rows || numbers.decimals > 0 || rows < 2) return false;
  const { least, greatest } = numbers.level ?? {};
  return (least === 0 || least === 1) && greatest === least + rows - 1 && toNumber(numbers.sum) === (rows * (least + greatest)) / 2;
}
