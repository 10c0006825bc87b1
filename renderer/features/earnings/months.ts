/** Prepares the bar chart of monthly earnings or spending: chooses the twelve months to show, and scales their sums. */

const MONTHS_SHOWN = 12;

export interface MonthSum {
  readonly month: string;
  readonly wei: bigint;
  /** The sum as a part of the largest sum, from 0 to 1. It is 0 only for a month without coins. */
  readonly share: number;
}

/**
 * Returns twelve months in a row, oldest first, with 0 for a month without trades. They end with the month `now`.
 * If the month or year `period` lies before them, they end with the December of its year.
 */
export function monthsShown(sums: readonly { readonly period: string; readonly wei: string }[], now: string, period = now): MonthSum[] {
  const recent = monthsUpTo(now);
  const isRecent = period.includes('-') ? period >= (recent[0] as string) : now.startsWith(period);
  const months = (isRecent ? recent : monthsUpTo(`${period.slice(0, 4)}-12`)).map((month) => ({
    month,
    wei: BigInt(sums.find((sum) => sum.period === month)?.wei ?? 0),
  }));
  const largest = Math.max(1, ...months.map(({ wei }) => Number(wei)));
  return months.map((each) => ({ ...each, share: Number(each.wei) / largest }));
}

function monthsUpTo(last: string): string[] {
  const [year = 0, month = 0] = last.split('-').map(Number);
  return Array.from({ length: MONTHS_SHOWN }, (_, index) =>
    new Date(Date.UTC(year, month - MONTHS_SHOWN + index)).toISOString().slice(0, 7),
  );
}
