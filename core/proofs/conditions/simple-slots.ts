/**
 * Builds the conditions of a buyer's simple request: bounds for a number column, and a time range.
 * A *slot* holds the conditions for one column. Each condition is a *claim*, a lower or upper bound on a statistic (*fact*) of that column.
 */
import type { Claim, RequirementSlot } from './requirement.ts';

/** Builds the conditions for a number column. Every value must lie between the two bounds, and no value may be missing. */
export function numberSlot(
  asked: {
    readonly name: string;
    readonly unit: string;
    readonly between: readonly string[];
    readonly mean?: readonly string[] | undefined;
  },
  rows: number,
): RequirementSlot {
  const [low = '', high = ''] = asked.between;
  const claims: Claim[] = [
    { fact: 'least', atLeast: low },
    { fact: 'greatest', atMost: high },
    { fact: 'empty', atMost: '0' },
  ];
  if (rows > 1) claims.push({ fact: 'values', atLeast: String(rows) });
  if (asked.mean !== undefined)
    claims.push({ fact: 'meanDown', atLeast: asked.mean[0] ?? '' }, { fact: 'meanUp', atMost: asked.mean[1] ?? '' });
  return { asks: asked.name, kind: 'number', unit: asked.unit, claims };
}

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
