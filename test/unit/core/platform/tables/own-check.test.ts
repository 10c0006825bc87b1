/** An owner checks its encrypted file against the bytes that it has hashed, and hashes again only if they differ. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, expect, test, vi } from 'vitest';
import { fromHex } from '../../../../../core/base/bytes.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { KeyedFile, randomKey, sealBytes } from '../../../../../core/platform/system/keyed-file.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { fileIn } from '../../../../../core/platform/tables/keyed-folder.ts';
import { setOriginalSent } from '../../../../../core/platform/tables/table-folder.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

const home = mkdtempSync(join(tmpdir(), 'vouchsafe-own-check-'));
mkdirSync(join(home, 'ciphertexts'));
afterAll(() => rmSync(home, { recursive: true }));
const hash = vi.fn(loadPoseidon);
const tables = new HomeTables(home, hash, testKeys);

async function committed(value: number) {
  const facts = { datasetId: `0x00${randomKey().slice(4)}`, seed: randomKey() } as const;
  const file = join(home, 'pump.csv');
  writeFileSync(file, `time,P (bar)\n2026-07-01T12:00:00Z,2.5\n2026-07-01T12:10:00Z,${value}\n`);
  await tables.importTable(file, facts.datasetId, { units: new Map() }, {});
  await tables.finishImport(facts.datasetId);
  await setOriginalSent(tables.ownFiles(facts.datasetId), true);
  const label = { chunkBytes: 65_536, plaintextBytes: (await tables.commit(facts, {})).payloadBytes, context: new Uint8Array(32) };
  hash.mockClear();
  return { facts, folder: tables.ownFiles(facts.datasetId), encrypt: () => tables.encrypt(facts, fromHex(randomKey()), label, {}) };
}

test('hashes a table only once', async () => {
  await (await committed(2.6)).encrypt();
  expect(hash).not.toHaveBeenCalled();
});

test('hashes a table without a stored commitment once for concurrent callers', async () => {
  const { facts, folder } = await committed(2.6);
  rmSync(join(folder.path, 'commitment.json'));
  const [first, second] = await Promise.all([tables.commitment(facts, {}), tables.commitment(facts, {})]);
  expect(second.root).toBe(first.root);
  expect(hash).toHaveBeenCalledOnce();
});

test('hashes the table again if its payload-hashes file is missing, as in folders of earlier releases', async () => {
  const { folder, encrypt } = await committed(2.6);
  rmSync(join(folder.path, 'payload-hashes'));
  await encrypt();
  expect(hash).toHaveBeenCalled();
});

test.each(['table', 'original'])('refuses a dataset whose %s has changed since it was hashed', async (name) => {
  const { folder, encrypt } = await committed(2.6);
  const other = await committed(2.7);
  const { path, key } = fileIn(folder, name);
  writeFileSync(path, sealBytes(key, await buffer(KeyedFile.pieces(fileIn(other.folder, name)))));
  await expect(encrypt()).rejects.toMatchObject({ code: 'DATASET_NOT_SOUND' });
});
