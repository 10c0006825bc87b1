/**
 * Reports whether a company's node, a network's folder or an authority's home has a backup from which it could be restored.
 * Such a backup must contain the authority's current key share, its part of the network's master secret, and be recent.
 * The check reads only unencrypted files, so it needs no passphrase.
 */
import { join } from 'node:path';
import { DAY_MS } from '../../base/durations.ts';
import { lastBackup } from './backup-notes.ts';
import { scheduleView } from './backup-schedule.ts';
import { isNode } from './node-folder.ts';

/** Without a schedule, a backup is old after this many days. */
export const BACKUP_DAYS = 30;

interface BackupState {
  /** `outdated`: every known backup is from before the present key share, or the network's closing. `overdue`: the schedule is late. */
  readonly state: 'missing' | 'outdated' | 'overdue' | 'old' | 'current';
  readonly lastAtMs: number | null;
}

/**
 * Returns the backup state of `folder`, considering both manual and scheduled backups.
 * @throws AppError `BACKUP_SCHEDULE_DAMAGED`, `FILE_NOT_READABLE`
 */
export async function backupState(folder: string, nowMs: number): Promise<BackupState> {
  const times: number[] = [];
  let isUsable = false;
  let isScheduled = false;
  let isOverdue = false;
  // A backup of only the authority's home (`pkg`) counts if the services run separately.
  // It does not count for a node, which can be restored only as a whole.
  for (const home of isNode(folder) ? [folder] : [folder, join(folder, 'pkg')]) {
    const schedule = await scheduleView(home, nowMs);
    isScheduled ||= schedule !== null;
    isOverdue ||= schedule?.isOverdue === true;
    const scheduled = await lastBackup(home, 'scheduled');
    // Fall back to the schedule's own record, because version 0.2.0 wrote no separate note of the last backup.
    scheduled.savedAtMs ??= schedule?.lastAtMs ?? null;
    for (const { savedAtMs, isOutdated } of [scheduled, await lastBackup(home, 'manual')]) {
      if (savedAtMs === null) continue;
      times.push(savedAtMs);
      isUsable ||= !isOutdated;
    }
  }
  if (times.length === 0) return { state: 'missing', lastAtMs: null };
  const lastAtMs = Math.max(...times);
  if (!isUsable) return { state: 'outdated', lastAtMs };
  if (!isScheduled && nowMs - lastAtMs > BACKUP_DAYS * DAY_MS) return { state: 'old', lastAtMs };
  return { state: isOverdue ? 'overdue' : 'current', lastAtMs };
}
