/**
 * Repairs a feed's list of periods after a crash, or after the home (the folder with the owner's keys and data) was restored from a backup.
 * A feed sells readings in time slices called periods, and "closing" a period turns its readings into a dataset.
 * A crash can leave a dataset that no period refers to, and a backup lacks the datasets that were recorded later.
 * This file attaches such datasets to their periods before the feed closes or offers anything, so no period is closed twice (rule O8).
 */

import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createChainHistory, type RecordedDataset } from '../../../platform/chain/readers/chain-history.ts';
import { otherDatasetIds } from '../../../platform/member/home/period-names.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { datasetIdOf } from '../../../proofs/identifiers.ts';
import { eraseDataset, requireDataset } from '../../../trade/datasets/datasets.ts';
import { loadDeletion } from '../../../trade/datasets/deletion-records.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { periodOfSalt } from '../rules/period-salt.ts';
import { type ClosedPeriods, deletePeriodDataset, periodName } from './closed-periods.ts';
import type { FetchDataset } from './ports.ts';
import { type ClosedPeriod, revisionDatasets, type StoredFeed } from './records.ts';

interface AdoptionContext {
  readonly member: MemberContext;
  readonly feed: StoredFeed;
  readonly closed: ClosedPeriods;
  readonly fetchDataset: FetchDataset;
  /** Called before the feed fetches a record that was made after this home's backup. */
  readonly onRestored: () => Promise<void>;
}

/**
 * Attaches all of the feed's unlinked datasets to their periods. Returns false if a recorded dataset could not be fetched.
 * Its period then counts as closed, but is not for sale.
 * @throws AppError `CHAIN_*`
 */
export async function adoptPeriods(context: AdoptionContext): Promise<boolean> {
  const { member, feed, closed } = context;
  const { documents, index, keysOf } = member.openHome;
  const owner = keysOf(feed.pseudonymIndex).account.address;
  const history = createChainHistory(index);
  const load = (datasetId: Hex) => documents.load(datasetDocument(datasetId));
  let isComplete = true;

  // Fetch the periods that the chain has recorded, and that this home lacks.
  for (const record of await history.records(owner, feed.checkedBlock)) {
    const { datasetId, transactionHash } = record;
    if ((await loadDeletion(documents, datasetId)) !== undefined) continue;
    member.closing.throwIfAborted();
    const work = await load(datasetId);
    if (work?.state === 'ready' || work?.state === 'recorded') continue;
    const salt = work?.salt ?? (await history.saltIn(transactionHash, (candidate) => datasetIdOf(owner, candidate) === datasetId));
    const period = salt === null ? null : periodOfSalt(feed.listingId, salt);
    if (period === null || (!closed.has(period) && period < feed.goneBefore)) continue;
    if (work && 'headerHash' in work && work.headerHash === (await member.openHome.chain.dataRecord(datasetId))?.headerHash) continue;
    await context.onRestored();
    if (!(await fetchRecorded(context, period, record))) isComplete = false;
  }

  // Attach or delete the local datasets that no period refers to. A dataset's salt encodes the period to which it belongs.
  for (const datasetId of await otherDatasetIds(documents)) {
    const work = (await loadDeletion(documents, datasetId)) !== undefined ? undefined : await load(datasetId);
    const period = work === undefined ? null : periodOfSalt(feed.listingId, work.salt);
    if (period === null) continue;
    const known = await closed.get(period);
    if (known?.replaced !== undefined) await deletePeriodDataset(member, known.replaced);
    if (known !== undefined && revisionDatasets(known).includes(datasetId)) continue;
    // A crash interrupted the closing of this period.
    // The dataset is safe to delete, because it was never uploaded, and the source still has the readings.
    if (work?.state === 'imported') await deletePeriodDataset(member, datasetId);
    else await adopt(context, period, datasetId);
  }
  return isComplete;
}

async function fetchRecorded(context: AdoptionContext, period: number, record: RecordedDataset): Promise<boolean> {
  const { member, feed, closed } = context;
  const { openHome, agenda } = member;
  const { datasetId } = record;
  const reason = say`This period was recorded before the home was restored, and its data could not be fetched.`;
  const earlier = await closed.get(period);
  // The period is off sale until its data is here. An older copy in the home must not be encrypted a second time.
  if ((earlier?.datasetId ?? datasetId) === datasetId) await closed.save({ ...emptyPeriod(member, period), ...earlier, datasetId, reason });
  // The chain has a different dataset for this period, because the period was rebuilt with late readings after the backup was made.
  // Buyers may have that dataset, so it replaces ours.
  else await closed.replace({ ...emptyPeriod(member, period), datasetId, reason });
  await agenda.remove({ kind: 'dataset', id: datasetId });
  await eraseDataset(openHome, datasetId, { isUnused: false });

  try {
    const { state } = await context.fetchDataset({ keys: openHome.keysOf(feed.pseudonymIndex), item: record });
    if (state !== 'deleted') await adopt(context, period, datasetId);
    return true;
  } catch (error) {
    if (!isAppError(error) || error.code === 'CHAIN_UNREACHABLE') throw error;
    member.host.log(`${error.code} ${error.text.what}`);
    return false;
  }
}

/** Makes a stored dataset the dataset of its period. Deletes it instead if the period already has another one. */
async function adopt({ member, feed, closed }: AdoptionContext, period: number, datasetId: Hex): Promise<void> {
  const { openHome } = member;
  const earlier = await closed.get(period);
  if ((earlier?.datasetId ?? datasetId) !== datasetId) return deletePeriodDataset(member, datasetId);
  const work = { ...(await requireDataset(openHome, datasetId)), name: periodName(feed, period), ofFeed: true } as const;
  await openHome.documents.save(datasetDocument(datasetId), work);
  const tables = await openHome.tables;
  const { columns, rows } = await tables.document(datasetId);
  await closed.save({ ...emptyPeriod(member, period), ...earlier, datasetId, rows, series: columns.length - 1, reason: null });
}

function emptyPeriod({ openHome }: MemberContext, period: number): ClosedPeriod {
  const closedAtMs = openHome.clock.nowMs();
  return { version: 1, period, closedAtMs, datasetId: null, rows: 0, series: 0, reason: null, late: 0, cursor: 0 };
}
