/**
 * After an update, data that an earlier release stored in a home may have to be encrypted, or moved into the archive.
 * This file reports the progress of such a conversion as a task, which appears in the app and in the log of `vouchsafe run`.
 */
import { hash } from 'node:crypto';
import type { AppError } from '../../../base/app-error.ts';
import { viewOfError } from '../../hosting/link.ts';
import type { SealingWatch } from '../../tables/folder-sealing.ts';
import type { MigrationWatch } from '../home/home-format.ts';
import type { MemberHost } from './member-context.ts';

export function conversionTask(home: string, host: MemberHost, job: 'encrypt' | 'archive') {
  const id = hash('sha256', `${job} ${home}`).slice(0, 24);
  const task = { id, kind: `home.${job}`, subject: '', about: null, progress: null, error: null, cancellable: false };
  const step = job === 'encrypt' ? job : 'copy';
  let shown = -1;
  return {
    onProgress(done: number, total: number): void {
      const percent = Math.floor((100 * done) / total);
      if (percent === shown) return;
      shown = percent;
      host.notify('work', { ...task, state: done < total ? 'running' : 'done', progress: { step, fraction: done / total } });
    },
    onFailure: (error: AppError) => host.notify('work', { ...task, state: 'failed', error: viewOfError(error) }),
  };
}

/** Returns the callbacks that report the encryption of a home's older files. */
export function sealingTask(home: string, host: MemberHost): SealingWatch & MigrationWatch {
  const { onProgress, onFailure } = conversionTask(home, host, 'encrypt');
  return { onMigrating: onProgress, onSealing: onProgress, onNotSealed: onFailure };
}
