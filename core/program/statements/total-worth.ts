/**
 * Converts a total of coins that a member has earned or spent into real money. The network's exchange rate can change, so the total cannot
 * simply be multiplied. Instead, the trades behind it are looked up, and each counts at the rate of its day, as in the monthly statements.
 */

import type { Hex } from '../../base/bytes.ts';
import { orderIn } from '../../features/listings/rules/order.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { ownAddresses } from '../../platform/member/membership/delegate-records.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { type PaidPrices, worthOfAll } from '../../platform/rules/accounting/rates.ts';
import { secondsOf } from '../history/trades/payments.ts';

/** Returns null if the network has no rates, or if the member's trades do not add up to the amount in the query. */
export async function totalWorth(openHome: ReadingHome, query: RequestOf<'statement.worth'>): Promise<string | null> {
  const { wei, side, period, of } = query;
  const { index, network } = openHome;
  if (network.rates === undefined) return null;
  const direction = side === 'owner' ? 'to' : 'from';
  const pricesOf = async (address: Hex) => {
    if (of === undefined) return index.read((tables) => tables.dailyPrices(direction, address, period ? secondsOf(period) : undefined));
    const all = await index.remembered(address, `ordered ${direction}`, () => orderedPrices(index, direction, address));
    return all.get(of) ?? [];
  };

  const addresses = await ownAddresses(openHome);
  const prices = (await index.reading(() => Promise.all(addresses.map(pricesOf)))).flat();
  const found = prices.reduce((sum, price) => sum + BigInt(price.count) * price.wei, 0n);
  return found === BigInt(wei) ? worthOfAll(network.rates, prices) : null;
}

/** Groups the prices that an account has received by listing, or those that it has paid by subscription. */
function orderedPrices(index: ChainIndex, direction: 'to' | 'from', address: Hex): Promise<Map<string, PaidPrices[]>> {
  return index.read((tables) => {
    const payments = tables.pricesByRequest(direction, address);
    const grouped = new Map<string, PaidPrices[]>();
    for (const [requestId, paid] of Map.groupBy(payments, (payment) => payment.requestId)) {
      const order = orderIn(tables.request(requestId)?.words ?? '');
      const id = direction === 'to' ? order?.listing : order?.subscription?.id;
      if (id !== undefined) grouped.getOrInsert(id, []).push(...paid);
    }
    return grouped;
  });
}
