/**
 * Updates the packaged app with electron-updater. It installs only signed, newer versions. If automatic updates are off, it checks only
 * when the user asks.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { AppError } from '../../core/base/app-error.ts';
import { english } from '../../core/base/sentence.ts';
import { viewOfError } from '../link.ts';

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
 * Returns true for a signed package that knows the address of an update server. Always returns false on Linux. Linux updates are unsigned,
 * so a compromised server could deliver a .deb that is installed as root.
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
