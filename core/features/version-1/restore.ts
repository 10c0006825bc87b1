/**
 * Rebuilds a member's requests, offers and purchases of the legacy trade protocol (version 1) from the chain, after the home was recreated
 * from its recovery phrase. The callback `miss` reports what cannot be restored. In names, `First` stands for version 1.
 */

import { say } from '../../base/sentence.ts';
import type { Publication } from '../../platform/chain/readers/chain-history.ts';
import { type Keyed, type Miss, notRestorable, type Restored } from '../../platform/rules/documents/restored.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { advancePurchase } from './buying.ts';
import type { FirstWorker } from './dataset-work.ts';
import type { FirstHome } from './home.ts';
import type { MarketOffer } from './market.ts';
import { type OfferWork, offerDocument } from './offer-workflow.ts';
import { purchaseDocument } from './purchase-workflow.ts';
import { type RequirementWork, requirementDocument } from './requirement-workflow.ts';

export interface Restorer {
  requirement(keyed: Keyed<Publication>): Restored;
  offer(keyed: Keyed<bigint>, miss: Miss): Restored;
  purchase(keyed: Keyed<bigint>, miss: Miss, signal: AbortSignal | undefined): Restored;
  /** Returns the worker that reads the descriptions of version 1 datasets, and unpacks their files. */
  files(): Promise<Pick<FirstWorker, 'description' | 'unpack'>>;
}

export function restorer(home: FirstHome): Restorer {
  return {
    requirement: (keyed) => restoreFirstRequirement(home, keyed),
    offer: (keyed, miss) => restoreFirstOffer(home, keyed, miss),
    purchase: (keyed, miss, signal) => restoreFirstPurchase(home, keyed, miss, signal),
    files: home.files,
  };
}

async function restoreFirstRequirement({ documents, market }: FirstHome, { keys, item }: Keyed<Publication>): Restored {
  const { requestId, escrow, blockNumber } = item;
  const name = requirementDocument(requestId);
  const known = await documents.load(name);
  if (known !== undefined) return { state: known.state, known: true };
  const requirement = await market.requirement(requestId);
  if (requirement === null || requirement.document === null) throw notRestorable(say`Its recorded text is not a valid request.`);
  const { price, bond, deadline, grantWindow, deliverWindow, confirmWindow } = requirement.terms;
  const work: RequirementWork = {
    version: 1,
    state: 'published',
    requestId,
    salt: null,
    pseudonymIndex: keys.index,
    publisher: keys.account.address,
    document: requirement.document,
    terms: {
      price: price.toString(),
      bond: bond.toString(),
      deadline: Number(deadline),
      grantWindow: Number(grantWindow),
      deliverWindow: Number(deliverWindow),
      confirmWindow: Number(confirmWindow),
    },
    escrow: escrow.toString(),
    statement: null,
    publishedInBlock: blockNumber,
  };
  await documents.save(name, work);
  return { state: work.state, known: false };
}

async function restoreFirstOffer(home: FirstHome, keyed: Keyed<bigint>, miss: Miss): Restored {
  const { documents } = home;
  const offerId = String(keyed.item);
  const known = await documents.load(offerDocument(offerId));
  const work = known ?? (await offerOnChain(home, keyed));
  if (known === undefined) await documents.save(offerDocument(offerId), work);
  if (work.state === 'granted-without-shares')
    miss(
      'offer',
      offerId,
      `The shares of the grant of offer ${offerId}`,
      'Only the storage nodes have them. They still serve the buyer, but this home cannot post the delivery on the chain.',
    );
  else if (work.state !== 'ended' && (await documents.load(datasetDocument(work.datasetId))) === undefined)
    miss('offer', offerId, `The remaining steps of offer ${offerId}`, 'Its dataset could not be restored.');
  return { state: work.state, known: known !== undefined };
}

async function offerOnChain({ market }: FirstHome, { keys, item }: Keyed<bigint>): Promise<OfferWork> {
  const offer = await market.marketOffer(item);
  const requirement = offer && (await market.requirement(offer.requestId));
  if (offer === null || requirement === null)
    throw notRestorable(say`The chain node lists this offer but returns no details for it. Use another chain node.`);
  const { requestId, datasetId } = offer;
  const facts = {
    version: 1 as const,
    offerId: item.toString(),
    requestId,
    datasetId,
    pseudonymIndex: keys.index,
    bond: requirement.terms.bond.toString(),
  };
  return { ...facts, ...ownersState(offer) };
}

async function restoreFirstPurchase(
  home: FirstHome,
  { keys, item: offerId }: Keyed<bigint>,
  miss: Miss,
  signal: AbortSignal | undefined,
): Restored {
  const { documents, market } = home;
  const name = purchaseDocument(offerId.toString());
  const before = await documents.load(name);
  const known = before !== undefined;
  if (before === undefined) {
    const offer = await market.marketOffer(offerId);
    if (offer === null) throw notRestorable(say`The chain node lists this offer but returns no details for it. Use another chain node.`);
    const { requestId, datasetId } = offer;
    const facts = { version: 1 as const, offerId: offerId.toString(), requestId, datasetId, pseudonymIndex: keys.index };
    await documents.save(name, { ...facts, state: 'found' });
  }
  // With `accept` and `confirm` false, this call only fetches and decrypts data that was bought earlier. It never pays.
  const work = await advancePurchase(home, offerId, { accept: false, confirm: false }, signal ? { signal } : {});
  const offer = await market.marketOffer(offerId);
  if (work.state === 'accepted' && offer?.state !== 'accepted')
    miss(
      'purchase',
      offerId.toString(),
      `The data of offer ${offerId}`,
      'Too few storage nodes sent their part of the key. They are offline, or your access has expired. Restore again when they are online.',
    );
  return { state: work.state, known };
}
type OwnersState =
  | { readonly state: 'made' | 'verified' | 'accepted' | 'granted-without-shares' }
  | { readonly state: 'ended'; readonly outcome: 'paid' | 'refunded' | 'expired' | 'revoked' };

/** Derives the owner's workflow state from the offer's state on the chain. */
function ownersState({ state }: MarketOffer): OwnersState {
  switch (state) {
    case 'none':
    case 'proving':
      return { state: 'made' };
    case 'verified':
    case 'accepted':
      return { state };
    case 'granted':
    case 'delivered':
    case 'disputed':
      return { state: 'granted-without-shares' };
    case 'paid':
    case 'refunded':
    case 'expired':
    case 'revoked':
      return { state: 'ended', outcome: state };
  }
}
