/** The buyer's check of a feed's delivery, and whether the judges would repeat it (docs/spec/deliveries.md). */

import type { Hex } from '../../../../base/bytes.ts';
import { DELIVERY_RULE, deliveryIn } from '../../../../sharing/listings/delivery.ts';
import type { LocalHome, TradingHome } from '../../home/ports.ts';
import { judgesKnowing } from '../../market/rule-support.ts';

/** Whether received data has the period and the columns that its offer names. An offer without such a claim passes. */
export async function isAsDelivered(participant: LocalHome, offerId: string, words: string): Promise<boolean> {
  const delivery = deliveryIn(words);
  return delivery === null || (await participant.tables).matchesDelivery(offerId, delivery);
}

/** Whether the judges who check deliveries can decide a sale of this market by themselves. A judge who does not answer does not count. */
export async function judgesKnowDeliveries(participant: TradingHome, market: Hex): Promise<boolean> {
  return (await judgesKnowing(await participant.pkg.current(), [DELIVERY_RULE], market)).isMajority;
}
