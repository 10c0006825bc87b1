/** Tests that a service's database survives a power cut and a full disk. */
import { expect, test } from 'vitest';
import { openServiceDatabase } from '../../../../../core/adapters/home/service-database.ts';
import { withFolder } from '../../../../kit/ledger-network.ts';

test('flushes each commit to the drive, also on macOS', () =>
  withFolder(async (folder) => {
    const database = openServiceDatabase(folder, 'service.sqlite', []);
    const settings = ['synchronous', 'fullfsync'].map((name) => database.prepare(`PRAGMA ${name}`).get()?.[name]);
    database.close();
    expect(settings).toEqual([2, 1]);
  }));

test('names a full disk during a migration, and migrates once there is room', () =>
  withFolder(async (folder) => {
    const first = "CREATE TABLE note (text); INSERT INTO note VALUES ('kept')";
    const second = 'INSERT INTO note VALUES (zeroblob(100000))';
    const withoutRoom = () => openServiceDatabase(folder, 'service.sqlite', [first, `PRAGMA max_page_count = 3; ${second}`]);
    expect(withoutRoom).toThrow(expect.objectContaining({ code: 'DISK_FULL' }));
    using database = openServiceDatabase(folder, 'service.sqlite', [first, second]);
    expect(database.prepare('SELECT length(text) AS size FROM note').all()).toEqual([{ size: 4 }, { size: 100_000 }]);
  }));
