/** A React hook that provides this computer's current time, for screens that must update when a deadline passes. */
import { useNow } from '../../ui/index.ts';

/**
 * Returns the current time in Unix seconds. The hook reads the clock on each render, and does not rely on a timer alone.
 * The reason is that closing a request sets the request's deadline to the current time.
 * If the hook returned an earlier time, the closed request would still look open.
 */
export function useNowSeconds(): number {
  return Math.floor(Math.max(useNow(), Date.now()) / 1000);
}
