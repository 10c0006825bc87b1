/**
 * Finishes the restore of a home, the folder with a member's keys and data, from its 24-word recovery phrase (docs/spec/recovery.md).
 * The restore postpones older datasets, so the home is usable soon.
 * This file downloads them in a background task, and downloads a single dataset immediately if an operation needs it.
 */
import { hash } from 'node:crypto';
import type { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { isBlamedOn } from '../../../base/error-traits.ts';
import { say } from '../../../base/sentence.ts';
import { createChainHistory } from '../../../platform/chain/readers/chain-history.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { MemberContext, MemberEvents } from '../../../platform/member/work/member-context.ts';
import { hasDocument } from '../../../platform/rules/documents/documents.ts';
import { notRestorable, type Restored } from '../../../platform/rules/documents/restored.ts';
import { type NextRun, RECHECK_MS } from '../../../platform/scheduler/task.ts';
import { backlogDocument } from '../../../trade/datasets/restore-backlog.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { fetchBacklog, isOutage, lateFetcher } from './backlog-fetch.ts';

type Work = MemberEvents['work'];

/** Downloads a postponed dataset now. Does nothing if the home already has the dataset, or if it belongs to another member. */
export async function fetchNeeded(member: MemberContext, datasetId: Hex, signal: AbortSignal): Promise<void> {
  const { index, documents, pseudonyms, keysOf } = member.openHome;
  if (await hasDocument(documents, datasetDocument(datasetId))) return;
  const find = async () => {
    const owner = (await member.openHome.chain.dataRecord(datasetId))?.owner;
    const pseudonym = pseudonyms.find(({ address }) => address === owner);
    const item = pseudonym && (await createChainHistory(index).record(datasetId));
    return pseudonym && item && { keys: keysOf(pseudonym.index), item };
  };
  const keyed = await index.reading(find, { orOld: true, freshMs: Infinity });
  if (keyed === undefined) return;

  const result = await lateFetcher(member.openHome, signal)(keyed);
  resumeDeletion(member, datasetId, result);
  if (!result.known) member.changed('datasets');
}

/**
 * One run of the background task that downloads all postponed datasets.
 * It throws while a service that may have a dataset is unreachable, so the scheduler retries it.
 */
export async function fetchRemaining(member: MemberContext, signal: AbortSignal): Promise<NextRun> {
  const { openHome, host, changed } = member;
  if (!openHome.index.status().isCurrent) return RECHECK_MS;
  const id = hash('sha256', `${openHome.home} restore`).slice(0, 24);
  const report = (change: Pick<Work, 'state'> & Partial<Work>) => {
    if (signal.aborted) return;
    host.notify('work', { id, kind: 'home.restore', subject: '', about: null, progress: null, error: null, cancellable: false, ...change });
    changed('datasets');
  };

  try {
    const lost = await fetchAll(member, signal, (fraction) =>
      report({ state: 'running', progress: { step: 'rebuild-datasets', fraction } }),
    );
    await openHome.documents.remove(backlogDocument);
    if (lost === 0) report({ state: 'done' });
    else
      report({ state: 'failed', error: viewOfError(notRestorable(say`Datasets that could not be fetched: ${lost}. The log names them.`)) });
    return null;
  } catch (error) {
    report({ state: isOutage(error) ? 'waiting-for-network' : 'failed', error: viewOfError(error) });
    throw error;
  }
}

/** Tries each postponed dataset once, and returns the number that can never be restored. */
async function fetchAll(member: MemberContext, signal: AbortSignal, onProgress: (fraction: number) => void): Promise<number> {
  const { openHome, host } = member;
  let lost = 0;
  let failure: AppError | undefined;
  await fetchBacklog(openHome, {
    signal,
    onProgress: (done, total) => onProgress(done / total),
    onRestored: (datasetId, result) => resumeDeletion(member, datasetId, result),
    async onFailed(datasetId, error) {
      if (error.code === 'RESTORE_NOT_POSSIBLE' && !isOutage(error)) {
        lost++;
        host.log(`not restored: dataset ${datasetId}. ${error.text.what}`);
        return;
      }
      failure = error;
      // Continue if the key service (`pkg`) and at least one storage node (`proxies`) respond, because one unreachable node must not block
      // the datasets that the others have.
      const { pkg, proxies } = await openHome.reachableServices();
      if (!pkg || !proxies.includes(true) || isBlamedOn(error, 'disk')) throw error;
    },
  });
  if (failure !== undefined) throw failure;
  return lost;
}

function resumeDeletion({ agenda }: MemberContext, datasetId: Hex, { state, known }: Awaited<Restored>): void {
  if (state === 'deleted' && !known) agenda.resume([{ kind: 'deletion', id: datasetId }]);
}
