/**
 * The interfaces through which the data viewer reads data (docs/spec/datasets.md). A *subject* is anything that it can show: a dataset, a
 * feed, or a source's journal of raw readings. A subject has series, whose readings lie in *chunks*, such as the periods of a feed. A chunk
 * is read in *blocks* of rows. *Summaries* are cached, downsampled readings for charts.
 */
import { firstWhere } from '../../../base/first-where.ts';
import type { ViewerOutline, ViewerSeries } from '../../operations/viewer.ts';
import type { Piece } from '../export/pieces.ts';
import type { KeyedFolder } from '../keyed-folder.ts';

/** A range of times or row numbers. It includes `from`, and excludes `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface Series extends ViewerSeries {
  /** The time between two readings that a feed promises. */
  readonly promisedInterval?: number | null | undefined;
  /** The time between two rows of a feed. It is the fallback if the readings have no steady interval. */
  readonly rowInterval?: number | undefined;
}

export interface Readings {
  /** The readings' times, in ascending order. */
  readonly times: Float64Array;
  readonly values: Float64Array;
  readonly held?: readonly (Range & { readonly value: number })[];
}

/** Some rows of a chunk, with the series that were asked for. */
export interface Block {
  /** Returns the rows' times in ascending order. A row without a time gets Infinity. */
  times(): Float64Array;
  readings(): Promise<Readings[]>;
  /** Returns one value for each row, from the series at this index. An empty cell has no finite value. */
  numbers(index: number): Promise<Float64Array>;
  /** `rows` must ascend. */
  texts(rows: readonly number[]): Promise<string[][]>;
  piece(firstRow: number, endRow: number): Promise<Piece>;
}

export interface Chunk extends Range {
  /** Identifies the chunk. The numbers ascend and are not negative, and they stay the same when other chunks are added or deleted. */
  readonly number: number;
  /** Changes whenever the readings change. */
  readonly stamp: string;
  /** Whether the chunk comes from a journal, which is slow to read, and whose rows depend on the chosen series. */
  readonly isJournal?: boolean;
  /** Whether the chunk will soon change or be deleted. Its summaries are then not written to disk. */
  readonly isTransient?: boolean;
  readonly hasUntimedRows?: boolean;
  /** The folder for this chunk's summaries. It overrides the subject's folder if the subject joins several feeds. */
  readonly summaries?: KeyedFolder | undefined;
  /** Yields every block that overlaps the range, and possibly others. Blocks are not cut to the range. */
  blocks(series: readonly Series[], range: Range): AsyncIterable<Block>;
}

export interface Subject extends Pick<ViewerOutline, 'axis' | 'zone'> {
  readonly series: readonly Series[];
  readonly chunks: readonly Chunk[];
  readonly summaries: KeyedFolder;
  /** Whether all chunks store each series with the same decimal places. */
  readonly isUniform?: boolean;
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
