/**
 * Collects the health problems (findings) that only this computer can see: background tasks that keep failing, ledger problems, a disk that
 * is filling up, and missing or outdated backups.
 */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { english, sentenceOf } from '../../base/sentence.ts';
import { type BlockedTask, hasLasted } from '../../platform/operations/blocked-task.ts';
import { backupState } from '../company/backup-state.ts';
import { blockedTasksOf } from '../company/blocked-tasks.ts';
import { jsonIn, putJson } from '../company/files.ts';
import { isNode } from '../company/node-folder.ts';
import { type Finding, findingView } from '../operations/network-health.ts';
import { diskOutlook } from '../operations/node-status.ts';
import { diskForecastIn } from './disk-forecast.ts';
import { ledgerFindings } from './ledger-findings.ts';
import { reachedIn, storeReached } from './outside-reach.ts';
import { findingOf, problems } from './problems.ts';

const relayedFile = 'node-findings.json';

export async function localFindingsIn(folder: string, nowMs: number): Promise<Finding[]> {
  const tasks = isNode(folder) ? (await blockedTasksOf(folder)).flatMap((process) => process.tasks ?? []) : [];
  const disk = isNode(folder) ? await diskFindings(folder, nowMs) : [];
  return [...taskFindings(tasks, nowMs), ...ledgerFindings(folder), ...disk, ...(await backupFindings(folder, nowMs))];
}

/**
 * Copies the local findings into the home of the authority service, which reports the network's health.
 * The node's manager process calls this, because a sandboxed authority can read only its own home.
 */
export async function relayLocalFindings(folder: string, nowMs: number): Promise<void> {
  await putJson(join(folder, 'pkg', relayedFile), await localFindingsIn(folder, nowMs));
  const reached = await reachedIn(join(folder, 'front'));
  if (reached !== undefined) await storeReached(join(folder, 'pkg'), reached);
}

export async function findingsAtAuthority(home: string, nowMs: number): Promise<Finding[]> {
  const parent = dirname(resolve(home));
  const relayed = await jsonIn(join(home, relayedFile), findingView.array());
  return relayed ?? backupFindings(existsSync(join(parent, 'operator')) ? parent : home, nowMs);
}

/**
 * Returns findings for the tasks that have been failing for some time.
 * Tasks that fail for the same reason share one finding, which names the task that failed first.
 */
export function taskFindings(tasks: readonly BlockedTask[], nowMs: number): Finding[] {
  const lasting = tasks.filter((task) => hasLasted(task, nowMs)).sort((left, right) => right.sinceMs - left.sinceMs);
  return [...new Map(lasting.map((task) => [english(task.error.what), task])).values()].map(({ home, name, sinceMs, error }) =>
    findingOf(problems.taskBlocked(home === '' ? name : `${home}, ${name}`, sinceMs, sentenceOf(error.what), error.remedy), 'warning'),
  );
}

async function diskFindings(folder: string, nowMs: number): Promise<Finding[]> {
  const outlook = diskOutlook(await diskForecastIn(folder, nowMs));
  return outlook === 'soon' || outlook === 'low' ? [findingOf(problems.diskFilling, 'warning')] : [];
}

async function backupFindings(folder: string, nowMs: number): Promise<Finding[]> {
  try {
    const { state } = await backupState(folder, nowMs);
    return state === 'current' ? [] : [findingOf(problems.backup[state], 'warning')];
  } catch (error) {
    // A damaged schedule makes no backups, so report the backup as overdue.
    if (!isAppError(error)) throw error;
    return [findingOf({ code: 'backup-overdue', ...error.sentences }, 'warning')];
  }
}
