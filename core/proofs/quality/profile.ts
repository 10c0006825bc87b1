/** Measures what the test `healthy` takes its thresholds from. All sizes are in the column's stored integers. */
import { bucketOf } from '../../dataset/table/cells.ts';
import { type ColumnReader, OFF, relativeTo, type Scanner } from './column-reader.ts';

export interface Profile {
  readonly readings: number;
  /** The number of readings from which the percentiles come. */
  readonly active: number;
  /** The facts `low1` and `high1`, as distances from the reader's origin, and their difference. */
  readonly low: number;
  readonly high: number;
  readonly span: number;
  /** The ranges of the middle 90% and the middle 30% of the readings. */
  readonly middle90: readonly [number, number];
  readonly middle30: readonly [number, number];
  /** The least size of the steps that are not 0, and percentiles 50 and 90 of these sizes. All are 0 if there is no such step. */
  readonly leastStep: number;
  readonly medianStep: number;
  readonly largeStep: number;
}

const BUCKET = 2 ** 16;
/** The bucket of 0. Distances from a reader's origin exceed -2^32, and steps are below 2^33. */
const ZERO_BUCKET = 2 ** 16;
/** Integers in at most this many buckets need only one pass. */
const BUCKETS_MAX = 16;

/** Returns the index of a percentile in a sorted list. */
export function rankOf(percent: number, length: number): number {
  return Math.floor(((length - 1) * percent) / 100);
}

/** Makes one or two passes over the column. Readings that equal `ignored` count only for the steps. */
export async function readProfile(reader: ColumnReader, ignored = Number.NaN): Promise<Profile> {
  const values = new Selection();
  const steps = new Selection();
  const pass = () => {
    let previous = Number.NaN;
    return reader.scan({
      add(block) {
        for (let index = 0; index < block.values.length; index++) {
          const value = block.values[index] as number;
          if (!Number.isFinite(value)) continue;
          if (value !== ignored) values.add(value);
          if (Math.abs(value - previous) > 0) steps.add(Math.abs(value - previous));
          previous = value;
        }
      },
    });
  };
  await pass();
  const active = values.count;
  values.select([1, 5, 35].flatMap((percent) => [rankOf(percent, active), active - 1 - rankOf(percent, active)]));
  steps.select([0, 50, 90].map((percent) => rankOf(percent, steps.count)));
  if (values.isWide || steps.isWide) await pass();
  const none = ignored || 0;
  const [low = none, high = none, low5 = none, high5 = none, low35 = none, high35 = none] = values.selected();
  const [leastStep = 0, medianStep = 0, largeStep = 0] = steps.selected();
  const ranges = { low, high, span: high - low, middle90: [low5, high5], middle30: [low35, high35] } as const;
  return { readings: reader.totals.readings, active, ...ranges, leastStep, medianStep, largeStep };
}

/**
 * Finds the integers at some ranks without sorting. The first pass counts their upper bits, and their lower 16 bits in the first few
 * buckets that it meets. If there are more buckets, a second pass counts the lower bits in those that hold a wanted rank.
 */
class Selection {
  count = 0;
  isWide = false;
  readonly #upper = new Uint32Array(3 * ZERO_BUCKET);
  readonly #lower = new Array<Uint32Array | undefined>(this.#upper.length);
  #buckets = 0;
  #wanted: { readonly index: number; readonly rest: number }[] | null = null;

  add(integer: number): void {
    const upper = Math.floor(integer / BUCKET) + ZERO_BUCKET;
    if (this.#wanted === null) {
      if (this.#upper[upper] === 0 && this.#buckets++ < BUCKETS_MAX) this.#lower[upper] = new Uint32Array(BUCKET);
      this.#upper[upper] = (this.#upper[upper] as number) + 1;
      this.count++;
      this.isWide = this.#buckets > BUCKETS_MAX;
      if (this.isWide) return;
    } else if (!this.isWide) return;
    const rest = integer & (BUCKET - 1);
    const lower = this.#lower[upper];
    if (lower !== undefined) lower[rest] = (lower[rest] as number) + 1;
  }

  /** Ends the first pass. Selects nothing if there were no integers. */
  select(ranks: readonly number[]): void {
    this.#wanted = this.count === 0 ? [] : ranks.map((rank) => bucketOf(this.#upper, rank));
    if (this.isWide) for (const { index } of this.#wanted) this.#lower[index] = new Uint32Array(BUCKET);
  }

  selected(): number[] {
    return (this.#wanted ?? []).map(
      ({ index, rest }) => (index - ZERO_BUCKET) * BUCKET + bucketOf(this.#lower[index] as Uint32Array, rest).index,
    );
  }
}

/** Gives the scanners only the *active* readings, which are further than `rest` from zero. */
export function activeOnly(reader: ColumnReader, rest: number, ...scanners: readonly Scanner[]): Scanner {
  const [from, to] = relativeTo(reader.origin, [-BigInt(rest), BigInt(rest)]);
  return {
    add(block) {
      const values = block.values.slice();
      for (let index = 0; index < values.length; index++)
        if ((values[index] as number) >= from && (values[index] as number) <= to) values[index] = OFF;
      for (const scanner of scanners) scanner.add({ ...block, values });
    },
    end() {
      for (const scanner of scanners) scanner.end?.();
    },
  };
}
