/**
 * A validator can copy a ledger without executing the ledger's blocks.
 * The validator must refuse the copy unless every stored entry equals the entry in the original.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { toHex } from '../../../../core/base/bytes.ts';
import type { PastBlock, StateEntry } from '../../../../core/consensus/rbft/message.ts';
import { decodeBlockHeader } from '../../../../core/ledger/block.ts';
import { pastBlocks, statePart } from '../../../../core/ledger/ledger-copy.ts';
import type { LedgerStore } from '../../../../core/ledger/ledger-store.ts';
import { stateByteGasMin } from '../../../../core/ledger/limits.ts';
import { begunIn, makeChain, openLedger } from '../../../kit/copied-chain.ts';
import { memoryStore } from '../../../kit/ledger-network.ts';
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
    await copy.beginState();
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
      const place = random.below(bytes.length);
      if (random.chance(0.2)) copy[at] = { ...item, [name]: bytes.slice(0, place) };
      else {
        bytes[place] = (bytes[place] as number) ^ (1 + random.below(255));
        copy[at] = { ...item, [name]: bytes };
      }
      return copy;
    }
  }
}
