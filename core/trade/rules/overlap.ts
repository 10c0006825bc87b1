/**
 * Decides whether two datasets of one owner have readings in common: the same origin, a common column other than the time, and overlapping
 * time ranges. This matters for exclusive sales.
 * The market knows only dataset ids, so the owner's program must prevent the same readings from being sold again under another id.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';

/** A footprint describes which readings a dataset holds, without their values. */
export const footprintShape = z.strictObject({
  /** The imported or restored dataset from which the readings come. Its parts, copies and continuations have the same root. */
  root: hexOfLength(32),
  /**
   * The SHA-256 of the imported files, including those of all earlier versions.
   * The list is empty if they are unknown, as after a restore from the recovery phrase.
   */
  files: z.array(hexOfLength(32)).readonly(),
  /**
   * Identifies the import settings with which the files or the source were read, or null if they are unknown.
   * Two footprints' titles and times can be compared only if this field is equal.
   */
  reading: z.string().nullable(),
  /** Whether the buyer gets the file, and with it all columns. */
  hasOriginal: z.boolean(),
  /** The title that each column has in the root. Null for the time column. */
  columns: z.array(z.string().nullable()).readonly(),
  /** The times of the first and the last reading. Null overlaps every time range. */
  period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable(),
});
export type Footprint = z.infer<typeof footprintShape>;

const CORRECTION_MARK = 'correction ';

/**
 * Returns the field `reading` for a version of a dataset that corrects the earlier ones. A correction can rename columns and shift times,
 * so it overlaps every dataset that has one of its files. We use that field because parts and copies inherit it.
 */
export const correctionReading = (datasetId: Hex): string => CORRECTION_MARK + datasetId;

export type Overlap = 'yes' | 'no' | 'unknown';

/**
 * Returns whether two footprints have readings in common.
 * `linkedTo` lists the other files that are known to have rows in common with a file.
 */
export function overlapOf(left: Footprint, right: Footprint, linkedTo: (file: Hex) => readonly Hex[]): Overlap {
  const hasOriginal = left.hasOriginal || right.hasOriginal;
  const isCorrected = left.reading !== right.reading && [left, right].some(({ reading }) => reading?.startsWith(CORRECTION_MARK));
  // A correction keeps its root if its files are unknown.
  if (left.root === right.root) return isCorrected || haveCommonReadings(left, right) ? 'yes' : 'no';
  if (left.files.length === 0 || right.files.length === 0) return 'unknown';
  const theirs = new Set(right.files);
  const hasCommonRows = left.files.some((file) => linkedTo(file).some((each) => theirs.has(each)));
  if (!hasCommonRows && !left.files.some((file) => theirs.has(file))) return 'no';
  if (left.reading !== null && left.reading === right.reading) return haveCommonReadings(left, right) ? 'yes' : 'no';
  // Other settings can give other titles and times, so only rows that were found in both tables show that these can be compared.
  return hasOriginal || isCorrected || (hasCommonRows && haveCommonReadings(left, right)) ? 'yes' : 'unknown';
}

function haveCommonReadings(left: Footprint, right: Footprint): boolean {
  const one = left.period;
  const other = right.period;
  if (one !== null && other !== null && (one.lastMs < other.firstMs || other.lastMs < one.firstMs)) return false;
  return left.hasOriginal || right.hasOriginal || left.columns.some((title) => title !== null && right.columns.includes(title));
}
