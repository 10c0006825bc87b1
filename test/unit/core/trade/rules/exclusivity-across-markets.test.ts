/** Tests that a dataset has either many buyers or one exclusive buyer, even if the dataset is offered on several markets. */
import { expect, test } from 'vitest';
import type { DatasetUse, TradeReader, TradeRequest } from '../../../../../core/platform/rules/market/market.ts';
import type { Markets } from '../../../../../core/platform/rules/market/markets.ts';
import type { TradeMarket } from '../../../../../core/platform/rules/network/network-file.ts';
import { requireFreeElsewhere } from '../../../../../core/trade/rules/exclusivity.ts';

const NOW = 100n;
const markets = [{ address: '0x01' }, { address: '0x02' }] as unknown as TradeMarket[];

test.each<[string, boolean, string, Partial<DatasetUse>]>([
  ['unused', true, 'free', {}],
  ['sold', true, 'OFFER_EXCLUSIVE', { sold: true }],
  ['offered', true, 'OFFER_EXCLUSIVE', { running: 1 }],
  ['sold and offered', false, 'free', { sold: true, running: 1 }],
  ['reserved until now', false, 'OFFER_EXCLUSIVE', { sold: true, exclusiveUntil: NOW }],
  ['reserved until a second ago', false, 'free', { sold: true, exclusiveUntil: NOW - 1n }],
])('checks a dataset that is %s in another market (exclusive request: %s): %s', async (_, isExclusive, expected, elsewhere) => {
  const own = { running: 1, exclusiveUntil: 2n ** 64n - 1n };
  const at = (address: string) => {
    const use = { running: 0, sold: false, exclusiveUntil: 0n, ...(address === '0x01' ? elsewhere : own) };
    return { usageOf: async () => use } as unknown as TradeReader;
  };
  const request = { market: '0x02', exclusiveUntil: isExclusive ? 2n * NOW : 0n } as unknown as TradeRequest;
  const trade = { markets: () => markets, at, timeSeconds: async () => NOW } as unknown as Markets;
  const result = await requireFreeElsewhere(trade, request, '0x03').catch(({ code }) => code);
  expect(result ?? 'free').toBe(expected);
});

test('reads nothing from the chain if the network has only one market', async () => {
  const trade = { markets: () => markets.slice(1) } as unknown as Markets;
  await expect(requireFreeElsewhere(trade, { market: '0x02' } as unknown as TradeRequest, '0x03')).resolves.toBeUndefined();
});
