/** Computes a profile's balance and groups the profile's payments by month. */
import type { IdentityView } from '../../../core/operations/identity.ts';
import type { PaymentView } from '../../../core/operations/offers.ts';

/**
 * Returns the total balance of the pseudonyms in wei, or null while the network is offline.
 * The total includes each pseudonym's `credit`: coins that the market contract keeps for the pseudonym.
 * The user can spend those coins on deposits and purchases too.
 */
export function balanceOf(pseudonyms: IdentityView['pseudonyms']): string | null {
  const parts = pseudonyms.flatMap(({ balance, credit }) => [balance, credit]);
  return parts.includes(null) ? null : String(parts.reduce((sum, wei) => sum + BigInt(wei ?? 0), 0n));
}

/** Returns the sum of the prices, in wei. */
export function totalOf(payments: readonly PaymentView[]): string {
  return String(payments.reduce((sum, { offer }) => sum + BigInt(offer.price), 0n));
}

/** Converts a Unix time to a month such as `2026-03`, using the local time zone. */
export function monthOf(seconds: number): string {
  const day = new Date(seconds * 1000);
  return `${day.getFullYear()}-${String(day.getMonth() + 1).padStart(2, '0')}`;
}

/** Returns the payments of a month (`2026-03`) or a year (`2026`). */
export function paidIn(period: string, payments: readonly PaymentView[]): readonly PaymentView[] {
  return payments.filter(({ atSeconds }) => monthOf(atSeconds).startsWith(period));
}

/**
 * Returns the months that have payments, newest first.
 * If a year has payments in several months, the list also has an entry for the whole year: `2026-03`, `2026-01`, `2026`.
 */
export function periodsOf(payments: readonly PaymentView[]): readonly string[] {
  const months = [...new Set(payments.map(({ atSeconds }) => monthOf(atSeconds)))];
  const years = months.map((month) => month.slice(0, 4)).filter((year, place, all) => all.indexOf(year) !== place);
  return [...months, ...new Set(years)].sort().reverse();
}
