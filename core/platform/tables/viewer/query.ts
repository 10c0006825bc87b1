/**
 * Reads the data for one request of the data viewer, such as a chart or a page of rows. The data lies in chunks, which are pieces of a
 * table or of a journal (a machine's raw readings). The chunks are the leaves of a tree (tree.ts). Each tree node can have a cached
 * *summary*, a downsampled form of its readings. A query uses the coarsest summaries that are fine enough, and computes the missing ones.
 * An unreadable chunk is skipped with a warning, and a summary that lacks such a chunk is not cached.
 */
import { isAppError } from '../../../base/app-error.ts';
import { type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import { BLOCK_ROWS } from '../../../dataset/table/constants.ts';
import type { Piece } from '../export/pieces.ts';
import type { KeyedFolder } from '../keyed-folder.ts';
import { Bins, binWidth } from './bins.ts';
import { rateOf } from './rate.ts';
import { type Block, type Chunk, isUnlimited, overlaps, type Range, rowsWithin, type Series } from './subject.ts';
import { Summaries } from './summaries.ts';
import { isMixed, type TreeNode } from './tree.ts';

const SUMMARY_BINS = 1024;
/** A query may compute this many summaries even after its time limit, so that repeating the query always makes progress. */
const NEW_SUMMARIES_MIN = 2;

export interface QueryOptions {
  readonly signal?: AbortSignal;
  /** After this time, the query throws {@link Unfinished} instead of making another summary. */
  readonly patienceMs?: number;
  /** If set, the query adds no summaries to the cache in memory. */
  readonly isBackground?: boolean;
}

/** Thrown when a query reaches its time limit. The caller can repeat the query, which then uses the summaries computed so far. */
export class Unfinished extends Error {
  /** The time or row number up to which the summaries exist. */
  readonly at: number;

  constructor(at: number) {
    super('the summaries are not complete');
    this.at = at;
  }
}

const cacheKeyOf = ({ id, title, unit, promisedInterval }: Series) => JSON.stringify([id, title, unit, promisedInterval]);

/** Keeps the rows whose value in `series` lies between the bounds, which are finite and inclusive. */
export interface Filter {
  readonly series: Series;
  readonly low: number;
  readonly high: number;
}

/** The rows that a table lists. The filter's series is one of `series`. */
export interface RowChoice {
  readonly series: readonly Series[];
  readonly range: Range;
  readonly filter?: Filter | undefined;
}

interface Row {
  readonly at: number;
  readonly cells: string[];
}

export const passes = ({ low, high }: Filter, value: number): boolean => value >= low && value <= high;

const isCacheable = (node: TreeNode, range: Range) => range.from <= node.from && range.to >= node.to && !isMixed(node);
const listsUntimedRows = (node: TreeNode, range: Range) => node.hasUntimedRows === true && isUnlimited(range);

async function chosenRows(block: Block, { series, range, filter }: RowChoice): Promise<number[]> {
  const [first, end] = rowsWithin(block.times(), range);
  const rows = Array.from({ length: end - first }, (_, index) => first + index);
  if (filter === undefined) return rows;
  const numbers = await block.numbers(series.indexOf(filter.series));
  return rows.filter((row) => passes(filter, numbers[row] as number));
}

export class Query {
  readonly #summaries: Summaries;
  readonly #signal: AbortSignal | undefined;
  readonly #deadlineMs: number;
  readonly #failures: { readonly chunk: Chunk; readonly reason: LocalizedText }[] = [];
  #made = 0;

  constructor(folder: KeyedFolder, { signal, patienceMs = Infinity, isBackground = false }: QueryOptions) {
    this.#summaries = new Summaries(folder, !isBackground);
    this.#signal = signal;
    this.#deadlineMs = performance.now() + patienceMs;
  }

  get warnings(): LocalizedText[] {
    const count = new Set(this.#failures.map(({ chunk }) => chunk)).size;
    return this.#failures
      .slice(0, 1)
      .map(({ reason }) => say`Some readings are left out (unreadable sections: ${count}). ${sentenceOf(reason)}`);
  }

  /**
   * Adds the readings of `range` to the chart bins of each series in `targets`. `width` is the width of those bins.
   * If the node's summary is fine enough, it supplies the middle of the range, and only the two edges are read from finer data.
   */
  async collect(node: TreeNode, targets: ReadonlyMap<Series, Bins>, width: number, range: Range): Promise<void> {
    if (!overlaps(node, range)) return;
    const summaryWidth = binWidth(node, SUMMARY_BINS);
    const from = range.from <= node.from ? range.from : Math.ceil(range.from / summaryWidth) * summaryWidth;
    const to = range.to >= node.to ? range.to : Math.floor(range.to / summaryWidth) * summaryWidth;
    const isPartialChunk = !('children' in node) && (from > range.from || to < range.to);
    if (summaryWidth > width || isPartialChunk || isMixed(node) || !overlaps(node, { from, to }))
      return this.#collectBelow(node, targets, width, range);
    for (const [series, summary] of await this.#summarise(node, [...targets.keys()]))
      targets.get(series)?.addSummary(summary, { from, to });
    await this.#collectBelow(node, targets, width, { from: range.from, to: from });
    await this.#collectBelow(node, targets, width, { from: to, to: range.to });
  }

  async countRows(node: TreeNode, choice: RowChoice): Promise<number> {
    const { series, range, filter } = choice;
    if (!overlaps(node, range)) return 0;
    const isCached = isCacheable(node, range);
    const bounds = filter ? [cacheKeyOf(filter.series), filter.low, filter.high] : [];
    const topic = JSON.stringify(['rows', node.isJournal ? series.map(({ id }) => id) : listsUntimedRows(node, range), ...bounds]);
    const cached = isCached ? this.#summaries.get(node, topic)?.[0] : undefined;
    if (cached !== undefined) return cached;
    const failures = this.#failures.length;
    let count = 0;
    if ('children' in node && !(filter && (await this.#cachesValues(node, filter.series, range))))
      for (const child of node.children) count += await this.countRows(child, choice);
    else if (filter)
      for await (const values of this.values(node, filter.series, range)) count += values.filter((value) => passes(filter, value)).length;
    else if ('blocks' in node)
      for await (const [first, end] of this.#read(node, series, range, (block) => rowsWithin(block.times(), range))) count += end - first;
    if (!isCached || failures < this.#failures.length) return count;
    // Users try many bounds, so the counts of a filter stay in memory.
    await (filter
      ? this.#summaries.set(node, topic, Float64Array.of(count), false)
      : this.#keep(node, topic, Float64Array.of(count), count));
    return count;
  }

  /** Returns a page of rows, each with its position on the axis. */
  async rows(node: TreeNode, choice: RowChoice, offset: number, count: number): Promise<Row[]> {
    const rows: Row[] = [];
    let skipped = offset;
    /** Takes what the page needs of the next `length` rows. */
    const take = async (length: number, read: (first: number, rowCount: number) => Promise<Row[]>) => {
      if (skipped < length) rows.push(...(await read(skipped, Math.min(length - skipped, count - rows.length))));
      skipped = Math.max(0, skipped - length);
      return rows.length === count;
    };
    if ('children' in node) {
      for (const child of node.children)
        if (await take(await this.countRows(child, choice), (first, rowCount) => this.rows(child, choice, first, rowCount))) break;
      return rows;
    }
    const takeBlock = async (block: Block) => {
      const chosen = await chosenRows(block, choice);
      const times = block.times();
      return take(chosen.length, async (first, rowCount) => {
        const page = chosen.slice(first, first + rowCount);
        return (await block.texts(page)).map((cells, index) => ({ at: times[page[index] as number] as number, cells }));
      });
    };
    for await (const isFull of this.#read(node, choice.series, choice.range, takeBlock)) if (isFull) break;
    return rows;
  }

  /** Returns the offset of the first row of `choice` that also passes `sought`, or null if there is none. */
  async offsetOf(node: TreeNode, choice: RowChoice, sought: Filter): Promise<number | null> {
    let before = 0;
    if ('children' in node) {
      for (const child of node.children) {
        const offset = (await this.countRows(child, { ...choice, filter: sought })) > 0 ? await this.offsetOf(child, choice, sought) : null;
        if (offset !== null) return before + offset;
        before += await this.countRows(child, choice);
      }
      return null;
    }
    const both = (block: Block) => Promise.all([chosenRows(block, choice), chosenRows(block, { ...choice, filter: sought })]);
    for await (const [chosen, [found]] of this.#read(node, choice.series, choice.range, both)) {
      if (found !== undefined) return before + chosen.indexOf(found);
      before += chosen.length;
    }
    return null;
  }

  /** Yields the values that a series has in the rows of the range, without the empty cells. */
  async *values(node: TreeNode, series: Series, range: Range): AsyncGenerator<Float64Array> {
    if (!overlaps(node, range)) return;
    if (!(await this.#cachesValues(node, series, range))) return yield* this.#valuesBelow(node, series, range);
    const topic = JSON.stringify(['values', cacheKeyOf(series), listsUntimedRows(node, range)]);
    let values = this.#summaries.get(node, topic);
    if (values === undefined) {
      const failures = this.#failures.length;
      const parts: number[][] = [];
      for await (const part of this.#valuesBelow(node, series, range)) parts.push([...part]);
      values = Float64Array.from(parts.flat());
      if (failures === this.#failures.length) await this.#keep(node, topic, values, values.length);
    }
    yield values;
  }

  async *pieces(chunks: readonly Chunk[], choice: RowChoice): AsyncGenerator<Piece> {
    const cut = async (block: Block): Promise<Piece[]> => {
      const rows = await chosenRows(block, choice);
      const [first] = rows;
      if (first === undefined) return [];
      const piece = await block.piece(first, (rows.at(-1) as number) + 1);
      if (piece.block[0]?.length === rows.length) return [piece];
      const kept = new Set(rows);
      return [{ ...piece, block: piece.block.map((cells) => cells.filter((_: unknown, row: number) => kept.has(first + row))) }];
    };
    for (const chunk of chunks) for await (const pieces of this.#read(chunk, choice.series, choice.range, cut)) yield* pieces;
  }

  /** Journals and many small tables are slow to read, so their values are cached. A group's cache is no larger than a table's block. */
  async #cachesValues(node: TreeNode, series: Series, range: Range): Promise<boolean> {
    if (!isCacheable(node, range)) return false;
    return 'children' in node ? (await this.countRows(node, { series: [series], range })) <= BLOCK_ROWS : node.isJournal === true;
  }

  async *#valuesBelow(node: TreeNode, series: Series, range: Range): AsyncGenerator<Float64Array> {
    const cut = async (block: Block) => (await block.numbers(0)).subarray(...rowsWithin(block.times(), range)).filter(Number.isFinite);
    if ('children' in node) for (const child of node.children) yield* this.values(child, series, range);
    else yield* this.#read(node, [series], range, cut);
  }

  async #collectBelow(node: TreeNode, targets: ReadonlyMap<Series, Bins>, width: number, range: Range): Promise<void> {
    if ('children' in node) {
      for (const child of node.children) await this.collect(child, targets, width, range);
      return;
    }
    const series = [...targets.keys()];
    const within = { from: Math.max(range.from, node.from), to: Math.min(range.to, node.to) };
    for await (const all of this.#read(node, series, range, (block) => block.readings()))
      for (const [index, readings] of all.entries()) {
        const one = series[index] as Series;
        targets.get(one)?.addReadings(readings, rateOf(readings, one, node), within);
      }
  }

  async #summarise(node: TreeNode, series: readonly Series[]): Promise<Map<Series, Float64Array>> {
    const width = binWidth(node, SUMMARY_BINS);
    const summaries = new Map<Series, Float64Array>();
    const missing = new Map<Series, Bins>();
    for (const one of series) {
      const cached = this.#summaries.get(node, cacheKeyOf(one));
      if (cached === undefined) missing.set(one, new Bins(width));
      else summaries.set(one, cached);
    }
    if (missing.size === 0) return summaries;
    if (this.#made >= NEW_SUMMARIES_MIN && performance.now() > this.#deadlineMs) throw new Unfinished(node.from);
    const failures = this.#failures.length;
    for (const part of 'children' in node ? node.children : [node]) {
      // If the summary of this node will be stored, read its table chunks directly.
      // Those chunks are then read only once, so a separate summary for each would save nothing.
      const isDirect = part === node || !('children' in part || part.isJournal || node.isTransient);
      await (isDirect ? this.#collectBelow(part, missing, width, node) : this.collect(part, missing, width, node));
    }
    const isComplete = failures === this.#failures.length;
    for (const [one, bins] of missing) {
      const summary = bins.summary();
      summaries.set(one, summary);
      if (isComplete) await this.#keep(node, cacheKeyOf(one), summary, bins.count);
    }
    // A summary of data that is still changing does not count as progress, because it may be outdated at the next call.
    if (isComplete && !node.isTransient) this.#made++;
    return summaries;
  }

  /** Caches a summary. The summary of a small table is not written to disk, because the table itself can be read about as fast. */
  #keep(node: TreeNode, topic: string, summary: Float64Array, rows: number): Promise<void> {
    return this.#summaries.set(node, topic, summary, 'children' in node || node.isJournal === true || rows > BLOCK_ROWS);
  }

  async *#read<Result>(chunk: Chunk, series: readonly Series[], range: Range, use: (block: Block) => Result | Promise<Result>) {
    if (!overlaps(chunk, range)) return;
    this.#signal?.throwIfAborted();
    try {
      for await (const block of chunk.blocks(series, range)) yield await use(block);
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#failures.push({ chunk, reason: error.sentences.what });
    }
  }
}
