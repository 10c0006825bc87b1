/**
 * Makes automatic backups at regular intervals, and removes the oldest ones. A backup covers a whole network, or one home, the folder with
 * a service's or member's keys and data. A backup is also due after a new share of the network's secret, or the network's closing.
 * Invariants: a new file gets its final name only after it was verified, and old backups are removed only after that.
 * A file is removed only if this schedule recorded it, and it is still the file that was recorded.
 */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, open, realpath, rm } from 'node:fs/promises';
import { basename, join, resolve, sep } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { utf8 } from '../../base/bytes.ts';
import type { Clock } from '../../base/ports.ts';
import { say } from '../../base/sentence.ts';
import { openDocument, type PassphraseCost, requireAcceptablePassphrase, sealDocument } from '../../crypto/sealed-document.ts';
import { contentToNote, lastBackup, noteLastBackup } from '../../network/company/backup-notes.ts';
import {
  dueAtMs,
  type MadeBackup,
  readRecord,
  readSchedule,
  type Schedule,
  writeRecord,
  writeSchedule,
} from '../../network/company/backup-schedule.ts';
import { systemSealing } from '../../platform/home/argon2id.ts';
import { lockHome } from '../../platform/home/home-lock.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { ServiceLog } from '../../platform/http/server/http-service.ts';
import type { BackupRhythm } from '../../platform/operations/unattended.ts';
import { failureLog, type ServiceScheduler } from '../../platform/scheduler/service-scheduler.ts';
import { renameDurably, writeFileAtomically, writing } from '../../platform/system/atomic-file.ts';
import { systemClock } from '../../platform/system/system-clock.ts';
import { rehearseBackup, saveBackup } from './backup.ts';
import { type HomeToBackUp, homesIn, type OpenNetwork } from './content.ts';

type Opened = HomeToBackUp | OpenNetwork;

export interface ScheduledWork {
  readonly home: string;
  /** Opens the home or the network, as `openForBackup` does. */
  open(): Promise<Opened>;
  readonly log: ServiceLog;
  readonly signal: AbortSignal;
  readonly clock?: Clock;
  readonly cost?: PassphraseCost;
}

const passphraseName = 'backup-schedule';
const pollMs = 10_000;
const headBytes = 4096;

/**
 * Returns the path of the marker file in the backup folder.
 * Without it, the empty mount point of a disconnected drive would look like the real folder.
 */
const markerOf = ({ folder, id }: Pick<Schedule, 'folder' | 'id'>) => join(folder, `.vouchsafe-schedule-${id}`);

/**
 * Sets or changes the schedule. A null `passphrase` keeps the present one.
 * @throws AppError `BACKUP_FOLDER_UNFIT`, `DISK_NOT_WRITABLE`, `PASSPHRASE_TOO_SHORT`
 */
export async function setSchedule(
  opened: Opened,
  settings: BackupRhythm & { readonly folder: string; readonly passphrase: string | null },
  nowMs = systemClock.nowMs(),
): Promise<void> {
  const home = opened.folder;
  const folder = resolve(settings.folder);
  const real = await writing(folder, () => realpath(folder));
  if (`${real}${sep}`.startsWith(`${await realpath(home)}${sep}`)) throw insideHome(folder);
  const before = await readSchedule(home);
  let passphrase = settings.passphrase === null ? before?.passphrase : undefined;
  if (passphrase === undefined) {
    requireAcceptablePassphrase(settings.passphrase ?? '');
    const sealed = await withKey(opened, (key) =>
      sealDocument(systemSealing, passphraseName, { key }, { passphrase: settings.passphrase }),
    );
    passphrase = Buffer.from(sealed).toString('base64');
  }
  const { id, sinceMs, revision } =
    before?.folder === folder ? before : { id: randomBytes(8).toString('hex'), sinceMs: nowMs, revision: 0 };
  await writeFileAtomically(markerOf({ folder, id }), utf8('Vouchsafe saves scheduled backups here only while this file exists.\n'));
  const { everyHours, keep } = settings;
  await writeSchedule(home, { version: 1, id, folder, everyHours, keep, passphrase, sinceMs, revision: revision + 1 });
}

/** Makes each backup when it is due, until the scheduler closes. The schedule may be set or changed meanwhile. */
export function scheduleBackups(scheduler: ServiceScheduler, work: Omit<ScheduledWork, 'signal' | 'clock'>): void {
  let opened: Opened | undefined;
  // Opening takes half a second for each home, so it is repeated only if the network's homes have changed.
  const open = async () => {
    if (opened === undefined || !(await hasAllHomes(opened))) opened = await work.open();
    return opened;
  };
  const step = (signal: AbortSignal) => backUpIfDue({ ...work, open, signal, clock: scheduler.world.clock });
  scheduler.repeat('backup-failed', pollMs, step, { onFailure: failureLog(work.log, 'backup-failed') });
}

/** Makes a backup if one is due. A failure is recorded and thrown. */
export async function backUpIfDue(work: ScheduledWork): Promise<void> {
  const { home, clock = systemClock } = work;
  const schedule = await readSchedule(home);
  if (schedule === null) return;
  using _lock = lockHome(home, 'backup-schedule.lock');
  const atMs = clock.nowMs();
  const { isOutdated } = await lastBackup(home, 'scheduled');
  if (dueAtMs(schedule, await readRecord(home, schedule), atMs, isOutdated) > atMs) return;
  await backUp(work, schedule, atMs).catch(async (error: unknown) => {
    const failure = { atMs, revision: schedule.revision, error: viewOfError(error) };
    if (!work.signal.aborted) await writeRecord(home, { ...(await readRecord(home, schedule)), failure });
    throw error;
  });
}

async function backUp(work: ScheduledWork, schedule: Schedule, atMs: number): Promise<void> {
  const { home, log, signal, cost } = work;
  const { folder, id, revision } = schedule;
  if (!existsSync(markerOf(schedule))) throw notConnected(folder);
  const opened = await work.open();
  const sealed = Buffer.from(schedule.passphrase, 'base64');
  const secret = await withKey(opened, (key) => openDocument(systemSealing, passphraseName, { key }, sealed));
  const { passphrase } = z.object({ passphrase: z.string() }).parse(secret);
  // The name is the same each time, so the next attempt replaces what a crash left behind.
  const unverified = join(folder, `.vouchsafe-unverified-${id}`);
  const homeName = basename(resolve(home)).replaceAll(/[^\w-]/g, '_');
  const label = 'homes' in opened ? 'network' : homeName.slice(0, 60);
  const time = new Date(atMs).toISOString().replaceAll(/:|\.\d+/g, '');
  const name = `${label}-${time}-${randomBytes(4).toString('hex')}.vouchsafe-backup`;
  const content = await contentToNote(home);
  let record = await readRecord(home, schedule);
  // Write the record first, to fail early if the disk is full.
  // A failure that cannot be recorded is retried at once, and each retry must not cost a whole backup.
  await writeRecord(home, record);
  try {
    const options = { signal, replaces: true, scheduleFolder: folder, ...(cost && { cost }) };
    const { bytes } = await saveBackup(opened, unverified, passphrase, options);
    await rehearseBackup(unverified, passphrase, { signal });
    // Record the file before it gets its name. Otherwise a crash would leave a backup that is never removed.
    record = { ...record, made: [...record.made, { name, bytes, head: await hashFileStart(unverified) }] };
    await writeRecord(home, record);
    await writing(folder, () => renameDurably(unverified, join(folder, name)));
  } finally {
    await writing(unverified, () => rm(unverified, { force: true }));
  }
  await noteLastBackup(home, 'scheduled', { savedAtMs: atMs, ...content });
  record = { ...record, last: { atMs, revision }, failure: null };
  await writeRecord(home, record);
  log({ event: 'backup-saved', data: { file: join(folder, name), savedAtMs: atMs } });
  // The user may have changed or ended the schedule during the backup.
  const current = await readSchedule(home);
  if (current?.id === id) await writeRecord(home, { ...record, made: await removeOldest(current, record.made, log) });
}

/**
 * Deletes all but the newest `keep` backups, and returns those that remain.
 * A file that is gone or was replaced is forgotten, and does not count towards `keep`.
 */
async function removeOldest({ folder, keep }: Schedule, made: readonly MadeBackup[], log: ServiceLog): Promise<MadeBackup[]> {
  const present: MadeBackup[] = [];
  for (const backup of made) if (await writing(folder, () => isUnchanged(folder, backup))) present.push(backup);
  // Delete nothing if the new backup has already been moved away, because the older ones are then all that the folder has.
  if (present.at(-1) !== made.at(-1)) return present;
  for (const { name } of present.slice(0, -keep)) {
    const file = join(folder, name);
    await rm(file, { force: true }).catch((cause: NodeJS.ErrnoException) => {
      throw notRemoved(file, cause);
    });
    log({ event: 'backup-removed', data: { file } });
  }
  return present.slice(-keep);
}

async function isUnchanged(folder: string, { name, bytes, head }: MadeBackup): Promise<boolean> {
  const file = join(folder, name);
  if (!existsSync(file)) return false;
  const found = await lstat(file);
  return found.isFile() && found.size === bytes && (await hashFileStart(file)) === head;
}

async function hashFileStart(file: string): Promise<string> {
  const handle = await open(file);
  const { buffer } = await handle.read(Buffer.alloc(headBytes), 0, headBytes, 0).finally(() => handle.close());
  return createHash('sha256').update(buffer).digest('hex');
}

async function hasAllHomes(opened: Opened): Promise<boolean> {
  return !('homes' in opened) || (await homesIn(opened.folder)).join() === [...opened.homes.keys()].join();
}

/** Calls `use` with the home's key, and erases the key afterwards. For a network, uses the key of the operator's home. */
async function withKey<Result>(opened: Opened, use: (key: Uint8Array) => Promise<Result>): Promise<Result> {
  const { key } = await ('homes' in opened ? (opened.homes.get('operator') as HomeToBackUp) : opened).snapshot();
  return use(key).finally(() => key.fill(0));
}

function insideHome(folder: string): AppError {
  return new AppError('BACKUP_FOLDER_UNFIT', {
    what: say`${folder} is inside the folder that is backed up, so both would be lost together.`,
    consequence: 'The schedule was not changed.',
    remedy: 'Choose a folder on another disk or on a network share.',
  });
}

function notConnected(folder: string): AppError {
  return new AppError('BACKUP_FOLDER_MISSING', {
    what: say`The backup folder ${folder} is not connected, or was emptied.`,
    consequence: 'No backup was made, and none was removed.',
    remedy: 'Connect its disk or network share. If you emptied the folder, save the schedule again.',
  });
}

function notRemoved(file: string, cause: NodeJS.ErrnoException): AppError {
  return new AppError(
    'BACKUP_NOT_REMOVED',
    {
      what: say`The old backup ${file} cannot be removed (${cause.code ?? say`unknown`}).`,
      consequence: 'The new backup is saved and verified, but the folder keeps growing.',
      remedy: 'Allow Vouchsafe to delete files in the folder, or remove the file yourself.',
    },
    { data: { file }, cause },
  );
}
