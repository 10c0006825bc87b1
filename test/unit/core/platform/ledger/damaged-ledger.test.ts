/** Tests that each read of a damaged ledger gives the right answer or reports the damage, before any full check has run. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isAppError } from '../../../../../core/base/app-error.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../../../../core/base/bytes.ts';
import type { FinalBlock } from '../../../../../core/ledger/final-blocks.ts';
import { corruptStore } from '../../../../../core/ledger/head-record.ts';
import type { Ledger } from '../../../../../core/ledger/ledger.ts';
import { accountKey, headKey, type LedgerStore, slotKey } from '../../../../../core/ledger/ledger-store.ts';
import { checkedStore } from '../../../../../core/platform/ledger/checked-store.ts';
import { copyLedger } from '../../../../../core/platform/ledger/ledger-folder.ts';
import { openLevel, openLevelLedgerStore } from '../../../../../core/platform/ledger/level-ledger-store.ts';
import { append, openLedger } from '../../../../kit/ledger/copied-chain.ts';
import { memoryStore, testWallet, withFolder } from '../../../../kit/ledger/ledger-network.ts';

const seed = 20_261_230;
const corrupt = { code: 'LEDGER_STORE_CORRUPT' } as const;
const sender = testWallet(0).address.toLowerCase() as Hex;
const word = (value: number) => toBigEndian(BigInt(value), 32);
/** Creates a contract that stores the height in the slot that the caller names, and logs that slot as a topic. */
const creation = '0x68435f35555f355f5fa15f5260096017f3';
const original = mkdtempSync(join(tmpdir(), 'vouchsafe-damage-'));
const questions: ((ledger: Ledger) => unknown)[] = [];
let answers: string[];
let contract: Hex;

const textOf = (answer: unknown): string =>
  JSON.stringify([answer], function (this: Record<string, unknown>, key, value) {
    const raw = this[key];
    if (raw instanceof Uint8Array) return toHex(raw);
    return typeof value === 'bigint' ? String(value) : value;
  });

beforeAll(async () => {
  // Each opening moves LevelDB's log into a new table, so the older table keeps outdated values.
  for (let table = 0; table < 2; table++) {
    const store = await openLevelLedgerStore(original);
    const ledger = await openLedger(store);
    if (table === 0) await append(ledger, { to: null, data: creation });
    contract = ledger.blocks.at(1)?.receipts[0]?.contractAddress as Hex;
    for (let slot = 0; slot < 9; slot++) await append(ledger, { to: contract, data: toHex(word(slot)) });
    await store.close();
  }
  const store = await openLevelLedgerStore(original);
  const whole = await openLedger(store);
  for (let height = 1; height <= 19; height++) {
    const { hash, transactions } = whole.blocks.at(height) as FinalBlock;
    questions.push(
      ({ blocks }) => blocks.certifiedAt(height),
      ({ blocks }) => blocks.heightOf(hash),
      ({ blocks }) => blocks.placeOf(transactions[0]?.hash as Hex),
    );
  }
  for (let slot = 0; slot < 10; slot++)
    questions.push(
      (ledger) => ledger.storage(contract, word(slot)),
      ({ blocks }) => blocks.logs({ addresses: [], topics: [[toHex(word(slot))]] }, 0, 19),
    );
  questions.push(
    ({ blocks }) => blocks.logs({ addresses: [contract], topics: [] }, 0, 19),
    ({ blocks }) => [blocks.at(20), blocks.certifiedAt(0), blocks.placeOf(toHex(word(1)))],
    (ledger) => ledger.account(sender),
    (ledger) => ledger.code(contract),
    (ledger) => ledger.epochAt(0),
  );
  answers = await Promise.all(questions.map(async (ask) => textOf(await ask(whole))));
  await store.close();
  // Opening deletes the tables that a compaction has left behind.
  await (await openLevel(original)).close();
});
afterAll(() => rmSync(original, { recursive: true, force: true }));

async function unlessDamaged<Result>(read: () => Promise<Result>): Promise<Result | null> {
  try {
    return await read();
  } catch (error) {
    if (isAppError(error, corrupt.code)) return null;
    throw error;
  }
}

/** Returns how many questions report damage. The others must get the right answer. */
async function refusals(ledger: Ledger): Promise<number> {
  let refused = 0;
  for (const [index, ask] of questions.entries()) {
    const answer = await unlessDamaged(async () => textOf(await ask(ledger)));
    if (answer === null) refused++;
    else expect(answer, String(ask)).toBe(answers[index]);
  }
  return refused;
}

const withCopy = (work: (store: LedgerStore, plain: LedgerStore) => Promise<void>) =>
  withFolder(async (folder) => {
    cpSync(original, folder, { recursive: true });
    const plain = await openLevel(folder);
    const store = await checkedStore(plain, () => corruptStore('The genesis block is damaged.'));
    await work(store, plain).finally(store.close);
  });

test.each([...'abcefhlmnorst'])('reports missing entries with the prefix %s', (prefix) =>
  withCopy(async (store, plain) => {
    const ledger = await openLedger(store);
    const first = prefix.charCodeAt(0);
    const entries = await plain.scan({ from: Uint8Array.of(first), to: Uint8Array.of(first + 1), limit: 100 });
    await plain.write(entries.map(([key]) => ({ key, value: null })));
    expect(await refusals(ledger)).toBeGreaterThan(0);
  }),
);

test.each(['account', 'slot'])('neither executes on nor copies an outdated %s with a valid checksum', (kind) =>
  withCopy(async (store, plain) => {
    const key = kind === 'slot' ? slotKey(fromHex(contract), word(1)) : accountKey(fromHex(contract));
    const call = { to: contract, data: toHex(word(1)) };
    const value = plain.get(key) as Uint8Array;
    await append(await openLedger(store), call);
    await plain.write([{ key, value }]);
    await expect(append(await openLedger(store), call)).rejects.toMatchObject(corrupt);
    await withFolder(async (target) => {
      await expect(copyLedger(store, target)).rejects.toMatchObject(corrupt);
      const copy = await openLevelLedgerStore(target);
      expect(copy.get(headKey)).toBeUndefined();
      await copy.close();
    });
  }),
);

test('sees no damage in a block that is written but not yet adopted', async () => {
  const store = memoryStore();
  const writer = await openLedger(store);
  await append(writer, { to: null, data: creation });
  const reader = await openLedger(store);
  await append(writer, { to: contract, data: toHex(word(1)) });
  expect(reader.account(sender).nonce).toBe(2);
  expect(reader.storage(contract, word(1))).toEqual(word(2));
});

const tablesIn = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith('.ldb'))
    .sort();
const places = await fc.sample<number>(fc.nat(), { seed, numRuns: 16, plugins: [fc.unbiased()] });

const withDamage = (source: string, table: string, damage: (bytes: Buffer) => void, work: (folder: string) => Promise<void>) =>
  withFolder(async (folder) => {
    cpSync(source, folder, { recursive: true });
    const bytes = readFileSync(join(folder, table));
    damage(bytes);
    writeFileSync(join(folder, table), bytes);
    await work(folder);
  });

test('does not open after seeded damage to a table that holds both indexes and their mirror', async () => {
  for (const table of tablesIn(original))
    for (const [trial, index] of places.entries()) {
      const flip = (bytes: Buffer) => {
        // A table ends with its Bloom filters, its index and a footer of 48 bytes. Every second trial aims there.
        const end = bytes.length - 44;
        const at = end - 1 - (index % (trial % 2 === 0 ? 500 : end));
        bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << (trial % 8)), at);
      };
      await withDamage(original, table, flip, (folder) => expect(openLevelLedgerStore(folder)).rejects.toMatchObject(corrupt));
    }
});

test('gives no wrong answer after seeded damage to the filters of a table that opening does not verify', () =>
  withFolder(async (aged) => {
    // As in a large ledger, the entries and the mirror get separate tables.
    const source = await openLevel(original);
    const bounds = [Uint8Array.of(0), Uint8Array.of(255), Uint8Array.of(255, 255)] as const;
    for (const range of [
      { from: bounds[0], to: bounds[1] },
      { from: bounds[1], to: bounds[2] },
    ]) {
      const entries = await source.scan({ ...range, limit: 1_000 });
      const target = await openLevel(aged);
      await target.write(entries.map(([key, value]) => ({ key, value })));
      await target.close();
    }
    await source.close();
    let foundByReads = 0;
    for (const index of places) {
      const invert = (bytes: Buffer) => {
        // The Bloom filters come just before their name.
        const start = bytes.lastIndexOf('filter.leveldb') - 60 - (index % 150);
        bytes.writeUInt8(bytes.readUInt8(start) ^ 255, start);
      };
      await withDamage(aged, tablesIn(aged)[0] as string, invert, async (folder) => {
        const store = await unlessDamaged(() => openLevelLedgerStore(folder));
        if (store === null) return;
        const ledger = await unlessDamaged(() => openLedger(store));
        if (ledger !== null && (await refusals(ledger)) > 0) foundByReads++;
        await expect(store.check().finally(store.close)).rejects.toMatchObject(corrupt);
      });
    }
    expect(foundByReads).toBeGreaterThan(0);
  }));
