/** Notices sensors that take turns in one series, by their levels and a field of any name (docs/spec/messages.md). */

import { BoundedMap } from '../../fields/bounded-map.ts';
import { keyOf } from '../../fields/keys.ts';
import type { Level } from '../../fields/placeholders.ts';
import { ALARM, STATE } from '../../fields/quality.ts';
import type { ReadingSink, ReadingValue, SeriesName } from '../readings.ts';
import { areApart } from './levels.ts';
import type { Time } from './times.ts';

/** A sample is examined when it has these numbers of rows. It ends with the last. */
const EXAMINED_ROWS = [6, 9, 12, 24, 64];
const ROWS_MAX = 64;
const SERIES_MAX = 100;
const LABEL_LENGTH_MAX = 80;
const TURNS_MIN = 3;

interface Reading {
  readonly series: SeriesName;
  readonly value: ReadingValue;
  readonly time: Time;
}

type Cell = number | string;
/** The values of one series, by row. */
type Column = readonly (Cell | undefined)[];

interface Sample {
  rows: number;
  /** An example for each series that mixes sensors. */
  mixed: ReadonlyMap<string, string>;
}

/** The rows in which a field has one value. */
interface Group {
  readonly label: Cell;
  readonly rows: number[];
  turns: number;
}

export class Interleaving {
  readonly #samples = new BoundedMap<Sample>(32);
  /** Apart from the samples, so these end in time also if the values of very many topics do not fit. */
  readonly #columns = new BoundedMap<Map<string, (Cell | undefined)[]>>(32);

  /** Warns of the mixed series among a message's readings. To save time, only first messages and those after a jump are sampled. */
  check(readings: readonly Reading[], hasJump: boolean, sink: ReadingSink): void {
    const place = readings[0]?.series.origin;
    if (place === undefined || readings.length < 2) return;
    const sample = this.#samples.get(place) ?? this.#samples.set(place, { rows: 0, mixed: new Map() });
    if (sample.rows === ROWS_MAX) {
      if (!hasJump && sample.mixed.size === 0) return;
      sample.rows = 0;
    }
    for (const row of rowsOf(readings)) if (sample.rows < ROWS_MAX) this.#add(place, sample, row);
    if (sample.mixed.size === 0) return;
    for (const { series } of readings) {
      const example = sample.mixed.get(series.name);
      if (example !== undefined) sink.doubt?.('interleaved', { series: series.name, example });
    }
  }

  #add(place: string, sample: Sample, row: readonly Reading[]): void {
    const columns = this.#columns.get(place) ?? this.#columns.set(place, new Map());
    let bytes = 0;
    for (const { series, value } of row) {
      if (typeof value === 'object' || (typeof value === 'string' && value.length > LABEL_LENGTH_MAX)) continue;
      const column = columns.get(series.name) ?? (columns.size < SERIES_MAX ? [] : null);
      if (column === null) continue;
      if (column.length === 0) {
        columns.set(series.name, column);
        bytes += 100;
      }
      column[sample.rows] = value;
      bytes += typeof value === 'string' ? 32 + value.length : 16;
    }
    this.#columns.grow(bytes);
    if (EXAMINED_ROWS.includes(++sample.rows)) sample.mixed = findMixed(columns);
    if (sample.rows === ROWS_MAX) columns.clear();
  }
}

/** A message is one row, unless its last series also comes at another time. */
function rowsOf(readings: readonly Reading[]): Iterable<readonly Reading[]> {
  const { series, time } = readings.at(-1) as Reading;
  const hasRows = readings.some((other) => other.time !== time && other.series.name === series.name);
  return hasRows ? Map.groupBy(readings, (reading) => reading.time).values() : [readings];
}

function findMixed(columns: ReadonlyMap<string, Column>): Map<string, string> {
  const mixed = new Map<string, string>();
  for (const [labelName, labels] of columns) {
    const groups = groupsOf(labels);
    // A phase lasts for several rows, and a sensor mostly has one.
    const visitor = groups.find(({ turns, rows }) => turns >= TURNS_MIN && turns > rows.length / 2);
    const field = labelName.slice(labelName.lastIndexOf('.') + 1);
    if (visitor === undefined || isState(field, groups)) continue;
    for (const [name, column] of columns) {
      const level = name === labelName || mixed.has(name) ? null : levelOf(column, visitor);
      const other = level && groups.find((group) => group !== visitor && isOtherSensor(level, levelOf(column, group)));
      if (other) mixed.set(name, `${field}: ${visitor.label} → ${other.label}`);
    }
  }
  return mixed;
}

/** Returns no groups for a column that cannot name sensors. */
function groupsOf(labels: Column): Group[] {
  const groups = new Map<Cell, Group>();
  let previous: Cell | undefined;
  for (let row = 0; row < labels.length; row++) {
    const label = labels[row];
    if (label === undefined) continue;
    if ((typeof label === 'number' && !Number.isInteger(label)) || groups.size > labels.length / 2) return [];
    const group = groups.get(label) ?? { label, rows: [], turns: 0 };
    if (group.turns === 0) groups.set(label, group);
    group.rows.push(row);
    if (label !== previous) group.turns++;
    previous = label;
  }
  return [...groups.values()].filter(({ rows }) => rows.length >= TURNS_MIN);
}

/** A switch, a state or an alarm has its own levels too. */
function isState(field: string, groups: readonly Group[]): boolean {
  const { quality, suffix, isValue } = keyOf(field);
  if (quality !== null || suffix !== null || isValue || groups.every(({ label }) => label === 0 || label === 1)) return true;
  return groups.some(({ label }) => typeof label === 'string' && [STATE, ALARM].some((words) => words.test(keyOf(label).word)));
}

function levelOf(column: Column, { rows }: Group): Level | null {
  const level = { least: Number.POSITIVE_INFINITY, greatest: Number.NEGATIVE_INFINITY };
  let count = 0;
  for (const row of rows) {
    const value = column[row];
    if (typeof value !== 'number') continue;
    if (value < level.least) level.least = value;
    if (value > level.greatest) level.greatest = value;
    count++;
  }
  return count < TURNS_MIN ? null : level;
}

/** A number that is fixed for each label, such as an address or a setpoint, is no measurement. */
function isOtherSensor(one: Level, other: Level | null): boolean {
  return other !== null && areApart(one, other) && (one.least < one.greatest || other.least < other.greatest);
}
