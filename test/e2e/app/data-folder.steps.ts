/** Tests a read-only data folder and a damaged installation file. The app must report the problem, and keep the saved data. */
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { launch, newFolder, picture, remove, startBare } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';

describe('a read-only data folder', () => {
  const userData = newFolder();
  afterAll(() => {
    chmodSync(userData, 0o700);
    remove(userData);
  });

  test('at startup, the app reports which folder it cannot write to, and why', async () => {
    chmodSync(userData, 0o500);
    const start = startBare(userData);
    await until(
      'the error message in the output',
      async () => start.output(),
      (text) => text.includes('DISK_NOT_WRITABLE'),
      60_000,
    );
    expect(start.output()).toContain(userData);
    expect(start.output()).toMatch(/cannot write to its folder.*EACCES.*you have permission to use it/s);
    // The app now waits in an error box that the test cannot click, so kill it.
    start.end();
    await start.ended;
    expect(readdirSync(userData)).toEqual([]);
  });

  test('while running, the app keeps its saved state and can still quit', async () => {
    chmodSync(userData, 0o700);
    const running = await launch({ userData });
    const { window } = running;
    await ask(window, 'app.settings', { theme: 'light' });
    const kept = readFileSync(join(userData, 'installation.json'), 'utf8');
    chmodSync(userData, 0o500);
    await expect(ask(window, 'app.settings', { theme: 'dark' })).rejects.toThrow('DISK_NOT_WRITABLE');
    await running.close();
    expect(running.output()).not.toMatch(/Uncaught|TypeError|ReferenceError/);
    expect(readFileSync(join(userData, 'installation.json'), 'utf8')).toBe(kept);
    chmodSync(userData, 0o700);
    const again = await launch({ userData });
    expect((await ask(again.window, 'app.get', {})).settings.theme).toBe('light');
    await again.close();
  });
});

test('a damaged installation file is renamed, and the app starts empty', async () => {
  const other = await launch();
  await ask(other.window, 'app.settings', { theme: 'dark' });
  await other.close();
  const path = join(other.userData, 'installation.json');
  writeFileSync(path, '{"state": {"version": 1, "profiles": "none"');
  const again = await launch({ userData: other.userData });
  try {
    await again.window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).first().waitFor();
    const aside = readdirSync(other.userData).filter((name) => name.startsWith('installation.unreadable-'));
    expect(aside).toHaveLength(1);
    await again.window.getByText(aside[0] as string, { exact: false }).waitFor();
    await picture(again.app, 'installation-unreadable');
    expect(readFileSync(join(other.userData, aside[0] as string), 'utf8')).toContain('"profiles": "none"');
    await ask(again.window, 'lock.begin', { withPassphrase: false });
    expect((await ask(again.window, 'app.get', {})).lock).toBe('unlocked');
  } finally {
    await again.close();
  }
});
