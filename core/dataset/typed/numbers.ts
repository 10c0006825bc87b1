/**
 * Parses the numbers and amounts of coins that a user types. Ambiguous input such as `1,000` is refused, with a suggested spelling for each
 * meaning. `mark` is the decimal separator of the user's language, and is a point on the command line.
 */
import { parseCoins } from '../../base/coins.ts';
import { type DecimalMark, formatDecimal, parseDecimal } from '../decimal.ts';
import { refusal, type Typed, tidied } from './typed.ts';

/** Spaces and apostrophes may separate groups of three digits. Anywhere else, they may separate two numbers. */
const grouped = /^[+-]? ?(?:\d+|\d{1,3}(?:[ '’]\d{3})+)(?:[.,](?:\d+|(?:\d{3} )+\d{1,3}))?$/;

/**
 * Reads a decimal number. The value has the form `-12.5`.
 * The other separator (point or comma) is accepted too, except where it could separate thousands.
 */
export function readNumber(typed: string, mark: DecimalMark = '.'): Typed<string> {
  const text = tidied(typed);
  if (text === '') return refusal('empty');
  const compact = text.replace(/[ '’]|^\+/g, '');
  const marks = compact.match(/[.,]/g) ?? [];
  if (marks.length > 1 || (marks[0] !== mark && /^-?[1-9]\d{0,2}[.,]\d{3}$/.test(compact)))
    return refusal('ambiguous', meaningsOf(compact, mark));
  if (!grouped.test(text)) return refusal('invalid', /[ '’]/.test(text) ? [] : meaningsOf(compact, mark));
  const [whole = '', fraction] = compact.replace(/^(-?)0+(?=\d)/, '$1').split(/[.,]/);
  if (whole.replace('-', '').length > 40) return refusal('range');
  if (fraction === undefined) return { ok: true, value: whole };
  return fraction.length > 38 ? refusal('decimals') : { ok: true, value: `${whole}.${fraction}` };
}

/** Returns the plain spellings of a number that has thousands separators or an exponent, or that lacks a digit beside its separator. */
function meaningsOf(text: string, mark: DecimalMark): string[] {
  const thousands = [
    /^-?\d{1,3}(?:,\d{2,3})*,\d{3}(?:\.\d+)?$/.test(text) ? parseDecimal(text.replaceAll(',', ''), '.') : null,
    /^-?\d{1,3}(?:\.\d{3})+(?:,\d+)?$/.test(text) ? parseDecimal(text.replaceAll('.', ''), ',') : null,
  ];
  return [...thousands, parseDecimal(text.replace(',', '.'), '.')]
    .flatMap((value) => (value === null ? [] : [formatDecimal(value).replace('.', mark)]))
    .filter((spelling) => /^-?\d{1,40}(?:[.,]\d{1,38})?$/.test(spelling));
}

/** Reads an amount of coins, which may be 0. The value is in wei. */
export function readCoins(typed: string, mark: DecimalMark = '.'): Typed<bigint> {
  const isAmount = (spelling: string) => parseCoins(spelling.replace(',', '.')) !== null;
  const number = readNumber(typed, mark);
  if (!number.ok) return refusal(number.problem, number.suggestions.filter(isAmount));
  const wei = parseCoins(number.value);
  if (wei !== null) return { ok: true, value: wei };
  return refusal(isAmount(number.value.replace(/\..*/, '')) ? 'decimals' : 'range');
}

/** Reads a whole number from `least` to `most`. Neither `1.000` nor `1,000` is accepted, in any language. */
export function readWhole(typed: string, least = 0, most = Number.MAX_SAFE_INTEGER): Typed<number> {
  const isAllowed = (spelling: string) => /^-?\d+$/.test(spelling) && Number(spelling) >= least && Number(spelling) <= most;
  const text = tidied(typed);
  const number = readNumber(text);
  if (number.ok && !number.value.includes('.'))
    return isAllowed(number.value) ? { ok: true, value: Number(number.value) } : refusal('range');
  const meanings = meaningsOf(text, '.');
  const problem = meanings.length > 1 ? 'ambiguous' : number.ok ? 'decimals' : number.problem;
  return refusal(problem, meanings.filter(isAllowed));
}

/** Reads a count of at least 1. It may have the thousands separator of the person's language, as the app writes it. */
export function readCount(typed: string, mark: DecimalMark, most?: number): Typed<number> {
  const text = tidied(typed);
  const isGrouped = !text.includes(mark) && /^[1-9]\d{0,2}(?:[.,]\d{3})+$/.test(text);
  return readWhole(isGrouped ? text.replace(/[.,]/g, '') : text, 1, most);
}
