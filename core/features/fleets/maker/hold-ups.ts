/**
 * Explains why some machines of a fleet deliver nothing. Until a buyer has paid an owner a feed's price at least once, the owner keeps only
 * one offer open for that buyer (rule O4 in docs/spec/catalogue.md). If the buyer's program does not buy that offer, the owner's other
 * machines get no offers. This file finds such machines for the fleet's view.
 */
import type { Hex } from '../../../base/bytes.ts';
import { hasPaidFor } from '../../listings/rules/order.ts';
import type { SubscriptionWithSnapshot } from '../../subscriptions/findings.ts';
import { openOffers, refusalOf } from '../../subscriptions/rules/buyer-rules.ts';
import { stateOf } from '../../subscriptions/rules/snapshot.ts';

/** A machine with the subscription of its present feed. */
export interface Supplier extends SubscriptionWithSnapshot {
  readonly name: string;
}

type PaidAmounts = (pseudonymIndex: number, owner: Hex) => Promise<readonly bigint[]>;

/** Whether the machine has offers, and the program buys none of them. */
function isStuck({ subscription, snapshot }: SubscriptionWithSnapshot): boolean {
  const open = openOffers(snapshot);
  const isBuying = snapshot.books.unpaidOf(subscription.subscriptionId).some(({ state }) => state === 'sold');
  return (
    open.length > 0 && !isBuying && open.every((offer) => subscription.setAside.has(offer.offerId) || refusalOf(offer, snapshot) !== null)
  );
}

/**
 * Maps the name of each blocked machine to the name of the machine whose unbought offer blocks it.
 * Feeds that are shared with a confirmed partner are never blocked in this way.
 */
export async function findBlockedMachines(machines: readonly Supplier[], paidAmounts: PaidAmounts): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const byPair = Map.groupBy(machines, ({ subscription: { record } }) => `${record.pseudonymIndex} ${record.owner}`);
  for (const ofOwner of byPair.values()) {
    const stuck = ofOwner.find(isStuck);
    if (stuck === undefined) continue;
    const { pseudonymIndex, owner } = stuck.subscription.record;
    const paid = await paidAmounts(pseudonymIndex, owner);
    for (const { name, subscription, snapshot } of ofOwner) {
      const waits = stateOf(snapshot) === 'running' && openOffers(snapshot).length === 0 && !subscription.record.listing.partnersOnly;
      if (waits && !paid.some((wei) => hasPaidFor(snapshot.subscribed.price, wei))) found.set(name, stuck.name);
    }
  }
  return found;
}
