/**
 * Implements `vouchsafe backup schedule ...`, with which an operator sets up regular backups of a network's services. These commands only
 * store the schedule. The backups are made by the command that runs the services, such as `network start`, through `followSchedules`.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { endSchedule, readSchedule, scheduleView } from '../../network/company/backup-schedule.ts';
import { isNode } from '../../network/company/node-folder.ts';
import { copyLongestLedger } from '../../network/node/longest-ledger.ts';
import { readNewPassphrase } from '../../platform/home/passphrase-input.ts';
import { readServiceDescription } from '../../platform/hosting/service-description.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import { backupHoursMax, backupsKeptMax, defaultRhythm } from '../../platform/operations/unattended.ts';
import type { ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { openForBackup } from '../../program/backup/backup.ts';
import { scheduleBackups, setSchedule } from '../../program/backup/scheduled-backups.ts';
import type { Running } from '../../program/launch/service-home.ts';
import { type HomeOptions, lockOf, secretFrom } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { iso } from '../output/formats.ts';
import { addResult, print, printFields, printMessage, warn } from '../output/output.ts';

interface SetOptions extends HomeOptions {
  readonly folder?: string;
  readonly everyHours?: string;
  readonly keep?: string;
  readonly backupPassphraseFd?: string;
  readonly backupPassphraseFile?: string;
}

export async function set(options: SetOptions): Promise<void> {
  const { home, backupPassphraseFd, backupPassphraseFile } = options;
  const runner = await findBackupCommand(home);
  const before = await readSchedule(home);
  const folder = options.folder ?? before?.folder;
  if (folder === undefined) throw argumentInvalid('specify the folder for the backups with --folder');
  const present = before ?? defaultRhythm;
  const everyHours = wholeNumber(options.everyHours ?? `${present.everyHours}`, '--every-hours', 1, backupHoursMax);
  const keep = wholeNumber(options.keep ?? `${present.keep}`, '--keep', 1, backupsKeptMax);
  const opened = await openForBackup(home, await lockOf(options));
  const secret = secretFrom(backupPassphraseFd, '--backup-passphrase-fd', 'New passphrase for the backups: ', backupPassphraseFile);
  const passphrase = before === null || (backupPassphraseFd ?? backupPassphraseFile) !== undefined ? await readNewPassphrase(secret) : null;
  await setSchedule(opened, { folder, everyHours, keep, passphrase });
  await show(options);
  printMessage(`Backups are made while this runs, the next one at once: ${command(runner, home)}`);
}

export async function show({ home }: Pick<HomeOptions, 'home'>): Promise<void> {
  await findBackupCommand(home);
  const view = await scheduleView(home, systemClock.nowMs());
  addResult('backup schedule show', { scheduled: view !== null });
  if (view === null) return print('No backups are scheduled.');

  const { folder, everyHours, keep, kept, lastAtMs, nextAtMs, isOverdue, failure } = view;
  const reason = failure && [failure.what, failure.consequence, failure.remedy].map(english).join(' ');
  addResult('backup schedule show', { ...view, failure: reason });
  const last = lastAtMs === null ? 'none yet' : iso(lastAtMs);
  printFields({ folder, every: `${everyHours} h`, kept: `${kept} of ${keep}`, last, next: iso(nextAtMs) });
  if (isOverdue) warn('A backup is overdue.');
  if (reason !== null) warn(`The last attempt failed: ${reason}`);
}

export async function stop({ home }: Pick<HomeOptions, 'home'>): Promise<void> {
  await findBackupCommand(home);
  await endSchedule(home);
  addResult('backup schedule stop', { scheduled: false });
  print('No backups are scheduled. Existing backups stay in their folder.');
}

async function findBackupCommand(home: string): Promise<string> {
  if (isNode(home)) return 'node up';
  if (existsSync(join(home, 'operator'))) return 'network start';
  const service = existsSync(join(home, 'service.json')) ? (await readServiceDescription(home)).service : null;
  if (service === 'pkg' || service === 'proxy') return service;
  throw argumentInvalid(`${home} is neither a network's folder nor the home of a PKG or a storage node`);
}

/**
 * Makes the scheduled backups of `homes` until the scheduler closes.
 * A network's backup includes the longest copy of the blockchain among the `running` validators.
 */
export function followSchedules(
  homes: readonly string[],
  running: readonly Running[],
  { lock, scheduler, logOf }: { readonly lock: DocumentLock; readonly scheduler: ServiceScheduler; logOf(home: string): ServiceLog },
): void {
  const copyRunning = (folder: string) => copyLongestLedger(running, folder);
  for (const home of new Set(homes.map((each) => resolve(each))))
    scheduleBackups(scheduler, { home, open: () => openForBackup(home, lock, copyRunning), log: logOf(home) });
}
