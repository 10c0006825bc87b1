/** Reads an amount that the operator sends from the treasury, and repeats it in words before the coins are sent. */
import { readCoins } from '../../../core/dataset/typed/numbers.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatCoins } from '../../ui/index.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';

/** Amounts are limited to a million coins, so that a typo cannot empty the treasury. */
export const weiMax = 10n ** 24n;

interface TypedCoins {
  /** Null if the text is not an amount. */
  readonly wei: bigint | null;
  /** Says how many coins will be sent. Null if there are none. */
  readonly meaning: string | null;
  /** Offers the likely spellings of a text that was refused. */
  readonly advice: string | null;
}

export function useTypedCoins(typed: string): TypedCoins {
  const t = useTexts('members');
  const language = useLanguage();
  const read = readCoins(typed, decimalMarkOf(language));
  if (read.ok) {
    const meaning = read.value === 0n ? null : t('amount.meaning', { amount: formatCoins(String(read.value), language) });
    return { wei: read.value, meaning, advice: null };
  }
  const spellings = new Intl.ListFormat(language, { type: 'disjunction' }).format(read.suggestions);
  return { wei: null, meaning: null, advice: spellings === '' ? null : t('amount.advice', { spellings }) };
}
