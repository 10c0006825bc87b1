/**
 * Members pay each other in the network's coins, and settle in real money. An exchange rate says what one coin is worth in a currency from
 * a given day on. The rates are part of the signed network file. This module edits them, and converts amounts.
 * Invariant: money is exact decimal text. Only {@link worthOfEach} rounds, and sums add up amounts that are already rounded.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { formatCoins, parseCoins } from '../../../base/coins.ts';
import { type Sentence, say } from '../../../base/sentence.ts';

const RATES_MAX = 1000;
/** A price in wei (10^-18 of a coin) and a rate each have 18 decimal places, so their product has 36. */
const PRODUCT_DIGITS = 36;
/** Earlier months were billed with each payment rounded on its own, and their statements must not change. */
const CARRY_SINCE_SECONDS = Date.UTC(2027, 0, 1) / 1000;

/** A calendar day in UTC, such as 2026-03-01. */
export const dayText = z.iso.date();
/** An ISO 4217 code, such as EUR. */
export const currencyCode = z.string().regex(/^[A-Z]{3}$/);
/** What one coin is worth: more than 0, without trailing zeros. */
export const rateText = z.string().regex(/^(?!0$)(?:0|[1-9]\d{0,8})(?:\.\d{0,8}[1-9])?$/);
/** An amount with all decimal places of its currency, such as -12.50. */
export const moneyText = z.string().regex(/^-?\d{1,90}(?:\.\d{1,4})?$/);

const rate = z.object({ from: dayText, value: rateText });
export type Rate = z.infer<typeof rate>;

export const ratesSchema = z.object({
  currency: currencyCode,
  /** The currency's decimal places. They are stored in the network file, because all programs must round alike. */
  digits: z.int().min(0).max(4),
  history: z
    .array(rate)
    .min(1)
    .max(RATES_MAX)
    .refine((all) => all.every(({ from }, index) => (all[index - 1]?.from ?? '') < from), 'must have one rate for a day, oldest first'),
});
export type Rates = z.infer<typeof ratesSchema>;

/** Sets the rate that begins on the day `from`. If `to` is null, removes that rate. */
export const rateChange = z.strictObject({ from: dayText, to: z.strictObject({ value: rateText, currency: currencyCode }).nullable() });
export type RateChange = z.infer<typeof rateChange>;

export function dayOf(seconds: number): string {
  return new Date(seconds * 1000).toISOString().slice(0, 10);
}

/** Returns the rate that applies at a time, or null if no rate had begun. */
export function rateAt(rates: Rates | null | undefined, seconds: number): Rate | null {
  const day = dayOf(seconds);
  return rates?.history.findLast(({ from }) => from <= day) ?? null;
}

/** Converts wei to money at the rate of that time, and rounds half away from zero. Returns null if there is no rate. */
export function worthOf(rates: Rates | null | undefined, wei: bigint, seconds: number): string | null {
  const [money = null] = worthOfEach(rates, [{ wei: wei < 0n ? -wei : wei, atSeconds: seconds, count: 1 }]);
  return wei < 0n ? negatedMoney(money) : money;
}

/** `count` payments of the same price on the day of `atSeconds`. */
export interface PaidPrices {
  readonly wei: bigint;
  readonly atSeconds: number;
  readonly count: number;
}

/**
 * Converts each payment, and carries the remainder of its rounding to the next one. The amounts thus add up to the exact total, rounded
 * once, in any order. Without `carries`, each payment is rounded on its own. A payment without a rate gets null.
 */
export function worthOfEach(rates: Rates | null | undefined, prices: readonly PaidPrices[], carries = true): (string | null)[] {
  let total = 0n;
  return prices.map(({ wei, atSeconds, count }) => {
    const found = rateAt(rates, atSeconds);
    if (!rates || found === null) return null;
    const unit = 10n ** BigInt(PRODUCT_DIGITS - rates.digits);
    const unitsOf = (product: bigint) => (product + unit / 2n) / unit;
    const exact = wei * (parseCoins(found.value) as bigint);
    const before = unitsOf(total);
    total += BigInt(count) * (carries && atSeconds >= CARRY_SINCE_SECONDS ? exact : unitsOf(exact) * unit);
    return moneyOf(unitsOf(total) - before, rates.digits);
  });
}

/** Converts the payments, and adds them up. Returns null if one has no rate. */
export function worthOfAll(rates: Rates, prices: readonly PaidPrices[]): string | null {
  return sumOfMoney(worthOfEach(rates, prices), rates.digits);
}

/** Adds amounts of a currency with `digits` decimal places. The sum is unknown (null) if one amount is. */
export function sumOfMoney(amounts: readonly (string | null)[], digits: number): string | null {
  let units = 0n;
  for (const amount of amounts) {
    if (amount === null) return null;
    const [whole, fraction = ''] = amount.split('.');
    assert(fraction.length === digits, 'an amount must have the decimal places of its currency');
    units += BigInt(`${whole}${fraction}`);
  }
  return moneyOf(units, digits);
}

export function isZeroMoney(amount: string): boolean {
  return !/[1-9]/.test(amount);
}

export function negatedMoney(amount: string | null): string | null {
  if (amount === null || isZeroMoney(amount)) return amount;
  return amount.startsWith('-') ? amount.slice(1) : `-${amount}`;
}

function moneyOf(units: bigint, digits: number): string {
  if (units < 0n) return `-${moneyOf(-units, digits)}`;
  const text = String(units).padStart(digits + 1, '0');
  return digits === 0 ? text : `${text.slice(0, -digits)}.${text.slice(-digits)}`;
}

/** Converts a decimal number such as 2.50 to {@link rateText}. Returns null if it is no possible rate. */
export function rateFrom(decimal: string): string | null {
  return rateText.safeParse(formatCoins(parseCoins(decimal) ?? 0n)).data ?? null;
}

/** Returns the decimal places of a currency, or null if the code is unknown. */
export function digitsOf(currency: string): number | null {
  if (!Intl.supportedValuesOf('currency').includes(currency)) return null;
  return new Intl.NumberFormat('en', { style: 'currency', currency }).resolvedOptions().maximumFractionDigits ?? null;
}

/** Returns the rates after a change, or undefined if none is left. @throws AppError `RATE_REFUSED` */
export function changedRates(rates: Rates | undefined, { from, to }: RateChange): Rates | undefined {
  const others = rates?.history.filter((known) => known.from !== from) ?? [];
  if (to === null) return rates === undefined || others.length === 0 ? undefined : { ...rates, history: others };
  const { currency, value } = to;
  if (rates !== undefined && others.length > 0 && currency !== rates.currency)
    throw refused(
      say`A network uses one currency for all its exchange rates. The other rates are in ${rates.currency}.`,
      say`Use that currency, or remove the other rates first.`,
    );
  const digits = currency === rates?.currency ? rates.digits : digitsOf(currency);
  if (digits === null) throw refused(say`${currency} is not a known currency.`, say`Use a code of three letters, such as EUR or USD.`);
  if (others.length >= RATES_MAX) throw refused(say`A network can have at most ${RATES_MAX} rates.`, say`Remove an old rate first.`);
  return { currency, digits, history: [...others, { from, value }].sort((one, other) => (one.from < other.from ? -1 : 1)) };
}

function refused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('RATE_REFUSED', { what, consequence: 'Nothing was changed.', remedy });
}
