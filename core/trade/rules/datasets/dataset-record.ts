/**
 * The record that an owner's home stores for each dataset. Publishing takes a dataset through several states, from `imported` to `ready`,
 * and the steps add their results to this record. dataset-workflow.ts runs the steps.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { decimal, hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { beyondShape } from '../../../dataset/import/beyond-table.ts';
import { columnOutliersShape } from '../../../dataset/table/outliers.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { sealPurposeSchema } from '../../../platform/rules/market/sealed-payload.ts';
import { footprintShape } from '../overlap.ts';

export const DATASET_NAME_LENGTH_MAX = 200;

/** Truncates a long text instead of refusing it, because older versions saved names and keywords without a length limit. */
const cutText = z.string().transform((text) => text.slice(0, DATASET_NAME_LENGTH_MAX).toWellFormed());

const facts = z.strictObject({
  /** The format of the root that the id may have on the chain. Markets accept only 2, so a dataset with 1 is offered as a copy. */
  version: z.union([z.literal(1), z.literal(2)]),
  /** The id equals `datasetIdOf(owner, salt)`. The id depends on the owner, so no other account can record a dataset with the same id. */
  datasetId: hexOfLength(32),
  salt: hexOfLength(32),
  /** The name that the user chose. */
  name: cutText,
  pseudonymIndex: z.int().min(0),
  owner: hexOfLength(20),
  /** The secret from which the salts of the dataset's commitment are derived. Only the owner and the buyers know this secret. */
  seed: hexOfLength(32),
  keywords: z.array(cutText),
  createdAtMs: z.int(),
  /** Set if the user has archived the dataset. */
  archived: z.literal(true).exactOptional(),
  /**
   * Set if the dataset holds one period of a feed, such as one hour of a machine's readings.
   * Such a dataset is not shown in lists, and is not matched against requests.
   */
  ofFeed: z.literal(true).exactOptional(),
  /** Set from the start if the dataset is made for one free share, and may be offered under no other listing. */
  sealed: sealPurposeSchema.exactOptional(),
});
const committed = facts.extend({ datasetRoot: decimal, payloadBytes: z.int().positive(), manifestHash: hexOfLength(32) });
const encrypted = committed.extend({
  /** Only sealing needs it, so a restored record has none. */
  manifestHash: hexOfLength(32).exactOptional(),
  context: hexUpTo(2048),
  header: hexUpTo(2048),
  headerHash: hexOfLength(32),
  ciphertextHash: hexOfLength(32),
  ciphertextBytes: z.int().positive(),
  recordedAt: z.int(),
  /** Set if this home has sealed the file itself, or has opened its seal and checked all of it. See {@link isReadableByOperator}. */
  hasInnerKey: z.literal(true).exactOptional(),
});
const recorded = encrypted.extend({
  /**
   * The number of the block that recorded the dataset.
   * Null if another account sent the owner's signed record to the chain before the owner did.
   */
  recordedInBlock: z.int().nullable(),
});
const keyed = recorded.extend({ identityKey: hexUpTo(1024) });

/** An owner's dataset in each state of its workflow. */
export const datasetWorkSchema = z.discriminatedUnion('state', [
  facts.extend({ state: z.literal('imported') }),
  committed.extend({ state: z.literal('committed') }),
  encrypted.extend({ state: z.literal('encrypted') }),
  encrypted.extend({ state: z.literal('uploaded') }),
  recorded.extend({ state: z.literal('recorded') }),
  keyed.extend({ state: z.literal('ready') }),
]);
export type DatasetWork = z.infer<typeof datasetWorkSchema>;
export type DatasetState = DatasetWork['state'];
export type CommittedDataset = Extract<DatasetWork, { state: 'committed' }>;
/** A dataset that can be offered. */
export type ReadyDataset = Extract<DatasetWork, { state: 'ready' }>;

/** Returns the name under which a dataset's record is stored. */
export const datasetDocument = documentFamily('dataset-', datasetWorkSchema);

/** Links a dataset with `version: 1` to the copy that is offered in its place. */
export const renewedDocument = documentFamily('renewed-', z.strictObject({ version: z.literal(1), datasetId: hexOfLength(32) }));

/** Returns the record of a dataset without the results of its publishing. */
export function asDraft(work: DatasetWork): DatasetWork {
  return { ...z.object(facts.shape).parse(work), state: 'imported' };
}

/** Whether a feed has made the dataset for one of its periods. */
export const isPeriodDataset = ({ ofFeed }: DatasetWork): boolean => ofFeed === true;

/** Whether the dataset's file has only the paper's encryption, which the master secret opens. Only files of older releases do. */
export function isReadableByOperator(work: DatasetWork): boolean {
  return 'header' in work && work.sealed === undefined && !work.hasInnerKey;
}

/** Whether the dataset may be offered to any buyer, because it was not made for one free share. */
export const isPlainDataset = ({ sealed }: DatasetWork): boolean => sealed === undefined;

/**
 * Refuses a sealed dataset, which is end-to-end encrypted for partners whom the owner has chosen.
 * It can be offered only under the listing for which it was sealed, because no other buyer or judge of a dispute could open it.
 * @throws AppError `DATASET_SEALED`
 */
export function requirePlainDataset({ sealed, name }: DatasetWork): void {
  if (sealed === undefined) return;
  throw new AppError('DATASET_SEALED', {
    what: say`The dataset "${name}" is sealed for the partners of a share.`,
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Use the dataset from which this sealed copy was made, or cut a part (chosen columns and times) from that dataset.',
  });
}

/** Returns a typed name without its outer spaces. @throws AppError `DATASET_NAME_INVALID` */
export function readName(typed: string): string {
  const name = typed.trim();
  if (name === '' || name.length > DATASET_NAME_LENGTH_MAX || visibleLine(name) !== name)
    throw new AppError('DATASET_NAME_INVALID', {
      what: say`A name needs 1 to ${DATASET_NAME_LENGTH_MAX} visible characters on one line.`,
      consequence: 'Nothing was changed.',
      remedy: 'Correct it and try again.',
    });
  return name;
}

// A dataset's lineage records where its readings come from: an imported file, or another dataset of which it is a part (chosen columns and
// a time range). The record is never sent to anybody.
// It can outlast its dataset, because an exclusive sale of these readings still binds the owner after the dataset is deleted.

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
