/** A member's operations on delegates: homes with the keys of one pseudonym and without the phrase (docs/spec/delegates.md). */

import { z } from 'zod';
import { query, task } from './operation.ts';
import { address, errorView, line, nothing, seconds, wei } from './shapes.ts';

const delegateRef = z.strictObject({ number: z.int().min(0) });

export const delegateView = z.strictObject({
  number: z.int(),
  name: line(80),
  address,
  state: z.enum(['starting', 'working', 'ending', 'ended']),
  /** The delegate's coins and its balance on the markets. */
  balance: wei,
  /** The member's program tops the delegate up to this amount. The delegate passes on what it has above it. */
  workingBalance: wei,
  toppedUp: wei,
  payout: address,
  earned: wei,
  spent: wei,
  sales: z.int(),
  purchases: z.int(),
  expires: seconds.nullable(),
  obstacle: errorView.nullable(),
});
export type DelegateView = z.infer<typeof delegateView>;

/** Creating a delegate hands out keys, so it is not an operation. */
export const delegateOperations = {
  'delegate.list': query(nothing, z.array(delegateView)),
  'delegate.change': task(delegateRef.extend({ workingBalance: wei }), delegateView, false),
  'delegate.end': task(delegateRef, delegateView, false),
} as const;
