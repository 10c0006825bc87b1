/** Adapts a feed's period to the strip and the list, which subscriptions use too. */
import type { FeedPeriodView } from '../../../core/operations/feeds.ts';

export function shownPeriod({ startMs, endMs, state, reason }: FeedPeriodView) {
  return { startMs, endMs, reason, state: state === 'waiting' ? ('unsold' as const) : state };
}
