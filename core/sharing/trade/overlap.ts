/**
 * Decides whether two datasets of one owner overlap: whether they share a source, a column other than the time, and a moment.
 * The market knows only dataset ids, so the owner's program applies the rule for exclusive sales to datasets that overlap.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../enrolment.ts';

/** Says which readings a dataset holds. */
export const footprintShape = z.strictObject({
  /** The imported or restored dataset from which the readings come. Its parts and copies have the same root. */
  root: hexOfLength(32),
  /** The SHA-256 of the imported files. The list is empty if they are unknown, as after a restore from the recovery phrase. */
  files: z.array(hexOfLength(32)).readonly(),
  /** Identifies how the files or the source were read. Titles and times can be compared only if it is equal. Null if it is unknown. */
  reading: z.string().nullable(),
  /** Whether the buyer gets the file, and with it all columns. */
  hasOriginal: z.boolean(),
  /** The title that each column has in the root. Null for the time column. */
  columns: z.array(z.string().nullable()).readonly(),
  /** The first and last moment of the readings. Null stands for all moments. */
  period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable(),
});
export type Footprint = z.infer<typeof footprintShape>;

export type Overlap = 'yes' | 'no' | 'unknown';

/** `linkedTo` lists the other files that are known to have rows in common with a file. */
export function overlapOf(left: Footprint, right: Footprint, linkedTo: (file: Hex) => readonly Hex[]): Overlap {
  const hasOriginal = left.hasOriginal || right.hasOriginal;
  if (left.root !== right.root) {
    if (left.files.length === 0 || right.files.length === 0) return 'unknown';
    const theirs = new Set(right.files);
    if (!left.files.some((file) => [file, ...linkedTo(file)].some((each) => theirs.has(each)))) return 'no';
    if (left.reading === null || left.reading !== right.reading) return hasOriginal ? 'yes' : 'unknown';
  }
  const one = left.period;
  const other = right.period;
  if (one !== null && other !== null && (one.lastMs < other.firstMs || other.lastMs < one.firstMs)) return 'no';
  return hasOriginal || left.columns.some((title) => title !== null && right.columns.includes(title)) ? 'yes' : 'no';
}
