/** Contract events in a form for display. */
import type { Hex } from '../base/bytes.ts';

/** One step on chain: an event of one of the contracts. */
export interface TimelineEntry {
  readonly event: string;
  readonly contract: 'entityRegistry' | 'dataRecords' | 'sharingMarket' | 'tradeMarket';
  readonly blockNumber: number;
  readonly transactionHash: Hex;
  /** The event's fields by name; integers in decimal. */
  readonly fields: Readonly<Record<string, string>>;
}
