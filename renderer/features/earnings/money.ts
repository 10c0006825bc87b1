/** A profile's balance, and its payments by month. Pure. */
import type { IdentityView, PaymentView } from '../../../electron/views.ts';

/** Wei that pseudonyms hold themselves or at the market, which pays deposits and prices from both. Null while the network is away. */
export function balanceOf(pseudonyms: IdentityView['pseudonyms']): string | null {
  const parts = pseudonyms.flatMap(({ balance, credit }) => [balance, credit]);
  return parts.includes(null) ? null : String(parts.reduce((sum, wei) => sum + BigInt(wei ?? 0), 0n));
}

/** The sum of the prices, in wei. */
export function totalOf(payments: readonly PaymentView[]): string {
  return String(payments.reduce((sum, { offer }) => sum + BigInt(offer.price), 0n));
}

/** The month of a moment in local time, such as `2026-03`. */
export function monthOf(seconds: number): string {
  const day = new Date(seconds * 1000);
  return `${day.getFullYear()}-${String(day.getMonth() + 1).padStart(2, '0')}`;
}

/** The payments of a month, or of a year such as `2026`. */
export function paidIn(period: string, payments: readonly PaymentView[]): readonly PaymentView[] {
  return payments.filter(({ atSeconds }) => monthOf(atSeconds).startsWith(period));
}

/** The months that have payments, the newest first. A year with several such months follows its months. */
export function periodsOf(payments: readonly PaymentView[]): readonly string[] {
  const months = [...new Set(payments.map(({ atSeconds }) => monthOf(atSeconds)))];
  const years = months.map((month) => month.slice(0, 4)).filter((year, place, all) => all.indexOf(year) !== place);
  return [...months, ...new Set(years)].sort().reverse();
}
