/** Says whether a node, a network's folder or an authority's home has a backup that can replace it. This needs no key. */
import { join } from 'node:path';
import { lastBackup } from './backup-notes.ts';
import { scheduleView } from './backup-schedule.ts';
import { isNode } from './node-folder.ts';

interface BackupState {
  /** `outdated`: no known backup holds the present key share. `overdue`: the schedule is late. */
  readonly state: 'missing' | 'outdated' | 'overdue' | 'current';
  readonly lastAtMs: number | null;
}

/** Counts manual and scheduled backups. @throws AppError `BACKUP_SCHEDULE_DAMAGED`, `FILE_NOT_READABLE` */
export async function backupState(folder: string, nowMs: number): Promise<BackupState> {
  const times: number[] = [];
  let hasShare = false;
  let isOverdue = false;
  // Single services are saved one by one, but a node can be restored only as a whole.
  for (const home of isNode(folder) ? [folder] : [folder, join(folder, 'pkg')]) {
    const schedule = await scheduleView(home, nowMs);
    isOverdue ||= schedule?.isOverdue === true;
    const scheduled = await lastBackup(home, 'scheduled');
    // Version 0.2.0 kept only the schedule's record.
    scheduled.savedAtMs ??= schedule?.lastAtMs ?? null;
    for (const { savedAtMs, hasOldShare } of [scheduled, await lastBackup(home, 'manual')]) {
      if (savedAtMs === null) continue;
      times.push(savedAtMs);
      hasShare ||= !hasOldShare;
    }
  }
  if (times.length === 0) return { state: 'missing', lastAtMs: null };
  const lastAtMs = Math.max(...times);
  if (!hasShare) return { state: 'outdated', lastAtMs };
  return { state: isOverdue ? 'overdue' : 'current', lastAtMs };
}
