/**
 * Implements `vouchsafe statement`, which shows a member's net result for each month, or the trades of one month.
 * Trades are paid in the network's *coins*, which members settle in real money outside Vouchsafe.
 * If the network has an exchange rate, amounts are also shown in that currency.
 */

import { isFree, roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import type { OwnMonth } from '../../network/operations/statements.ts';
import { monthPattern } from '../../network/rules/settlement.ts';
import { isZeroMoney } from '../../platform/rules/accounting/rates.ts';
import { ownSheet, reasonForDebt } from '../../program/operations/statement-sheets.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { addEntries, formatSeconds, print } from '../output/output.ts';
import { PartyNames } from '../output/party-names.ts';
import { checkOutOption, describeAmount, saveSheet } from '../output/statement-output.ts';

export async function statement(month: string | undefined, options: HomeOptions & { readonly out?: string }): Promise<void> {
  if (month !== undefined && !monthPattern.test(month)) throw argumentInvalid('write a month as 2026-03');
  checkOutOption(options.out, month);
  if (month === undefined) return printMonths(await withMember(options, (call) => call('statement.list', {})));

  const { found, people } = await withMember(options, async (call) => ({
    found: await call('statement.get', { month }),
    people: await call('person.names', {}),
  }));
  const { currency, entries } = found;
  const names = new PartyNames(found.confirmed, people);
  const rows = entries.map((entry) => ({ ...entry, otherName: names.of(entry.other), currency }));
  addEntries('statement', rows);

  for (const { atSeconds, kind, wei, money, subject, other } of entries) {
    print(`${formatSeconds(atSeconds)}  ${kind}  ${isFree(wei) ? 'free' : describeAmount(wei, money, currency)}  ${subject}`.trimEnd());
    print(`  With ${names.label(other)}`);
  }
  print(resultLine(found), ...debtLines(found));
  const of = (address: string) => names.privateLabel(address);
  if (options.out !== undefined) await saveSheet(options.out, ownSheet(found, english, Date.now(), { of }));
}

function printMonths(months: readonly OwnMonth[]): void {
  const rows = months.map((month) => ({ ...month, wei: month.owed, money: month.money.owed }));
  addEntries('statement', rows);
  if (months.length === 0) print('No paid trade yet.');
  for (const month of months) print(resultLine(month), ...debtLines(month));
}

function resultLine({ month, isOver, trades, owed, money, currency }: OwnMonth): string {
  const count = `${trades} ${trades === 1 ? 'trade' : 'trades'}`;
  return `${month}${isOver ? '' : ' (not over yet)'}: ${count}, result ${describeAmount(owed, money.owed, currency)}`;
}

/** Says what is owed in the current month. For earlier months, only the operator knows whether they have been paid. */
function debtLines({ isSettled, isOver, owed, money, currency }: OwnMonth): string[] {
  const amount = money.owed ?? roundedCoins(owed);
  if (!isSettled || isOver || isZeroMoney(amount)) return [];
  const unit = money.owed === null ? 'coins' : currency;
  if (!amount.startsWith('-')) return [`  Due to you so far: ${amount} ${unit}`];
  return [`  You owe so far: ${amount.slice(1)} ${unit}`, `  ${english(reasonForDebt)}`];
}
