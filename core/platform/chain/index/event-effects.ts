/**
 * Updates the chain index, the local database of contract events, for each new event. For example, the event `Bought` marks an offer as
 * sold. The index thus knows the state of buyers' requests, owners' offers and payments without calling the contracts. A *concern* is a row
 * that links an event to an account or id, so that the event appears in its history. The rules must mirror contracts/TradeMarket.sol.
 */
import type { Hex } from '../../../base/bytes.ts';
import { type DatasetUse, depositOf, saleStates } from '../../rules/market/market.ts';
import type { StoredEvent } from './final-events.ts';
import { IndexDamaged } from './index-file.ts';
import type { IndexTables, OfferSubjects } from './index-tables.ts';
import { subjectOf } from './row-codec.ts';

/** The ids and accounts that an event is about. */
export type Subjects = Partial<OfferSubjects>;

export const unusedDataset: DatasetUse = { running: 0, sold: false, exclusiveUntil: 0n };
/** A dataset's `exclusiveUntil` while an exclusive offer is active. */
const FOREVER = 2n ** 64n - 1n;

type EventOf<Contract> = Extract<StoredEvent, { contract: Contract }>;

/** Applies an event to the tables. Returns the event's subjects, followed by the offers that the event changed indirectly. */
export function applyEvent(tables: IndexTables, event: StoredEvent): Subjects[] {
  const subjects = applyContractEvent(tables, event);
  const { offerId, requestId, datasetId, owner, buyer } = subjects;
  for (const subject of [offerId, owner, buyer]) if (subject !== undefined) tables.addConcern(subject, event);
  // An offer's events are not linked to its request and dataset.
  // Lookups find them through the table of offers, which saves six rows for each sale.
  const isOfOffer = offerId !== undefined && event.contract === 'tradeMarket';
  for (const subject of [requestId, datasetId].filter((id) => id !== undefined))
    if (isOfOffer) tables.noteChange(subject);
    else tables.addConcern(subject, event);
  if (event.event !== 'Closed') return [subjects];
  // An open offer expires with its request, so closing the request moves the offer's deadline too.
  const open = tables.offers({ requestId, states: ['open'] }).items;
  for (const offer of open) tables.updateOffer({ ...offer, dueAt: BigInt(event.block.seconds) });
  return [subjects, ...open];
}

function applyContractEvent(tables: IndexTables, event: StoredEvent): Subjects {
  if (event.contract === 'tradeMarket') return applyMarketEvent(tables, event);
  if (event.contract === 'sharingMarket') return applyVersion1MarketEvent(tables, event);
  if (event.event === 'DataRecorded') return { datasetId: event.args.datasetId, owner: event.args.owner };
  if (event.event === 'Enrolled') {
    const { pseudonym, requestKey, messageKey, roles, expiry } = event.args;
    tables.putItem('entity', pseudonym, { pseudonym, requestKey, messageKey, roles: Number(roles), expiry, revoked: false });
    return { owner: pseudonym };
  }
  if (event.event !== 'Revoked') return {};
  const entity = tables.item('entity', event.args.pseudonym);
  if (entity !== undefined) tables.putItem('entity', entity.pseudonym, { ...entity, revoked: true });
  return { owner: event.args.pseudonym };
}

function applyMarketEvent(tables: IndexTables, event: EventOf<'tradeMarket'>): Subjects {
  const { address: market, position } = event;
  const { number: blockNumber, seconds: atSeconds } = event.block;
  const changeUse = (datasetId: Hex, change: (use: DatasetUse) => Partial<DatasetUse>) => {
    const use = tables.item('use', datasetId, market) ?? unusedDataset;
    tables.putItem('use', datasetId, { ...use, ...change(use) }, market);
  };
  switch (event.event) {
    case 'Published': {
      const { terms, ...published } = event.args;
      tables.putRequest({ market, ...published, ...terms, blockNumber, atSeconds }, position);
      return published;
    }
    case 'Closed': {
      const request = requireIndexed(tables.request(event.args.requestId));
      tables.putRequest({ ...request, deadline: BigInt(atSeconds) });
      return request;
    }
    case 'Offered': {
      const { summaries: _, ...made } = event.args;
      const { buyer, price, deadline, exclusiveUntil } = requireIndexed(tables.request(made.requestId));
      tables.putOffer({ market, ...made, buyer, price, state: 'open', dueAt: deadline, blockNumber, atSeconds }, position);
      changeUse(made.datasetId, ({ running }) => ({ running: running + 1, ...(exclusiveUntil !== 0n && { exclusiveUntil: FOREVER }) }));
      return linkHistories(tables, 'Published', { ...made, buyer });
    }
    case 'Bought': {
      const offer = requireIndexed(tables.offer(event.args.offerId));
      tables.updateOffer({ ...offer, state: 'sold', dueAt: event.args.dueAt });
      changeUse(offer.datasetId, () => ({ sold: true }));
      return offer;
    }
    case 'Ended': {
      const offer = requireIndexed(tables.offer(event.args.offerId));
      const { offerId, requestId, datasetId, owner, buyer, price } = offer;
      const { exclusiveUntil } = requireIndexed(tables.request(requestId));
      const state = requireIndexed(saleStates[Number(event.args.state)]);
      tables.updateOffer({ ...offer, state, dueAt: BigInt(atSeconds) });
      const exclusive = exclusiveUntil !== 0n && { exclusiveUntil: state === 'paid' ? exclusiveUntil : 0n };
      changeUse(datasetId, ({ running }) => ({ running: running - 1, ...exclusive }));
      const paid = { version: 2, offerId, requestId, datasetId, atSeconds } as const;
      if (state === 'paid') tables.addPayment({ ...paid, kind: 'price', from: buyer, to: owner, wei: price }, position);
      if (state === 'at-fault') tables.addPayment({ ...paid, kind: 'deposit', from: owner, to: buyer, wei: depositOf(offer) }, position);
      return offer;
    }
    case 'Withdrawn':
      return { owner: event.args.account };
    default:
      return {};
  }
}

/**
 * Applies an event of the older, version 1 market.
 * The index keeps only its parties and payments, and the states follow from the stored events.
 */
function applyVersion1MarketEvent(tables: IndexTables, event: EventOf<'sharingMarket'>): Subjects {
  if (event.event === 'RequirementPublished') tables.putItem('firstPublisher', event.args.requestId, event.args.publisher);
  if (event.event === 'OfferMade') {
    const { offerId, requestId, datasetId, owner } = event.args;
    const offer = { offerId, requestId, datasetId, owner, buyer: requireIndexed(tables.item('firstPublisher', requestId)) };
    tables.putItem('firstOffer', subjectOf(offerId), offer);
    return linkHistories(tables, 'RequirementPublished', offer);
  }
  const { args } = event;
  if ('account' in args) return { owner: args.account };
  if ('publisher' in args) return { requestId: args.requestId, buyer: args.publisher };
  if (!('offerId' in args)) return {};
  const offer = requireIndexed(tables.item('firstOffer', subjectOf(args.offerId)));
  if (event.event === 'OfferConfirmed' || event.event === 'OfferClaimed') {
    const { owner, buyer, ...ids } = offer;
    const atSeconds = event.block.seconds;
    tables.addPayment({ version: 1, ...ids, kind: 'price', from: buyer, to: owner, wei: event.args.price, atSeconds }, event.position);
  }
  return offer;
}

/** Makes the request's publication part of the owner's history, and the dataset's record part of the buyer's. */
function linkHistories(tables: IndexTables, publication: string, offer: OfferSubjects): Subjects {
  tables.shareConcern(offer.requestId, publication, offer.owner);
  tables.shareConcern(offer.requestId, publication, offer.datasetId);
  tables.shareConcern(offer.datasetId, 'DataRecorded', offer.buyer);
  return offer;
}

function requireIndexed<Item>(item: Item | undefined): Item {
  if (item === undefined) throw new IndexDamaged('an event refers to an earlier event that the index lacks');
  return item;
}
