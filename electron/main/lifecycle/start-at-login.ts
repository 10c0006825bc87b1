/** Registers the app to start when the user logs in. On Linux that is a file in the desktop's autostart folder. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { app } from 'electron';
import { utf8 } from '../../../core/base/bytes.ts';
import { writeFileAtomically, writing } from '../../../core/platform/system/atomic-file.ts';
import { appImageOf, isInTemporaryPlace } from '../../../core/platform/system/own-process.ts';
import { isTrial, realFolder, trustsFallback, trustVariable } from '../trial.ts';

/** The next start needs these switches of the present one, to open a window and to find the same keychain. */
const keptSwitches = /^--(?:no-sandbox$|password-store=)/;

/** Matches the start of an entry's command, up to the first switch: the program and, for a checkout, the app's folder. */
const storedProgram = /(?<=^Exec=)".*?"(?= "--|$)/m;

const appArgs = () => (app.isPackaged ? [] : [app.getAppPath()]);
const program = () => appImageOf(process) ?? process.execPath;
const readEntry = (file: string) => readFile(file, 'utf8').catch(() => null); // the desktop cannot read the file either
// Electron reads the path as a command line. Without quotes, it would end at the first space, and match no entry or another program's.
const windowsSettings = () => app.getLoginItemSettings({ path: `"${process.execPath}"`, args: appArgs() });

/** Returns the path of this app's entry. A trial has its own, and so has a checkout if the usual entry starts an installed app. */
async function autostartFile(): Promise<string> {
  const usual = join(app.getPath('appData'), 'autostart', 'vouchsafe.desktop');
  if (isTrial()) return join(dirname(usual), 'vouchsafe-trial.desktop');
  if (app.isPackaged) return usual;
  const ofCheckout = join(dirname(usual), 'vouchsafe-checkout.desktop');
  const entry = await readEntry(usual);
  const startsInstalledApp = entry !== null && !storedProgram.exec(entry)?.[0].includes('" "');
  return startsInstalledApp || existsSync(ofCheckout) ? ofCheckout : usual;
}

/** Asks the system whether it starts the app, because the user can remove or disable the entry outside the app. */
export async function startsAtLogin(): Promise<boolean> {
  if (process.platform === 'linux') {
    const entry = await readEntry(await autostartFile());
    return entry !== null && !/^(?:Hidden=true|X-GNOME-Autostart-enabled=false)$/m.test(entry);
  }
  if (process.platform !== 'win32') return app.getLoginItemSettings().openAtLogin;
  const { openAtLogin, executableWillLaunchAtLogin } = windowsSettings();
  // `openAtLogin` reads only the entry with the default name, and stays true if the user has disabled it in the Task Manager.
  return (openAtLogin || !app.isPackaged) && executableWillLaunchAtLogin;
}

/** @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
export async function setStartAtLogin(isWanted: boolean): Promise<void> {
  const args = appArgs();
  if (process.platform === 'win32' && !app.isPackaged) {
    // The entry's default name is the app's id, which a checkout shares with the installed app.
    const name = windowsSettings().launchItems[0]?.name ?? 'org.vouchsafe.checkout';
    return app.setLoginItemSettings({ openAtLogin: isWanted, args, name });
  }
  if (process.platform !== 'linux') return app.setLoginItemSettings({ openAtLogin: isWanted, args });
  const file = await autostartFile();
  if (!isWanted) return writing(file, () => rm(file, { force: true }));
  if (app.commandLine.hasSwitch('user-data-dir')) args.push(`--user-data-dir=${realFolder()}`);
  const environment = trustsFallback() && !app.isPackaged ? ['env', `${trustVariable}=1`] : [];
  const command = [...environment, program(), ...args, ...process.argv.filter((arg) => keptSwitches.test(arg))].map(quoted).join(' ');
  await writing(file, () => mkdir(dirname(file), { recursive: true }));
  await writeFileAtomically(file, utf8(`[Desktop Entry]\nType=Application\nName=Vouchsafe\nExec=${command}\n`), 0o644);
}

/**
 * Points an existing entry to this installed app, because each version of an AppImage has another file name.
 * Only the program changes, so an entry that the user has disabled stays disabled. On Windows and macOS, an update keeps the path.
 * @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function updateLoginEntry(): Promise<void> {
  if (process.platform !== 'linux' || !app.isPackaged || isInTemporaryPlace(program())) return;
  const file = await autostartFile();
  const entry = await readEntry(file);
  if (entry === null) return;
  const updated = entry.replace(storedProgram, () => quoted(program()));
  if (updated !== entry) await writeFileAtomically(file, utf8(updated), 0o644);
}

/** Quotes an argument as the Desktop Entry Specification asks: once for the command line, and once more for the file. */
function quoted(arg: string): string {
  return `"${arg.replace(/["`$\\]/g, '\\$&')}"`.replaceAll('\\', '\\\\').replaceAll('%', '%%').replaceAll('\n', '\\n');
}
