/**
 * A short-lived process that saves, schedules or restores a backup, or rebuilds a profile's history from its recovery phrase. The desktop
 * app starts it for one job. In each request, `home` is the data folder of a profile or network, and `key` decrypts that folder. The user
 * can keep using a profile or network while its backup is being saved.
 */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../core/base/app-error.ts';
import { say } from '../../core/base/sentence.ts';
import { delegateBackup, kindOfBackup } from '../../core/platform/home/backup-manifest.ts';
import { Staging } from '../../core/platform/home/backup-staging.ts';
import type { CallContext } from '../../core/platform/hosting/link.ts';
import { backupRhythm } from '../../core/platform/operations/unattended.ts';
import { openForBackup, readBackupManifest, rehearseBackup, restoreBackup, saveBackup } from '../../core/program/backup/backup.ts';
import { readingBytesIn } from '../../core/program/backup/journals.ts';
import { setSchedule } from '../../core/program/backup/scheduled-backups.ts';
import { restoreHome } from '../../core/program/recovery/restore/restore.ts';
import { serviceLabel } from '../service-text.ts';
import { runService } from './service-process.ts';

const path = z.string().min(1).max(4096);
const homeRequest = z.strictObject({ home: path, key: z.instanceof(Uint8Array), artifactFolder: path });
/**
 * The home and key of a profile's delegate, which runs the profile's feeds and subscriptions.
 * The delegate's backup is stored as one file inside the profile's backup.
 */
const delegateHome = homeRequest.pick({ home: true, key: true });
const backupRequest = homeRequest.extend({ file: path, passphrase: z.string(), delegate: delegateHome.optional() });
const saveRequest = backupRequest.extend({ readings: z.boolean().optional() });
/** A profile's backup is restored into the folder `home`. A network's backup is restored into the folder `network`. */
const restoreRequest = backupRequest.extend({ network: path });
const scheduleRequest = homeRequest.extend({ ...backupRhythm.shape, folder: path, passphrase: z.string().nullable() });

type Progress = { readonly step: string; readonly done: number; readonly total: number };

/** Reports progress to the window's list of tasks. Each step's name gets the prefix `work`, and is then used as a translation key. */
function reporting(work: 'backup' | 'rebuild', { signal, onProgress }: CallContext) {
  const report = ({ step, done, total }: Progress) =>
    onProgress({ step: `${work}-${step}`, fraction: total === 0 ? null : Math.min(1, done / total) });
  return { signal, onProgress: report };
}

runService(async (_, { main }) => ({
  handlers: {
    save: async (value: unknown, context: CallContext) => {
      const { home, key, file, passphrase, delegate, readings } = saveRequest.parse(value);
      const progressOptions = reporting('backup', context);
      const opened = await openForBackup(home, { key }, (folder) => main.call<boolean>('copyLedger', { folder }));
      // A profile's backup may overwrite an existing file, because the user confirmed the overwrite in the save dialog. A network's backup
      // never overwrites a file, because the file could be another network's only backup.
      const replaces = !('homes' in opened);
      const staging = new Staging(home, dirname(file));
      let delegateFile: string | undefined;
      try {
        if (delegate !== undefined) {
          // The delegate runs the sources, so its backup may be too large for the home's disk.
          delegateFile = await staging.placeFor(readings === false ? 0 : await readingBytesIn(delegate.home));
          await saveBackup(await openForBackup(delegate.home, { key: delegate.key }), delegateFile, passphrase, {
            ...progressOptions,
            readings,
            replaces: true,
          });
          await rehearseBackup(delegateFile, passphrase, progressOptions);
        }
        const { bytes } = await saveBackup(opened, file, passphrase, { ...progressOptions, readings, delegateFile, replaces });
        // Verify the backup by reading the saved file.
        await rehearseBackup(file, passphrase, progressOptions);
        return { bytes };
      } finally {
        await staging.remove();
      }
    },
    schedule: async (value: unknown) => {
      const { home, key, artifactFolder: _, ...settings } = scheduleRequest.parse(value);
      await setSchedule(await openForBackup(home, { key }), settings);
    },
    restore: async (value: unknown, context: CallContext) => {
      const { home, network, key, file, passphrase, delegate } = restoreRequest.parse(value);
      const kind = kindOfBackup(await readBackupManifest(file, passphrase));
      if (kind !== 'person' && kind !== 'network') throw singleServiceError(kind);
      const folder = kind === 'network' ? network : home;
      const { createdAtMs } = await restoreBackup(file, passphrase, folder, { key }, reporting('backup', context));
      if (kind === 'person') {
        await restoreDelegate(home, passphrase, delegate, context.signal);
        return { groups: null, createdAtMs };
      }
      const { networkShape } = await import('../../core/program/operator/founding/creation.ts');
      return { groups: (await networkShape(network)).groups, createdAtMs };
    },
    rebuild: async (value: unknown, context: CallContext) => {
      const { home, key, artifactFolder } = homeRequest.parse(value);
      const options = { inBackground: true, ...reporting('rebuild', context) };
      const { openHome, report } = await restoreHome({ home, lock: { key }, artifactFolder }, options);
      await openHome.close();
      return { missing: report.missing.map(({ what, why }) => `${what}. ${why}`.slice(0, 1000)) };
    },
  },
  stop: async () => undefined,
}));

/** Restores the profile's delegate, if it has one. If that fails, the profile is removed again. */
async function restoreDelegate(
  home: string,
  passphrase: string,
  delegate: z.infer<typeof delegateHome> | undefined,
  signal: AbortSignal,
): Promise<void> {
  const delegateFile = join(home, delegateBackup);
  if (delegate === undefined || !existsSync(delegateFile)) return;
  try {
    await restoreBackup(delegateFile, passphrase, delegate.home, { key: delegate.key }, { signal });
  } catch (error) {
    await rm(home, { recursive: true, force: true });
    throw error;
  }
  await rm(delegateFile);
}

function singleServiceError(kind: string): AppError {
  return new AppError('BACKUP_OF_ONE_SERVICE', {
    what: say`This backup holds a single service (${serviceLabel(kind)}). The app restores only whole networks and profiles.`,
    consequence: 'Nothing was restored, and the backup was not changed.',
    remedy: 'Restore it on the command line, with `vouchsafe backup restore`.',
  });
}
