/** Converts a contract event to an entry in a trade's timeline. */
import type { TimelineEntry } from '../../sharing/timeline.ts';
import type { ContractEvent } from './contract-events.ts';

export function timelineEntry(
  contract: TimelineEntry['contract'],
  { event, blockNumber, transactionHash, args }: ContractEvent,
): TimelineEntry {
  const named = Object.entries(args.toObject()).map(([name, value]) => [
    name,
    Array.isArray(value) ? JSON.stringify(value, decimal) : String(value),
  ]);
  return { event, contract, blockNumber, transactionHash, fields: Object.fromEntries(named) };
}

function decimal(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString() : value;
}
