/**
 * A market is a smart contract that holds requests and offers.
 * A network deploys a new one whenever its list of storage nodes (proxies) changes, and each existing request stays on its original market.
 * This file declares a reader of all markets (docs/operate/run.md#storage-nodes).
 * Invariant: request and offer ids derive from the market's address, so an id exists on at most one market.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { TradeMarket } from '../network/network-file.ts';
import type { DatasetUse, TradeReader } from './market.ts';

/**
 * A reader of all markets. Most methods ask every market and combine the answers.
 * `isProved`, `readingsOf`, `blockSeconds` and `timeSeconds` read only the newest market.
 */
export interface Markets extends TradeReader {
  /** Returns the markets, oldest first. */
  markets(): readonly TradeMarket[];
  /** Returns a reader of a single market. */
  at(address: Hex): TradeReader;
}

export function jointUse(uses: readonly DatasetUse[]): DatasetUse {
  return {
    running: uses.reduce((sum, { running }) => sum + running, 0),
    sold: uses.some(({ sold }) => sold),
    exclusiveUntil: uses.map((use) => use.exclusiveUntil).sort((left, right) => Number(right - left))[0] ?? 0n,
  };
}
