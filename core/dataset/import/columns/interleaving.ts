/**
 * Detects from the values alone that the rows of several machines are interleaved in an imported file.
 * A candidate column identifies machines if its values (labels) alternate quickly, and if the measurements differ much more between labels
 * than within one label. A "turn" is a run of consecutive rows with the same label.
 */

import { looksLikePlaceholder } from '../../fields/placeholders.ts';
import { type Plan, timeColumnsOf } from '../plan.ts';
import { valueIn } from './decimal-marks.ts';
import { sum } from './numbers.ts';

export interface TimedRow {
  readonly cells: readonly string[];
  readonly time: number;
}

/** A row with its value in the candidate column. */
type LabelledRow = TimedRow & { readonly label: string };

const TURNS_MIN = 3;
/** The limit for the mean number of rows in a turn. Machines that send at random times average 2, and a process phase lasts longer. */
const TURN_ROWS_MAX = { number: 1.25, text: 2.2, thing: 20 };
/** The steps between rows of different labels must be this many times larger than the steps within a label. */
const LEVEL_RATIO = 4;
const MEASURED_MAX = 30;

/**
 * One or more columns that together may identify a machine.
 * `kind` says whether their labels are numbers, arbitrary texts, or names of things such as rooms.
 */
export interface Candidate {
  readonly columns: readonly number[];
  readonly kind: keyof typeof TURN_ROWS_MAX;
}

/**
 * Whether the candidate separates interleaved series in at least a quarter of the groups.
 * @param groups the rows of each series that is known so far, in time order
 */
export function separatesInterleavedSeries(plan: Plan, groups: readonly (readonly TimedRow[])[], { columns, kind }: Candidate): boolean {
  const taken = new Set([...columns, ...timeColumnsOf(plan.time)]);
  const measured = [...plan.layout.names.slice(0, MEASURED_MAX).keys()].filter((other) => !taken.has(other));
  const separatedGroups = groups.filter((rows) => {
    const turns = labelRows(rows, columns);
    return labelsAlternate(turns, kind) && measured.some((other) => differsByLabel(turns, other, plan, kind !== 'number'));
  });
  return separatedGroups.length > 0 && separatedGroups.length * 4 >= groups.length;
}

/**
 * Labels the rows, and keeps one for each label and time.
 * The first and the last turn are cut to one row each, so that only the part in which labels alternate remains.
 */
function labelRows(rows: readonly TimedRow[], columns: readonly number[]): readonly LabelledRow[] {
  const labelOf = ({ cells }: TimedRow) => columns.map((column) => cells[column]).join(' ');
  const labelled = rows.map((row) => ({ ...row, label: labelOf(row).trim() })).filter(({ label }) => label !== '');
  const turns = [...new Map(labelled.map((turn) => [`${turn.time} ${turn.label}`, turn])).values()];
  const second = turns.findIndex(({ label }) => label !== turns[0]?.label);
  const end = turns.findLastIndex(({ label }) => label !== turns.at(-1)?.label);
  return second < 0 ? [] : turns.slice(second - 1, end + 2);
}

/**
 * Whether the labels alternate as the names of machines do. Turns must be short, which rules out a column of machine states.
 * A rare label must recur at regular intervals, as a slow machine does, which rules out a column of events.
 */
function labelsAlternate(turns: readonly LabelledRow[], kind: Candidate['kind']): boolean {
  const isText = kind !== 'number';
  const [, ...others] = [...Map.groupBy(turns, ({ label }) => label).values()].toSorted((left, right) => right.length - left.length);
  const [runnerUp = []] = others;
  const rows = others.flat().length;
  const minorityLabels = new Set(others.map(([turn]) => turn?.label));
  const starts = turns.filter(({ label }, row) => minorityLabels.has(label) && label !== turns[row - 1]?.label).length;
  const sharesTimes = (turns.length - new Set(turns.map(({ time }) => time)).size) * 2 >= rows;
  // A number that alternates between 0 and 1 is a switch.
  if (!isText && !sharesTimes && turns.every(({ label }) => label === '0' || label === '1')) return false;
  const isBrief = starts >= TURNS_MIN && rows <= starts * TURN_ROWS_MAX[kind];
  return runnerUp.length >= TURNS_MIN && isBrief && (hasRegularInterval(runnerUp) || (isText && rows * 4 >= turns.length));
}

/** Whether at least this share of the steps between the rows is about equally long. */
export function hasRegularInterval(rows: readonly TimedRow[], share = 0.7): boolean {
  const steps = rows.slice(1).map(({ time }, before) => time - (rows[before] as TimedRow).time);
  const medianStep = steps.toSorted((left, right) => left - right)[steps.length >> 1] ?? 0;
  return steps.filter((step) => Math.abs(step - medianStep) <= medianStep / 4).length >= share * steps.length;
}

/**
 * Whether a measured column has a clearly different level for each label. With numeric labels, it must also vary within a label.
 * Otherwise it is only another form of the label.
 */
function differsByLabel(turns: readonly LabelledRow[], column: number, plan: Plan, isText: boolean): boolean {
  const within: number[] = [];
  const across: number[] = [];
  const latest = new Map<string, number>();
  let before: string | undefined;
  for (const { cells, label } of turns) {
    const value = valueIn(plan, cells, column);
    if (Number.isNaN(value) || (Math.abs(value) > 1 && looksLikePlaceholder(value))) continue;
    if (latest.has(label)) within.push(Math.abs(value - (latest.get(label) as number)));
    if (before !== undefined && before !== label) across.push(Math.abs(value - (latest.get(before) as number)));
    latest.set(label, value);
    before = label;
  }
  const mean = (steps: readonly number[]) => sum(steps) / steps.length;
  // Whether the levels differ must not depend on a single outlier. An outlier causes two large steps, so ignore the two largest.
  const trimmedSteps = across.toSorted((left, right) => left - right).slice(0, -2);
  return across.length >= TURNS_MIN && (isText || mean(within) > 0) && mean(trimmedSteps) > LEVEL_RATIO * mean(within);
}
