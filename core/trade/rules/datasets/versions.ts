/**
 * Recorded data never changes, so adding, correcting or replacing a dataset's readings makes a new *version*, a dataset with its own id.
 * A *history* lists the versions that belong together. The first version has no record, so every dataset starts a history of its own.
 */

import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { Changes, ComparedVersions } from '../../../dataset/table/changes.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';

export const updateMode = z.enum(['add', 'correct', 'replace']);
export type UpdateMode = z.infer<typeof updateMode>;

const versionSchema = z.strictObject({
  version: z.literal(1),
  datasetId: hexOfLength(32),
  firstId: hexOfLength(32),
  number: z.int().min(2),
  mode: updateMode,
  rows: z.int(),
});
export const versionDocument = documentFamily('version-', versionSchema);

/** `mode` and `rows` are null for the first version. */
interface Version {
  readonly datasetId: Hex;
  readonly number: number;
  readonly mode: UpdateMode | null;
  readonly rows: number | null;
}

export interface History {
  /** The id of the first version. It identifies the history, also after that version is deleted. */
  readonly firstId: Hex;
  /** The versions, oldest first, including the deleted ones. */
  readonly all: readonly Version[];
  readonly existing: readonly Version[];
}

export type HistoryOf = (datasetId: Hex) => History;

/** Returns a function that finds the history of any version. `datasets` are the datasets that exist. */
export function historyFinder(
  records: readonly z.infer<typeof versionSchema>[],
  datasets: readonly { readonly datasetId: Hex }[],
): HistoryOf {
  const existingIds = new Set(datasets.map(({ datasetId }) => datasetId));
  const firstIds = new Map(records.map(({ datasetId, firstId }) => [datasetId, firstId]));
  const sorted = records.toSorted((left, right) => left.number - right.number);
  const laterVersions = Map.groupBy(sorted, ({ firstId }) => firstId);
  return (datasetId) => {
    const firstId = firstIds.get(datasetId) ?? datasetId;
    const all = [{ datasetId: firstId, number: 1, mode: null, rows: null }, ...(laterVersions.get(firstId) ?? [])];
    return { firstId, all, existing: all.filter((version) => existingIds.has(version.datasetId)) };
  };
}

export function isNewest(historyOf: HistoryOf, datasetId: Hex): boolean {
  return historyOf(datasetId).existing.at(-1)?.datasetId === datasetId;
}

/** Proposes how files should update a dataset (docs/spec/datasets.md, "Adding readings"), by comparing it with these files alone. */
export function proposedMode({ changes, common: { equal, different } }: ComparedVersions): UpdateMode {
  if (changesNothing(changes)) return 'add';
  const { period: earlier } = changes.before;
  const { period } = changes.after;
  // Without times, rows are matched by number, so a file with later rows differs almost everywhere.
  if (earlier === null || period === null) return equal > different ? 'replace' : 'add';
  const coversAll = period.firstMs <= earlier.firstMs && period.lastMs >= earlier.lastMs && changes.removedColumns.length === 0;
  if (coversAll && equal + different > 0) return 'replace';
  return different > 0 ? 'correct' : 'add';
}

export function changesNothing({ altersEarlier, readings }: Changes): boolean {
  return !altersEarlier && readings.added === 0;
}

/** Adding should leave the earlier period as it is. The other modes are meant to change readings, but not to lose them or their unit. */
export function needsConsent(mode: UpdateMode, { altersEarlier, readings, units }: Changes): boolean {
  return mode === 'add' ? altersEarlier : readings.removed + units.length > 0;
}
