/** Tests the clean-up of partial files. Also tests that a file operation is retried while another program has the file open. */

import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { AtomicFile, clearAbandoned, retryWhileHeld } from '../../../../../core/adapters/system/atomic-file.ts';

test('removes only partial files that are no longer being written', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'atomic-file-'));
  try {
    const old = new Date(Date.now() - 3_600_000);
    for (const name of ['.pkg.backup.01.partial', '.other.backup.01.partial', 'pkg.backup']) {
      writeFileSync(join(folder, name), 'x');
      utimesSync(join(folder, name), old, old);
    }
    const writing = await AtomicFile.create(join(folder, 'pkg.backup'));
    await clearAbandoned(join(folder, 'pkg.backup'));
    await writing.commit();
    expect(readdirSync(folder).sort()).toEqual(['.other.backup.01.partial', 'pkg.backup']);
    await clearAbandoned(join(folder, 'no folder', 'pkg.backup'));
  } finally {
    rmSync(folder, { recursive: true });
  }
});

// Windows may refuse to remove a folder that contains an open file.
if (process.platform !== 'win32')
  test('reports an error if the folder disappears during a write', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'atomic-file-'));
    const file = await AtomicFile.create(join(folder, 'pkg.backup'));
    rmSync(folder, { recursive: true });
    writeFileSync(folder, '');
    try {
      await expect(file.discard()).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
    } finally {
      rmSync(folder);
    }
  });

test.each([
  ['win32', 'EPERM', 3, 'done after 4'],
  ['win32', 'EACCES', 1, 'done after 2'],
  ['win32', 'EBUSY', 99, 'EBUSY after 11'],
  ['win32', 'ENOENT', 1, 'ENOENT after 1'],
  ['linux', 'EPERM', 1, 'EPERM after 1'],
] as const)('on %s, if a step throws %s %i times, the result is %s tries', async (platform, code, failures, expected) => {
  let tries = 0;
  const step = async () => {
    if (++tries <= failures) throw Object.assign(new Error('held'), { code });
    return 'done';
  };
  const end = await retryWhileHeld(step, platform, async () => undefined).catch((error) => error.code);
  expect(`${end} after ${tries}`).toBe(expected);
});
