/** The time of this computer, for screens that depend on a deadline. */
import { useNow } from '../../ui/index.ts';

/** Returns the time in Unix seconds. Each render reads the clock, because closing a request moves its deadline to the present. */
export function useNowSeconds(): number {
  return Math.floor(Math.max(useNow(), Date.now()) / 1000);
}
