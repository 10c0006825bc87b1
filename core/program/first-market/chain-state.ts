/**
 * Derives from the index of the chain what a member has on the market of version 1, the *first market* (docs/spec/version-1.md).
 * Every change of a state or a balance there is an event, so no call to the contract is needed.
 */

import type { Hex } from '../../base/bytes.ts';
import type { StoredEvent } from '../../platform/chain/index/final-events.ts';
import type { IndexTables, OfferSubjects } from '../../platform/chain/index/index-tables.ts';
import { subjectOf } from '../../platform/chain/index/row-codec.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { noContract } from '../../platform/rules/chain/chain.ts';

/** The state to which each event leads. `open` stands for Proving and Verified, and `ended` for every end without a payment. */
const stateAfter = {
  OfferMade: 'open',
  OfferAccepted: 'accepted',
  OfferGranted: 'granted',
  DeliveryMissing: 'granted',
  DeliveryAcknowledged: 'delivered',
  DeliveryPosted: 'delivered',
  OfferConfirmed: 'paid',
  OfferClaimed: 'paid',
  OfferRefunded: 'ended',
  OfferExpired: 'ended',
  OfferRevoked: 'ended',
} as const;
type StateEvent = Extract<StoredEvent, { event: keyof typeof stateAfter }>;

export interface FirstOffer extends OfferSubjects {
  readonly state: (typeof stateAfter)[keyof typeof stateAfter];
  /** Whether the buyer has ever locked the price. */
  readonly wasAccepted: boolean;
  /** Whether the buyer has reported a missing delivery, for which it has paid a deposit of its own. */
  readonly wasReportedMissing: boolean;
  /** The deadline of the state, or the time at which the offer ended. In Unix seconds. */
  readonly dueAt: bigint;
  readonly price: bigint;
  readonly deposit: bigint;
}

export function hasFirstMarket(openHome: OpenHome): boolean {
  return !openHome.isStandalone && openHome.network.contracts.sharingMarket !== noContract;
}

export function firstOffer(tables: IndexTables, offerId: bigint): FirstOffer | undefined {
  const subjects = tables.item('firstOffer', subjectOf(offerId));
  if (subjects === undefined) return undefined;
  const timeline = tables.timeline('sharingMarket', subjects);
  const terms = timeline.find((each) => each.event === 'RequirementPublished')?.args.terms;
  const last = timeline.findLast((each): each is StateEvent => each.event in stateAfter);
  if (terms === undefined || last === undefined) return undefined;
  return {
    ...subjects,
    state: stateAfter[last.event],
    wasAccepted: timeline.some(({ event }) => event === 'OfferAccepted'),
    wasReportedMissing: timeline.some(({ event }) => event === 'DeliveryMissing'),
    dueAt: dueAfter(last),
    price: terms.price,
    deposit: terms.bond,
  };
}

function dueAfter({ args, block }: StateEvent): bigint {
  if ('dueAt' in args) return args.dueAt;
  return 'deadline' in args ? args.deadline : BigInt(block.seconds);
}

/** Lists the offers in which one of the accounts is the owner or the buyer. */
export function firstOffers(tables: IndexTables, accounts: readonly Hex[]): FirstOffer[] {
  const ids = new Set(accounts.flatMap((account) => tables.named('OfferMade', account).map(({ args }) => args.offerId)));
  return [...ids].flatMap((offerId) => firstOffer(tables, offerId) ?? []);
}

/** Lists the account's requests that still hold coins which no offer has taken. */
export function fundedRequests(tables: IndexTables, account: Hex): { readonly requestId: Hex; readonly deadline: bigint }[] {
  const accepted = firstOffers(tables, [account]).filter(({ wasAccepted }) => wasAccepted);
  return tables.named('RequirementPublished', account).flatMap(({ args: { requestId, publisher, escrow, terms } }) => {
    if (publisher !== account || tables.named('RequirementClosed', requestId).length > 0) return [];
    const funded = sum(tables.named('RequirementFunded', requestId).map(({ args }) => args.amount));
    const spent = sum(accepted.filter((offer) => offer.requestId === requestId).map(({ price }) => price));
    return escrow + funded > spent ? [{ requestId, deadline: terms.deadline }] : [];
  });
}

/** Returns the wei that the account can withdraw. */
export function firstCredit(tables: IndexTables, account: Hex): bigint {
  const credited = tables.named('Credited', account).map(({ args }) => args.amount);
  const withdrawn = tables.named('Withdrawn', account).map((event) => (event.contract === 'sharingMarket' ? event.args.amount : 0n));
  return sum(credited) - sum(withdrawn);
}

function sum(amounts: readonly bigint[]): bigint {
  return amounts.reduce((total, amount) => total + amount, 0n);
}
