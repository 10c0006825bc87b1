/** Every partner of a feed has a period's inner key and its signed origin. With the operator, one could seal other data for the rest. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { toHex } from '../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../core/crypto/key-derivation.ts';
import { manifestHashOf } from '../../../../../core/dataset/table/payload.ts';
import type { Column } from '../../../../../core/dataset/table/table.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { listingIdOf } from '../../../../../core/platform/rules/seals/derived.ts';
import { signOrigin } from '../../../../../core/platform/rules/seals/origin.ts';
import { sealedLength, sealPayload } from '../../../../../core/platform/rules/seals/payload.ts';
import { encryptToFile } from '../../../../../core/platform/system/encrypted-file.ts';
import { nodeAead } from '../../../../../core/platform/system/node-aead.ts';
import { HomeTables } from '../../../../../core/platform/tables/home-tables.ts';
import { openTable } from '../../../../../core/platform/tables/received-table.ts';
import { payloadOf } from '../../../../../core/platform/tables/table-folder.ts';
import { keyed, testKeys } from '../../../../kit/crypto/folder-keys.ts';
import { seededRandom } from '../../../../kit/runner/seeded-random.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-forged-'));
afterAll(() => rmSync(root, { recursive: true }));

const random = seededRandom('forged payload');
const owner = pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const facts = { datasetId: `0x${'01'.repeat(32)}`, seed: toHex(random.bytes(32)) } as const;
const purpose = { listingSalt: toHex(random.bytes(32)), period: 7 };
const innerKey = random.bytes(32);

interface Change {
  readonly time?: Partial<Column>;
  readonly heat?: Partial<Column>;
  readonly last?: bigint;
}

async function tableWith({ time, heat, last = 22n }: Change) {
  const home = mkdtempSync(join(root, 'home-'));
  const tables = new HomeTables(home, loadPoseidon, testKeys);
  const columns: Column[] = [
    { kind: 'time', title: 'time', unit: 's', decimals: 0, rounded: false, zone: 'Europe/Berlin', ...time },
    { kind: 'number', title: 'heat', unit: 'Cel', decimals: 0, rounded: false, ...heat },
  ];
  const cells = [BigInt64Array.of(1_767_225_600n, 1_767_225_660n), BigInt64Array.of(21n, last)];
  await tables.writeTable(facts.datasetId, { columns, rows: 2, cells }, {});
  await tables.finishImport(facts.datasetId);
  return { home, root: (await tables.commitment(facts, {})).root, ...(await payloadOf(tables.ownFiles(facts.datasetId), facts.seed)) };
}

/** Seals a changed table with the origin of the true one, and records whichever root it has. */
async function isAccepted(change: Change): Promise<boolean> {
  const signed = await tableWith({});
  const origin = signOrigin(owner, purpose, { ...facts, datasetRoot: signed.root, manifestHash: manifestHashOf(signed.manifest) });
  const { home, root: datasetRoot, bytes, source } = await tableWith(change);
  const label = { context: random.bytes(8), plaintextBytes: sealedLength(bytes), chunkBytes: 65_536 };
  const sealed = sealPayload(nodeAead, { innerKey, salt: random.bytes(32), origin, owner: owner.address }, { bytes, pieces: source() });
  const key = random.bytes(32);
  const outputPath = join(home, 'file');
  await encryptToFile({ source: sealed, outputPath, encapsulatedKey: key, label });
  const sealedFor = { listingId: listingIdOf(owner.address, purpose.listingSalt), period: purpose.period };
  const expected = { datasetId: facts.datasetId, datasetRoot, asked: null, origin: { owner: owner.address, sealedFor } };
  return (await openTable(outputPath, keyed(join(home, 'opened')), { key, label, innerKey }, expected, await loadPoseidon(), {})).ok;
}

test('the same table is accepted in a new seal', async () => {
  expect(await isAccepted({})).toBe(true);
});

test.each<[string, Change]>([
  ['reading', { last: 23n }],
  ['title', { heat: { title: 'cold' } }],
  ['unit', { heat: { unit: 'K' } }],
  ['step', { heat: { decimals: 1 } }],
  ['time zone', { time: { zone: 'Asia/Tokyo' } }],
])('a table with another %s is refused', async (_, change) => {
  expect(await isAccepted(change)).toBe(false);
});
