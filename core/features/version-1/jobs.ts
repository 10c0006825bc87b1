/** Says which trades belong to version 1, and advances them for the agenda. */

import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { type DocumentFamily, hasDocument } from '../../platform/rules/documents/documents.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { boughtDocument } from '../../trade/rules/purchase-workflow.ts';
import { requestDocument } from '../../trade/rules/request-workflow.ts';
import { saleDocument } from '../../trade/rules/sale-record.ts';
import { advancePurchase, purchases } from './buying.ts';
import { type FirstHome, isOwn } from './home.ts';
import { offerDocument } from './offer-workflow.ts';
import { advanceOffer, offers } from './offers.ts';
import { purchaseDocument } from './purchase-workflow.ts';
import { requirementDocument } from './requirement-workflow.ts';

export interface TradeJob {
  readonly kind: 'offer' | 'purchase';
  readonly id: string;
}

/** The buyer's decisions: `accept` allows locking the price, and `confirm` allows paying the owner. */
export interface Decided {
  readonly accept: boolean;
  readonly confirm: boolean;
}

export interface OfferOrRequestId {
  readonly offerId?: string | undefined;
  readonly requestId?: string | undefined;
}

/** Returns whether an offer or a request belongs to the legacy protocol (version 1). Before the network's upgrade, all do. */
export async function owns(home: FirstHome, { offerId, requestId }: OfferOrRequestId): Promise<boolean> {
  if (home.network.markets.length === 0) return true;
  if (offerId === undefined) return requestId !== undefined && hasDocument(home.documents, requirementDocument(requestId));
  const has = (family: DocumentFamily) => hasDocument(home.documents, family(offerId));
  if ((await has(saleDocument)) || (await has(boughtDocument))) return false;
  if ((await has(offerDocument)) || (await has(purchaseDocument))) return true;
  // A buyer has no record of an offer before it has fetched that offer.
  if (!(await hasAny(home, requirementDocument))) return false;
  const offer = await whileOnline(() => home.market.marketOffer(BigInt(offerId)), null);
  return offer !== null && isOwn(home, offer.consumer);
}

/**
 * Decides whether a list command shows legacy (version 1) trades, current (version 2) trades, or both.
 * A version in which the home has no trades or requests is omitted, but at least one version is always shown.
 */
export async function listed(home: FirstHome): Promise<{ version1: boolean; version2: boolean }> {
  if (home.network.markets.length === 0) return { version1: true, version2: false };
  const version1 = await hasAny(home, offerDocument, purchaseDocument, requirementDocument);
  return { version1, version2: !version1 || (await hasAny(home, saleDocument, boughtDocument, requestDocument)) };
}

/** Returns whether the home has a document of one of these families. */
async function hasAny({ documents }: FirstHome, ...families: DocumentFamily[]): Promise<boolean> {
  for (const { prefix } of families) if ((await documents.list(prefix)).length > 0) return true;
  return false;
}

const lockedStates = {
  offer: ['submitted', 'verified', 'accepted', 'grant-made', 'grant-recorded', 'granted', 'granted-without-shares'],
  purchase: ['accepted', 'opened'],
};

/** Lists the version 1 trades in which money is locked. */
export async function underWay(home: FirstHome): Promise<TradeJob[]> {
  const works = { offer: await offers(home), purchase: await purchases(home) };
  return (['offer', 'purchase'] as const).flatMap((kind) =>
    works[kind].flatMap(({ offerId, state }) => (lockedStates[kind].includes(state) ? [{ kind, id: offerId }] : [])),
  );
}

/** Advances a trade as far as possible. Returns 'done' if it has ended or needs the user's decision, and 'waits' otherwise. */
export async function advanceTrade(home: FirstHome, { kind, id }: TradeJob, decided: Decided, watch: Watch): Promise<'done' | 'waits'> {
  const { state } = kind === 'offer' ? await advanceOffer(home, id, watch) : await advancePurchase(home, BigInt(id), decided, watch);
  const waitsForUser = (state === 'keyed' && !decided.accept) || (state === 'received' && !decided.confirm);
  return state === 'ended' || state === 'closed' || waitsForUser ? 'done' : 'waits';
}
