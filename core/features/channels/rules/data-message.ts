/**
 * A data message carries one period of a machine, such as an hour, through a channel (docs/spec/channels.md).
 * It is a header in an envelope, followed by the period's sealed payload. A later revision replaces the whole period.
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { ANCESTORS_MAX, EMPTY_ROOT, revisionNumber } from '../../feeds/rules/revisions.ts';
import { periodNumber } from '../../listings/rules/listing.ts';
import type { Channel } from './channel.ts';
import type { EnvelopeKind } from './envelope.ts';

export const PREVIOUS_MAX = 32;

const headerSchema = z
  .object({
    /** The version of the listing that describes the table's columns. */
    version: z.int().min(1),
    period: periodNumber,
    revision: revisionNumber,
    /** Null if a correction has left no rows. The message then has no payload. */
    datasetId: hexOfLength(32).nullable(),
    root: hexOfLength(32),
    /** The roots of the earlier revisions whose readings this one includes. */
    ancestors: z.array(hexOfLength(32)).max(ANCESTORS_MAX),
    /** The number of the latest revision that the customer made by correcting the machine, or 0 if there is none. */
    correction: revisionNumber,
    /** The oldest period that the customer still keeps. Acknowledgements need not reach further back. */
    keptFrom: periodNumber,
    /** Whether the customer sends status messages. A stored or waiting message may lack this field and the next. */
    sendsStatus: z.boolean().optional(),
    /** What else the maker must get, as period and revision: the previous period with rows, and the newest unconfirmed revisions. */
    previous: z
      .array(z.tuple([periodNumber, revisionNumber]))
      .max(PREVIOUS_MAX)
      .optional(),
  })
  .refine(({ revision, correction }) => correction <= revision)
  .refine(({ datasetId, root, correction }) => (datasetId === null ? root === EMPTY_ROOT && correction > 0 : root !== EMPTY_ROOT));
export type DataHeader = z.infer<typeof headerSchema>;

export const dataHeader: EnvelopeKind<DataHeader> = { purpose: 'channel-header', author: 'owner', schema: headerSchema, bytesMax: 8192 };

/** Returns the inner key of a message's sealed payload. Each sealing adds a fresh salt to it. */
export function payloadKeyOf({ key }: Channel, datasetId: Hex): Uint8Array {
  return derived(key, 'channel-payload', datasetId);
}

/**
 * Decides what a message means for the revision that the maker holds of its period.
 * A revision must descend from the held one. Otherwise a customer with a restored backup could replace a full hour with half of it.
 * Only a correction, to which the customer has agreed, needs no descent.
 */
export function compareRevision(header: DataHeader, held: Pick<DataHeader, 'revision' | 'root'>): 'replaces' | 'outdated' | 'conflicts' {
  if (header.revision < held.revision) return 'outdated';
  if (header.revision === held.revision) return header.root === held.root ? 'outdated' : 'conflicts';
  return header.correction > held.revision || header.ancestors.includes(held.root) ? 'replaces' : 'conflicts';
}
