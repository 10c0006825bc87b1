/** Tests a read-only data folder. The app must report the problem, keep the saved data, and still be able to quit. */
import { chmodSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { launch, newFolder, remove, startBare } from '../kit/app.ts';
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
