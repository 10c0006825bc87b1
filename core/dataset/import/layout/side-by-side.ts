/**
 * Handles an imported file whose tables stand side by side, each with its own time column, as in `Pump time, Pump flow, Fan time, Fan
 * speed`. The cells of one line then belong to different times. Each table is described by a `Piece`.
 * The user can join the tables by time, read only one, or keep the lines as they are.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import { timeName } from '../columns/cell-class.ts';
import { layoutDecisions } from '../decisions.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Plan, type RowSource, type TimePlan } from '../plan.ts';
import { noTable } from '../refusals.ts';
import { reported, rewritten, withHeader } from '../rows/rewritten.ts';
import { timeNamePenalty, timeTitle } from '../time/candidates.ts';
import { isTimeColumn } from '../time/reader.ts';
import { zonesIn } from '../time/zone-hints.ts';
import { type Piece, unfoldedRows, valueNames } from './unfolded-rows.ts';

/** The side-by-side tables of a file, and the plan for reading the file as one table. */
export interface Sides {
  readonly plan: Plan;
  readonly pieces: readonly Piece[];
  /** Whether the header shows that each time column has its own values. */
  readonly isSure: boolean;
}

/** Returns the index of a table's first time column. A separate date column that several tables share does not count. */
function firstTimeColumn({ parts }: TimePlan): number {
  const columns = parts.map(({ column }) => column).toSorted((left, right) => right - left);
  return columns.find((column) => !columns.includes(column - 1)) ?? 0;
}

const splitIntoWords = (name: string): readonly string[] => name.toLowerCase().match(/\p{L}+|\d+/gu) ?? [];

/** Finds time columns that alternate with columns of values. Returns null if the table has no such pattern. */
export function sidesOf(plan: Plan): Sides | null {
  const { layout, time, rivals, series } = plan;
  if (time === null || (series !== null && series.values === undefined)) return null;
  const letters = (axis: TimePlan) => timeTitle(plan, axis).replaceAll(/[[(](?:[mµu]?s|min|h)[\])]|\P{L}/gu, '');
  const all = [time, ...rivals.filter((rival) => letters(rival) === letters(time) || timeNamePenalty(timeTitle(plan, rival)) === 0)];
  const taken = new Set(all.flatMap(({ parts }) => parts.map(({ column }) => column)));
  const isFilled = (column: number) => layout.names[column] !== '' || layout.sample.some((cells) => cells[column]);
  // Each time column starts a table, unless it directly follows another time column, as the end of an interval does.
  const axes = all.filter((axis) => !taken.has(firstTimeColumn(axis) - 1));
  axes.sort((left, right) => firstTimeColumn(left) - firstTimeColumn(right));
  if (axes.length < 2) return null;
  const isAlike = new Set(axes.map(letters)).size === 1;
  const isTimeLast = isAlike && firstTimeColumn(axes[0] as TimePlan) > 0 && taken.has(layout.width - 1);
  const edges = axes.map((axis) => (isTimeLast ? firstTimeColumn(axis) + axis.parts.length : firstTimeColumn(axis)));
  const [lefts, rights] = isTimeLast ? [[0, ...edges], edges] : [edges.with(0, 0), [...edges.slice(1), layout.width]];
  const pieces = axes.map((axis, index) => {
    const own = [...layout.names.keys()].slice(lefts[index], rights[index]);
    const columns = own.filter((column) => isFilled(column) && !isTimeColumn(axis, column));
    return { top: layout.dataLine, bottom: Number.POSITIVE_INFINITY, plan, time: axis, names: valueNames(plan, columns) };
  });
  if (pieces.some(({ names }) => names.size === 0)) return null;
  // The split is certain if each time column shares a word with its values, as `Pump time` and `Pump flow` do, or follows an empty column.
  const isPaired = ({ time: axis, names }: Piece) => {
    const words = [...names.values()].flatMap(splitIntoWords);
    return splitIntoWords(timeTitle(plan, axis)).some((word) => !timeName.test(word) && words.includes(word));
  };
  const isSure = isAlike || pieces.slice(1).every((piece) => isPaired(piece) || !isFilled(firstTimeColumn(piece.time) - 1));
  return { plan, pieces, isSure };
}

/** Returns whether the tables have different times in any line. If they never do, they can be read as one table. */
export async function timesDiffer(source: RowSource, { plan, pieces }: Sides): Promise<boolean> {
  const meaningOf = ({ time }: Piece) => [time.offset, time.decimals, time.step, zonesIn(timeTitle(plan, time))].join();
  if (new Set(pieces.map(meaningOf)).size > 1) return true;
  const { layout } = plan;
  const [main, ...others] = pieces.map(({ time }) => time.parts.map(({ column }) => column)) as [number[], ...number[][]];
  const differs = (cells: readonly string[]) =>
    others.some((columns) => columns.some((column, index) => cells[column] && cells[column] !== cells[main[index] ?? -1]));
  if (layout.sample.some(differs)) return true;
  let found = false;
  await source.rows((cells, line) => {
    found ||= line >= layout.dataLine && differs(cells);
  });
  return found;
}

/** Joins the tables by their times, selects one of them, or leaves the lines as they are. @throws AppError `DATASET_ANSWER_UNFIT` */
export function sideBySideRows(source: RowSource, { plan, pieces, isSure }: Sides, options: ImportOptions): RowSource {
  const choice = options.sideBySide ?? (isSure && options.time === options.decided?.time ? 'all' : 'none');
  const choices = [
    say`keep each value at the time of its own table`,
    say`use one time for the whole line`,
    ...pieces.map(({ names }, index) => say`read only table ${index + 1} (${[...names.values()].slice(0, 3).join(', ')})`),
  ];
  const about = say`The file seems to hold tables side by side, each with its own times. How should they be read?`;
  const answers = (['all', 'none', ...pieces.map((_, index) => index + 1)] as const).map((sideBySide) => ({ sideBySide }));
  const question = choice === 'all' ? assume(['side-by-side'], about, choices, answers) : ask(['side-by-side'], about, choices, answers, 1);
  const questions = options.sideBySide === undefined ? [question] : [];
  if (choice === 'none') return reported(source, [], questions);
  const withDecision = (decision: LocalizedText) => reported(source, [...layoutDecisions(plan.layout), decision], questions);
  const joined = say`${pieces.length} tables stand side by side. Each value keeps the time of its own table.`;
  if (choice === 'all') return unfoldedRows(withDecision(joined), pieces, options);
  const piece = pieces[choice - 1];
  if (piece === undefined) throw noTable(choice, pieces.length);
  return singleTableRows(withDecision(say`${pieces.length} tables stand side by side. Only table ${choice} is read.`), piece);
}

/**
 * Returns the rows of one table only. The columns of the other tables are emptied instead of removed, so every column keeps its number.
 * The import later drops empty columns without a name.
 */
function singleTableRows(source: RowSource, { plan: { layout }, time, names, top }: Piece): RowSource {
  const isOwn = layout.names.map((_, column) => names.has(column) || isTimeColumn(time, column));
  const own = (cells: readonly (string | null)[]) => isOwn.map((is, column) => (is && cells[column]) || '');
  const header = { names: own(layout.names), units: own(layout.units).map((unit) => unit || null), titles: layout.titles };
  const emptied = rewritten(source, top, [], () => own);
  return withHeader(emptied, header, (_cells, line) => line >= top);
}
