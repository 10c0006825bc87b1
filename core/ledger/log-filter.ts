/** Selects logs by address and topics, as eth_getLogs defines it. */
import type { Hex } from '../base/bytes.ts';
import type { Log } from './receipt.ts';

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
