/** Describes trades of version 1, as text and as JSON (docs/spec/version-1.md). */
import type { RoleName } from '../../operations/shapes.ts';
import type { MarketOfferView, PurchaseView } from '../../operations/version-1.ts';
import { isoTime } from '../json-views.ts';
import { formatSeconds } from '../output.ts';
import { command } from '../turns.ts';

/** `offer` is null if the offer is not on the chain yet. */
export function offerJson(offerId: string, offer: MarketOfferView | null) {
  if (offer === null) return { offerId, state: 'none', requestId: null, datasetId: null, owner: null, buyer: null, dueAt: null };
  const { state, requestId, datasetId, owner, buyer, dueAt } = offer;
  return { offerId, state, requestId, datasetId, owner, buyer, dueAt: dueAt === 0 ? null : isoTime(dueAt) };
}

export function purchaseJson({ offerId, state, requestId, datasetId, outcome }: PurchaseView) {
  return { offerId, state, requestId, datasetId, outcome, reason: null };
}

/**
 * Describes the next step of an offer to the owner or to the buyer, depending on `side`.
 * `offer` is null if the offer is not on the chain yet.
 */
export function turnOf(offer: MarketOfferView | null, offerId: string, side: RoleName, home: string): string {
  if (offer === null) return `Not on the chain yet. Your turn: ${command(`offer continue ${offerId}`, home)}`;
  const until = `until ${formatSeconds(BigInt(offer.dueAt))}`;
  const mine = (step: string) => `Your turn, ${until}: ${command(`${step} ${offerId}`, home)}`;
  const after = (step: string) => `after that: ${command(`${step} ${offerId}`, home)}`;
  const turns: Record<RoleName, Partial<Record<MarketOfferView['state'], string>>> = {
    owner: {
      proving: mine('offer continue'),
      verified: `Verified by the contract. The consumer's turn to accept, ${until}; ${after('offer expire')}`,
      accepted: mine('offer continue'),
      granted: `Granted. The consumer's turn to receive and confirm, ${until}; check the offer again before that time: ${command(`offer continue ${offerId}`, home)}`,
      delivered: `Delivered. The consumer's turn to confirm, ${until}; ${after('offer claim')}`,
      paid: `Paid. To withdraw any coins that the market holds for you, run: ${command('identity withdraw --to ADDRESS', home)}`,
    },
    consumer: {
      proving: `The owner's turn to prove, ${until}.`,
      verified: mine('purchase accept'),
      accepted: `The price is locked. The owner's turn to grant, ${until}; ${after('purchase refund')}`,
      granted: `${mine('purchase receive')}; if nothing arrives: ${command(`purchase not-delivered ${offerId}`, home)}`,
      delivered: `${mine('purchase receive')}; after that the owner may collect the price`,
      paid: 'Paid.',
    },
  };
  return (
    turns[side][offer.state] ??
    `The trade is over: ${offer.state}. To withdraw any coins that the market holds for you, run: ${command('identity withdraw --to ADDRESS', home)}`
  );
}
