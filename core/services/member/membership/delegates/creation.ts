/** Creates a delegate in two steps, which may run in different processes. Both are safe to repeat. */
import type { Member } from '../../work/member.ts';
import { type DelegateGrant, grantOf } from './grant.ts';
import { type NewDelegate, reserveDelegate, startDelegate, withMutex } from './maintenance.ts';

export { createDelegateHome, type DelegateGrant, delegateGrantSchema } from './grant.ts';
export { keepOnly } from './own-work.ts';

/** Enrols and funds a delegate, and returns its secret grant. The same name gives the same delegate until that one is ended. */
export function grantDelegate({ participant, closing, changed }: Member, wanted: NewDelegate): Promise<DelegateGrant> {
  return withMutex(participant, async () => {
    const { number } = await startDelegate(participant, await reserveDelegate(participant, wanted), closing);
    changed('identity');
    return grantOf(participant, number);
  });
}
