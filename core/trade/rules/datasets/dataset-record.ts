/**
 * The record that an owner's home stores for each dataset. Publishing takes a dataset through several states, from `imported` to `ready`,
 * and the steps add their results to this record. dataset-workflow.ts runs the steps.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { decimal, hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { sealPurposeSchema } from '../../../platform/rules/market/sealed-payload.ts';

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
  /** The index of the user's pseudonym that owns the dataset. */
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
