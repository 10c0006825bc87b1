/**
 * Computes a table's *commitment*: a root hash that binds the owner to the data without revealing it, and to which the zero-knowledge
 * proofs refer (docs/spec/proofs.md, "The commitment"). It covers the cells, the description and the facts of every column. *Facts* are
 * values such as a column's minimum, which a buyer's conditions can test (facts.ts). The cells are hashed in *segments*, each of which one
 * proof checks. Only one column is in memory at a time.
 */
import { assert } from '../../base/assert.ts';
import { Encoder } from '../../base/codec.ts';
import { FIELD_ORDER } from '../constants.ts';
import { FIELD_WORDS, type FieldHash, fieldHash, prf, toField } from '../field.ts';
import { fillChildren, treeLevels } from '../poseidon-tree.ts';
import { type Cells, numberCells, timeCells } from './cells.ts';
import { COLUMN_LEVELS, KINDS, PACK_CELLS, SEGMENT_CELLS, TAG_LEAF, TAG_ROOT, TAG_STATE, TAG_SUMMARY } from './constants.ts';
import { type Conversion, conversionOf } from './conversion.ts';
import { numberFacts, textFacts, timeFacts } from './facts.ts';
import { checkpoint, type Interruptible } from './interruptible.ts';
import { type Column, checkColumns, requireTable, type Table } from './table.ts';

/** Hashing this many segments takes about 0.1 s on two cores. Progress and cancellation come between such steps. */
const SEGMENTS_AT_ONCE = 128;

/**
 * The description of a column, which becomes public when the owner offers the column for sale. `quantity`, `numerator`, `denominator` and
 * `shift` describe its conversion to SI units. `heading` is a hash of its title, unit and precision.
 */
export interface Description extends Conversion {
  readonly kind: bigint;
  readonly heading: bigint;
}

/**
 * The totals of a number or time column. `cells` is a hash of all its cells, and `values` and `empty` count the filled and the empty ones.
 * The `readings` circuit proves that these totals are correct for the column's cells.
 */
export interface Summary {
  readonly cells: bigint;
  readonly values: bigint;
  readonly empty: bigint;
  readonly least: bigint;
  readonly spread: bigint;
  readonly sum: bigint;
  readonly salt: bigint;
}

/** Proofs about a column need this data in addition to the cells. Keep this data as secret as the readings. */
export interface ColumnCommitment {
  readonly description: Description;
  readonly facts: readonly bigint[];
  /** Null for a text column. */
  readonly summary: Summary | null;
  /** The hash of the summary. For a text column, the hash of the texts. */
  readonly content: bigint;
  readonly salt: bigint;
  readonly leaf: bigint;
  /** The root hash of each segment. A segment is a run of cells that one proof checks. The list is empty for a text column. */
  readonly segments: readonly bigint[];
}

/** Proofs about a table need this data in addition to the cells. */
export interface Commitment {
  readonly root: bigint;
  readonly columnsRoot: bigint;
  readonly original: bigint;
  readonly datasetId: bigint;
  readonly rows: number;
  readonly columns: readonly ColumnCommitment[];
}

/** The values that go into the root hash in addition to the table. */
export interface CommittedFacts {
  /** 32 random bytes from which the salts are derived. The owner and the buyers know these bytes. */
  readonly seed: Uint8Array;
  /** SHA-256 of the original file, or null if the dataset does not include that file. */
  readonly original: Uint8Array | null;
  readonly datasetId: bigint;
}

/** Progress and cancellation for {@link commitTable}. */
export interface CommitWatch extends Interruptible {
  /** Reports how many cells have been hashed so far, in all columns together. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

/** Computes the commitment of a table. If cancelled, throws `signal.reason`. @throws MalformedTable */
export async function commitTable(table: Table, facts: CommittedFacts, hash: FieldHash, watch: CommitWatch = {}): Promise<Commitment> {
  checkColumns(table.columns);
  const columns: ColumnCommitment[] = [];
  for (const position of table.columns.keys()) {
    watch.onProgress?.(position * table.rows, table.columns.length * table.rows);
    const columnWatch = {
      ...watch,
      onProgress: (done: number) => watch.onProgress?.(position * table.rows + done, table.columns.length * table.rows),
    };
    columns.push(await commitColumn(table, position, facts.seed, hash, columnWatch));
  }
  const original = facts.original === null ? 0n : fieldHash('vouchsafe:original:2', facts.original);
  return { ...rootOver(columns, original, facts.datasetId, hash), original, datasetId: facts.datasetId, rows: table.rows, columns };
}

/** Computes two hashes: the root of the Merkle tree whose leaves are the columns, and from it the root hash of the whole dataset. */
export function rootOver(
  columns: readonly Pick<ColumnCommitment, 'leaf'>[],
  original: bigint,
  datasetId: bigint,
  hash: FieldHash,
): { readonly root: bigint; readonly columnsRoot: bigint } {
  const columnsRoot = columnLevels(columns, hash).at(-1)?.[0] as bigint;
  return { columnsRoot, root: hash.hash([TAG_ROOT, columnsRoot, original, datasetId]) };
}

/** Returns the levels of the Merkle tree whose leaves are the columns. The level of the leaves comes first. */
export function columnLevels(columns: readonly Pick<ColumnCommitment, 'leaf'>[], hash: FieldHash): readonly (readonly bigint[])[] {
  return treeLevels(
    hash,
    columns.map(({ leaf }) => leaf),
    COLUMN_LEVELS,
  );
}

async function commitColumn(
  table: Table,
  position: number,
  seed: Uint8Array,
  hash: FieldHash,
  watch: CommitWatch,
): Promise<ColumnCommitment> {
  const column = table.columns[position] as Column;
  const encodedPosition = new Encoder().uint(position, 2).finish();
  const described = describe(column);
  const salt = prf(seed, 'vouchsafe:leaf:2', encodedPosition);
  const withLeafHash = (facts: readonly bigint[], content: bigint) => {
    const opened = { description: described, facts, content, salt };
    return { ...opened, leaf: leafHash(opened, hash) };
  };
  if (column.kind === 'text') {
    const { facts, content } = await textFacts(withProgress(table.texts(position), table.rows, watch), table.rows, watch);
    return { ...withLeafHash(facts, content), summary: null, segments: [] };
  }
  const read = () => table.integers(position);
  const cells = await (column.kind === 'number' ? numberCells(read, table.rows) : timeCells(read, table.rows));
  const facts = await (column.kind === 'number'
    ? numberFacts(cells, table.rows, watch)
    : timeFacts(cells, table.rows, column.decimals, watch));
  const segments: bigint[] = [];
  let cellsHash = 0n;
  while (segments.length < segmentCount(cells.cells.length)) {
    await checkpoint(watch);
    const first = segments.length * SEGMENT_CELLS;
    watch.onProgress?.(first, cells.cells.length);
    const roots = await segmentRoots(cells.cells.subarray(first, first + SEGMENTS_AT_ONCE * SEGMENT_CELLS), hash);
    cellsHash = roots.reduce((chain, root) => hash.hash([chain, root]), cellsHash);
    segments.push(...roots);
  }
  const summary = {
    cells: cellsHash,
    values: BigInt(cells.values),
    empty: BigInt(cells.cells.length - cells.values),
    least: cells.least,
    spread: BigInt(cells.spread),
    sum: cells.sum,
    salt: prf(seed, 'vouchsafe:summary:2', encodedPosition),
  };
  return { ...withLeafHash(facts, summaryHash(summary, hash)), summary, segments };
}

async function* withProgress(
  blocks: AsyncIterable<readonly string[]>,
  rows: number,
  watch: CommitWatch,
): AsyncGenerator<readonly string[]> {
  let done = 0;
  for await (const block of blocks) {
    if (done > 0) watch.onProgress?.(done, rows);
    yield block;
    done += block.length;
  }
}

/** Returns a column's description, which becomes public when the owner offers the column. @throws MalformedTable */
export function describe(column: Column): Description {
  const conversion = conversionOf(column);
  requireTable(
    conversion.numerator < FIELD_ORDER && conversion.denominator < FIELD_ORDER,
    'the numerator and denominator of a unit conversion must be below the field order',
  );
  const heading = new Encoder()
    .text(column.title)
    .text(column.unit)
    .uint(column.decimals & 0xff, 1)
    .uint(column.rounded ? 1 : 0, 1)
    .finish();
  return { kind: BigInt(KINDS.indexOf(column.kind) + 1), ...conversion, heading: fieldHash('vouchsafe:heading:2', heading) };
}

export function descriptionHash({ kind, quantity, numerator, denominator, shift, heading }: Description, hash: FieldHash): bigint {
  return hash.hash([kind, quantity, numerator, denominator, shift, heading].map(toField));
}

export function leafHash(
  { description, facts, content, salt }: Pick<ColumnCommitment, 'description' | 'facts' | 'content' | 'salt'>,
  hash: FieldHash,
): bigint {
  return hash.hash([TAG_LEAF, descriptionHash(description, hash), hash.hash(facts.map(toField)), content, salt].map(toField));
}

export function summaryHash({ cells, values, empty, least, spread, sum, salt }: Summary, hash: FieldHash): bigint {
  return hash.hash([TAG_SUMMARY, cells, values, empty, least, spread, sum, salt].map(toField));
}

/** Returns the number of segments in a column, which is at least one. Each segment needs its own proof. */
export function segmentCount(cells: number): number {
  return Math.max(1, Math.ceil(cells / SEGMENT_CELLS));
}

/** Returns the cells of one segment, padded with zeros. */
export function segmentCells(cells: Uint32Array, segment: number): Uint32Array {
  const part = new Uint32Array(SEGMENT_CELLS);
  part.set(cells.subarray(segment * SEGMENT_CELLS, (segment + 1) * SEGMENT_CELLS));
  return part;
}

function segmentRoots(cells: Uint32Array, hash: FieldHash): Promise<bigint[]> {
  const packs = SEGMENT_CELLS / PACK_CELLS;
  const words = new Uint32Array(segmentCount(cells.length) * packs * FIELD_WORDS);
  for (let first = 0, word = 0; first < cells.length; first += PACK_CELLS, word += FIELD_WORDS)
    for (let index = 0; index < PACK_CELLS && first + index < cells.length; index++) words[word + index] = cells[first + index] as number;
  return hash.treeRoots(words, packs);
}

/** The running totals of all segments before a given segment. */
export interface Totals {
  readonly hash: bigint;
  readonly values: bigint;
  readonly empty: bigint;
  readonly sum: bigint;
}

/** Returns one entry per segment, with the totals of all earlier segments. A last entry has the totals of the whole column. */
export function runningTotals(cells: Cells['cells'], segments: readonly bigint[], hash: FieldHash): readonly Totals[] {
  const totals: Totals[] = [{ hash: 0n, values: 0n, empty: 0n, sum: 0n }];
  for (const [index, segment] of segments.entries()) {
    const before = totals[index] as Totals;
    let values = 0;
    let empty = 0;
    let sum = 0;
    for (const cell of segmentCells(cells, index)) {
      if (cell === 1) empty++;
      if (cell <= 1) continue;
      values++;
      sum += cell - 2;
    }
    totals.push({
      hash: hash.hash([before.hash, segment]),
      values: before.values + BigInt(values),
      empty: before.empty + BigInt(empty),
      sum: before.sum + BigInt(sum),
    });
  }
  return totals;
}

/** Returns the hash of the running totals. The market contract stores this hash between the proofs of two consecutive segments. */
export function stateHash(summary: bigint, salt: bigint, { hash: segmentsHash, values, empty, sum }: Totals, hash: FieldHash): bigint {
  return hash.hash([TAG_STATE, summary, salt, segmentsHash, values, empty, sum]);
}

export function merklePath(levels: readonly (readonly bigint[])[], position: number): readonly (readonly bigint[])[] {
  assert(position < (levels[0]?.length ?? 0), 'the column must exist');
  return levels.slice(0, -1).map((level, step) => {
    const first = Math.floor(position / 16 ** (step + 1)) * 16;
    return fillChildren(level.slice(first, first + 16));
  });
}
