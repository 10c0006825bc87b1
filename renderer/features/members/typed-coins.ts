/**
 * Parses the amount of coins that a network's operator types in order to send it to members. The hook also returns a sentence that states
 * the total, so the operator can spot a typo before sending. Amounts are in wei, and one coin is 10^18 wei.
 */
import { readCoins } from '../../../core/dataset/typed/numbers.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { formatCoins } from '../../ui/index.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';

/** Amounts are limited to a million coins, so that a typo cannot empty the treasury. */
export const weiMax = 10n ** 24n;

interface TypedCoins {
  /** Null if the text is not an amount. */
  readonly wei: bigint | null;
  /** A sentence that states the total for all recipients. Null if the amount is zero or invalid. */
  readonly meaning: string | null;
  /** If the text could not be parsed, a hint with the amounts that the user probably meant. */
  readonly advice: string | null;
}

export function useTypedCoins(typed: string, recipients = 1): TypedCoins {
  const t = useTexts('members');
  const language = useLanguage();
  const read = readCoins(typed, decimalMarkOf(language));
  if (read.ok) {
    const total = read.value * BigInt(recipients);
    const meaning = total === 0n ? null : t('amount.meaning', { amount: formatCoins(String(total), language) });
    return { wei: read.value, meaning, advice: null };
  }
  const spellings = new Intl.ListFormat(language, { type: 'disjunction' }).format(read.suggestions);
  return { wei: null, meaning: null, advice: spellings === '' ? null : t('amount.advice', { spellings }) };
}
