/** The time of this computer, for screens that depend on a deadline. */
import { useNow } from '../../ui/index.ts';

/**
 * Returns the time in Unix seconds. The clock is read on each render, because closing a request sets its deadline to the current time.
 * With an older clock reading, the request would still look open.
 */
export function useNowSeconds(): number {
  return Math.floor(Math.max(useNow(), Date.now()) / 1000);
}
