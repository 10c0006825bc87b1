/**
 * The part `gone` of the second edition of `healthy`, which fails a column if a large part of its period has no readings.
 * Refunds depend on it, so it may never change.
 */
import { distancesFrom } from '../../dataset/table/cells.ts';
import { type Block, type ColumnReader, OFF, type Scanner } from './column-reader.ts';
import { rankOf } from './profile.ts';
import { type Stretch, Stretches } from './stretches.ts';

/** A hole is at least 2^4 times as long as the usual interval. */
const HOLE_POWER = 4;
/** The hours that a logger may pause at night, as that of a solar plant does. */
const NIGHT_HOURS = [6, 20] as const;

/**
 * Gives `visit` the time from each reading to the next, in the stored integers of the time column. The first and the last row count as
 * readings. No time passes after an off row, or in rows without a time. In a table without times, each row takes one unit.
 */
class Intervals implements Scanner {
  readonly #hasTimes: boolean;
  readonly #visit: (length: number, firstRow: number, lastRow: number) => void;
  #lastTime: bigint | undefined;
  #wasOn = false;
  #length = 0;
  #firstRow: number | undefined;
  #lastRow = 0;

  constructor(hasTimes: boolean, visit: (length: number, firstRow: number, lastRow: number) => void) {
    this.#hasTimes = hasTimes;
    this.#visit = visit;
  }

  add({ firstRow, values, times }: Block): void {
    // Distances within one block are exact as numbers.
    const clock = this.#hasTimes ? distancesFrom(this.#lastTime ?? (times[0] as bigint), times) : null;
    this.#lastTime = times.at(-1);
    this.#firstRow ??= firstRow;
    for (let index = 0; index < values.length; index++) {
      const step = clock === null ? 1 : (clock[index] as number) - (index === 0 ? 0 : (clock[index - 1] as number));
      if (this.#wasOn && step > 0) this.#length += step;
      this.#wasOn = values[index] !== OFF;
      this.#lastRow = firstRow + index;
      if (Number.isFinite(values[index])) this.end();
    }
  }

  end(): void {
    if (this.#length > 0) this.#visit(this.#length, this.#firstRow as number, this.#lastRow);
    this.#length = 0;
    this.#firstRow = this.#lastRow;
  }
}

/** Returns the exponent of the greatest power of two that does not exceed a positive integer. */
function powerOf(integer: number): number {
  return integer < 2 ** 32 ? 31 - Math.clz32(integer) : 32 + powerOf(Math.floor(integer / 2 ** 32));
}

/** Returns the holes that are to blame, or none if the column passes. Makes one pass, and a second one if the column fails. */
export async function findOutages(reader: ColumnReader, perSecond: number | null): Promise<Stretch[]> {
  const [nightFrom, nightTo] = NIGHT_HOURS.map((hours) => hours * 3600 * (perSecond ?? Number.POSITIVE_INFINITY)) as [number, number];
  // One pass is enough, because intervals are counted by their power of two.
  const powers = Array.from({ length: 64 }, () => ({ count: 0, time: 0, atNight: 0 }));
  let longest = 0;
  await reader.scan(
    new Intervals(perSecond !== null, (length) => {
      const power = powers[powerOf(length)] as (typeof powers)[number];
      power.count++;
      power.time += length;
      if (length >= nightFrom && length <= nightTo) power.atNight += length;
      if (length > longest) longest = length;
    }),
  );
  const sum = (field: keyof (typeof powers)[number], from = 0) => powers.slice(from).reduce((total, power) => total + power[field], 0);
  const intervals = sum('count');
  const usual = powers.findLastIndex((_, power) => sum('count', power) >= intervals - rankOf(50, intervals));
  const period = sum('time');
  const missing = sum('time', usual + HOLE_POWER);
  const hasMany = 4 * (missing - sum('atNight', usual + HOLE_POWER)) > period || 3 * missing > 2 * period;
  if (!hasMany && 10 * longest <= period) return [];

  const holes = new Stretches();
  await reader.scan(
    new Intervals(perSecond !== null, (length, firstRow, lastRow) => {
      if (10 * length > period || (hasMany && powerOf(length) >= usual + HOLE_POWER)) holes.add(firstRow, lastRow);
    }),
  );
  return holes.kept;
}
