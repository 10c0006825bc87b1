/** Fetches the datasets that a restore has left for later: in the background, and at once if a call names one (docs/spec/restore.md). */
import { hash } from 'node:crypto';
import { createChainHistory, type RecordedDataset } from '../../../adapters/chain/chain-history.ts';
import { type AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { mapConcurrently } from '../../../base/task-queue.ts';
import { datasetDocument } from '../../../sharing/dataset-record.ts';
import { type Keyed, notRestorable } from '../../../sharing/restored.ts';
import { viewOfError } from '../../hosting/link.ts';
import { isTransient } from '../../scheduler/retry-policy.ts';
import { type NextRun, RECHECK_MS } from '../../scheduler/task.ts';
import type { Participant } from '../home/participant.ts';
import type { Member, MemberEvents } from '../member.ts';
import { backlogDocument, backlogEnd, lackingAmong } from './backlog.ts';
import { DatasetFetcher } from './datasets.ts';
import { restoreTermsOf } from './terms.ts';

const FETCHES_AT_ONCE = 4;

type Work = MemberEvents['work'];

/** Does nothing if the home has the dataset, or if it is another member's. */
export async function fetchNeeded(member: Member, datasetId: Hex, signal: AbortSignal): Promise<void> {
  const { index, documents, pseudonyms, keysOf } = member.participant;
  if ((await documents.list(datasetDocument(datasetId))).length > 0) return;
  const find = async () => {
    const owner = (await member.participant.chain.dataRecord(datasetId))?.owner;
    const pseudonym = pseudonyms.find(({ address }) => address === owner);
    const item = pseudonym && (await createChainHistory(index).record(datasetId));
    return pseudonym && item && { keys: keysOf(pseudonym.index), item };
  };
  const keyed = await index.reading(find, { orOld: true, freshMs: Infinity });
  if (keyed !== undefined && !(await fetcherOf(member, signal)(keyed)).known) member.changed('datasets');
}

/** A run of the background task. It fails while a service that may have a dataset is away, so the scheduler repeats it. */
export async function fetchRemaining(member: Member, signal: AbortSignal): Promise<NextRun> {
  const { participant, host, changed } = member;
  if (!participant.index.status().isCurrent) return RECHECK_MS;
  const id = hash('sha256', `${participant.home} restore`).slice(0, 24);
  const report = (change: Pick<Work, 'state'> & Partial<Work>) => {
    if (signal.aborted) return;
    host.notify('work', { id, kind: 'home.restore', subject: '', about: null, progress: null, error: null, cancellable: false, ...change });
    changed('datasets');
  };
  try {
    const lost = await fetchAll(member, signal, (fraction) =>
      report({ state: 'running', progress: { step: 'rebuild-datasets', fraction } }),
    );
    await participant.documents.remove(backlogDocument);
    if (lost === 0) report({ state: 'done' });
    else
      report({ state: 'failed', error: viewOfError(notRestorable(say`Datasets that could not be fetched: ${lost}. The log names them.`)) });
    return null;
  } catch (error) {
    report({ state: isAppError(error) && isOutage(error) ? 'waiting-for-network' : 'failed', error: viewOfError(error) });
    throw error;
  }
}

/** Returns the number of datasets that cannot be restored. */
async function fetchAll(member: Member, signal: AbortSignal, onProgress: (fraction: number) => void): Promise<number> {
  const { participant, host } = member;
  const { remaining, total } = await backlogOf(participant);
  const fetchOne = fetcherOf(member, signal);
  let done = total - remaining.length;
  let shown = -1;
  let lost = 0;
  let failure: AppError | undefined;
  await mapConcurrently(remaining, FETCHES_AT_ONCE, async (keyed) => {
    signal.throwIfAborted();
    const percent = Math.floor((100 * done) / total);
    if (percent !== shown) onProgress(done / total);
    shown = percent;
    try {
      await fetchOne(keyed);
      done++;
    } catch (error) {
      if (signal.aborted || !isAppError(error) || isTransient(error)) throw error;
      // One node that is away must not hold up the datasets that the others have.
      if (isOutage(error) && !(await participant.reachableServices()).proxies.includes(true)) throw error;
      if (isOutage(error) || error.code !== 'RESTORE_NOT_POSSIBLE') failure = error;
      else {
        lost++;
        host.log(`not restored: dataset ${keyed.item.datasetId}. ${error.text.what}`);
      }
    }
  });
  if (failure !== undefined) throw failure;
  return lost;
}

function isOutage(error: AppError): boolean {
  return isTransient(error) || isTransient(error.cause);
}

/** Lists the remaining datasets, newest first. `total` also counts those that have arrived. */
async function backlogOf(participant: Participant): Promise<{ remaining: Keyed<RecordedDataset>[]; total: number }> {
  const lastBlock = (await backlogEnd(participant)) ?? 0;
  const remaining: Keyed<RecordedDataset>[] = [];
  let total = 0;
  for (const { index, address } of participant.pseudonyms) {
    const records = (await createChainHistory(participant.index).records(address)).filter(({ blockNumber }) => blockNumber <= lastBlock);
    total += records.length;
    for (const item of await lackingAmong(participant, records)) remaining.push({ keys: participant.keysOf(index), item });
  }
  return { remaining: remaining.sort((left, right) => right.item.blockNumber - left.item.blockNumber), total };
}

function fetcherOf({ participant, agenda }: Member, signal: AbortSignal): DatasetFetcher['fetch'] {
  // The program is running, so a dataset could be offered as soon as it appears. Its terms of use must be there first.
  const fetcher = new DatasetFetcher(participant, { signal, prepare: (work) => restoreTermsOf(participant, work) });
  return async (keyed) => {
    const result = await participant.index.reading(() => fetcher.fetch(keyed), { freshMs: Infinity });
    if (result.state === 'deleted' && !result.known) agenda.resume([{ kind: 'deletion', id: keyed.item.datasetId }]);
    return result;
  };
}
