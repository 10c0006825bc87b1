/** Tests what the app keeps in the system's keychain and file dialogs from one start to the next, and its use of the clipboard and themes. */
import { execFileSync } from 'node:child_process';
import { createCipheriv, pbkdf2Sync, randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { launch, newFolder, type RunningApp, remove } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { choosePassphrase, secretPage } from '../kit/secret-page.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';

const userData = newFolder();
const documents = newFolder();
let running: RunningApp;
afterEach(() => running.close());
afterAll(() => {
  remove(userData);
  remove(documents);
});

/** Cancels an open dialog and a save dialog, and returns where they began. */
async function suggestions(): Promise<unknown[]> {
  const seen = await running.app.evaluateHandle(({ dialog }) => {
    const paths: unknown[] = [];
    const cancel = async (_: unknown, { defaultPath }: { defaultPath?: string }) => {
      paths.push(defaultPath);
      return { canceled: true, filePaths: [], filePath: '' };
    };
    Object.assign(dialog, { showOpenDialog: cancel, showSaveDialog: cancel });
    return paths;
  });
  await ask(running.window, 'file.choose', { kind: 'data' });
  await ask(running.window, 'app.diagnostics', {});
  return seen.jsonValue();
}

test("the system's keyring is used, and copied text reaches the clipboard", async () => {
  running = await launch();
  expect(await running.app.evaluate(({ safeStorage }) => safeStorage.getSelectedStorageBackend())).toBe('gnome_libsecret');
  await ask(running.window, 'app.copy', { text: 'a hash' });
  expect(await running.app.evaluate(({ clipboard }) => clipboard.readText())).toBe('a hash');
});

test('the main window and the secret window follow the theme in the settings', async () => {
  running = await launch();
  const { app, window } = running;
  const beginning = ask(window, 'lock.begin', { withPassphrase: true });
  const pages = [window, await secretPage(app)];
  const themes = () => Promise.all(pages.map((page) => page.locator('html').getAttribute('data-theme')));
  for (const theme of ['dark', 'light'] as const) {
    await ask(window, 'app.settings', { theme });
    await expect.poll(themes).toEqual([theme, theme]);
  }
  await Promise.all([beginning, choosePassphrase(app, 'a passphrase for this test')]);
});

/** Writes what `safeStorage.encryptString` wrote on Linux, until Electron 46 removed it. */
function sealSynchronously(text: string, application: string): string {
  const secret = execFileSync('secret-tool', ['lookup', 'application', application]);
  const cipher = createCipheriv('aes-128-cbc', pbkdf2Sync(secret, 'saltysalt', 1, 16, 'sha1'), ' '.repeat(16));
  return Buffer.concat([Buffer.from('v11'), cipher.update(text), cipher.final()]).toString('base64');
}

test("a key that Electron's synchronous method has sealed still opens", async () => {
  running = await launch({ userData });
  expect((await ask(running.window, 'lock.begin', { withPassphrase: false })).keychain).toMatchObject({ mode: 'keychain' });
  const sealed = sealSynchronously(toHex(randomBytes(32)), await running.app.evaluate(({ app }) => app.getName()));
  await running.close();
  const file = join(userData, 'installation.json');
  const { state } = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ state: { ...state, keychain: { mode: 'keychain', sealed } } }));
  running = await launch({ userData });
  expect((await ask(running.window, 'lock.unlock', {})).lock).toBe('unlocked');
});

test('a keyring that does not respond is treated as missing, not as reset', async () => {
  running = await launch({ userData, environment: { DBUS_SESSION_BUS_ADDRESS: 'disabled:' } });
  expect((await ask(running.window, 'app.get', {})).keychain).toMatchObject({ backend: 'gnome_libsecret', available: false });
  await expect(ask(running.window, 'lock.unlock', {})).rejects.toThrow(/KEYCHAIN_UNAVAILABLE/);
});

test('file dialogs open in their last folder after a restart, unless the folder is gone', async () => {
  running = await launch({ userData });
  await ask(running.window, 'lock.unlock', {});
  const reports = join(documents, 'reports');
  mkdirSync(reports);
  writeFileSync(join(documents, 'readings.csv'), 'a\n1\n');
  await chooseFile(running.app, running.window, 'data', join(documents, 'readings.csv'));
  await willSaveTo(running.app, join(reports, 'first.json'));
  await ask(running.window, 'app.diagnostics', {});
  await running.close();
  running = await launch({ userData });
  await ask(running.window, 'lock.unlock', {});
  expect(await suggestions()).toEqual([documents, join(reports, 'vouchsafe-diagnostics.json')]);
  remove(reports);
  expect(await suggestions()).toEqual([documents, 'vouchsafe-diagnostics.json']);
});
