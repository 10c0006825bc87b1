/**
 * After an update, a home may have to be migrated, or many deliveries moved into its archive.
 * This file reports the progress of such a conversion as a task, which appears in the app and in the log of `vouchsafe run`.
 */
import { hash } from 'node:crypto';
import type { AppError } from '../../../base/app-error.ts';
import { viewOfError } from '../../hosting/link.ts';
import type { MigrationWatch } from '../home/home-format.ts';
import type { MemberHost } from './member-context.ts';

export function conversionTask(home: string, host: MemberHost, job: 'migrate' | 'archive') {
  const id = hash('sha256', `${job} ${home}`).slice(0, 24);
  const task = { id, kind: `home.${job}`, subject: '', about: null, progress: null, error: null, cancellable: false };
  let shown = -1;
  return {
    onProgress(done: number, total: number): void {
      const percent = Math.floor((100 * done) / total);
      if (percent === shown) return;
      shown = percent;
      host.notify('work', { ...task, state: done < total ? 'running' : 'done', progress: { step: 'copy', fraction: done / total } });
    },
    onFailure: (error: AppError) => host.notify('work', { ...task, state: 'failed', error: viewOfError(error) }),
  };
}

export function migrationTask(home: string, host: MemberHost): MigrationWatch {
  return { onMigrating: conversionTask(home, host, 'migrate').onProgress };
}
