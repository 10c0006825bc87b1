/** Tests a full disk. The app must report the problem, keep its data, and work again once there is space. */
import { closeSync, openSync, readdirSync, readFileSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { launch, picture, type RunningApp, remove } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { trySample } from '../kit/sample-trade.ts';

const smallDisk = process.env.VOUCHSAFE_E2E_SMALL_DISK;

describe('a full disk', () => {
  let running: RunningApp;
  let filler: string;
  beforeAll(async () => {
    if (smallDisk === undefined)
      throw new Error(
        'This test needs a small disk to fill. Allow user namespaces, or set VOUCHSAFE_E2E_SMALL_DISK to a folder on a file system of a few hundred MB.',
      );
    filler = join(smallDisk, 'filler');
    running = await launch({ userData: join(smallDisk, 'user-data') });
    running.window.setDefaultTimeout(30_000);
  });
  afterAll(async () => {
    await running.close();
    remove(join(smallDisk as string, 'user-data'));
  });

  /** Fills the disk until only `bytesLeft` bytes are free. */
  function fill(bytesLeft: number): void {
    const { bavail, bsize } = statfsSync(smallDisk as string);
    const file = openSync(filler, 'w');
    const piece = Buffer.alloc(1 << 16);
    try {
      for (let left = bavail * bsize - bytesLeft; left > 0; left -= piece.length) writeSync(file, piece, 0, Math.min(left, piece.length));
    } catch (error) {
      // The running network can take the last bytes first.
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    } finally {
      closeSync(file);
    }
  }
  const makeRoom = () => rmSync(filler, { force: true });

  test('creating a network fails and leaves no files behind, and succeeds once there is space', async () => {
    const { window, app } = running;
    await ask(window, 'lock.begin', { withPassphrase: false });
    fill(300_000);
    await window.getByRole('button', { name: /^Try with sample data/ }).click();
    await window.getByRole('button', { name: 'Set it up' }).click();
    expect(await alertOf(window, 'DISK_FULL')).toMatch(/disk is full|cannot write|no room/i);
    await picture(app, 'disk-full-network');
    const { profiles, networks } = await ask(window, 'app.get', {});
    expect({ profiles, networks }).toEqual({ profiles: [], networks: [] });
    for (const folder of ['networks', 'profiles']) expect(list(join(smallDisk as string, 'user-data', folder))).toEqual([]);
    makeRoom();
    const sample = await trySample(window);
    await window.reload();
    await ask(window, 'profile.switch', { profileId: sample.owner });
    expect((await ask(window, 'dataset.list', {})).total).toBe(1);
  });

  test('an import shows an error and leaves no files behind, and succeeds once there is space', async () => {
    const { window, app } = running;
    const before = await ask(window, 'dataset.list', {});
    const profile = (await ask(window, 'app.get', {})).activeProfile ?? '';
    const datasets = join(smallDisk as string, 'user-data', 'profiles', profile, 'datasets');
    const folders = list(datasets);
    fill(100_000);
    await window.reload();
    await window.evaluate(() => {
      location.hash = '#/datasets/import';
    });
    await window.getByRole('button', { name: 'Use the sample data' }).click();
    const start = window.getByRole('button', { name: /^Import [\d,]+ rows/ });
    await start.click();
    expect(await alertOf(window, 'DISK_FULL')).toMatch(/no room on the disk.*Free space/s);
    await picture(app, 'disk-full-import');
    expect(await ask(window, 'dataset.list', {})).toEqual(before);
    makeRoom();
    await start.click();
    await until(
      'the import',
      () => ask(window, 'dataset.list', {}),
      (all) => all.total === before.total + 1,
    );
    expect(list(datasets).length).toBe(folders.length + 1);
  });

  test('changing a setting fails and leaves the settings unchanged, and succeeds once there is space', async () => {
    const { window } = running;
    const path = join(smallDisk as string, 'user-data', 'installation.json');
    const kept = readFileSync(path, 'utf8');
    fill(0);
    await window.evaluate(() => {
      location.hash = '#/settings';
    });
    const notify = window.getByRole('switch').first();
    await notify.click({ force: true });
    expect(await alertOf(window, 'DISK_FULL')).toMatch(/cannot write.*unchanged.*Free some disk space/s);
    await picture(running.app, 'disk-full-settings');
    expect(readFileSync(path, 'utf8')).toBe(kept);
    expect((await ask(window, 'app.get', {})).settings.notifications).toBe(true);
    expect(await notify.isChecked()).toBe(true);
    makeRoom();
    await notify.click({ force: true });
    await until(
      'the setting',
      async () => (await ask(window, 'app.get', {})).settings.notifications,
      (isOn) => !isOn,
    );
  });
});

function list(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
