/**
 * Computes the *root* of a legacy (version 1) dataset, the hash with which its owner commits to the data on the chain
 * (docs/spec/version-1.md, "Data and commitment"). The root covers the dataset's cells, keywords, original file, owner and id.
 * The rows are split into segments of SEGMENT_ROWS rows, and only one segment is in memory at a time.
 * Invariant: the same data always gives the same root, regardless of how the data is read.
 */

import { assert } from '../../base/assert.ts';
import { fromBigEndian, fromHex, type Hex } from '../../base/bytes.ts';
import { Encoder } from '../../base/codec.ts';
import { type FieldHash, prf } from '../../dataset/field.ts';
import { hashChildren, treeLevels, treeRoot } from '../../dataset/poseidon-tree.ts';
import { type ColumnReader, segmentPacks } from './canonical-column.ts';
import { COLUMNS_MAX, ROWS_MAX, SEGMENT_ROWS, SEGMENT_TREE_DEPTH, TAG_DATASET, TAG_SEGMENT } from './constants.ts';
import { type ColumnWidth, columnHash, committedColumns, keywordTags, type Schema } from './schema.ts';

/** Everything that is hashed into a dataset's root, except the cells. */
export interface DatasetFacts {
  readonly schema: Schema;
  /** Between 1 and ROWS_MAX. */
  readonly totalRows: number;
  readonly keywords: readonly string[];
  /** SHA-256 of the original file, 32 bytes. */
  readonly fileHash: Hex;
  /** The owner's pseudonym, 20 bytes. */
  readonly owner: Hex;
  /** 32 bytes. The first byte is zero. */
  readonly datasetId: Hex;
}

/** The commitment to one column. */
export interface ColumnCommitment {
  readonly colHash: bigint;
  readonly width: ColumnWidth;
  readonly root: bigint;
  /**
   * For each segment of rows, the Merkle root of the segment's packed values.
   * These roots have no salt, so they must stay as secret as the values.
   */
  readonly trees: readonly bigint[];
  /** The levels of the column's Merkle tree, without padding. The first level has one leaf per segment, and the last level is `[root]`. */
  readonly levels: readonly (readonly bigint[])[];
}

/**
 * A dataset's root and its intermediate hashes.
 * To prove a statement about one segment, the prover also needs the segment's values and the dataset's seed.
 * The seed generates a salt for each leaf of a column's Merkle tree.
 */
export interface Commitment {
  readonly datasetRoot: bigint;
  readonly columnsRoot: bigint;
  readonly tagsRoot: bigint;
  /** The committed columns, in file order. */
  readonly columns: readonly ColumnCommitment[];
  /** The keyword hashes in strictly ascending order, without padding. */
  readonly tags: readonly bigint[];
  readonly fileHashHigh: bigint;
  readonly fileHashLow: bigint;
  readonly owner: bigint;
  readonly datasetId: bigint;
  readonly segmentCount: number;
  readonly totalRows: number;
}

/** Reported after each segment. */
export interface CommitProgress {
  readonly segmentsDone: number;
  readonly segmentCount: number;
}

export function segmentCountOf(totalRows: number): number {
  return Math.ceil(totalRows / SEGMENT_ROWS);
}

/** Returns the number of rows in a segment. Only the last segment can have fewer than SEGMENT_ROWS. */
export function segmentRows(totalRows: number, segmentIndex: number): number {
  return Math.min(SEGMENT_ROWS, totalRows - segmentIndex * SEGMENT_ROWS);
}

/** Derives the salt of a leaf. Every leaf has a different salt. */
export function leafSalt(seed: Uint8Array, position: number, segmentIndex: number): bigint {
  return prf(seed, 'vouchsafe:salt:1', new Encoder().uint(position, 2).uint(segmentIndex, 4).finish());
}

/**
 * Computes the commitment to a dataset. Rethrows errors from `columns`. If cancelled, throws `signal.reason`.
 * @param columns supplies the stored values, which must be valid
 * @param seed 32 random bytes that generate the salts. Only the owner and the buyers know the seed.
 */
export async function commitDataset(
  facts: DatasetFacts,
  seed: Uint8Array,
  columns: ColumnReader,
  hash: FieldHash,
  options: { readonly signal?: AbortSignal | undefined; readonly onProgress?: ((progress: CommitProgress) => void) | undefined } = {},
): Promise<Commitment> {
  const promised = committedColumns(facts.schema);
  assert(facts.totalRows >= 1 && facts.totalRows <= ROWS_MAX, 'a dataset must have 1 to ROWS_MAX rows');
  assert(promised.length >= 1 && promised.length <= COLUMNS_MAX, 'a dataset must have 1 to COLUMNS_MAX committed columns');
  assert(seed.length === 32, 'the seed must have 32 bytes');
  const segmentCount = segmentCountOf(facts.totalRows);
  const drafts = promised.map((column) => ({
    width: column.width,
    colHash: columnHash(column),
    trees: [] as bigint[],
    leaves: [] as bigint[],
  }));
  for (let segmentIndex = 0; segmentIndex < segmentCount; segmentIndex++) {
    options.signal?.throwIfAborted();
    const rows = segmentRows(facts.totalRows, segmentIndex);
    for (const [position, draft] of drafts.entries()) {
      const tree = treeRoot(hash, segmentPacks(draft.width, await columns.read(position, segmentIndex * SEGMENT_ROWS, rows)));
      draft.trees.push(tree);
      draft.leaves.push(segmentLeaf(hash, draft.colHash, segmentIndex, rows, tree, leafSalt(seed, position, segmentIndex)));
    }
    options.onProgress?.({ segmentsDone: segmentIndex + 1, segmentCount });
  }
  const committed = drafts.map(({ width, colHash, trees, leaves }): ColumnCommitment => {
    const levels = treeLevels(hash, leaves, SEGMENT_TREE_DEPTH);
    return { colHash, width, root: levels.at(-1)?.[0] as bigint, trees, levels };
  });
  return completeCommitment(facts, segmentCount, committed, hash);
}

function completeCommitment(facts: DatasetFacts, segmentCount: number, columns: readonly ColumnCommitment[], hash: FieldHash): Commitment {
  const fileHash = bytesOf(facts.fileHash, 32);
  const datasetIdBytes = bytesOf(facts.datasetId, 32);
  assert(datasetIdBytes[0] === 0, 'the first byte of a datasetId must be zero');
  const columnsRoot = hashChildren(
    hash,
    columns.map((column) => column.root),
  );
  const tags = keywordTags(facts.keywords).map((tag) => tag.hash);
  const tagsRoot = hashChildren(hash, tags);
  const fileHashHigh = fromBigEndian(fileHash.subarray(0, 16));
  const fileHashLow = fromBigEndian(fileHash.subarray(16));
  const owner = fromBigEndian(bytesOf(facts.owner, 20));
  const datasetId = fromBigEndian(datasetIdBytes);
  const datasetRoot = hash.hash([
    TAG_DATASET,
    columnsRoot,
    tagsRoot,
    fileHashHigh,
    fileHashLow,
    BigInt(segmentCount),
    BigInt(facts.totalRows),
    owner,
    datasetId,
  ]);
  return {
    datasetRoot,
    columnsRoot,
    tagsRoot,
    columns,
    tags,
    fileHashHigh,
    fileHashLow,
    owner,
    datasetId,
    segmentCount,
    totalRows: facts.totalRows,
  };
}

function segmentLeaf(hash: FieldHash, colHash: bigint, segmentIndex: number, rows: number, tree: bigint, salt: bigint): bigint {
  return hash.hash([TAG_SEGMENT, colHash, BigInt(segmentIndex), BigInt(rows), tree, salt]);
}

function bytesOf(hex: Hex, length: number): Uint8Array {
  const bytes = fromHex(hex);
  assert(bytes.length === length, `the value must have ${length} bytes`);
  return bytes;
}
