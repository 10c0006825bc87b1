/**
 * Describes the versions of a feed's period, such as one hour of a machine's readings (docs/spec/fleets.md#revisions-and-corrections).
 * A version that was sent never changes. Late or corrected readings make a further version, a revision, which has its own dataset.
 */
import { type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import type { Documents } from '../../../platform/rules/documents/documents.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { ANCESTORS_MAX, EMPTY_ROOT } from '../rules/revisions.ts';
import type { ClosedPeriod } from './records.ts';

export interface PeriodRevision {
  readonly period: number;
  readonly revision: number;
}

/** What the header of a channel's data message says about a revision. */
export interface SentRevision extends PeriodRevision {
  readonly datasetId: Hex | null;
  readonly ancestors: Hex[];
  readonly correction: number;
}

/** Returns the dataset of each revision, by its number. Null stands for a revision without rows. */
export function revisionDatasets({ superseded = [], datasetId }: ClosedPeriod): (Hex | null)[] {
  return [...superseded, datasetId];
}

/** Whether the newest version can be sent. A revision without rows can, because it removes the rows that the maker holds. */
export function isSendable({ datasetId, reason, correction }: ClosedPeriod): boolean {
  return datasetId === null ? correction !== undefined : reason === null;
}

/** Describes the newest version for the header of its message. */
export async function describeRevision(documents: Documents, closed: ClosedPeriod): Promise<SentRevision> {
  const { period, datasetId, revision = 0, correction = 0, superseded = [] } = closed;
  const ancestors: Hex[] = [];
  for (const earlierId of superseded.slice(correction).slice(-ANCESTORS_MAX)) {
    const work = earlierId && (await documents.load(datasetDocument(earlierId)));
    if (work === null) ancestors.push(EMPTY_ROOT);
    // A dataset without a root has never left the home.
    else if (work !== undefined && work.state !== 'imported') ancestors.push(toHex(toBigEndian(BigInt(work.datasetRoot), 32)));
  }
  return { period, revision, datasetId, ancestors, correction };
}
