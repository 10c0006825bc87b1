/**
 * Parses numeric input according to the number format of the user's language. The results are decimal strings or amounts in wei.
 * The functions reject ambiguous input, because a wrong guess could change a price or a bound by a factor of 1000.
 */
import { parseCoins } from '../../../core/base/coins.ts';
import type { DecimalMark } from '../../../core/dataset/decimal.ts';
import { decimalMark } from '../../model/figures.ts';

/** The parsed number, or the reason why the input is invalid. */
export type NumberReading = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly problem: NumberProblem };
export type NumberProblem = 'empty' | 'notNumber' | 'ambiguous';

export function decimalMarkOf(language: string): DecimalMark {
  return decimalMark(language) === ',' ? ',' : '.';
}

/**
 * Parses a decimal number, ignoring spaces and apostrophes. `mark` is the decimal separator of the user's language.
 * The user may also type the other separator (point or comma), except where it could be a thousands separator.
 */
export function readNumber(typed: string, mark: DecimalMark): NumberReading {
  const text = typed
    .trim()
    .replace(/[\s'’]/g, '')
    .replace(/^[−–]/, '-');
  if (text === '') return { ok: false, problem: 'empty' };
  const marks = text.match(/[.,]/g) ?? [];
  if (marks.length > 1) return { ok: false, problem: 'ambiguous' };
  // "1,000" can mean 1000 or 1. Accept such a number only if its point or comma is the decimal separator of the user's language.
  if (marks.length === 1 && marks[0] !== mark && /^-?[1-9]\d{0,2}[.,]\d{3}$/.test(text)) return { ok: false, problem: 'ambiguous' };
  const match = /^(-?)0*(\d{1,40})(?:\.(\d{1,38}))?$/.exec(text.replace(',', '.'));
  if (match === null) return { ok: false, problem: 'notNumber' };
  const [, sign = '', whole = '0', fraction] = match;
  return { ok: true, text: `${sign}${whole}${fraction === undefined ? '' : `.${fraction}`}` };
}

/** Parses an amount of coins into wei. Returns null if the amount is invalid, is negative or has too many decimals. */
export function readCoins(typed: string, mark: DecimalMark): bigint | null {
  const reading = readNumber(typed, mark);
  return reading.ok ? parseCoins(reading.text) : null;
}

/** Parses an integer from `least` to `most`. Returns null for any other input. */
export function readWhole(typed: string, least: number, most: number): number | null {
  const text = typed.trim().replace(/[\s'’]/g, '');
  if (!/^\d{1,16}$/.test(text)) return null;
  const value = Number(text);
  return value >= least && value <= most ? value : null;
}
