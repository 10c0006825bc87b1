/**
 * A validator can copy a ledger without executing the ledger's blocks.
 * The validator must refuse the copy unless every stored entry equals the entry in the original.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { fromHex, toHex } from '../../../../core/base/bytes.ts';
import type { PastBlock, StateEntry } from '../../../../core/consensus/rbft/message.ts';
import { decodeBlockHeader } from '../../../../core/ledger/block.ts';
import { isResumable, LedgerCopy, pastBlocks, statePart } from '../../../../core/ledger/ledger-copy.ts';
import { blockKey, codeKey, type LedgerStore } from '../../../../core/ledger/ledger-store.ts';
import { stateByteGasMin } from '../../../../core/ledger/limits.ts';
import { certificateFor } from '../../../kit/ledger/certified-proposer.ts';
import { append, begunIn, copyOptions, makeChain, openLedger } from '../../../kit/ledger/copied-chain.ts';
import { memoryStore, testWallet } from '../../../kit/ledger/ledger-network.ts';
import { Seeded } from '../../../simulator/seeded.ts';

let original: LedgerStore;
let blocks: readonly PastBlock[];
/** The ledger state, divided into parts in the same way as a server sends it. Each part holds one kind of entry. */
const parts: (readonly StateEntry[])[] = [];

const all = { from: Uint8Array.of(0), to: Uint8Array.of(255), limit: 100_000 };
const contentOf = async (store: LedgerStore) => (await store.scan(all)).map(([key, value]) => `${toHex(key)}=${toHex(value)}`);

beforeAll(async () => {
  ({ store: original } = await makeChain());
  blocks = pastBlocks(original, 1);
  for (let after: Uint8Array | undefined = new Uint8Array(0); after !== undefined; after = parts.at(-1)?.at(-1)?.key) {
    const part = await statePart(original, after);
    if (part.length === 0) break;
    parts.push(part);
  }
}, 60_000);

/** Copies the given blocks and state. Returns the copy, or the name of the step that failed. */
async function copyOf(given: readonly PastBlock[], state: readonly (readonly StateEntry[])[]): Promise<LedgerStore | string> {
  const store = memoryStore();
  const copy = await begunIn(store);
  if (!(await copy.addBlocks(given))) return `block ${copy.height + 1}`;
  for (const part of state) if (!(await copy.addState(part))) return 'state';
  if (!(await copy.isWhole())) return 'whole';
  await copy.finish([]);
  return store;
}

describe('a copy', () => {
  test('equals the original in every entry and opens as a ledger', async () => {
    expect(blocks).toHaveLength(9);
    expect(parts.map((part) => String.fromCharCode(part[0]?.key[0] as number))).toEqual(['a', 'c', 's']);
    const copy = await copyOf(blocks, parts);
    if (typeof copy === 'string') throw new Error(copy);
    expect(await contentOf(copy)).toEqual(await contentOf(original));
    expect((await openLedger(copy)).epoch.number).toBe(1);
  });

  test('does not open before it is finished', async () => {
    const store = memoryStore();
    const copy = await begunIn(store);
    expect(await copy.addBlocks(blocks)).toBe(true);
    for (const part of parts) await copy.addState(part);
    await expect(openLedger(store)).rejects.toMatchObject({ code: 'LEDGER_STORE_CORRUPT' });
  });

  test('continues from the last good block after bad blocks, and downloads the state again after a bad part', async () => {
    const store = memoryStore();
    const copy = await begunIn(store);
    expect(await copy.addBlocks([...blocks.slice(0, 4), ...blocks.slice(5)])).toBe(false);
    expect(copy.height).toBe(4);
    expect(await copy.addBlocks(blocks.slice(4))).toBe(true);
    const [accounts, ...rest] = parts as [StateEntry[], ...StateEntry[][]];
    await copy.addState(accounts.slice(1));
    expect(await copy.addState(rest[0] as StateEntry[])).toBe(false);
    copy.beginState();
    for (const part of parts) expect(await copy.addState(part)).toBe(true);
    expect(await copy.isWhole()).toBe(true);
    await copy.finish([]);
    expect(await contentOf(store)).toEqual(await contentOf(original));
  });

  test('is refused if the data was altered', async () => {
    const random = new Seeded(20_261_217);
    const expected = (await contentOf(original)).join();
    let refused = 0;
    for (let run = 0; run < 150; run++) {
      const [changedBlocks, changedParts] = random.chance(0.4) ? [changed(random, blocks), parts] : [blocks, parts.slice()];
      if (changedBlocks === blocks) {
        const at = random.below(parts.length);
        changedParts[at] = changed(random, parts[at] as StateEntry[]);
      }
      const copy = await copyOf(changedBlocks, changedParts);
      if (typeof copy === 'string') refused++;
      // Some changes are harmless. A certificate stays valid without its surplus signatures, and the copy recomputes some receipt fields.
      else expect((await contentOf(copy)).join()).toBe(expected);
    }
    expect(refused).toBeGreaterThan(120);
  });

  test('keeps no code that belongs to no account', async () => {
    const [accounts, codes, slots] = parts as [StateEntry[], StateEntry[], StateEntry[]];
    const value = Uint8Array.of(1, 2, 3);
    const junk = { key: codeKey((await copyOptions(original)).keccak256(value)), value };
    const padded = [...codes, junk].sort((left, right) => Buffer.compare(left.key, right.key));
    expect(await contentOf((await copyOf(blocks, [accounts, padded, slots])) as LedgerStore)).toEqual(await contentOf(original));
    expect(await copyOf(blocks, [accounts, [junk], slots])).toBe('whole');
  });

  test('is abandoned if its blocks used too little gas to pay for the size of the received state', async () => {
    const copy = await begunIn(memoryStore());
    await copy.addBlocks(blocks);
    let bytes = 0;
    for (let next = 0; ; next += 10) {
      const entries = Array.from({ length: 10 }, (_, index) => {
        const key = new Uint8Array(21).fill(0x61, 0, 1);
        new DataView(key.buffer).setUint32(1, next + index + 1);
        return { key, value: new Uint8Array(100).fill(1) };
      });
      if (!(await copy.addState(entries))) break;
      bytes += 10 * 121;
    }
    const gasUsed = blocks.reduce((gas, { block }) => gas + decodeBlockHeader(block).gasUsed, 0n);
    const paidFor = Number(gasUsed / stateByteGasMin);
    expect(bytes).toBeGreaterThan(paidFor - 2_000);
    expect(bytes).toBeLessThan(paidFor + 10_000);
    expect(parts.flat().reduce((total, { key, value }) => total + key.length + value.length, 0)).toBeLessThan(paidFor);
  });
});

describe('an unfinished copy', () => {
  const atGenesis = memoryStore();
  beforeAll(async () => void (await openLedger(atGenesis)));

  const resume = async (store: LedgerStore, own = atGenesis) =>
    (await LedgerCopy.begin(await copyOptions(store), own, () => true)) as LedgerCopy;

  /** Downloads what the copy lacks in small parts. */
  async function download(copy: LedgerCopy, source = original): Promise<LedgerCopy> {
    for (const block of pastBlocks(source, copy.height + 1)) expect(await copy.addBlocks([block])).toBe(true);
    for (let after: Uint8Array | undefined = new Uint8Array(0); after !== undefined;) {
      const part: StateEntry[] = (await statePart(source, after)).slice(0, 7);
      expect(await copy.addState(part)).toBe(true);
      after = part.at(-1)?.key;
    }
    expect(await copy.isWhole()).toBe(true);
    return copy;
  }

  async function expectCompletes(store: LedgerStore, source = original): Promise<void> {
    await (await download(await resume(store), source)).finish([]);
    expect(await contentOf(store)).toEqual(await contentOf(source));
  }

  /** Returns a store, and its content after each write. */
  function recording() {
    const entries = new Map<string, Uint8Array>();
    const plain = memoryStore(entries);
    const moments: LedgerStore[] = [];
    const write: LedgerStore['write'] = async (writes) => {
      await plain.write(writes);
      moments.push(memoryStore(new Map(entries)));
    };
    return { store: { ...plain, write }, moments };
  }

  test('resumes after every write, from a peer whose state has changed meanwhile', async () => {
    const newer = memoryStore();
    await expectCompletes(newer);
    const ledger = await openLedger(newer);
    const setWords = (height: number, ...words: number[]) =>
      append(ledger, {
        to: ledger.blocks.at(height)?.receipts[0]?.contractAddress ?? null,
        data: `0x${words.map((word) => word.toString(16).padStart(64, '0')).join('')}`,
      });
    await setWords(1, 0, 5, 0);
    await setWords(1, 30, 50, 9);
    await setWords(2, 0, 9, 0);
    const { store, moments } = recording();
    await download(await resume(store));
    expect(moments.length).toBeGreaterThan(15);
    for (const moment of moments) await expectCompletes(moment, newer);
  });

  test('writes nothing that it already has', async () => {
    const { store, moments } = recording();
    await download(await resume(store));
    moments.length = 0;
    await download(await resume(store));
    expect(moments).toHaveLength(0);
  });

  test('keeps nothing of a false state', async () => {
    const random = new Seeded(67);
    for (let run = 0; run < 30; run++) {
      const store = memoryStore();
      const copy = await resume(store, original);
      for (const [index, part] of parts.entries()) if (!(await copy.addState(index === run % 3 ? changed(random, part) : part))) break;
      if (random.chance(0.5)) await copy.isWhole();
      await expectCompletes(store);
    }
  });

  test('stores no block whose certificate has a false signature', async () => {
    const store = memoryStore();
    const copy = await resume(store);
    const forged = blocks.map((past, index) => (index === 6 ? { ...past, certificate: past.certificate.slice().fill(1, -20, -10) } : past));
    expect(await copy.addBlocks(forged)).toBe(false);
    expect([6, 7].map((height) => store.get(blockKey(height)))).toEqual([blocks[5]?.block, undefined]);
  });

  test('finds the new contracts in every type of transaction', async () => {
    const source = memoryStore();
    const ledger = await openLedger(source);
    for (let nonce = 0; nonce < 6; nonce++) {
      const to = nonce < 3 ? null : testWallet(1).address;
      await ledger.submit(fromHex(await testWallet(0).signTransaction({ type: nonce % 3, chainId: 7331, gasLimit: 100_000n, nonce, to })));
      const executed = await ledger.propose({ view: 0 });
      expect(executed.transactions).toHaveLength(1);
      await ledger.commit(executed, certificateFor(ledger.genesisHash, ledger.epoch, executed.block.header));
    }
    await expectCompletes(memoryStore(), source);
  });

  test('is not resumed beside a ledger with other blocks, or without its record of progress', async () => {
    const store = memoryStore();
    await resume(store, original);
    const other = memoryStore();
    await append(await openLedger(other), { to: null });
    expect([atGenesis, original, other].map((own) => isResumable(store, own))).toEqual([true, true, false]);
    expect(isResumable(original, atGenesis)).toBe(false);
  });
});

/** Removes, duplicates, moves, alters or truncates one item of a list. */
function changed<Item extends object>(random: Seeded, items: readonly Item[]): Item[] {
  const copy = items.slice();
  const at = random.below(items.length);
  const item = items[at] as Item;
  switch (random.below(5)) {
    case 0:
      copy.splice(at, 1);
      return copy;
    case 1:
      copy.splice(at, 0, item);
      return copy;
    case 2:
      copy.splice(at, 1);
      copy.splice(random.below(items.length), 0, item);
      return copy;
    default: {
      const names = Object.keys(item) as (keyof Item)[];
      const name = names[random.below(names.length)] as keyof Item;
      const bytes = (item[name] as Uint8Array).slice();
      const index = random.below(bytes.length);
      if (random.chance(0.2)) copy[at] = { ...item, [name]: bytes.slice(0, index) };
      else {
        bytes[index] = (bytes[index] as number) ^ (1 + random.below(255));
        copy[at] = { ...item, [name]: bytes };
      }
      return copy;
    }
  }
}
