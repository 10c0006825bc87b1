/**
 * A dataset's lineage records where its readings come from: an imported file, or another dataset of which it is a part (chosen columns and
 * a time range). The record is never sent to anybody.
 * It can outlast its dataset, because an exclusive sale of these readings still binds the owner after the dataset is deleted.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { beyondShape } from '../../../dataset/import/beyond-table.ts';
import { columnOutliersShape } from '../../../dataset/table/outliers.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { footprintShape } from '../overlap.ts';

export const lineageSchema = footprintShape.extend({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  /** The imported file, also if the dataset does not hold it. Null for a part, and if the file is unknown. */
  file: z.strictObject({ name: z.string(), size: z.int(), sha256: hexOfLength(32) }).nullable(),
  /** What the file holds beyond the table. Null if that is unknown. */
  beyond: beyondShape.nullable(),
  /**
   * Thinning reduces a table to one row for each interval.
   * This lists the interval of every thinning since the original import, in milliseconds.
   */
  thinned: z.array(z.int()).readonly(),
  /** The zone that the owner gave after the import. It is stored before the table is converted, so a retry uses the same zone. */
  givenZone: z.string().exactOptional(),
  /** Set if an old version may have misread a unit or removed readings. Parts and joined versions inherit it, until the owner confirms. */
  isOldImport: z.literal(true).exactOptional(),
  /** Absent if the import counted no value as missing, or if that is unknown. */
  outliers: z.array(columnOutliersShape).exactOptional(),
  /**
   * Null unless the dataset is a part. `cut` is a hash that is equal for parts that select the same data from the same source.
   * `forOffer` is set if the program has cut the part in order to offer or sell it, and the owner has not made the same cut.
   */
  part: z.strictObject({ sourceId: hexOfLength(32), cut: hexOfLength(32), forOffer: z.boolean() }).nullable(),
});
export type Lineage = z.infer<typeof lineageSchema>;

export const lineageDocument = documentFamily('lineage-', lineageSchema);

/** Says how each part was made, by the part's id. */
export type Parts = ReadonlyMap<Hex, NonNullable<Lineage['part']>>;

/** Returns a function that lists the parts that the program has cut from a dataset, and from those parts in turn. */
export function offerPartFinder(parts: Parts): (datasetId: Hex) => Hex[] {
  const bySource = Map.groupBy(parts, ([, { forOffer, sourceId }]) => (forOffer ? sourceId : undefined));
  const find = (datasetId: Hex): Hex[] => (bySource.get(datasetId) ?? []).flatMap(([partId]) => [partId, ...find(partId)]);
  return find;
}

/**
 * Orders datasets as a tree: each part follows the dataset from which it was cut, and the order is otherwise kept.
 * `depth` is 0 at the top level, 1 for the parts of those datasets, and so on.
 * A part whose source is not in the list goes to the top level. With `below`, only the descendants of that dataset are returned.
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
