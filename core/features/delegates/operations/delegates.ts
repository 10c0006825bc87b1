/**
 * A delegate is a second home of a member, which trades unattended, for example on a gateway computer in a plant.
 * It has the keys of one pseudonym and some coins, but not the member's recovery phrase (docs/spec/delegates.md).
 * This file declares the calls with which a member adds, funds, renews and ends its delegates. operation.ts explains the notation.
 */

import { z } from 'zod';
import { noWindow, vault } from '../../../platform/operations/operation.ts';
import { address, errorView, line, nothing, offerIdText, roleName, seconds, wei } from '../../../platform/operations/shapes.ts';

const delegateRef = z.strictObject({ number: z.int().min(0) });

export const delegateView = z.strictObject({
  number: z.int(),
  name: line(80),
  address,
  /** `working` means enrolled and not ended. It does not show whether the delegate's computer is running. */
  state: z.enum(['starting', 'working', 'ending', 'ended']),
  /** The delegate's coins and its balance on the markets. Null while the chain is unreachable. */
  balance: wei.nullable(),
  /** The prices of its purchases that have not ended. */
  locked: wei,
  /** The deposits of its offers that have not ended. */
  deposits: wei,
  /** The member's program tops the delegate up to this amount. The delegate sends its earnings above this amount to `payout`. */
  workingBalance: wei,
  toppedUp: wei,
  /** How much more the member's program may send in automatic top-ups. */
  topUpsLeft: wei,
  payout: address,
  earned: wei,
  spent: wei,
  sales: z.int(),
  purchases: z.int(),
  /** When its latest paid sale or purchase was offered. A machine of an invited fleet trades only about every 25 days. */
  lastTradeSeconds: seconds.nullable(),
  expires: seconds.nullable(),
  obstacle: errorView.nullable(),
});
export type DelegateView = z.infer<typeof delegateView>;

/** A delegate's name. It must not look like a number or an address, and must be usable as a folder name. */
export const delegateName = z.string().regex(/^(?!\d+$|0x)[^\p{C}/\\]{1,80}$/u);

/** A paid sale or purchase of a delegate. `side` is the delegate's own, and `atSeconds` is the time of the offer. */
export const delegateDeliveryView = z.strictObject({
  offerId: offerIdText,
  side: roleName,
  partner: address,
  price: wei,
  atSeconds: seconds,
});

/** No operation returns a delegate's keys. */
export const delegateOperations = {
  'delegate.list': vault.query(nothing, z.array(delegateView), ['delegates']),
  /** The latest deliveries that the chain shows, newest first. */
  'delegate.deliveries': vault.query(delegateRef, z.array(delegateDeliveryView), ['delegates']),
  /**
   * Reserves a number for a new delegate, and sends nothing. If a delegate with this name exists and has not been ended, returns that one.
   */
  'delegate.add': noWindow.task(
    z.strictObject({ name: line(80).min(1), workingBalance: wei, pseudonymIndex: z.int().min(0).optional(), payout: address.optional() }),
    delegateView,
    { cancellable: false },
  ),
  /** Starts a reserved delegate, fills its balance, and renews its limit of top-ups. Only a user's action may call this. */
  'delegate.change': vault.task(delegateRef.extend({ workingBalance: wei }), delegateView, { cancellable: false }),
  /** Renews each delegate whose enrolment is due. */
  'delegate.renew': noWindow.task(nothing, z.array(delegateView), { cancellable: false }),
  'delegate.end': vault.task(delegateRef, delegateView, { cancellable: false }),
} as const;
