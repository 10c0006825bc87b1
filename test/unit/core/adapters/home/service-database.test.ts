/** Tests the settings that let a service's database survive a power cut. */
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
