/** Registers the app to start when the user logs in. On Linux that is a file in the desktop's autostart folder. */
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { app } from 'electron';
import { writeFileAtomically, writing } from '../../../core/adapters/system/atomic-file.ts';
import { utf8 } from '../../../core/base/bytes.ts';

/** @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function setStartAtLogin(isWanted: boolean): Promise<void> {
  const args = app.isPackaged ? [] : [app.getAppPath()];
  if (process.platform !== 'linux') return app.setLoginItemSettings({ openAtLogin: isWanted, args });
  const file = join(app.getPath('appData'), 'autostart', 'vouchsafe.desktop');
  if (!isWanted) return writing(file, () => rm(file, { force: true }));
  // An AppImage is mounted in a temporary folder while it runs, so use the path of the AppImage file itself.
  const program = (app.isPackaged && process.env.APPIMAGE) || process.execPath;
  const command = [program, ...args, ...process.argv.filter((arg) => arg === '--no-sandbox')].map(quoted).join(' ');
  await writing(file, () => mkdir(dirname(file), { recursive: true }));
  await writeFileAtomically(file, utf8(`[Desktop Entry]\nType=Application\nName=Vouchsafe\nExec=${command}\n`), 0o644);
}

/** Quotes an argument as the Desktop Entry Specification asks: once for the command line, and once more for the file. */
function quoted(arg: string): string {
  return `"${arg.replace(/["`$\\]/g, '\\$&')}"`.replaceAll('\\', '\\\\').replaceAll('%', '%%').replaceAll('\n', '\\n');
}
