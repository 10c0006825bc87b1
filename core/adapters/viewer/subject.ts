/** What the viewer reads: series whose readings lie in chunks, such as the periods of a feed (docs/spec/viewer.md). */
import { firstWhere } from '../../dataset/table/intervals.ts';
import type { ViewerOutline, ViewerSeries } from '../../operations/viewer.ts';
import type { KeyedFolder } from '../datasets/keyed-folder.ts';
import type { Piece } from '../export/pieces.ts';

/** Holds `from`, but not `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface Series extends ViewerSeries {
  /** The time between two readings that a feed promises. */
  readonly promisedInterval?: number | null | undefined;
  /** The time between two rows of a feed. It counts if the readings show no rate. */
  readonly rowInterval?: number | undefined;
}

export interface Readings {
  /** Ascending. */
  readonly times: Float64Array;
  readonly values: Float64Array;
  readonly held?: readonly (Range & { readonly value: number })[];
}

/** Some rows of a chunk, with the series that were asked for. */
export interface Block {
  /** Ascending. A row without a time has infinity. */
  times(): Float64Array;
  readings(): Promise<Readings[]>;
  texts(firstRow: number, endRow: number): Promise<string[][]>;
  piece(firstRow: number, endRow: number): Promise<Piece>;
}

export interface Chunk extends Range {
  /** Ascending and not negative. It stays the same when other chunks come and go. */
  readonly number: number;
  /** Changes whenever the readings change. */
  readonly stamp: string;
  /** A journal is slow to read, and its rows depend on the chosen series. */
  readonly isJournal?: boolean;
  /** The chunk will soon change or go, so no summary of it is stored. */
  readonly isTransient?: boolean;
  readonly hasUntimedRows?: boolean;
  /** Replaces the subject's folder, if the subject joins several feeds. */
  readonly summaries?: KeyedFolder | undefined;
  /** Yields whole blocks, among them all that reach into the range. */
  blocks(series: readonly Series[], range: Range): AsyncIterable<Block>;
}

export interface Subject extends Pick<ViewerOutline, 'axis' | 'zone'> {
  readonly series: readonly Series[];
  readonly chunks: readonly Chunk[];
  readonly summaries: KeyedFolder;
}

export const isUnlimited = ({ from, to }: Range): boolean => from === -Infinity && to === Infinity;
export const overlaps = (left: Range, right: Range): boolean => Math.max(left.from, right.from) < Math.min(left.to, right.to);

/** Returns the first row in the range, and the row after the last. */
export function rowsWithin(times: Float64Array, range: Range): [number, number] {
  const firstFrom = (at: number) => firstWhere(0, times.length, (row) => (times[row] as number) >= at);
  return isUnlimited(range) ? [0, times.length] : [firstFrom(range.from), firstFrom(Math.max(range.from, range.to))];
}

/** Leaves out empty cells and rows without a time. */
export function readingsOf(times: Float64Array, values: Float64Array): Readings {
  const isReading = (_: number, row: number) => Number.isFinite(values[row]) && Number.isFinite(times[row]);
  for (let row = 0; row < times.length; row++)
    if (!isReading(0, row)) return { times: times.filter(isReading), values: values.filter(isReading) };
  return { times, values };
}
