/** Tests "Start at login" with real autostart files, and with the rules by which Electron reads the Windows registry (browser_win.cc). */
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { app } from 'electron';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { setStartAtLogin, startsAtLogin, updateLoginEntry } from '../../../../../electron/main/lifecycle/start-at-login.ts';

const execPath = String.raw`C:\Program Files\Vouchsafe\Vouchsafe.exe`;
const own = (enabled: boolean) => ({ name: 'org.vouchsafe.app', command: `"${execPath}"`, enabled });
const other = (enabled: boolean) => ({ name: 'other', command: String.raw`C:\Program Files\Other\other.exe`, enabled });
let entries: { name: string; command: string; enabled: boolean }[] = [];
let folder: string;

vi.mock('electron', () => {
  const program = (command: string) => /^"([^"]*)"/.exec(command)?.[1] ?? command.split(' ')[0];
  const getLoginItemSettings = ({ path = process.execPath }) => {
    const launchItems = entries.filter(({ command }) => program(command) === program(path));
    const openAtLogin = entries.some(({ command }) => command === `"${path.replaceAll('"', '')}"`);
    return { openAtLogin, launchItems, executableWillLaunchAtLogin: launchItems.some(({ enabled }) => enabled) };
  };
  const paths = { getPath: () => folder, getAppPath: () => '/src/vouchsafe' };
  return { app: { ...paths, getLoginItemSettings, setLoginItemSettings: vi.fn(), commandLine: { hasSwitch: () => false } } };
});
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'login-'));
});
afterEach(() => {
  vi.unstubAllGlobals();
  rmSync(folder, { recursive: true });
});

function start(isPackaged: boolean, runtime: Partial<NodeJS.Process>): void {
  Object.assign(app, { isPackaged });
  vi.unstubAllGlobals();
  vi.stubGlobal('process', { ...process, argv: [], env: {}, versions: { electron: '46.0.0' }, ...runtime });
}

describe('on Windows', () => {
  test.each([
    ['an enabled entry', [own(true), other(false)], true],
    ['an entry that the user has disabled', [own(false), other(true)], false],
    ['no entry', [other(true)], false],
  ])('finds %s if the path has a space', async (_, registered, expected) => {
    entries = registered;
    start(true, { platform: 'win32', execPath });
    expect(await startsAtLogin()).toBe(expected);
  });

  test('a checkout does not use the name of the installed app', async () => {
    entries = [own(true)];
    start(false, { platform: 'win32', execPath: String.raw`C:\src\electron.exe` });
    await setStartAtLogin(true);
    expect(app.setLoginItemSettings).toHaveBeenLastCalledWith(expect.objectContaining({ name: 'org.vouchsafe.checkout' }));
  });
});

describe('on Linux', () => {
  const file = () => join(folder, 'autostart', 'vouchsafe.desktop');
  const entry = () => readFileSync(file(), 'utf8');
  const mounted = (APPIMAGE: string) => ({ APPIMAGE, APPDIR: '/tmp/.mount_1' });
  const startAppImage = (path: string, argv: string[] = []) =>
    start(true, { platform: 'linux', execPath: '/tmp/.mount_1/vouchsafe', env: mounted(path), argv });
  const startCheckout = () => start(false, { platform: 'linux', execPath: '/src/electron' });

  beforeEach(async () => {
    startAppImage('/apps/old one.AppImage', ['--password-store=kwallet6']);
    await setStartAtLogin(true);
  });

  test("on a third party's Electron, the entry opens the same profile as the present start", async () => {
    const versions = { ...process.versions, electron: '42.0.0' };
    const command = (name: string) => /^Exec=(.*)/m.exec(readFileSync(join(folder, 'autostart', name), 'utf8'))?.[1];
    for (const env of [{}, { VOUCHSAFE_TRUST_ELECTRON_FALLBACK: '1' }]) {
      start(false, { platform: 'linux', execPath: '/src/electron', versions, env });
      await setStartAtLogin(true);
    }
    expect(command('vouchsafe-trial.desktop')).toBe('"/src/electron" "/src/vouchsafe"');
    expect(command('vouchsafe-checkout.desktop')).toBe('"env" "VOUCHSAFE_TRUST_ELECTRON_FALLBACK=1" "/src/electron" "/src/vouchsafe"');
  });

  test('a new AppImage replaces the path, and keeps the switches', async () => {
    startAppImage('/apps/new one.AppImage');
    await updateLoginEntry();
    expect(entry()).toContain('\nExec="/apps/new one.AppImage" "--password-store=kwallet6"\n');
  });

  test('a new AppImage does not turn on an entry that the user has disabled or removed', async () => {
    startAppImage('/apps/new.AppImage');
    appendFileSync(file(), 'Hidden=true\n');
    await updateLoginEntry();
    expect(await startsAtLogin()).toBe(false);
    rmSync(file());
    await updateLoginEntry();
    expect(await startsAtLogin()).toBe(false);
  });

  test('an AppImage in a temporary folder leaves the entry alone', async () => {
    startAppImage('/tmp/new.AppImage');
    await updateLoginEntry();
    expect(entry()).toContain('old one.AppImage');
  });

  test('a package ignores the variables of a terminal that is an AppImage', async () => {
    start(true, { platform: 'linux', execPath: '/opt/Vouchsafe/vouchsafe', env: mounted('/apps/terminal.AppImage') });
    await updateLoginEntry();
    expect(entry()).toContain('\nExec="/opt/Vouchsafe/vouchsafe" ');
  });

  test('a checkout neither changes nor removes the entry of an installed app', async () => {
    const installed = entry();
    startCheckout();
    await updateLoginEntry();
    expect(await startsAtLogin()).toBe(false);
    await setStartAtLogin(true);
    expect(await startsAtLogin()).toBe(true);
    await setStartAtLogin(false);
    expect(entry()).toBe(installed);
    expect(readdirSync(join(folder, 'autostart'))).toEqual(['vouchsafe.desktop']);
  });
});
