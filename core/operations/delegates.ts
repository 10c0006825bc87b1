/** A member's operations on delegates: homes with the keys of one pseudonym and without the phrase (docs/spec/delegates.md). */

import { z } from 'zod';
import { noWindow, vault } from './operation.ts';
import { address, errorView, line, nothing, offerIdText, roleName, seconds, wei } from './shapes.ts';

const delegateRef = z.strictObject({ number: z.int().min(0) });

export const delegateView = z.strictObject({
  number: z.int(),
  name: line(80),
  address,
  /** `working` means enrolled and not ended. Only `lastTradeSeconds` shows whether its computer does anything. */
  state: z.enum(['starting', 'working', 'ending', 'ended']),
  /** The delegate's coins and its balance on the markets. Null while the chain is unreachable. */
  balance: wei.nullable(),
  /** The prices of its purchases that have not ended. */
  locked: wei,
  /** The member's program tops the delegate up to this amount. The delegate passes on what it has above it. */
  workingBalance: wei,
  toppedUp: wei,
  /** The most that the member's program still sends without being asked. */
  topUpsLeft: wei,
  payout: address,
  earned: wei,
  spent: wei,
  sales: z.int(),
  purchases: z.int(),
  /** When its latest paid sale or purchase was offered. */
  lastTradeSeconds: seconds.nullable(),
  expires: seconds.nullable(),
  obstacle: errorView.nullable(),
});
export type DelegateView = z.infer<typeof delegateView>;

/** A name must not read as a number or an address, and must suit a folder. */
export const delegateName = z.string().regex(/^(?!\d+$|0x)[^\p{C}/\\]{1,80}$/u);

/** What to run on a gateway, inside the delegate's folder. */
export const gatewayCommands = (version: string) => [
  `npm install --global ../vouchsafe-${version}.tgz`,
  'vouchsafe status --home .',
  'vouchsafe run --home .',
];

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
  'delegate.list': vault.query(nothing, z.array(delegateView)),
  /** The latest deliveries that the chain shows, newest first. */
  'delegate.deliveries': vault.query(delegateRef, z.array(delegateDeliveryView)),
  /** Reserves a number, and sends nothing. Returns the delegate of this name if there is one that has not been ended. */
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
