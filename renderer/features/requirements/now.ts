/** The time of this computer, for screens that depend on a deadline. */
import { useNow } from '../../ui/index.ts';

/**
 * Returns the time in Unix seconds. The clock is read on each render, because closing a request sets its deadline to now. With a stale
 * time, the request would still look open.
 */
export function useNowSeconds(): number {
  return Math.floor(Math.max(useNow(), Date.now()) / 1000);
}
