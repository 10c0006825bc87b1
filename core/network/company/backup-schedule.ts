/**
 * Stores the backup schedule of a network's folder or of a single service's data folder (both are called `home` here), and says when a
 * backup is due (docs/operate/back-up.md). The settings and the record of backups are separate files, so a command can change the settings
 * while a backup runs. No backup includes the record, so a restored copy never removes the backups of its original.
 */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { scheduleName } from '../../platform/home/backup-manifest.ts';
import { errorView, path } from '../../platform/operations/shapes.ts';
import { backupRhythm, type ScheduleView } from '../../platform/operations/unattended.ts';
import { flushFolder, writeJsonAtomically, writing } from '../../platform/system/atomic-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { lastBackup } from './backup-notes.ts';

const hourMs = 3_600_000;
/** A backup is overdue this long after it was due. Until then it may still be running. */
const graceMs = hourMs;
const retryMs = 15 * 60_000;

const scheduleId = z.string().regex(/^[0-9a-f]{16}$/);
const scheduleShape = backupRhythm.extend({
  version: z.literal(1),
  /** A schedule that is turned on again, or moves to another folder, gets a new id. */
  id: scheduleId,
  folder: path,
  /** The backups' passphrase, encrypted with the home's key. */
  passphrase: z.base64().max(16_384),
  sinceMs: z.int(),
  /** Counts the changes. Each change is followed by a backup, which shows that the settings work. */
  revision: z.int(),
});
export type Schedule = z.infer<typeof scheduleShape>;

const madeShape = z.strictObject({
  name: z.string().regex(/^[\w-]{1,120}\.vouchsafe-backup$/),
  bytes: z.int(),
  /** The SHA-256 of the file's beginning, which holds the random key of this backup. */
  head: z.string().length(64),
});
export type MadeBackup = z.infer<typeof madeShape>;
const attempt = z.strictObject({ atMs: z.int(), revision: z.int() });
const recordShape = z.strictObject({
  id: scheduleId,
  /** The verified backups of this schedule, oldest first. No other file is ever removed. */
  made: z.array(madeShape),
  last: attempt.nullable(),
  failure: attempt.extend({ error: errorView }).nullable(),
});
export type BackupRecord = z.infer<typeof recordShape>;

const scheduleFile = (home: string) => join(home, scheduleName);
const recordFile = (home: string) => join(home, 'backup-record.json');

export function hasSchedule(home: string): boolean {
  return existsSync(scheduleFile(home));
}

/** Returns null without a schedule. @throws AppError `BACKUP_SCHEDULE_DAMAGED`, `FILE_NOT_READABLE` */
export function readSchedule(home: string): Promise<Schedule | null> {
  return read(scheduleFile(home), scheduleShape);
}

export function writeSchedule(home: string, schedule: Schedule): Promise<void> {
  return writeJsonAtomically(scheduleFile(home), scheduleShape.parse(schedule));
}

/** Ends the schedule. Its backups stay, and no later schedule removes them. */
export async function endSchedule(home: string): Promise<void> {
  await writing(home, async () => {
    for (const file of [scheduleFile(home), recordFile(home)]) await rm(file, { force: true });
    await flushFolder(home);
  });
}

export async function readRecord(home: string, { id }: Schedule): Promise<BackupRecord> {
  const record = await read(recordFile(home), recordShape);
  return record?.id === id ? record : { id, made: [], last: null, failure: null };
}

export function writeRecord(home: string, record: BackupRecord): Promise<void> {
  return writeJsonAtomically(recordFile(home), record);
}

/**
 * Returns the time of the next backup. If the last attempt is dated in the future, the clock was set back, so a backup is due now.
 * A backup is also due if the last one is outdated (backup-notes.ts).
 */
export function dueAtMs({ everyHours, revision }: Schedule, { last, failure }: BackupRecord, nowMs: number, isOutdated = false): number {
  const latest = failure ?? last;
  if (latest === null || latest.revision !== revision || latest.atMs > nowMs) return nowMs;
  // Retry early only if the backup itself failed.
  // If only the removal of old backups failed, more backups would just fill the folder sooner.
  if (latest.atMs !== last?.atMs) return latest.atMs + retryMs;
  return isOutdated ? nowMs : latest.atMs + everyHours * hourMs;
}

/** Returns the schedule and its status for display, or null if there is no schedule. The home need not be unlocked. */
export async function scheduleView(home: string, nowMs: number): Promise<ScheduleView | null> {
  const schedule = await readSchedule(home);
  if (schedule === null) return null;
  const record = await readRecord(home, schedule);
  const { folder, everyHours, keep, sinceMs } = schedule;
  const lastAtMs = record.last?.atMs ?? null;
  return {
    folder,
    everyHours,
    keep,
    lastAtMs,
    kept: record.made.length,
    nextAtMs: dueAtMs(schedule, record, nowMs, (await lastBackup(home, 'scheduled')).isOutdated),
    isOverdue: nowMs > (lastAtMs === null ? sinceMs : lastAtMs + everyHours * hourMs) + graceMs,
    failure: record.failure?.revision === schedule.revision ? record.failure.error : null,
  };
}

async function read<Value>(file: string, shape: z.ZodType<Value>): Promise<Value | null> {
  if (!existsSync(file)) return null;
  const text = await textFile(file, say`the backup schedule`);
  try {
    return shape.parse(JSON.parse(text));
  } catch (cause) {
    throw new AppError(
      'BACKUP_SCHEDULE_DAMAGED',
      {
        what: say`The backup schedule in ${file} is damaged.`,
        consequence: 'No scheduled backups are made. Existing backups are unchanged.',
        remedy: 'Turn the schedule off, and set it up again.',
      },
      { data: { file }, cause },
    );
  }
}
