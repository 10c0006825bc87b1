/** Tests the folder that an import writes, after a complete import and after an interrupted one. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readTable } from '../../../../../core/dataset/import/reading.ts';
import { fillTable, type TableDestination } from '../../../../../core/dataset/import/rows/filled-table.ts';
import { payloadOf, withTable, writeTableFolder } from '../../../../../core/platform/tables/table-folder.ts';
import { keyed } from '../../../../kit/crypto/folder-keys.ts';
import { textSource } from '../../../../kit/tables/text-source.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-folder-'));
afterAll(() => rmSync(folder, { recursive: true }));

const text = 'time,state\n2024-01-01T00:00:00Z,confidential\n2024-01-02T00:00:00Z,off\n';
const fill = async (room: TableDestination) => fillTable(await readTable(textSource(text)), {}, room);
const original = (last: () => void) => ({
  name: 'a.csv',
  async *pieces() {
    yield Buffer.from(text);
    last();
  },
});

test('an unfinished import has no plaintext on disk', async () => {
  const place = join(folder, 'interrupted');
  let seen = '';
  const poll = () => {
    expect(readdirSync(place).toSorted()).toEqual(['original', 'table']);
    seen = readFileSync(join(place, 'original'), 'latin1') + readFileSync(join(place, 'table'), 'latin1');
    throw new Error('cancelled');
  };
  await expect(writeTableFolder(keyed(place), fill, original(poll), undefined)).rejects.toThrow('cancelled');
  expect(seen).not.toBe('');
  expect(seen).not.toMatch(/confidential|\x28\xb5\x2f\xfd/);
  expect(readdirSync(folder)).toEqual([]);
});

test.each([false, true])('the payload holds the original file only if that is sent: %s', async (isSent) => {
  const place = keyed(join(folder, 'whole'));
  const seed = `0x${'11'.repeat(32)}` as const;
  await writeTableFolder(place, fill, { ...original(() => undefined), isSent }, undefined);
  const states = await withTable(place, (table) => table.textBlock(1, 0));
  expect(states).toEqual(['confidential', 'off']);
  const { bytes, source } = await payloadOf(place, seed);
  const pieces: Uint8Array[] = [];
  for await (const piece of source()) pieces.push(piece);
  const payload = Buffer.concat(pieces);
  expect(payload.length).toBe(bytes);
  expect(payload.toString('latin1').endsWith(text)).toBe(isSent);
  expect(payload.includes('a.csv')).toBe(isSent);
});
