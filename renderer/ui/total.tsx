/**
 * Shows the total of several paid trades in the network's coins, and its value in a real currency.
 * The backend computes that value, because the trades may have been paid at different rates.
 */
import { useContext } from 'react';
import type { RequestOf } from '../../electron/ipc-contract.ts';
import { useCall } from '../api/client.ts';
import { useLanguage } from '../app/texts.ts';
import { Amount } from './values.tsx';
import { formatMoney, NetworkRates } from './worth.tsx';

/** Shows only the coins until the value in currency is known. */
export function Total({ stacked = false, ...trades }: RequestOf<'statement.worth'> & { readonly stacked?: boolean }) {
  const rates = useContext(NetworkRates);
  const language = useLanguage();
  const money = useCall('statement.worth', trades, { enabled: rates !== null, everyMs: 15_000 }).data?.money;
  return <Amount wei={trades.wei} worth={rates && money ? formatMoney(money, rates.currency, language) : null} stacked={stacked} />;
}
