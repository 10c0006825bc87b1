/**
 * Iterates over the data rows of an imported file, and parses each row's time. Titles, repeated headers, remarks and totals are skipped,
 * and counted in `RowNotes`. This file also derives the `Plan`, the settings for reading the file, from a sample of its rows.
 */

import { looksLikeTime } from '../columns/cell-class.ts';
import { markOf, marksOf, notationsOf } from '../columns/decimal-marks.ts';
import { durationsOf } from '../columns/durations.ts';
import { withMatches } from '../columns/matches.ts';
import { parseNumber, toNumber } from '../columns/numbers.ts';
import { withRoles } from '../columns/roles.ts';
import { sensorFinder } from '../columns/series.ts';
import type { CleanBlock } from '../formats/clean-block.ts';
import { ALIGNED, type RowSink } from '../formats/records.ts';
import { isTotal, layoutOf } from '../layout/layout.ts';
import { zoneInTitles } from '../layout/titles.ts';
import { requireFilled } from '../limits.ts';
import type { ImportOptions } from '../options.ts';
import type { BlockFormat, BlockSink, Layout, Plan, Row, RowNotes, RowSource, TimePlan } from '../plan.ts';
import { noRows, otherWidth, secondTable } from '../refusals.ts';
import { createClockRepairer, fractionIn } from '../time/clock-repair.ts';
import { datesBeside, findOtherTimeColumns, inZone, timePlanOf } from '../time/columns.ts';
import { createMidnightTest } from '../time/date-order.ts';
import { withOffsetColumn } from '../time/offset-column.ts';
import { TimeReader } from '../time/reader.ts';
import { type DateOrder, secondsOf } from '../time/times.ts';
import { ZoneClock } from '../time/zone-clock.ts';
import { meaningsIn, zoneHintOf } from '../time/zone-hints.ts';
import { Zone } from '../time/zones.ts';
import { Gaps, labelOf } from './gaps.ts';
import { ShortRows } from './short-rows.ts';

/** Receives each data row and its time. The time is null if the row has none. */
export type RowVisitor = (cells: readonly string[], line: number, time: TimeReader | null) => void;
/** Receives many rows at once, with the same effect as the `RowVisitor`. It must call `timeOf` once for each row, in order. */
export type BlockVisitor = (block: CleanBlock, line: number, timeOf: (row: number) => TimeReader) => void;

/** If a row does not look like data, it may belong to a footer, so it waits in a buffer. The buffer holds at most this many rows. */
const HELD_ROWS_MAX = 20;
const MISDATED_LINES_MAX = 10;
const BLOCK_DELIMITERS = [',', ';', '\t', '|'];
const noCounts = { shortRows: 0, emptyRecords: 0, undated: 0, between: 0, misdated: 0, redated: 0 };

type Notes = Omit<RowNotes, 'footers' | 'decisions' | 'questions' | 'hasSpans' | 'codes' | 'doubted' | 'clock' | 'ambiguousZones'>;

/** Derives the reading settings from the sample and the user's options. @throws AppError `DATASET_EMPTY` */
export function planOf(source: RowSource, given: ImportOptions): Plan {
  // If the rows were made by joining several tables (`unfoldedRows`), ignore the time options, because the joining has already applied
  // them.
  const { time: _, start: __, offsetColumn: ___, ...others } = given;
  const options: ImportOptions = source.isUnfolded ? others : given;
  const layout = withMatches(layoutOf(source, options), options);
  const marks = marksOf(notationsOf(layout.sample), source, options.decimalMark);
  const { mark } = marks;
  const style = { mark, delimiter: source.delimiter };
  const { dateOrder, offsetColumn, shortRows } = options;
  const main = timePlanOf(layout, style, options);
  const zoneHint = options.zone === undefined && zoneInTitles(layout) !== null ? null : zoneHintOf(layout, main);
  const named = options.zone === undefined ? zoneInTitles(layout) : Zone.named(options.zone);
  const assumed = zoneHint?.zones[0] ?? (options.defaultsToUtc ? 'UTC' : null);
  const meanings = meaningsIn(named);
  const zone = named ?? (assumed === null ? null : Zone.named(assumed));
  const ordered = (each: TimePlan) => inZone({ ...each, meanings, ...(dateOrder && { order: dateOrder, otherOrder: null }) }, zone);
  const isZoneKnown = named !== null || (zoneHint?.zones.length === 1 && !zoneHint.isPartial);
  const time =
    main && (isZoneKnown && offsetColumn === undefined ? ordered(main) : withOffsetColumn(layout, ordered(main), mark, offsetColumn));
  const dates = options.time?.length === 0 ? [] : datesBeside(layout, time, style).map(ordered);
  const hasRivals = time !== null && !source.isUnfolded;
  const rivals = hasRivals ? findOtherTimeColumns(layout, [time, ...dates], style, options).map(ordered) : [];
  const isWorkbook = source.sheets !== undefined;
  const durations = durationsOf(layout, time, mark, isWorkbook, options);
  const times = { time, dates, rivals, zone, zoneHint: time?.offsetColumn === undefined ? zoneHint : null, singleHours: new Map() };
  const isByPreset = options.decided !== undefined;
  return withRoles(source, { layout, ...marks, ...times, shortRows, isByPreset, isWorkbook, durations }, options);
}

export function otherOrderOf({ order, otherOrder }: TimePlan): DateOrder {
  return otherOrder ?? (order === 'day-first' ? 'month-first' : 'day-first');
}

/**
 * Visits each data row. Values that a quality column marks as bad are emptied.
 * If the table is split by sensor or machine, each visit carries one value, and `sensorOf` returns its sensor.
 * @throws AppError `DATASET_EMPTY`, `DATASET_CSV_MALFORMED`, or any error from reading the file
 */
export function eachRow(source: RowSource, plan: Plan, visit: RowVisitor, visitBlock?: BlockVisitor): Promise<RowNotes> {
  if (plan.series?.values === undefined) return eachFileRow(source, plan, visit, visitBlock);
  const { values } = plan.series;
  const sensorsIn = sensorFinder(plan.series);
  return eachFileRow(source, plan, (cells, line, time) => {
    const sensors = sensorsIn(cells);
    let isEmpty = true;
    for (let index = 0; index < values.length; index++) {
      const cell = cells[values[index] as number];
      if (!cell) continue;
      isEmpty = false;
      visit([sensors[index] as string, cell], line, time);
    }
    // A row without any value must still contribute its time, so pass it on with a key that matches no sensor.
    if (isEmpty) visit([`-${sensors[0]}`, ''], line, time);
  });
}

/** Like {@link eachRow}, but each row keeps the columns of the file. */
export async function eachFileRow(source: RowSource, plan: Plan, visitor: RowVisitor, visitBlock?: BlockVisitor): Promise<RowNotes> {
  const { layout, mark, time, zone, realTimes } = plan;
  const timeColumn = time?.parts[0]?.column ?? 0;
  const gaps = new Gaps(plan);
  const visit = filtered(plan, gaps, visitor);
  const clock = zone && new ZoneClock(zone, plan.singleHours);
  const reader = time === null ? null : new TimeReader(time, mark);
  const notes: Notes = { ...noCounts, settledBy: null, dependsOnOrder: false, firstMisdated: null, misdatedLines: [] };
  const otherReader = time === null ? null : new TimeReader({ ...time, order: otherOrderOf(time) }, mark);
  const repair = plan.repair && createClockRepairer(plan.repair);
  const shortRows = new ShortRows(source, plan);
  let rows = 0;
  let absentCells = 0;
  const held: Row[] = [];
  let isOrderAmbiguous = time !== null && time.otherOrder !== null;
  const passesMidnight = createMidnightTest();
  const emit = (cells: readonly string[], line: number, hasTime: boolean): void => {
    rows++;
    if (!hasTime || reader === null) {
      visit(cells, line, null);
      return;
    }
    if (isOrderAmbiguous) {
      isOrderAmbiguous = otherReader?.read(cells) === 'time' && !passesMidnight(reader.seconds, otherReader.seconds);
      if (!isOrderAmbiguous) notes.settledBy = (cells[timeColumn] ?? '').trim();
      notes.dependsOnOrder ||= otherReader?.seconds !== reader.seconds;
    }
    if (repair !== undefined) {
      const offset = (reader.offset ?? 0) * 60;
      const milliseconds = plan.repair?.kind === 'unpadded-milliseconds' ? Number(fractionIn(cells, time?.parts)) : Number.NaN;
      if (milliseconds < 1000) reader.nanos = milliseconds * 1e6;
      reader.seconds = repair(reader.seconds + offset, labelOf(plan, cells)) - offset;
    }
    if (reader.offset === null && clock !== null) reader.settle(clock.offsetOf(secondsOf(reader), labelOf(plan, cells)));
    const isReal = realTimes === undefined || (reader.seconds > realTimes[0] && reader.seconds < realTimes[1]);
    visit(cells, line, isReal ? reader : null);
  };
  const addOddRow = (cells: readonly string[], line: number): void => {
    if (cells.length < layout.width) {
      notes.shortRows++;
      absentCells += layout.width - cells.length;
      requireFilled(layout.width, absentCells);
    }
    const found = reader?.read(cells);
    if (found === 'other') {
      notes.misdated++;
      if (otherReader?.read(cells) === 'time') notes.redated++;
      notes.firstMisdated ??= { line, text: (cells[timeColumn] ?? '').trim() };
      if (notes.misdatedLines.length < MISDATED_LINES_MAX) notes.misdatedLines.push(line);
    }
    emit(cells, line, found === 'time');
  };
  const flushHeldRows = (): void => {
    const released = held.splice(0);
    // A repeated header may have its own title and unit rows.
    // So if one of the buffered rows is a header, skip all buffered rows that have no time.
    const hasHeader = reader !== null && released.some(({ cells }) => isHeader(cells, layout));
    for (const { cells, line } of released) {
      const isBetween = reader !== null && (hasHeader || isTotal(cells)) && reader.read(cells) !== 'time';
      if (isHeader(cells, layout) || isComment(cells) || isBetween) {
        notes.between++;
        continue;
      }
      if (time !== null && layout.names[timeColumn] !== '' && (cells[timeColumn] ?? '').trim() === layout.names[timeColumn])
        throw secondTable(line);
      const filled = cells.findLastIndex((cell) => !isBlank(cell)) + 1;
      if (filled > layout.width || (source.delimiter === ALIGNED && cells.length !== layout.width))
        throw otherWidth(line, filled, layout.width);
      const arranged = shortRows.arrange(cells, line);
      if (arranged !== null) addOddRow(arranged, line);
    }
  };
  const isSum = sumTest(plan);
  const isNoData = (cells: readonly string[]) => isTotal(cells) || isComment(cells) || isHeader(cells, layout) || isSum(cells);
  const addRow: RowSink = (cells, line) => {
    const found = reader?.read(cells) ?? 'empty';
    const isOdd = cells.length !== layout.width || (shortRows.isPadded && cells.at(-1) === '');
    if (found === 'other' || isOdd || (found === 'empty' && isNoData(cells))) {
      held.push({ cells, line });
      if (held.length > HELD_ROWS_MAX) flushHeldRows();
      return;
    }
    if (held.length > 0) {
      flushHeldRows();
      reader?.read(cells);
    }
    emit(cells, line, found === 'time');
  };
  const take: BlockSink['take'] = (block, line) => {
    if (line < layout.dataLine || held.length > 0 || isOrderAmbiguous || reader === null || shortRows.isPadded) return false;
    const { times } = block.memory;
    rows += block.rows;
    visitBlock?.(block, line, (row) => {
      reader.seconds = times[3 * row] as number;
      reader.nanos = times[3 * row + 1] as number;
      reader.offset = Number.isNaN(times[3 * row + 2]) ? null : (times[3 * row + 2] as number);
      if (reader.offset === null && clock !== null) reader.settle(clock.offsetOf(secondsOf(reader), ''));
      return reader;
    });
    return true;
  };
  const format = visitBlock && blockFormatOf(plan, source.delimiter);
  await eachFilledRow(source, plan, notes, addRow, format && { format, take });
  const isRagged = rows === 0 || notes.shortRows > 0 || plan.rivals.length > 0;
  const doubtful = held.filter(({ cells }) => shortRows.isDoubtful(cells) && (reader === null || reader.read(cells) === 'time'));
  // If only the last line is short, the file was cut off there.
  const isCutOff = doubtful[0] === held.at(-1) && shortRows.skipped === 0 && typeof plan.shortRows !== 'object';
  const cutOff = isCutOff ? held.splice(-1) : [];
  const lastDoubtful = reader === null ? -1 : held.findLastIndex((row) => doubtful.includes(row));
  const footers = [...held.splice(Math.max(lastDoubtful + 1, footersStart(held, plan, reader, isRagged))), ...cutOff];
  flushHeldRows();
  if (rows === 0) throw noRows();
  const { decisions, questions } = shortRows;
  const { hasSpans = false, ambiguousZones = new Set<string>() } = reader ?? {};
  return { ...notes, footers, decisions, questions, hasSpans, ambiguousZones, clock, codes: gaps.tallies, doubted: gaps.doubted };
}

/** Returns undefined if the table must be read row by row, because its plan needs more than each cell by itself and the row's time. */
function blockFormatOf(plan: Plan, delimiter: string): BlockFormat | undefined {
  const { layout, mark, time, series, dates, qualities, repair, burst, realTimes } = plan;
  if (time === null || !BLOCK_DELIMITERS.includes(delimiter) || dates.length + qualities.length > 0) return undefined;
  if ((series ?? repair ?? burst ?? realTimes ?? time.offsetColumn) !== undefined) return undefined;
  return { delimiter, mark, marks: Array.from({ length: layout.width }, (_, column) => markOf(plan, column)), time };
}

function filtered({ qualities, burst, series }: Plan, gaps: Gaps, visit: RowVisitor): RowVisitor {
  if (qualities.length === 0 && burst === undefined) return visit;
  const tag = series?.keys[0];
  return (cells, line, time) => {
    // Skip the rows in which Siemens WinCC logs its own starts and stops, under tags such as `$RT_OFF$`.
    if (tag !== undefined && cells[tag]?.startsWith('$RT_')) return;
    if (burst === undefined || (time !== null && time.seconds >= burst[0] && time.seconds <= burst[1]))
      visit(gaps.apply(cells), line, time);
  };
}

const isBlank = (cell: string) => cell === '' || cell.trim() === '';
const isComment = (cells: readonly string[]) => (cells[0] ?? '').startsWith('#');

export function isHeader(cells: readonly string[], layout: Pick<Layout, 'writtenNames'> & { names: readonly (string | null)[] }): boolean {
  const names = layout.writtenNames ?? layout.names;
  return cells.every((cell, column) => isBlank(cell) || cell.trim().replace(/^#\s*/, '') === names[column]);
}

/**
 * Returns the index at which the footer starts in `held`, the doubtful rows at the end of the file.
 * Three kinds of rows still belong to the table: rows with a few missing cells, complete rows with an impossible date, and rows with many
 * missing cells if short rows are normal in this table (`isRagged`).
 */
function footersStart(held: readonly Row[], { layout: { width }, time }: Plan, reader: TimeReader | null, isRagged: boolean): number {
  const isData = ({ cells }: Row) => {
    const isWide = cells.length * 2 > width;
    if (reader === null) return isWide && !isTotal(cells) && !isComment(cells);
    if (reader.read(cells) === 'time') return isWide || (isRagged && cells.length > 1);
    return cells.length === width && looksLikeTime(cells[time?.parts[0]?.column ?? 0] ?? '');
  };
  return reader === null && !held.every(isData) ? held.findIndex((row) => !isData(row)) : held.findLastIndex(isData) + 1;
}

/** Passes the non-empty rows below the header to `sink`. A row with a time of day but no date gets the last date from the rows above. */
function eachFilledRow(source: RowSource, { layout, time }: Plan, notes: Notes, sink: RowSink, blocks?: BlockSink): Promise<void> {
  const [date, clock] = time?.parts[1]?.part === 'clock' ? time.parts : [];
  let lastDate = '';
  const addRow: RowSink = (cells, line) => {
    if (line < layout.dataLine) return;
    if (cells.length === 0 || (isBlank(cells[0] as string) && cells.every(isBlank))) {
      if (source.header !== undefined) notes.emptyRecords++;
      return;
    }
    const own = date && cells[date.column];
    if (own === undefined || date === undefined || clock === undefined || isBlank(cells[clock.column] ?? '')) return sink(cells, line);
    if (!isBlank(own)) lastDate = own;
    else if (lastDate !== '') notes.undated++;
    sink(own === lastDate ? cells : cells.with(date.column, lastDate), line);
  };
  const take: BlockSink['take'] = (block, line) => {
    if (!blocks?.take(block, line)) return false;
    if (date !== undefined) lastDate = block.cell(block.rows - 1, date.column);
    return true;
  };
  return source.rows(addRow, blocks && { ...blocks, take });
}

/**
 * Detects the unlabelled row of sums that spreadsheets often have below a table.
 * Returns a function that takes a row without a time, and tests whether that row contains the sums of the columns.
 * Only a sample of the rows has been read, so the exact sums are not known yet.
 * The function therefore treats a number as a sum if the number is at least as large as the sum of the column's sampled values.
 */
function sumTest({ layout, time, mark }: Plan): (cells: readonly string[]) => boolean {
  if (time === null) return () => false;
  const reader = new TimeReader(time, mark);
  const rows = layout.sample.filter((cells) => reader.read(cells) === 'time');
  const numberIn = (cell = '') => toNumber(parseNumber(cell.trim(), mark)?.value ?? { digits: 0n, exponent: 0 });
  const limitOf = (column: number): number => {
    const values = rows.map((cells) => numberIn(cells[column]));
    const sum = values.reduce((total, value) => total + value, 0);
    // Ignore a column if its sum is so small that a single reading could be mistaken for the sum. The factor 0.99 allows for rounding.
    return values.every((value) => Math.abs(value) * 2 < sum) ? sum * 0.99 : Number.POSITIVE_INFINITY;
  };
  const limits = new Map<number, number>();
  return (cells) => layout.names.some((_, column) => numberIn(cells[column]) >= limits.getOrInsertComputed(column, limitOf));
}
