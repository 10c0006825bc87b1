/**
 * Creates a delegate: a separate home that trades unattended for a member, with one pseudonym and without the recovery phrase.
 * First `grantDelegate` runs in the member's home, and returns a *grant* with the delegate's secret seed.
 * Then `createDelegateHome` builds the new home from that grant. The two steps may run in different processes, and both are safe to repeat.
 */
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { type DelegateGrant, grantOf } from './grant.ts';
import { type NewDelegate, reserveDelegate, startDelegate, withMutex } from './maintenance.ts';

export { createDelegateHome, type DelegateGrant, delegateGrantSchema } from './grant.ts';
export { keepOnly } from './own-work.ts';

/** Enrols and funds a delegate, and returns its secret grant. The same name gives the same delegate until that one is ended. */
export function grantDelegate({ openHome, closing, changed }: MemberContext, wanted: NewDelegate): Promise<DelegateGrant> {
  return withMutex(openHome, async () => {
    const { number } = await startDelegate(openHome, await reserveDelegate(openHome, wanted), closing);
    changed('delegates', 'identity');
    return grantOf(openHome, number);
  });
}
