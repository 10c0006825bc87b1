/**
 * Computes the *facts* of a column: 16 integers, such as its minimum, its mean and its number of empty cells.
 * The conditions in a buyer's request test these facts (docs/spec/proofs.md, "Facts").
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8 } from '../../base/bytes.ts';
import { Encoder } from '../../base/codec.ts';
import { fieldHash, fieldInteger } from '../field.ts';
import { type Cells, distancesAt } from './cells.ts';
import { FACTS } from './constants.ts';
import { encodeTexts } from './frames.ts';
import { ceilDivide, floorDivide, powerOfTen } from './integers.ts';
import { checkpoint, type Interruptible, slicesOf } from './interruptible.ts';
import type { ColumnKind } from './table.ts';

/** For each column kind, the name of each fact and the fact's index among the 16. */
const names = {
  number: {
    values: 0,
    empty: 1,
    emptyPerMillion: 2,
    least: 6,
    greatest: 7,
    low1: 8,
    low5: 9,
    lowerMedian: 10,
    upperMedian: 11,
    high5: 12,
    high1: 13,
    meanDown: 14,
    meanUp: 15,
  },
  time: { values: 0, empty: 1, emptyPerMillion: 2, different: 3, hours: 4, earliest: 6, latest: 7, longestGap: 8, span: 9 },
  text: { values: 0, empty: 1, emptyPerMillion: 2, different: 3, mostFrequent: 4, share: 5 },
} as const satisfies Record<ColumnKind, Record<string, number>>;

/** Facts below this index are counts, proportions or text hashes. Facts from this index on are values in the column's unit. */
export const FIRST_MEASURE = 6;
const MILLION = 1_000_000n;
/** Limits for the cache in {@link textNumbers}: the number of entries, and the length of a cached text. */
const REMEMBERED_TEXTS_MAX = 1 << 16;
const REMEMBERED_LENGTH_MAX = 1 << 8;
/** A sort cannot be interrupted, so {@link countTexts} sorts at most this many hashes at once, which takes less than half a second. */
const SORTED_AT_ONCE = 1 << 22;

/** Returns a fact's index, or undefined if this column kind has no such fact. */
export function indexOfFact(kind: ColumnKind, name: string): number | undefined {
  return Object.hasOwn(names[kind], name) ? (names[kind] as Record<string, number>)[name] : undefined;
}

/** Returns the names of the facts that this column kind has, in the order of their indexes. */
export function factNames(kind: ColumnKind): readonly string[] {
  return Object.keys(names[kind]);
}

export async function numberFacts(
  { cells, values: n, least, spread, sum }: Cells,
  rows: number,
  watch: Interruptible,
): Promise<readonly bigint[]> {
  const facts = countFacts(n, rows);
  const one = Math.floor((n - 1) / 100);
  const five = Math.floor((n - 1) / 20);
  const ranks = [one, five, Math.floor((n - 1) / 2), Math.floor(n / 2), n - 1 - five, n - 1 - one];
  facts[6] = least;
  facts[7] = least + BigInt(spread);
  for (const [index, distance] of (await distancesAt(cells, ranks, watch)).entries()) facts[8 + index] = least + BigInt(distance);
  facts[14] = least + floorDivide(sum, BigInt(n));
  facts[15] = least + ceilDivide(sum, BigInt(n));
  return facts;
}

export async function timeFacts(
  { cells, values, least, spread, sum }: Cells,
  rows: number,
  decimals: number,
  watch: Interruptible,
): Promise<readonly bigint[]> {
  const facts = countFacts(values + 1, rows);
  const hour = 3600 * 10 ** decimals;
  let different = 1;
  let hours = 1;
  let sinceHour = Number(least - BigInt(hour) * floorDivide(least, BigInt(hour)));
  for await (const slice of slicesOf(cells.subarray(0, values), watch)) {
    for (let index = 0; index < slice.length; index++) {
      const gap = (slice[index] as number) - 2;
      if (gap > 0) different++;
      sinceHour += gap;
      if (sinceHour < hour) continue;
      hours++;
      sinceHour %= hour;
    }
  }
  facts[3] = BigInt(different);
  facts[4] = BigInt(hours);
  facts[6] = least;
  facts[7] = least + sum;
  facts[8] = BigInt(spread);
  facts[9] = sum;
  return facts;
}

/** Returns the facts of a text column and the hash of its texts. Needs 8 bytes of memory per row, even if all texts are distinct. */
export async function textFacts(
  blocks: AsyncIterable<readonly string[]>,
  rows: number,
  watch: Interruptible = {},
): Promise<{ facts: readonly bigint[]; content: bigint }> {
  const hash = sha256.create().update(new Encoder().text('vouchsafe:texts:2').finish());
  const numbers = new BigUint64Array(rows);
  const numberOf = textNumbers();
  let values = 0;
  for await (const block of blocks) {
    watch.signal?.throwIfAborted();
    hash.update(encodeTexts(block));
    for (const text of block) if (text !== '') numbers[values++] = numberOf(text);
  }
  const facts = countFacts(values, rows);
  const { different, mostFrequentHash, mostCount } = await countTexts(numbers.subarray(0, values), watch);
  facts[3] = BigInt(different);
  facts[4] = mostFrequentHash;
  facts[5] = (MILLION * BigInt(mostCount)) / BigInt(rows);
  return { facts, content: fieldInteger(hash.digest()) };
}

interface TextCounts {
  different: number;
  mostFrequentHash: bigint;
  mostCount: number;
}

/** Counts the distinct hashes of texts, and finds the most frequent one. It sorts `hashes` in runs of `runLength`, and merges the runs. */
export async function countTexts(hashes: BigUint64Array, watch: Interruptible, runLength = SORTED_AT_ONCE): Promise<TextCounts> {
  const runs: { readonly sorted: BigUint64Array; next: number }[] = [];
  for (let first = 0; first < hashes.length; first += runLength) {
    if (first > 0) await checkpoint(watch);
    runs.push({ sorted: hashes.subarray(first, first + runLength).sort(), next: 0 });
  }
  const counts: TextCounts = { different: 0, mostFrequentHash: 0n, mostCount: 0 };
  for (let merged = 0, checkedAt = 0; merged < hashes.length;) {
    if (merged - checkedAt >= runLength) {
      await checkpoint(watch);
      checkedAt = merged;
    }
    let least: bigint | undefined;
    for (const { sorted, next } of runs) {
      const head = sorted[next];
      if (head !== undefined && (least === undefined || head < least)) least = head;
    }
    let count = 0;
    for (const run of runs) for (; run.sorted[run.next] === least; run.next++) count++;
    merged += count;
    counts.different++;
    // If two texts are equally frequent, the one with the smaller hash is chosen, because the loop visits the hashes in ascending order.
    if (count > counts.mostCount) {
      counts.mostFrequentHash = least as bigint;
      counts.mostCount = count;
    }
  }
  return counts;
}

/** Hashes a text to a 63-bit number. The letters A to Z are first converted to lower case. Other letters are left unchanged. */
export function textNumber(text: string): bigint {
  const folded = utf8(text);
  // Convert the bytes to lower case in place. A string replacement would need gigabytes of memory for a text of many megabytes.
  for (let index = 0; index < folded.length; index++) {
    const byte = folded[index] as number;
    if (byte >= 0x41 && byte <= 0x5a) folded[index] = byte + 0x20;
  }
  return fieldHash('vouchsafe:text:2', new Encoder().bytes(folded).finish()) >> 185n;
}

/** Returns a caching version of {@link textNumber}, because most texts of a column repeat. */
export function textNumbers(): (text: string) => bigint {
  const cache = new Map<string, bigint>();
  return (text) => {
    const found = cache.get(text);
    if (found !== undefined) return found;
    const number = textNumber(text);
    if (text.length > REMEMBERED_LENGTH_MAX) return number;
    if (cache.size === REMEMBERED_TEXTS_MAX) cache.clear();
    cache.set(text, number);
    return number;
  };
}

function countFacts(values: number, rows: number): bigint[] {
  const facts = new Array<bigint>(FACTS).fill(0n);
  const empty = BigInt(rows - values);
  facts[0] = BigInt(values);
  facts[1] = empty;
  facts[2] = ceilDivide(MILLION * empty, BigInt(rows));
  return facts;
}

/** Formats a fixed-point integer. For example, 125 with one decimal place becomes `12.5`. */
export function decimalText(integer: bigint, decimals: number): string {
  if (decimals <= 0) return String(integer * powerOfTen(-decimals));
  const digits = String(integer < 0n ? -integer : integer).padStart(decimals + 1, '0');
  return `${integer < 0n ? '-' : ''}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}
