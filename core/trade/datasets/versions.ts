/** Reads the histories of an owner's datasets (core/trade/rules/datasets/versions.ts). updates.ts makes new versions. */

import type { Hex } from '../../base/bytes.ts';
import type { Changes } from '../../dataset/table/changes.ts';
import { memoized } from '../../platform/member/home/memo.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { type HistoryOf, historyFinder, versionDocument } from '../rules/datasets/versions.ts';
import { datasets, requireDataset } from './datasets.ts';

const memoizedHistories = memoized<HistoryOf>();

/** Returns a function that finds a dataset's history. Returns the same function until a dataset changes. */
export async function histories(openHome: LocalHome): Promise<HistoryOf> {
  const works = await datasets(openHome);
  const records = await openHome.records(versionDocument);
  return memoizedHistories(openHome, [works, records], async () => historyFinder(records, works));
}

/** Lists the other existing versions of a dataset, oldest first. */
export async function otherVersionsOf(openHome: LocalHome, datasetId: Hex): Promise<Hex[]> {
  const { existing } = (await histories(openHome))(datasetId);
  return existing.map((version) => version.datasetId).filter((id) => id !== datasetId);
}

/** Compares a version with the existing one before it. Returns null if there is none. @throws AppError `DATASET_UNKNOWN` */
export async function changesIn(openHome: LocalHome, datasetId: Hex, options: TransferOptions): Promise<ResponseOf<'dataset.changes'>> {
  await requireDataset(openHome, datasetId);
  const { existing } = (await histories(openHome))(datasetId);
  const earlier = existing[existing.findIndex((version) => version.datasetId === datasetId) - 1];
  if (earlier === undefined) return null;
  const { changes } = await (await openHome.tables).compare(earlier.datasetId, datasetId, options);
  return { since: earlier.number, changes };
}

/** A version that is imported into its temporary folder, but not stored yet. */
export interface PendingVersion {
  readonly versionId: Hex;
  readonly earlierId: Hex;
  readonly changes: Changes;
}
