/** The registry compares an expiry with the chain's time, which a wrong clock may have moved ahead for good. */
import { whileOnline } from '../../sharing/while-online.ts';
import type { AuthorityContext } from './context.ts';

/** Returns the time from which a new enrolment counts. An authority that cannot reach the chain still signs, by its clock. */
export async function enrolmentTimeMs({ clock, trade }: Pick<AuthorityContext, 'clock' | 'trade'>): Promise<number> {
  const chainSeconds = await whileOnline(() => trade.timeSeconds(), 0n);
  return Math.max(clock.nowMs(), 1000 * Number(chainSeconds));
}
