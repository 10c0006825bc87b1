/**
 * Finds the columns of an imported file that identify the machine or tag of each row, so that each gets its own series
 * (docs/spec/import.md, "Machines and tags"). *Labels* are the likely candidates, judged by name and content. *Faint* columns could
 * identify machines too, although their names do not suggest it.
 * The candidates that really separate series, for example rows with equal times, become the *keys*.
 */

import { keyOf } from '../../fields/keys.ts';
import { STATE } from '../../fields/quality.ts';
import { describesOneMachine } from '../../fields/states.ts';
import { isUnit } from '../../units/spelling.ts';
import { SAMPLE_ROWS } from '../layout/layout.ts';
import type { LabelColumn, Layout, Plan } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';
import { secondsOf } from '../time/times.ts';
import { classOf } from './cell-class.ts';
import { type Candidate, hasRegularInterval, separatesInterleavedSeries, type TimedRow } from './interleaving.ts';
import { sum } from './numbers.ts';
import { markIn } from './quality.ts';
import { isValueName, labelIn } from './series.ts';
import type { ColumnSummary } from './summary.ts';

type Cells = readonly string[];

/** If a column has more values than this, and they hardly recur, they are serial numbers of workpieces. */
const FEW_SERIES = 10;
const FAINT_MAX = 20;
const PAIRED_MAX = 4;
/** Names from process historians and German exports, in addition to those that `keyOf` knows. */
const tagName =
  /^(tag|varname|value(id|name)|(messstellen?|messpunkt|datenpunkt|variablen|maschinen|anlagen?|ger(ä|ae)te)(name|nr|nummer|id)?)$/;
const plantName = /^(linie|presse?|oven|ofen|pumpe?|turbine|motor|tank|robot(er)?|aggregat|bezeichnung|workcent(er|re))$/;
/** A number in a column with such a name identifies a machine, and is not a measurement. */
const machineName = /^(mas?chine|device|asset|station|equipment|ger(ä|ae)t)$/;
/** Names that look like devices, but may count samples or steps. For example, `Probe` is German for sample. */
const stepName = { any: /^(probe|phase)/, number: /^(slot|idx|input|instance|module|unit|(data)?point|messpunkt)/ };

/**
 * Whether a column's name and unit allow it to identify machines. A quality column cannot.
 * The name `state` is an exception, because it may also mean a region such as Texas.
 */
export function mayLabel({ names, units }: Layout, column: number): boolean {
  const name = names[column] ?? '';
  return units[column] === null && !isValueName(name) && (markIn(name)?.role ?? 'state') === 'state';
}

/** Whether a cell looks like a measurement or a time, and so cannot be the name of a machine. */
export function isMeasured(cell: string): boolean {
  return /^-?\d*[.,]\d+( ?[^\d.]+)?$|^-\d/.test(cell) || classOf(cell) === 'time';
}

export function areStates(values: Cells): boolean {
  return values.filter((cell) => STATE.test(cell) || /^(true|false|yes|no|ok|error|fault)$/i.test(cell)).length * 2 >= values.length;
}

/** Returns the different values of a column, or none if they are measurements, states or rare remarks. */
function labelValues(rows: readonly Cells[], column: number): Cells {
  const values = new Set<string>();
  for (const cells of rows) {
    const cell = cells[column] ?? '';
    if (!values.has(cell) && isMeasured(cell)) return [];
    values.add(cell);
  }
  const filled = [...values].filter((cell) => classOf(cell) !== 'empty');
  const isRemark = values.has('') && rows.filter((cells) => cells[column]).length * 4 < rows.length;
  return isRemark || areStates(filled) ? [] : filled;
}

const areWords = (values: Cells) => values.filter((cell) => classOf(cell) === 'text').length * 2 > values.length;

/** Lists the columns that may name a machine or a tag, the likeliest first. */
export function labelsOf(layout: Layout, columns: readonly number[], laterRows: readonly Cells[] = []): LabelColumn[] {
  const rows = [...layout.sample.slice(0, SAMPLE_ROWS), ...laterRows];
  const hasValue = layout.names.some(isValueName);
  const labels = columns.flatMap((column): LabelColumn[] => {
    const name = layout.names[column] ?? '';
    const { label, word, isUnit: isUnitName } = keyOf(name);
    if (label === 'never' || !mayLabel(layout, column) || markIn(name) !== null) return [];
    const isNamed = label !== null || isUnitName || tagName.test(word) || plantName.test(word);
    // A numeric column with an unknown name can be a label only if it comes first, where labels usually are.
    const first = rows.find((cells) => cells[column])?.[column] ?? '';
    if (!isNamed && classOf(first) !== 'text' && (column !== columns[0] || columns.length < 2)) return [];
    const values = labelValues(rows, column);
    const isText = values.some((cell) => !/^[-+\d.,]+$/.test(cell) || /\..*\./.test(cell));
    if (values.length === 0 || (isUnitName && isText && values.some(isUnit))) return [];
    const isWords = areWords(values);
    const isSure =
      label === 'id' ||
      label === 'name' ||
      (isWords && (label === 'device' || tagName.test(word) || (label === 'quantity' && hasValue && !/type|kind|label/.test(word)))) ||
      (word !== 'tag' && (machineName.test(word) || tagName.test(word)) && !values.includes('0'));
    if (isSure && (stepName.any.test(word) || (!isWords && stepName.number.test(word))))
      return [{ column, isText: isWords, strength: 'possible', mayCount: true }];
    return [{ column, isText: isWords, strength: isSure ? 'sure' : isNamed ? 'possible' : 'unnamed' }];
  });
  const rank = ({ strength, isText }: LabelColumn) => 2 * ['sure', 'possible', 'unnamed'].indexOf(strength) + Number(!isText);
  return labels.toSorted((left, right) => rank(left) - rank(right));
}

/** Lists the faint columns: those that are not among `labels`, but whose values could name machines. */
export function faintOf(layout: Layout, columns: readonly number[], labels: readonly LabelColumn[], laterRows: readonly Cells[]): number[] {
  const rows = [...layout.sample.slice(0, SAMPLE_ROWS), ...laterRows];
  const taken = new Set(labels.map(({ column }) => column));
  const isFaint = (column: number) => {
    const { length } = !taken.has(column) && mayLabel(layout, column) ? labelValues(rows, column) : [];
    return length > 0 && length <= Math.max(1, rows.length / 3);
  };
  return [...columns.values().filter(isFaint).take(FAINT_MAX)];
}

/**
 * Returns the further `keys` that distinguish more series than the `known` keys do, in any of these samples of rows.
 * The owner is asked about the `doubtful` ones.
 */
export function keysAmong(plan: Plan, known: readonly number[], samples: readonly (readonly Cells[])[]) {
  const keys: number[] = [];
  const doubtful: number[] = [];
  for (const sampleRows of samples) {
    const more = keysIn(plan, [...known, ...keys], sampleRows);
    keys.push(...more.keys);
    doubtful.push(...more.doubtful);
  }
  return { keys, doubtful };
}

/**
 * Finds further keys in one sample of rows. A candidate becomes a key if its name is clear, if it tells rows with equal times apart, or if
 * its values alternate as the names of machines do.
 */
function keysIn(plan: Plan, known: readonly number[], sampleRows: readonly Cells[]) {
  const labels = plan.labels.filter(({ column }) => !known.includes(column));
  const faint = plan.faint.filter((column) => !known.includes(column));
  const rows = labels.length + faint.length === 0 ? [] : timedRows(plan, sampleRows);
  const countDistinctTimes = (columns: readonly number[]) => new Set(rows.map((row) => `${row.time} ${keyIn(row, columns)}`)).size;
  const groupsOf = (keys: readonly number[]) => [...Map.groupBy(rows, (row) => keyIn(row, [...known, ...keys])).values()];
  let keys: number[] = [];
  let doubtful: number[] = [];
  const sure: number[] = [];
  // One machine has only one state at a time, so values that share their times may always be machines.
  const isOfOneMachine = (column: number) =>
    countDistinctTimes([...known, ...keys, column]) < 1.05 * countDistinctTimes([...known, ...keys]) &&
    isStateOrReading(plan.layout.names[column] ?? '', rows, column);
  for (const label of labels) {
    const { column, strength, mayCount } = label;
    const before = [...known, ...keys];
    const groups = groupsOf(keys).map((some) => some.map((row) => keyIn(row, [column])));
    const series = sum(groups.map((values) => new Set(values).size));
    if (series === groups.length) continue;
    const minorityRows = sum(groups.map((values) => values.length - highestFrequency(values)));
    const sharesTimes = (countDistinctTimes([...before, column]) - countDistinctTimes(before)) * 2 >= minorityRows;
    const recurs = series * (strength === 'unnamed' && !label.isText ? 4 : 2) <= rows.length;
    // Rule out a measurement, which also differs between rows with the same time.
    // Unlike machine numbers, its values do not each occur at nearly every time.
    if (strength === 'unnamed' && !label.isText && series * countDistinctTimes([]) > 1.25 * rows.length) continue;
    const changes = sum(groups.map((values) => values.filter((value, row) => row > 0 && value !== values[row - 1]).length));
    const alternates = () => valuesAlternate(label, groups, changes, minorityRows) && !isOfOneMachine(column);
    const isSure = strength === 'sure' || (mayCount && (sharesTimes || (changes > series && changes * 1.5 >= minorityRows)));
    if (isSure && (recurs || sharesTimes || series <= FEW_SERIES)) sure.push(column);
    else if (!recurs || minorityRows < 2 || !(sharesTimes || alternates())) continue;
    else if (!sharesTimes || strength === 'unnamed') doubtful.push(column);
    keys.push(column);
  }
  // If times still repeat after splitting, the timestamps are just coarse, and prove nothing. Keep only the keys that are certain.
  if (countDistinctTimes([...known, ...keys]) < 0.9 * rows.length) {
    keys = sure;
    doubtful = [];
  }
  // If names and times are inconclusive, the measured values may still reveal interleaved machines.
  for (const candidate of candidatesOf(plan, [...labels.slice(0, FAINT_MAX).map(({ column }) => column), ...faint], sampleRows)) {
    if (candidate.columns.some((column) => keys.includes(column)) || !separatesInterleavedSeries(plan, groupsOf(keys), candidate)) continue;
    if (candidate.columns.some(isOfOneMachine)) continue;
    keys.push(...candidate.columns);
    doubtful.push(...candidate.columns);
  }
  return { keys, doubtful };
}

/**
 * Whether a column holds the states or the readings of one machine. Under an unknown name, numbers count as readings if they are not
 * consecutive, and have unequal shares of evenly spaced rows. Machines that are polled at one pace would have equal shares.
 */
function isStateOrReading(name: string, rows: readonly TimedRow[], column: number): boolean {
  const cells = rows.map((row) => keyIn(row, [column])).filter((cell) => cell !== '');
  const values = [...new Set(cells)];
  if (describesOneMachine(name, values)) return true;
  const { label, word } = keyOf(name);
  const numbers = values.map(Number);
  if (label !== null || plantName.test(word) || numbers.some(Number.isNaN)) return false;
  const areConsecutive = Math.max(...numbers) - Math.min(...numbers) < numbers.length;
  return !areConsecutive && highestFrequency(cells) * values.length > 1.25 * cells.length && hasRegularInterval(rows, 0.95);
}

/** Lists each column that varies, and then pairs of texts, such as a machine and a quantity. */
function candidatesOf({ layout }: Plan, columns: readonly number[], rows: readonly Cells[]): Candidate[] {
  const singles = columns.flatMap((column): Candidate[] => {
    const values = labelValues(rows, column);
    const { label, word } = keyOf(layout.names[column] ?? '');
    const isThing = (/^(device|part|place)$/.test(label ?? '') || plantName.test(word)) && !stepName.any.test(word);
    return values.length < 2 ? [] : [{ columns: [column], kind: !areWords(values) ? 'number' : isThing ? 'thing' : 'text' }];
  });
  const texts = singles.filter(({ kind }) => kind !== 'number').slice(0, PAIRED_MAX);
  const pairs = texts.flatMap((first, index) => texts.slice(index + 1).map((second) => [...first.columns, ...second.columns]));
  return [...singles, ...pairs.map((pair) => ({ columns: pair, kind: 'text' as const }))];
}

/** Returns the rows with valid times, sorted by time and without duplicates. */
function timedRows({ time, mark }: Plan, sampleRows: readonly Cells[]): readonly TimedRow[] {
  if (time === null) return [];
  const reader = new TimeReader(time, mark);
  return [...new Map(sampleRows.map((cells) => [cells.join('\n'), cells])).values()]
    .flatMap((cells) => (reader.read(cells) === 'time' ? [{ cells, time: secondsOf(reader) }] : []))
    .toSorted((left, right) => left.time - right.time);
}

/**
 * Whether a column's values alternate, as those of machines with staggered timestamps do. A state would last longer.
 * Each group has the values for one series, in time order.
 */
function valuesAlternate({ isText, strength }: LabelColumn, groups: readonly Cells[], changes: number, minorityRows: number): boolean {
  if (isText && strength === 'possible') return changes >= 3 && changes * 2 >= minorityRows;
  const values = new Set(groups.flat());
  const isNumbered = new Set([...values].map((value) => value.replace(/\d+|(?<=[ _-])[A-Z]$/g, '#'))).size === 1;
  const successions = new Set(
    groups.flatMap((each) => each.slice(1).flatMap((value, row) => (value === each[row] ? [] : `${each[row]} ${value}`))),
  );
  const isCyclic =
    successions.size <= Math.min(2 * values.size, Math.max(5, changes / 2)) &&
    changes * (values.size - 1) >= 0.8 * minorityRows * values.size;
  return isNumbered && isCyclic && changes >= 5 && !values.has('0') && (isText || strength !== 'unnamed');
}

const keyIn = ({ cells }: TimedRow, keys: readonly number[]) => labelIn(cells, { keys });

function highestFrequency(values: Cells): number {
  return Math.max(...[...Map.groupBy(values, String).values()].map(({ length }) => length));
}

/** Finds columns such as `plant_id` that have one value in the whole file. Each machine would get a copy of them. */
export function constantIds({ series, layout }: Plan, columns: readonly ColumnSummary[]): readonly number[] {
  return (series?.values ?? []).filter((column) => {
    const { numbers, words } = columns[column] as ColumnSummary;
    const isOneValue = numbers.count === 0 ? words.size === 1 : words.size === 0 && numbers.isConstant;
    return isOneValue && column !== series?.value && /^(id|other-id|bare-id|quantity)$/.test(keyOf(layout.names[column] ?? '').label ?? '');
  });
}
