/**
 * Calculations for the budget of a subscription. A subscription buys a feed of readings period by period, for example hour by hour, at a
 * price per period. Its budget is the most that it may spend in total.
 */
import type { CadenceView } from '../../../core/features/listings/operations/listings.ts';
import { periodAt } from '../../../core/features/periods/rules/periods.ts';

/** Counts the feed's periods from the one that holds `fromMs` to the last one that ends by `untilMs`. */
export function periodsBetween(cadence: Pick<CadenceView, 'periodSeconds' | 'zone' | 'firstMs'>, fromMs: number, untilMs: number): number {
  return Math.max(0, periodAt(cadence, untilMs) - periodAt(cadence, Math.max(fromMs, cadence.firstMs)));
}

/**
 * Suggests a budget that pays for all periods, limited to as many periods as half of the balance can pay.
 * The result always covers at least one period.
 */
export function suggestedBudget(price: bigint, periods: number, balance: bigint | null): bigint {
  if (price === 0n) return 0n;
  const affordable = balance === null ? periods : Number(balance / 2n / price);
  return price * BigInt(Math.max(1, Math.min(periods, affordable)));
}

/** Returns the most common budget among a fleet's machines, or null if none has a budget. In a tie, the highest budget wins. */
export function usualBudget(machines: readonly { readonly budget: string | null }[]): bigint | null {
  const budgets = machines.flatMap(({ budget }) => (budget === null ? [] : BigInt(budget)));
  const groups = [...Map.groupBy(budgets, (budget) => budget)];
  const [usual] = groups.sort(([left, withLeft], [right, withRight]) => withRight.length - withLeft.length || Number(right - left));
  return usual?.[0] ?? null;
}
