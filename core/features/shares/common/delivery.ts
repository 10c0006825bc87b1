/**
 * Tells both sides of a share whether its data is arriving, and if not, why and what to do. A share is a dataset or feed that an owner
 * gives to a chosen partner. `ownerDelivery` and `partnerDelivery` test the possible causes in order, and the first that applies wins
 * (docs/spec/shares.md#the-delivery). Each dataset, or each period of a feed, is delivered as a trade: the owner offers it and the partner
 * pays, with a token amount if the share is free.
 * Invariant: the state is `working` only after a paid or acknowledged delivery, and for a feed only after a recent one.
 */
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { Finding } from '../../../platform/member/work/health/findings.ts';
import type { ErrorView } from '../../../platform/operations/shapes.ts';
import type { Shortage } from '../../listings/partners/coins.ts';
import { otherPartner } from '../../listings/rules/share-rules.ts';
import type { ShareDeliveryView } from '../operations/shares.ts';

type Cause = ShareDeliveryView['cause'];

function delivery(state: ShareDeliveryView['state'], cause: Cause, why: LocalizedText, remedy?: LocalizedText): ShareDeliveryView {
  return { state, cause, why, remedy: remedy ?? null };
}

const blockedByShortage = (cause: Cause, { what, remedy }: Shortage) => delivery('blocked', cause, what, remedy);
const keepRunning = say`Keep Vouchsafe running and online.`;

export const allDelivered = delivery('working', 'delivered', say`The shared data has arrived.`);
const flowing = delivery('working', 'flowing', say`Deliveries are arriving.`);
export const unknown = delivery(
  'waiting',
  'offline',
  say`The network does not answer, so nothing is delivered.`,
  say`Check this computer's connection, or ask the operator. Deliveries catch up by themselves.`,
);
export const failed = (why: LocalizedText, remedy?: LocalizedText) => delivery('blocked', 'error', why, remedy);
export const takenByOther = delivery('blocked', 'other-partner', otherPartner.why, otherPartner.remedy);
export const refunded = failed(
  say`The delivery failed, so no data has arrived. If the share has a price, it was refunded.`,
  say`Ask the owner to share the data again.`,
);

/** Returns the final state for a partner whose subscription has ended without being stopped. */
export function endOfFeed({ isOwnerRevoked, hasLastPeriod }: { isOwnerRevoked: boolean; hasLastPeriod: boolean }): ShareDeliveryView {
  if (hasLastPeriod) return allDelivered;
  if (isOwnerRevoked) return failed(say`The owner of this feed is not a member any more. No deliveries follow.`);
  return failed(say`The time of this share is over, and its last period has not arrived.`, say`To ask again, accept the invitation again.`);
}

/** Say whether either side lacks coins. These are functions so that balances are read only if they could explain a delay. */
interface Shortages {
  owner(): Promise<Shortage | null>;
  partner(): Promise<Shortage | null>;
}

/** What the owner's program knows about a share. `obstacle` is an error that currently blocks its background work. */
interface OwnerFacts {
  readonly isFeed: boolean;
  /** Whether the partner has paid for the dataset, or for the last period of the share. */
  readonly isComplete: boolean;
  readonly isOffline: boolean;
  readonly isPartnerLive: boolean;
  readonly isPartnerAsking: boolean;
  /** `sold` means that the partner has not confirmed its check yet. */
  readonly offer: 'open' | 'sold' | null;
  readonly isFree: boolean;
  /** Whether a period was sent through a channel, and waits for the partner's acknowledgement. */
  readonly isAwaited?: boolean;
  readonly hasDelivered: boolean;
  /** Set if a feed's next delivery is overdue. It is the time of the last delivery, or of the start. */
  readonly overdueSinceMs: number | null;
  readonly obstacle: ErrorView | null;
}

export async function ownerDelivery(facts: OwnerFacts, shortages: Shortages): Promise<ShareDeliveryView> {
  const { offer, obstacle, overdueSinceMs } = facts;
  if (facts.isComplete) return allDelivered;
  if (facts.isOffline) return unknown;
  if (!facts.isPartnerLive) {
    const why = say`Your partner's membership has expired or was revoked.`;
    return delivery('blocked', 'partner-revoked', why, say`Ask your partner to renew it, or end the share.`);
  }
  if (!facts.isPartnerAsking && offer !== 'sold') {
    const why = say`Your partner does not ask for the data any more.`;
    return delivery('blocked', 'partner-left', why, say`Ask your partner to accept the invitation again, or end the share.`);
  }

  const ownShortage = offer === null ? await shortages.owner() : null;
  if (ownShortage !== null) return blockedByShortage('owner-coins', ownShortage);
  // Even a free share is traded at the market's minimum price.
  // The owner sends the partner that amount together with the offer, so the partner's coins matter only once an offer is open.
  const partnerShortage = offer === 'open' || (offer === null && !facts.isFree) ? await shortages.partner() : null;
  if (partnerShortage !== null) return blockedByShortage('partner-coins', partnerShortage);
  if (obstacle !== null) return failed(obstacle.what, obstacle.remedy);

  if (facts.hasDelivered && overdueSinceMs === null) return flowing;
  if (offer !== null || facts.isAwaited) {
    const why = say`The data is ready, but your partner has not fetched it yet.`;
    return delivery(overdueSinceMs === null ? 'waiting' : 'blocked', 'partner', why, say`Your partner must keep Vouchsafe running.`);
  }
  if (overdueSinceMs !== null) {
    const why = say`No delivery has arrived since ${new Date(overdueSinceMs)}.`;
    return delivery('blocked', 'overdue', why, say`Check that the feed is running and gets readings.`);
  }
  const why = facts.isFeed ? say`The first data is sent when a period has ended.` : say`The data has not been offered yet.`;
  return delivery('waiting', 'owner', why, keepRunning);
}

/** What the partner's program knows about a share. `obstacle` is an error that currently blocks its background work. */
export interface PartnerFacts {
  readonly isOffline: boolean;
  readonly isConfirmed: boolean;
  /** `sold` means that the data is being fetched and checked. */
  readonly offer: 'open' | 'sold' | null;
  /** The health of a feed's subscription. */
  readonly health: Finding | null;
  /** Why the order of a dataset is blocked. */
  readonly refusal: LocalizedText | null;
  readonly obstacle: ErrorView | null;
}

/** The causes with which a subscription's health only says that the network has not answered. */
const offlineCauses: readonly string[] = ['offline', 'unknown'];

export async function partnerDelivery(facts: PartnerFacts, shortages: Shortages): Promise<ShareDeliveryView> {
  const { offer, health, refusal, obstacle } = facts;
  // An unconfirmed partner may never get data, so its remedy does not promise that deliveries catch up.
  if (facts.isOffline)
    return facts.isConfirmed ? unknown : { ...unknown, remedy: say`Check this computer's connection, or ask the operator.` };
  if (health?.state === 'working' && obstacle === null) return flowing;

  const ownerShortage = offer === null ? await shortages.owner() : null;
  if (ownerShortage !== null) return blockedByShortage('owner-coins', ownerShortage);
  const ownShortage = offer === 'open' ? await shortages.partner() : null;
  if (ownShortage !== null) return blockedByShortage('partner-coins', ownShortage);
  if (obstacle !== null) return failed(obstacle.what, obstacle.remedy);
  if (refusal !== null) return failed(refusal);

  // Say only that nothing has arrived. The owner may have confirmed, and its announcement may still be on the way.
  if (!facts.isConfirmed) return delivery('waiting', 'confirmation', say`No confirmation from the owner has arrived.`);
  if (health !== null && offlineCauses.includes(health.cause)) return delivery('waiting', 'offline', health.why, health.remedy);
  if (health !== null && health.cause !== 'waiting')
    return delivery('blocked', health.cause === 'overdue' ? 'overdue' : 'error', health.why, health.remedy);
  if (offer !== null) return delivery('waiting', 'partner', say`The owner has offered the data.`, keepRunning);
  const why = health
    ? say`The owner has confirmed you. The first data is sent when a period has ended.`
    : say`The owner has confirmed you, and has not offered the data yet.`;
  return delivery('waiting', 'owner', why, say`If this lasts, ask the owner to keep Vouchsafe running and to look at the share.`);
}
