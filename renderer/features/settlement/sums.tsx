/**
 * Shows the totals of a monthly statement, on the operator's and on the members' screens. Each total is given in the network's coins (as
 * wei, their smallest unit) and, if the operator has set a rate, as `money` in a real currency.
 */

import { roundedCoins } from '../../../core/base/coins.ts';
import type { OwnMonth, SettlementLineView } from '../../../core/network/operations/statements.ts';
import { isZeroMoney } from '../../../core/platform/rules/accounting/rates.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Amount, formatCoins, formatMoney, type KeyValue } from '../../ui/index.ts';

interface SumProps {
  readonly wei: string;
  readonly money: string | null;
  readonly currency: string | null;
}

export function Sum({ wei, money, currency, stacked = false }: SumProps & { readonly stacked?: boolean }) {
  const language = useLanguage();
  return <Amount wei={wei} worth={money === null || currency === null ? null : formatMoney(money, currency, language)} stacked={stacked} />;
}

/**
 * Returns a function that says whether a member pays or receives a sum, and formats the amount.
 * If the rate changes within a month, the sums in currency and in coins can have different signs. The sum in currency then decides.
 */
export function useDebt(): (sum: SumProps) => { readonly side: 'pays' | 'gets' | 'even'; readonly amount: string } {
  const t = useTexts('ui');
  const language = useLanguage();
  return ({ wei, money, currency }) => {
    const size = (money ?? wei).replace('-', '');
    const side = isZeroMoney(money ?? roundedCoins(wei)) ? 'even' : size === (money ?? wei) ? 'gets' : 'pays';
    const inCoins = money === null || currency === null;
    return { side, amount: inCoins ? t('amount', { amount: formatCoins(size, language) }) : formatMoney(size, currency, language) };
  };
}

/** Returns the rows for what a member bought and sold, and for the deposits if there are any. */
export function useSumRows(line: OwnMonth | SettlementLineView, currency: string | null): KeyValue[] {
  const t = useTexts('settlement');
  const row = (name: 'bought' | 'sold' | 'deposits') => ({
    label: t(name),
    value: <Sum wei={line[name]} money={line.money[name]} currency={currency} />,
  });
  const hasDeposits = line.deposits !== '0' || !isZeroMoney(line.money.deposits ?? '0');
  return [row('bought'), row('sold'), ...(hasDeposits ? [{ ...row('deposits'), help: t('depositsHelp') }] : [])];
}
