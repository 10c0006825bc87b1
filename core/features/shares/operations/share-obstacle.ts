/**
 * If a share (data given to one partner) is not being delivered, its status can hold two explanations: the last error (`obstacle`), and the
 * reason in `delivery`. This file decides which of them the user sees.
 * The app's user interface imports this file, so it must import only types from the other files here.
 */
import type { ShareView } from './shares.ts';

/** Whether a correction of its readings has stopped an undelivered share. */
export const isSuspended = ({ obstacle }: Pick<ShareView, 'obstacle'>): boolean => obstacle?.code === 'LISTING_SUSPENDED';

/**
 * Returns the error to show instead of the delivery's reason, or null to show that reason.
 * If either side lacks coins, the delivery's reason explains the problem better than the error.
 */
export function shownObstacle({ obstacle, delivery }: Pick<ShareView, 'obstacle' | 'delivery'>): ShareView['obstacle'] {
  return delivery?.cause === 'owner-coins' || delivery?.cause === 'partner-coins' ? null : obstacle;
}
