/**
 * Builds the conditions of a buyer's request for a time range.
 * A *slot* holds the conditions for one column. Each condition is a *claim*, a lower or upper bound on a statistic (*fact*) of that column.
 */
import type { Claim, RequirementSlot } from './requirement.ts';

/** Builds the conditions for the time column. Returns null if there are none. */
export function timeSlot(
  from: string | undefined,
  to: string | undefined,
  spanSeconds: number,
  gapSeconds?: number,
): RequirementSlot | null {
  const claims: Claim[] = [];
  if (from !== undefined) claims.push({ fact: 'earliest', atLeast: from });
  if (to !== undefined) claims.push({ fact: 'latest', atMost: to });
  if (spanSeconds > 0) claims.push({ fact: 'span', atLeast: String(spanSeconds) });
  if (gapSeconds !== undefined) claims.push({ fact: 'longestGap', atMost: String(gapSeconds) });
  return claims.length === 0 ? null : { asks: 'time', kind: 'time', claims };
}
