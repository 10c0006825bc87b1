/**
 * A machine's message may carry a quality mark that does not clearly say whether the measurement failed.
 * The value may then be real, or only a placeholder such as 0.
 * This module remembers the recent range of each series, called its *level*, and uses it to tell the two apart (docs/spec/messages.md).
 */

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

  /** Adds a reading without a doubtful mark to its series' range. Returns whether the reading is far outside the recent range. */
  trust({ origin }: SeriesName, value: ReadingValue): boolean {
    if (typeof value !== 'number') return false;
    const recent = this.#recent.get(origin);
    if (recent === undefined) {
      // Copy the key, because the string may be a slice that would keep the whole message in memory.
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

  /**
   * Returns whether to store a reading that has a doubtful mark. A placeholder is reported as bad and not stored.
   * Any other value is stored with a warning.
   */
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
