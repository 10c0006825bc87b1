/**
 * The part `gone` of the second edition of `healthy`, which fails a column if a large part of its period has no readings.
 * Durations are bigints, because 105 days have more than 2^53 nanoseconds. Refunds depend on this part, so it may never change.
 */
import { type Block, type ColumnReader, OFF, type Scanner } from './column-reader.ts';
import { rankOf } from './profile.ts';
import { type Stretch, Stretches } from './stretches.ts';

/** A hole is at least 2^4 times as long as the usual interval. */
const HOLE_POWER = 4;
/** The hours that a logger may pause at night, as that of a solar plant does. */
const NIGHT_HOURS = [6n, 20n] as const;

/**
 * Gives `visit` the time from each reading to the next, in the stored integers of the time column. The first and the last row count as
 * readings. No time passes after an off row, or in rows without a time. In a table without times, each row takes one unit.
 */
class Intervals implements Scanner {
  readonly #hasTimes: boolean;
  readonly #visit: (length: bigint, firstRow: number, lastRow: number) => void;
  /** These change with each row. In a typed array, they need no allocation. */
  readonly #lastTime = new BigInt64Array(1);
  readonly #length = new BigUint64Array(1);
  #wasOn = false;
  #firstRow: number | undefined;
  #lastRow = 0;

  constructor(hasTimes: boolean, visit: (length: bigint, firstRow: number, lastRow: number) => void) {
    this.#hasTimes = hasTimes;
    this.#visit = visit;
  }

  add({ firstRow, values, times }: Block): void {
    this.#firstRow ??= firstRow;
    for (let index = 0; index < values.length; index++) {
      this.#lastRow = firstRow + index;
      const time = this.#hasTimes ? (times[index] as bigint) : BigInt(this.#lastRow);
      const lastTime = this.#lastTime[0] as bigint;
      if (this.#wasOn && time > lastTime) this.#length[0] = BigInt.asUintN(64, (this.#length[0] as bigint) + time - lastTime);
      this.#lastTime[0] = time;
      this.#wasOn = values[index] !== OFF;
      if (Number.isFinite(values[index])) this.end();
    }
  }

  end(): void {
    const length = this.#length[0] as bigint;
    if (length > 0n) this.#visit(length, this.#firstRow as number, this.#lastRow);
    this.#length[0] = 0n;
    this.#firstRow = this.#lastRow;
  }
}

/** Returns the exponent of the greatest power of two that does not exceed a positive integer. */
function powerOf(integer: bigint): number {
  return integer <= 0xffff_ffffn ? 31 - Math.clz32(Number(integer)) : 32 + powerOf(integer >> 32n);
}

/** Makes one pass, in which `others` take part, and a second one if the column fails. Returns the holes that are to blame, if any. */
export async function findOutages(reader: ColumnReader, perSecond: bigint | null, others: readonly Scanner[]): Promise<Stretch[]> {
  const [nightFrom, nightTo] = NIGHT_HOURS.map((hours) => hours * 3600n * (perSecond ?? 0n)) as [bigint, bigint];
  // One pass is enough, because intervals are counted by their power of two.
  const powers = Array.from({ length: 64 }, () => ({ count: 0n, time: 0n, atNight: 0n }));
  let longest = 0n;
  // Most intervals equal the one before, so they are added together.
  let latest = 1n;
  let repeats = 0;
  const startSeries = (next: bigint) => {
    const power = powers[powerOf(latest)] as (typeof powers)[number];
    power.count += BigInt(repeats);
    power.time += latest * BigInt(repeats);
    if (latest >= nightFrom && latest <= nightTo) power.atNight += latest * BigInt(repeats);
    if (repeats > 0 && latest > longest) longest = latest;
    latest = next;
    repeats = 1;
  };
  const intervals = new Intervals(perSecond !== null, (length) => (length === latest ? repeats++ : startSeries(length)));
  await reader.scan(intervals, ...others);
  startSeries(0n);
  const sum = (field: keyof (typeof powers)[number], from = 0) => powers.slice(from).reduce((total, power) => total + power[field], 0n);
  const count = Number(sum('count'));
  const usual = powers.findLastIndex((_, power) => sum('count', power) >= count - rankOf(50, count));
  const period = sum('time');
  const missing = sum('time', usual + HOLE_POWER);
  const hasMany = 6n * (missing - sum('atNight', usual + HOLE_POWER)) > period || 3n * missing > 2n * period;
  if (!hasMany && 10n * longest <= period) return [];

  const holes = new Stretches();
  await reader.scan(
    new Intervals(perSecond !== null, (length, firstRow, lastRow) => {
      if (10n * length > period || (hasMany && powerOf(length) >= usual + HOLE_POWER)) holes.add(firstRow, lastRow);
    }),
  );
  return holes.kept;
}
