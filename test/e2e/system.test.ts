/** Tests what the app keeps in the system's keychain and file dialogs from one start to the next. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { toHex } from '../../core/base/bytes.ts';
import { launch, newFolder, type RunningApp, remove } from './app.ts';
import { ask } from './bridge.ts';
import { chooseFile, willSaveTo } from './system-dialogs.ts';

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

test("a key that Electron's synchronous method has sealed still opens", async () => {
  running = await launch({ userData });
  expect((await ask(running.window, 'lock.begin', { withPassphrase: false })).keychain).toMatchObject({ mode: 'keychain' });
  const sealed = await running.app.evaluate(
    ({ safeStorage }, key) => safeStorage.encryptString(key).toString('base64'),
    toHex(randomBytes(32)),
  );
  await running.close();
  const file = join(userData, 'installation.json');
  const { state } = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(file, JSON.stringify({ state: { ...state, keychain: { mode: 'keychain', sealed } } }));
  running = await launch({ userData });
  expect((await ask(running.window, 'lock.unlock', {})).lock).toBe('unlocked');
});

test('a keyring that does not answer counts as no keychain, and not as a reset one', async () => {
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
