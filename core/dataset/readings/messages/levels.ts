/** Remembers the recent range of each series, and judges values beside a doubtful mark by it (docs/spec/messages.md). */

import { BoundedMap } from '../../fields/bounded-map.ts';
import { isPlaceholder, type Level, restsAtZero } from '../../fields/placeholders.ts';
import type { ReadingSink, ReadingValue, SeriesName } from '../readings.ts';

/** A range covers the current block of readings and the one before it. */
const BLOCK_LENGTH = 100;
/** Levels that differ by less than this share of their size are one level. */
const NOISE = 0.02;

/** A mark that may or may not mean a failed measurement. */
export interface Flag {
  readonly verdict: 'fault' | 'unclear';
  readonly field: string;
  readonly example: string;
}

interface Recent extends Level {
  blockLeast: number;
  blockGreatest: number;
  count: number;
}

export class Levels {
  readonly #recent = new BoundedMap<Recent>(32);

  /** Notes a reading without a flag. Returns whether it lies apart from the recent ones. */
  trust({ origin }: SeriesName, value: ReadingValue): boolean {
    if (typeof value !== 'number') return false;
    const recent = this.#recent.get(origin);
    if (recent === undefined) {
      // The copy lets go of the message, of which the origin may be a slice.
      this.#recent.set(structuredClone(origin), { least: value, greatest: value, blockLeast: value, blockGreatest: value, count: 1 });
      return false;
    }
    const isApart = (value < recent.least || value > recent.greatest) && areApart(recent, { least: value, greatest: value });
    if (++recent.count > BLOCK_LENGTH) {
      recent.least = recent.blockLeast;
      recent.greatest = recent.blockGreatest;
      recent.blockLeast = value;
      recent.blockGreatest = value;
      recent.count = 1;
    }
    recent.least = Math.min(recent.least, value);
    recent.greatest = Math.max(recent.greatest, value);
    recent.blockLeast = Math.min(recent.blockLeast, value);
    recent.blockGreatest = Math.max(recent.blockGreatest, value);
    return isApart;
  }

  /** Returns whether to store a reading with a flag, and warns if so. A placeholder is set aside. */
  admits(series: SeriesName, value: ReadingValue, { verdict, example }: Flag, sink: ReadingSink): boolean {
    const about = { series: series.name, example };
    const level = this.#recent.get(series.origin);
    const isGap =
      typeof value === 'number'
        ? isPlaceholder(value, verdict, level, value === 0 || value === -1 ? restsAtZero(series.name, series.unit) : null)
        : typeof value === 'string' && sink.known?.(series.name)?.kind === 'number';
    if (isGap) sink.setAside('bad-quality', about);
    else sink.doubt?.('unclear-quality', about);
    return !isGap;
  }
}

/** Whether the space between two ranges is wider than both together, and more than noise. */
export function areApart(one: Level, other: Level): boolean {
  const space = Math.max(one.least - other.greatest, other.least - one.greatest);
  const size = Math.max(Math.abs(one.least), Math.abs(other.least));
  return space > one.greatest - one.least + (other.greatest - other.least) && space > NOISE * size;
}
