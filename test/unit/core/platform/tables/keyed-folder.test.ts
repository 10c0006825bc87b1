/** A crash can leave a partial file inside a finished dataset, where the clean-up at the start does not look. */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { type KeyedFolder, readNote, writeDescription, writeNote } from '../../../../../core/platform/tables/keyed-folder.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

let tables: HomeTables;
let folder: KeyedFolder;

beforeEach(() => {
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-keyed-folder-'));
  tables = new HomeTables(home, loadPoseidon, testKeys);
  folder = tables.ownFiles('0x01');
  mkdirSync(join(folder.path, 'readings'), { recursive: true });
  return () => rmSync(home, { recursive: true });
});

test.for<[string, string, () => Promise<void>]>([
  ['a note', '.payload-hashes.00.partial', () => writeNote(folder, 'payload-hashes', 'text')],
  ['a description', '.table.json.00.partial', () => writeDescription(folder, 'table.json', '{}')],
  ['a proof', 'readings/.ab-0-0.json.00.partial', () => tables.keepReadings('0x01', '0xab', '0', 0, {} as never)],
])('writing %s again removes the partial file of an interrupted write', async ([, name, write]) => {
  const leftover = join(folder.path, name);
  writeFileSync(leftover, 'half');
  await write();
  expect(readdirSync(dirname(leftover)).filter((each) => each.endsWith('.partial'))).toEqual([]);
});

test('concurrent writers of one note all succeed, and the last one wins', async () => {
  await Promise.all(Array.from({ length: 10 }, (_, index) => writeNote(folder, 'gaps', String(index))));
  expect(readNote(folder, 'gaps')).toBe('9');
});
