/**
 * Updates the packaged app with electron-updater. The updater installs only versions that are signed and newer than the current version.
 * If automatic updates are off, the app checks for updates only when the user asks.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { AppError } from '../../core/base/app-error.ts';
import { english } from '../../core/base/sentence.ts';
import { viewOfError } from '../../core/services/hosting/link.ts';

/** The delay of the first check, and the interval between checks. */
const firstLookMs = 30_000;
const lookEveryMs = 24 * 3600_000;

/** Checks for updates periodically while `isWanted` returns true. */
export function watchForUpdates(isWanted: () => boolean, log: (line: string) => void): void {
  if (!updatesItself()) return;
  const look = () => {
    if (!isWanted()) return;
    checkForUpdate().then(
      ({ version }) => {
        if (version !== null) log(`version ${version} will be installed when the app quits`);
      },
      (error: unknown) => log(`the update check failed: ${english(viewOfError(error).what)}`),
    );
  };
  setTimeout(look, firstLookMs).unref();
  setInterval(look, lookEveryMs).unref();
}

/**
 * Returns true if the app is a signed package that contains the address of an update server.
 * Always returns false on Linux, because Linux updates are unsigned. A compromised server could otherwise deliver a .deb package, which is
 * installed with root rights.
 */
export function updatesItself(): boolean {
  const source = join(process.resourcesPath, 'app-update.yml');
  if (!app.isPackaged || process.platform === 'linux' || !existsSync(source)) return false;
  return process.platform === 'darwin' || /^publisherName:/m.test(readFileSync(source, 'utf8'));
}

/**
 * Downloads a newer version if there is one. That version is installed when the app quits.
 * @throws AppError `UPDATE_NOT_HERE` if this build does not update itself, `UPDATE_UNREACHABLE`
 */
export async function checkForUpdate(): Promise<{ version: string | null }> {
  if (!updatesItself())
    throw new AppError('UPDATE_NOT_HERE', {
      what: 'This build of Vouchsafe does not update itself and cannot check for a newer version.',
      consequence: 'This version keeps working. Nothing was changed.',
      remedy: 'Get the newer version from the same source as this version.',
    });
  const { autoUpdater } = (await import('electron-updater')).default;
  autoUpdater.allowDowngrade = false;
  autoUpdater.autoInstallOnAppQuit = true;
  try {
    const result = await autoUpdater.checkForUpdates();
    await result?.downloadPromise;
    return { version: result?.isUpdateAvailable ? result.updateInfo.version : null };
  } catch (cause) {
    throw new AppError(
      'UPDATE_UNREACHABLE',
      {
        what: 'Vouchsafe could not check for a newer version.',
        consequence: 'This version keeps working. Nothing was changed.',
        remedy: 'Check the connection to the internet and try again later.',
      },
      { cause },
    );
  }
}
