/**
 * The constants of the legacy dataset format, version 1 (docs/spec/version-1.md, "Data and commitment"). A dataset's rows are split into
 * *segments*, and its *committed* columns are hashed into one root. A *requirement* holds a buyer's conditions.
 */
import { TREE_ARITY } from '../../dataset/constants.ts';

/** Rows per segment. The last segment may have fewer. */
export const SEGMENT_ROWS = 1008;
/** The depth of a column's Merkle tree, which has one leaf per segment. */
export const SEGMENT_TREE_DEPTH = 4;
/** Maximum segments in a column, which is the number of leaves in the column's tree. */
export const SEGMENTS_MAX = TREE_ARITY ** SEGMENT_TREE_DEPTH;
/** Maximum rows in a dataset. */
export const ROWS_MAX = SEGMENTS_MAX * SEGMENT_ROWS;
/** Maximum committed columns in a dataset. */
export const COLUMNS_MAX = 16;
/** Maximum keywords of a dataset. */
export const TAGS_MAX = 16;
/** Maximum columns in a requirement. */
export const SLOTS_MAX = 4;
/** Maximum keywords of a requirement. */
export const KEYWORDS_MAX = 4;
/** The time between two rows is below 2^TIME_DELTA_BITS milliseconds. */
export const TIME_DELTA_BITS = 40;
/** Maximum bits packed into one field element. */
export const PACK_BITS = 224;
/** Maximum decimal places of a number column. */
export const SCALE_MAX = 18;

/** Domain tag: the first Poseidon input of a segment leaf. */
export const TAG_SEGMENT = 1n;
/** Domain tag of a dataset root. */
export const TAG_DATASET = 2n;
/** Domain tag of a requirement. */
export const TAG_REQUIREMENT = 3n;

/** Stored value of an empty cell. */
export const STORED_MISSING = 1n;
/** Smallest stored value of a non-empty cell. */
export const STORED_MIN = 2n;
