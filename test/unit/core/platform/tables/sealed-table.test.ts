/** A reader takes a sealed table only if its owner has signed it for the expected listing and period. */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { fromHex } from '../../../../../core/base/bytes.ts';
import { addressOfPrivateKey } from '../../../../../core/crypto/key-derivation.ts';
import { sha256OfFile } from '../../../../../core/platform/proving/artifact-files.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { NOT_SEALED } from '../../../../../core/platform/rules/market/sealed-payload.ts';
import { listingIdOf } from '../../../../../core/platform/rules/seals/derived.ts';
import { signOrigin } from '../../../../../core/platform/rules/seals/origin.ts';
import { sealedLength } from '../../../../../core/platform/rules/seals/payload.ts';
import { randomKey } from '../../../../../core/platform/system/keyed-file.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import type { ExpectedTable } from '../../../../../core/platform/tables/received-table.ts';
import { testKeys } from '../../../../kit/crypto/folder-keys.ts';

vi.mock('../../../../../core/platform/proving/artifact-files.ts', { spy: true });

const home = mkdtempSync(join(tmpdir(), 'vouchsafe-sealed-table-'));
mkdirSync(join(home, 'ciphertexts'));
afterAll(() => rmSync(home, { recursive: true }));
const tables = new HomeTables(home, loadPoseidon, testKeys);

const accountOf = (privateKey: Uint8Array) => ({ privateKey, address: addressOfPrivateKey(privateKey) });
const owner = accountOf(fromHex(randomKey()));
const stranger = accountOf(fromHex(randomKey()));
const innerKey = fromHex(randomKey());
const outliers = { count: 1, columns: [{ position: 1, cells: 2, exact: true }] };
const purpose = { listingSalt: randomKey(), period: 7, outliers };
const sealedFor = { listingId: listingIdOf(owner.address, purpose.listingSalt), period: 7 };
const expectedOrigin = { owner: owner.address, sealedFor };
let offers = 0;

/** Encrypts a new table, which `signer` seals. */
async function encryptTable(signer: typeof owner | null) {
  const facts = { datasetId: `0x00${randomKey().slice(4)}`, seed: randomKey() } as const;
  const { datasetId } = facts;
  writeFileSync(join(home, 'pump.csv'), 'time,P (bar)\n2026-07-01T12:00:00Z,2.5\n');
  await tables.importTable(join(home, 'pump.csv'), datasetId, { units: new Map() }, {});
  await tables.finishImport(datasetId);
  const { datasetRoot, payloadBytes, manifestHash } = await tables.commit(facts, {});
  const origin = signer && signOrigin(signer, purpose, { datasetId, datasetRoot, manifestHash });
  const seal = signer && origin ? { innerKey, salt: fromHex(randomKey()), origin, owner: signer.address } : undefined;
  const label = { chunkBytes: 65_536, plaintextBytes: seal ? sealedLength(payloadBytes) : payloadBytes, context: new Uint8Array(32) };
  const key = fromHex(randomKey());
  const { sha256: ciphertextHash } = await tables.encrypt({ ...facts, seal }, key, label, {});
  return { datasetId, datasetRoot, ciphertextHash, key, label };
}

/** Returns a function that receives a new table. */
async function encrypted(signer: typeof owner | null) {
  const { datasetId, datasetRoot, ciphertextHash, key, label } = await encryptTable(signer);
  return async (change: Partial<ExpectedTable> = {}, keys: { innerKey?: Uint8Array } = { innerKey }) => {
    const offerId = String(++offers);
    const expected = { datasetId, datasetRoot, ciphertextHash, asked: null, origin: expectedOrigin, ...change };
    const verdict = await tables.receive(offerId, datasetId, { key, label, ...keys }, expected, {});
    expect(existsSync(tables.receivedFolder(offerId))).toBe(verdict.ok);
    return verdict.ok ? (await tables.received(offerId)).seal : verdict.reason;
  };
}

test('stores what the owner has signed', async () => {
  const receive = await encrypted(owner);
  expect(await receive()).toEqual({ ...purpose, ...sealedFor });
  expect(await receive({ origin: { owner: owner.address, sealedFor: null } })).toEqual({ ...purpose, ...sealedFor });
});

test('refuses the table for another period, listing or root', async () => {
  const receive = await encrypted(owner);
  for (const other of [{ period: 8 }, { period: null }, { listingId: randomKey() }])
    expect(await receive({ origin: { ...expectedOrigin, sealedFor: { ...sealedFor, ...other } } })).toBe(NOT_SEALED);
  expect(await receive({ datasetRoot: 1n })).toBe(NOT_SEALED);
});

test('refuses a table that somebody else has sealed, whoever the chain names as its owner', async () => {
  const receive = await encrypted(stranger);
  expect(await receive()).toBe(NOT_SEALED);
  expect(await receive({ origin: { owner: stranger.address, sealedFor } })).toBe(NOT_SEALED);
  expect(await receive({ origin: { owner: owner.address, sealedFor: null } })).toBe(NOT_SEALED);
});

test('refuses an unsealed table in the place of a sealed one', async () => {
  expect(await (await encrypted(null))()).toBe(NOT_SEALED);
});

test('tells a reader without the inner key that the data is sealed', async () => {
  expect(await (await encrypted(owner))({ origin: undefined }, {})).toContain('is sealed');
});

test('gives no verdict on a file that another download replaces during the check', async () => {
  const { key, label, ...recorded } = await encryptTable(owner);
  const { datasetId } = recorded;
  const path = tables.ciphertextPath(datasetId);
  const good = readFileSync(path);
  const download = (bytes: Uint8Array) => {
    writeFileSync(`${path}.download`, bytes);
    renameSync(`${path}.download`, path);
  };
  const expected = { ...recorded, asked: null, origin: expectedOrigin };
  const damaged = { code: 'RECEIVED_DATA_DAMAGED' };

  // A buyer would complain about the good file.
  download(good.subarray(0, -1));
  vi.mocked(sha256OfFile).mockImplementationOnce((...hashed) => {
    download(good);
    return sha256OfFile(...hashed);
  });
  await expect(tables.receive('100', datasetId, { key, label, innerKey }, expected, {})).rejects.toMatchObject(damaged);

  // A restored owner would vouch for the hash of a bad file.
  download(good);
  const forged = { ...expected, ciphertextHash: randomKey() };
  await expect(tables.bringBack(datasetId, { key, label, innerKey }, forged, {})).rejects.toMatchObject(damaged);
});
