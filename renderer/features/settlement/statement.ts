/**
 * Helpers for the monthly settlement, which shows what each member has bought and sold.
 * They format months and days, and total the lines of a month. There is one line for each member.
 */

import type { SettledMonthView, SettlementLineView } from '../../../core/network/operations/statements.ts';
import type { Language } from '../../../core/platform/operations/shapes.ts';
import { localeOf } from '../../../electron/language.ts';

export type Month = SettledMonthView;

/** Formats `2026-03` as "March 2026". */
export function monthName(month: string, language: Language): string {
  return new Intl.DateTimeFormat(localeOf[language], { month: 'long', year: 'numeric', timeZone: 'UTC' }).format(new Date(month));
}

/** Formats `2026-03-01` as "1 March 2026". */
export function dayName(day: string, language: Language): string {
  return new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'long', timeZone: 'UTC' }).format(new Date(day));
}

/** Returns the sum of one column, in wei. */
export function totalOf(lines: readonly SettlementLineView[], amount: 'bought' | 'sold'): string {
  return String(lines.reduce((sum, line) => sum + BigInt(line[amount]), 0n));
}
