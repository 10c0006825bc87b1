/**
 * Joins several tables of one imported file that each have their own times, whether they stand side by side or below each other.
 * The tables are *unfolded* into long format: each value becomes a row `time, sensor, value, unit`, in which the sensor is its column's
 * name. The import later puts all values of the same time into one row.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { columnsNamed } from '../columns/header-index.ts';
import { columnId, describeTime, nameOf } from '../decisions.ts';
import type { RowSink } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import type { Plan, Question, Row, RowSource, TimePlan } from '../plan.ts';
import { codeQuestions, gapDecisions } from '../rows/gap-reports.ts';
import { Gaps } from '../rows/gaps.ts';
import { isHeader } from '../rows/rows.ts';
import { ShortRows } from '../rows/short-rows.ts';
import { isElapsed } from '../time/columns.ts';
import { TimeReader, timeNamesOf } from '../time/reader.ts';
import { isoTime } from '../time/times.ts';
import { zonesIn } from '../time/zone-hints.ts';
import { Zone } from '../time/zones.ts';
import { factorQuestions } from './header-checks.ts';
import { isTotal } from './layout.ts';

/** One of the tables. `top` and `bottom` are the first and the last line of its data. */
export interface Piece {
  readonly top: number;
  readonly bottom: number;
  readonly plan: Plan;
  readonly time: TimePlan;
  /** The name that each column of values gets, by column index. */
  readonly names: ReadonlyMap<number, string>;
}

const SAMPLE_MAX = 5000;

const timeNames = ({ plan, time }: Piece) => timeNamesOf(plan.layout, time);

/** Returns the unfolded rows of all tables. @param pieces the tables, in the order of their lines */
export function unfoldedRows(source: RowSource, pieces: readonly Piece[], options: ImportOptions): RowSource {
  const [model] = pieces as [Piece];
  const shapeOf = (piece: Piece) => {
    const { parts, offset, decimals, start } = piece.time;
    return JSON.stringify([parts.map(({ part }) => part), offset, decimals, start, zonesIn(timeNames(piece).join(' '))]);
  };
  // If all tables write their times in the same format, pass those cells on unchanged.
  // The order of day and month, and the zone, can then be detected from the whole file.
  const isAsWritten = options.time === undefined && !isElapsed(model.time) && new Set(pieces.map(shapeOf)).size === 1;
  const names = isAsWritten
    ? timeNames(model).map((_, index) => sharedWords(pieces.map((piece) => timeNames(piece)[index] ?? '')))
    : ['time'];
  const units = isAsWritten ? model.time.parts.map(({ column }) => model.plan.layout.units[column] ?? null) : [null];
  const decisions: LocalizedText[] = [...source.decisions];
  const questions: Question[] = [...(source.questions ?? []), ...factorQuestions(model.plan.layout.factorRow, options)];
  if (!isAsWritten) describeTime(model.plan, model.time, 0, [], questions);
  const isShared = pieces.every(({ time }) => time.start.seconds === model.time.start.seconds);
  if (isElapsed(model.time) && isShared) decisions.push(say`The times are measured from ${isoTime(model.time.start, null)}.`);
  else if (isElapsed(model.time)) decisions.push(say`The times of each table are measured from the start in its titles.`);
  let skipped = 0;
  let shortRows: readonly ShortRows[] = [];
  let gaps: readonly Gaps[] = [];
  const tallies = () => gaps.flatMap((each) => each.tallies);
  let levels: Promise<readonly Gaps['levels'][]> | undefined;
  const unfolder = (sink: RowSink, known: readonly Gaps['levels'][] = []): RowSink => {
    gaps = pieces.map((piece, index) => gapsOf(piece, known[index]));
    // Tables side by side share their lines, which get shorter as tables end.
    shortRows = pieces[1]?.top === model.top ? [] : pieces.map(({ plan }) => new ShortRows(source, plan));
    const writers = pieces.map((piece) => writerOf(piece, isAsWritten, sink));
    let next = 0;
    skipped = 0;
    return (cells, line) => {
      while (line > (pieces[next]?.bottom ?? line)) next++;
      if (next > 0 && line < (pieces[next]?.top ?? 0) && cells.some((cell) => cell.trim() !== '')) skipped++;
      for (let index = next; line >= (pieces[index]?.top ?? line + 1); index++) {
        const arranged = shortRows[index] === undefined || isTotal(cells) ? cells : shortRows[index]?.arrange(cells, line);
        if (arranged && !writers[index]?.((gaps[index] as Gaps).apply(arranged), line)) skipped++;
      }
    };
  };
  const first: Row[] = [];
  const sample = unfolder((cells, line) => first.push({ cells, line }));
  for (const { cells, line } of source.first) if (first.length < SAMPLE_MAX) sample(cells, line);
  return {
    ...source,
    isUnfolded: true,
    get questions() {
      return [...questions, ...shortRows.flatMap((each) => each.questions).slice(0, 1), ...codeQuestions(model.plan, tallies(), [])];
    },
    get decisions() {
      const between = skipped === 0 ? [] : [say`Number of headers, subtotals and remarks skipped between the rows: ${skipped}.`];
      return [...decisions, ...between, ...shortRows.flatMap((each) => each.decisions), ...gapDecisions(model.plan, tallies())];
    },
    header: { names: [...names, 'sensor', 'value', 'unit'], units: [...units, null, null, null], titles: model.plan.layout.titles },
    first,
    last: [],
    async rows(sink) {
      levels ??= levelsOf(source, pieces);
      return source.rows(unfolder(sink, await levels));
    },
  };
}

/**
 * Returns the filter that empties the values which a quality column marks as bad.
 * Each quality column applies only to the values of its own table.
 */
function gapsOf({ plan, names }: Piece, levels: Gaps['levels'] = new Map()): Gaps {
  const own = plan.qualities.filter(({ column }) => names.has(column));
  const qualities = own.map((each) => ({ ...each, targets: each.targets.filter((column) => names.has(column)) }));
  return new Gaps({ ...plan, qualities, levels });
}

/**
 * Reads the file to find the range of trusted values of each series.
 * The filter for bad values needs these ranges to recognise placeholders such as 0.
 */
async function levelsOf(source: RowSource, pieces: readonly Piece[]): Promise<readonly Gaps['levels'][]> {
  if (pieces.every(({ plan }) => plan.qualities.length === 0)) return [];
  const surveys = pieces.map((piece) => gapsOf(piece));
  let next = 0;
  await source.rows((cells, line) => {
    while (line > (pieces[next]?.bottom ?? line)) next++;
    for (let index = next; line >= (pieces[index]?.top ?? line + 1); index++) surveys[index]?.survey(cells);
  });
  return surveys.map(({ levels }) => levels);
}

/** Returns the words that all names have in common, such as `Time` for `Pump Time` and `Fan Time`. */
function sharedWords([first = '', ...others]: readonly string[]): string {
  const sets = [...new Set(others)].map((name) => name.split(/[\s_.]+/));
  const shared = first.split(/[\s_.]+/).filter((word) => sets.every((words) => words.includes(word)));
  return others.every((name) => name === first) ? first : shared.join(' ') || 'time';
}

/** Returns a function that passes on the values of a row. It returns false if it skips the row as a header, a total or a remark. */
function writerOf(piece: Piece, isAsWritten: boolean, sink: RowSink): (cells: readonly string[], line: number) => boolean {
  const { plan, time, names } = piece;
  const { layout } = plan;
  const reader = new TimeReader(time, plan.mark);
  const [named] = zonesIn(timeNames(piece).join(' '));
  const zone = named === undefined ? null : Zone.named(named);
  const values = [...names].map(([column, name]) => ({ column, name, isUsed: layout.sample.some((cells) => cells[column]) }));
  const [date, clock] = time.parts[1]?.part === 'clock' ? time.parts.map(({ column }) => column) : [];
  let lastDate = '';
  return (row, line) => {
    // Reuse the last date, because some files write it only in the first row of each day.
    if (date !== undefined && row[date]?.trim()) lastDate = row[date];
    const cells = date !== undefined && row[clock as number]?.trim() ? row.with(date, lastDate) : row;
    const hasTime = reader.readOther(cells, zone) === 'time';
    const written = time.parts.map(({ column }) => cells[column] ?? '');
    if (!hasTime && values.every(({ column }) => !cells[column]?.trim())) return written.every((cell) => cell.trim() === '');
    if (!hasTime && (isTotal(cells) || isHeader(cells, layout) || isHeader(cells, { names: layout.units }) || cells[0]?.startsWith('#')))
      return false;
    const when = isAsWritten ? written : [hasTime ? isoTime(reader, reader.offset) : written.join(' ')];
    for (const { column, name, isUsed } of values)
      if (isUsed || cells[column]?.trim()) sink([...when, name, cells[column] ?? '', layout.units[column] ?? ''], line);
    return true;
  };
}

/** Names the columns of values. A name that occurs more than once gets the number of its column. */
export function valueNames({ layout }: Plan, columns: readonly number[]): ReadonlyMap<number, string> {
  const isClear = (name = '') => name === '' || columnsNamed(layout.names, name).length === 1;
  return new Map(columns.map((at) => [at, isClear(layout.names[at]) ? nameOf(layout, at) : `${layout.names[at]} ${columnId(at)}`]));
}
