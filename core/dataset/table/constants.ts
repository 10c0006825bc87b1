/**
 * The constants that the table, its commitment and the circuits use (docs/spec/proofs.md). These constants are part of the format.
 * If the commitment or the circuits use a constant, changing that constant invalidates the existing root hashes, proofs or proving keys.
 */

/** The column kinds. In the commitment, a kind is encoded as its index in this list plus one. */
export const KINDS = ['number', 'time', 'text'] as const;

/** The maximum number of columns in a table. The Merkle tree of the columns has room for more (16^3 leaves). */
export const COLUMNS_MAX = 1024;
export const ROWS_MAX = 100_000_000;
/** Rows per block. The last block may have fewer. */
export const BLOCK_ROWS = 16_384;

/** The number of cells in a segment. One proof of the `readings` circuit checks one segment. */
export const SEGMENT_CELLS = 3024;
/** The number of 32-bit cells that are packed into one field element. */
export const PACK_CELLS = 7;
/** The maximum difference between two numbers of a column, or between neighbouring times. A cell stores (difference + 2) in 32 bits. */
export const SPREAD_MAX = 2 ** 32 - 3;
/** The depth of the Merkle tree whose leaves are the columns. */
export const COLUMN_LEVELS = 3;
export const FACTS = 16;

/** Tags for domain separation. Each kind of hash passes its own tag as Poseidon's first input. */
export const TAG_ROOT = 16n;
export const TAG_LEAF = 17n;
export const TAG_SUMMARY = 18n;
export const TAG_STATE = 19n;
export const TAG_REQUIREMENT = 20n;
