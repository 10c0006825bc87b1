/** Tells from the values alone whether a column names series that run beside each other, each at its own level. */

import { looksLikePlaceholder } from '../../fields/placeholders.ts';
import type { Plan } from '../plan.ts';
import { valueIn } from './decimal-marks.ts';

export interface TimedRow {
  readonly cells: readonly string[];
  readonly time: number;
}

/** A row with the value of the column in question. */
interface Turn extends TimedRow {
  readonly label: string;
}

const TURNS_MIN = 3;
/** The mean number of rows in one turn. Machines that send at random times reach 2, and a phase lasts longer. */
const TURN_ROWS_MAX = { number: 1.25, text: 2.2, thing: 20 };
/** How much further the series lie from each other than each moves from row to row. */
const LEVEL_RATIO = 4;
const MEASURED_MAX = 30;

/** The columns that may name series together. Their labels are numbers or texts, or they name things such as rooms. */
export interface Candidate {
  readonly columns: readonly number[];
  readonly kind: keyof typeof TURN_ROWS_MAX;
}

/** @param groups the rows of each series that is known so far, in the order of their times */
export function runsApart(plan: Plan, groups: readonly (readonly TimedRow[])[], { columns, kind }: Candidate): boolean {
  const taken = new Set([...columns, ...(plan.time?.parts.map((part) => part.column) ?? [])]);
  const measured = [...plan.layout.names.slice(0, MEASURED_MAX).keys()].filter((other) => !taken.has(other));
  const apart = groups.filter((rows) => {
    const turns = turnsOf(rows, columns);
    return takesTurns(turns, kind) && measured.some((other) => hasLevels(turns, other, plan, kind !== 'number'));
  });
  return apart.length > 0 && apart.length * 4 >= groups.length;
}

/** Keeps one row for each label and time, in the stretch in which at least two labels have begun and not ended. */
function turnsOf(rows: readonly TimedRow[], columns: readonly number[]): readonly Turn[] {
  const labelled = rows
    .map((row) => ({
      ...row,
      label: columns
        .map((column) => row.cells[column])
        .join(' ')
        .trim(),
    }))
    .filter(({ label }) => label !== '');
  const turns = [...new Map(labelled.map((turn) => [`${turn.time} ${turn.label}`, turn])).values()];
  const second = turns.findIndex(({ label }) => label !== turns[0]?.label);
  const end = turns.findLastIndex(({ label }) => label !== turns.at(-1)?.label);
  return second < 0 ? [] : turns.slice(second - 1, end + 2);
}

/** A state lasts, and an event is rare and irregular. A slow machine beside a quick one is rare too, but keeps its pace. */
function takesTurns(turns: readonly Turn[], kind: Candidate['kind']): boolean {
  const isText = kind !== 'number';
  const [, ...others] = [...Map.groupBy(turns, ({ label }) => label).values()].toSorted((left, right) => right.length - left.length);
  const [runnerUp = []] = others;
  const rows = others.flat().length;
  const lesser = new Set(others.map(([turn]) => turn?.label));
  const starts = turns.filter(({ label }, row) => lesser.has(label) && label !== turns[row - 1]?.label).length;
  const sharesTimes = (turns.length - new Set(turns.map(({ time }) => time)).size) * 2 >= rows;
  // A number that alternates between 0 and 1 is a switch.
  if (!isText && !sharesTimes && turns.every(({ label }) => label === '0' || label === '1')) return false;
  const isBrief = starts >= TURNS_MIN && rows <= starts * TURN_ROWS_MAX[kind];
  return runnerUp.length >= TURNS_MIN && isBrief && (keepsPace(runnerUp) || (isText && rows * 4 >= turns.length));
}

function keepsPace(rows: readonly TimedRow[]): boolean {
  const steps = rows.slice(1).map(({ time }, before) => time - (rows[before] as TimedRow).time);
  const usual = steps.toSorted((left, right) => left - right)[steps.length >> 1] ?? 0;
  return steps.filter((step) => Math.abs(step - usual) <= usual / 4).length >= 0.7 * steps.length;
}

/** A column that never moves within a number's rows is only another form of that number. */
function hasLevels(turns: readonly Turn[], column: number, plan: Plan, isText: boolean): boolean {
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
  const mean = (steps: readonly number[]) => steps.reduce((sum, step) => sum + step, 0) / steps.length;
  // One outlier makes two large steps, and shows no level.
  const usual = across.toSorted((left, right) => left - right).slice(0, -2);
  return across.length >= TURNS_MIN && (isText || mean(within) > 0) && mean(usual) > LEVEL_RATIO * mean(within);
}
