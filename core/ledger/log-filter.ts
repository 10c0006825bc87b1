/** Selects logs by address and topics, as eth_getLogs defines it. */
import type { Hex } from '../base/bytes.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import { type Log, logsBloom } from './receipt.ts';

/**
 * A log matches the filter if it meets two conditions:
 * - The log's address is in `addresses`. An empty list allows every address.
 * - For each entry `topics[i]`, the log's topic at position i is in that entry. A null entry allows every topic.
 */
export interface LogFilter {
  readonly addresses: readonly Hex[];
  readonly topics: readonly (readonly Hex[] | null)[];
}

export function matchesLog(filter: LogFilter, log: Log): boolean {
  if (filter.addresses.length > 0 && !filter.addresses.includes(log.address)) return false;
  if (filter.topics.length > log.topics.length) return false;
  return filter.topics.every((alternatives, position) => alternatives === null || alternatives.includes(log.topics[position] as Hex));
}

/**
 * Returns a function that tests a block's Bloom filter. The function returns true if the block may have a matching log.
 * If the function returns false, the block certainly has no matching log.
 */
export function bloomMatcher(filter: LogFilter, keccak256: Keccak256): (bloom: Uint8Array) => boolean {
  // A Bloom filter hashes topics and addresses in the same way, so a topic can be passed as an address here.
  const bitsOf = (entry: Hex): number[] => {
    const bits: number[] = [];
    for (const [index, byte] of logsBloom([{ address: entry, topics: [], data: noData }], keccak256).entries())
      for (let bit = 1; bit < 256; bit *= 2) if ((byte & bit) !== 0) bits.push(8 * index + Math.log2(bit));
    return bits;
  };
  const wanted = [...(filter.addresses.length > 0 ? [filter.addresses] : []), ...filter.topics.filter((topics) => topics !== null)];
  const alternatives = wanted.map((entries) => entries.map(bitsOf));
  const isSet = (bloom: Uint8Array, bit: number): boolean => ((bloom[bit >> 3] as number) & (1 << (bit & 7))) !== 0;
  return (bloom) => alternatives.every((entries) => entries.some((bits) => bits.every((bit) => isSet(bloom, bit))));
}

const noData = new Uint8Array(0);
