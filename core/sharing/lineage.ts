/**
 * The record of where a dataset's readings come from. It never leaves the home.
 * It is kept when the dataset is deleted, because an exclusive sale still binds the owner then.
 */
import { z } from 'zod';
import type { Hex } from '../base/bytes.ts';
import { beyondShape } from '../dataset/import/beyond-table.ts';
import { columnOutliersShape } from '../dataset/table/outliers.ts';
import { documentFamily } from './documents.ts';
import { hexOfLength } from './enrolment.ts';
import { footprintShape } from './trade/overlap.ts';

export const lineageSchema = footprintShape.extend({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  /** The imported file, also if the dataset does not hold it. Null for a part, and if the file is unknown. */
  file: z.strictObject({ name: z.string(), size: z.int(), sha256: hexOfLength(32) }).nullable(),
  /** What the file holds beyond the table. Null if that is unknown. */
  beyond: beyondShape.nullable(),
  /** The length of the intervals of each thinning since the root, in milliseconds. */
  thinned: z.array(z.int()).readonly(),
  /** Absent if the import counted no value as missing, or if that is unknown. */
  outliers: z.array(columnOutliersShape).exactOptional(),
  /** Null unless the dataset is a part. Equal cuts of one source have the same hash `cut`. */
  part: z.strictObject({ sourceId: hexOfLength(32), cut: hexOfLength(32), forOffer: z.boolean() }).nullable(),
});
export type Lineage = z.infer<typeof lineageSchema>;

export const lineageDocument = documentFamily('lineage-', lineageSchema);

/**
 * Puts each part after its source, and otherwise keeps the order. A part whose source is not in the list stands by itself.
 * `depth` is 0 for a dataset that stands by itself, 1 for its parts, and so on. With `below`, only the parts below that id are listed.
 */
export function underSources<Item extends { readonly datasetId: Hex }>(
  items: readonly Item[],
  sourceOf: (datasetId: Hex) => Hex | undefined,
  below?: Hex,
): { readonly item: Item; readonly depth: number }[] {
  const ids = new Set([below, ...items.map(({ datasetId }) => datasetId)]);
  const parts = Map.groupBy(items, ({ datasetId }) => (ids.has(sourceOf(datasetId)) ? sourceOf(datasetId) : undefined));
  const listed = (source: Hex | undefined, depth: number): { item: Item; depth: number }[] =>
    (parts.get(source) ?? []).flatMap((item) => [{ item, depth }, ...listed(item.datasetId, depth + 1)]);
  return listed(below, below === undefined ? 0 : 1);
}
