/** Tests the check of a folder for backups. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requireBackupFolder } from '../../../../../electron/main/installation/disk.ts';

test('accepts a writable folder for backups, and refuses a missing one', async () => {
  await requireBackupFolder(tmpdir());
  await expect(requireBackupFolder(join(tmpdir(), crypto.randomUUID()))).rejects.toMatchObject({ code: 'DISK_NOT_WRITABLE' });
});
