/**
 * Implements `vouchsafe network settlement`. Members trade in the network's coins, and settle each month in real money outside Vouchsafe.
 * This command shows the operator what each member owes or is owed, marks amounts as paid, and saves statements.
 * A member is identified by the id of its application for membership.
 */
import { roundedCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import { typedHex } from '../../base/typed-text.ts';
import type { SettledMonthView } from '../../network/operations/statements.ts';
import { monthPattern, noteLengthMax } from '../../network/rules/settlement.ts';
import { settlementSheet } from '../../program/operations/statement-sheets.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { addEntries, print } from '../output/output.ts';
import { checkOutOption, saveSheet } from '../output/statement-output.ts';
import { withOperator } from './with-operator.ts';

interface SettlementOptions extends HomeOptions {
  readonly month?: string;
  readonly paid?: string;
  readonly unpaid?: string;
  readonly note: string;
  readonly out?: string;
  readonly member?: string;
}

const amounts = ['bought', 'sold', 'deposits', 'owed', 'paid', 'open'] as const;

/** Prints the monthly statements. With `--paid` or `--unpaid`, first marks one member's amount for the month as paid or unpaid. */
export async function settlement(options: SettlementOptions): Promise<void> {
  const { month, paid, unpaid, note, out } = options;
  const only = options.member === undefined ? undefined : typedHex(options.member, 16);
  const named = paid ?? unpaid;
  const member = named === undefined ? undefined : typedHex(named, 16);
  if (month !== undefined && !monthPattern.test(month)) throw argumentInvalid('--month takes a month such as 2026-03');
  if (member === null) throw argumentInvalid(`"${named}" is not the id of an application`);
  if (member !== undefined && month === undefined) throw argumentInvalid('--paid and --unpaid need --month');
  if (paid !== undefined && unpaid !== undefined) throw argumentInvalid('--paid and --unpaid exclude each other');
  if (note.length > noteLengthMax) throw argumentInvalid(`--note takes at most ${noteLengthMax} characters`);
  if (only === null) throw argumentInvalid(`"${options.member}" is not the id of an application`);
  if (only !== undefined && out === undefined) throw argumentInvalid('--member needs --out');
  checkOutOption(out, month);

  await withOperator(options, async (call) => {
    const wanted = () => call('ownNetwork.settlement', month === undefined ? {} : { month });
    if (member !== undefined && month !== undefined) {
      const [{ lines = [], currency = null } = {}] = await wanted();
      const line = lines.find(({ applicationId }) => applicationId === member);
      const money = currency !== null && line?.money.owed ? { money: { amount: line.money.owed, currency } } : {};
      const outside = paid === undefined || line === undefined ? null : { paid: line.owed, note, ...money };
      await call('ownNetwork.markPaid', { month, applicationId: member, outside });
    }

    const statements = await wanted();
    const entries = statements.flatMap((statement) => statement.lines.map((line) => ({ ...statement, ...line })));
    addEntries('network settlement', entries);
    if (statements.length === 0) print('There is nothing to settle.');
    for (const statement of statements) printStatement(statement);
    if (out === undefined || month === undefined) return;
    const detailed = await call('ownNetwork.statement', { month, ...(only && { applicationId: only }) });
    await saveSheet(out, settlementSheet(detailed, only !== undefined, english, Date.now()));
  });
}

function printStatement({ month, isOver, currency, lines }: SettledMonthView): void {
  const row = (first: string, figures: readonly string[], last: string) =>
    print([first.padEnd(34), ...figures.map((figure) => figure.padStart(9)), last].join('  ').trimEnd());
  row(isOver ? month : `${month} (not over yet)`, amounts, 'member');
  for (const line of lines) {
    const figures = amounts.map((amount) => roundedCoins(line[amount]));
    row(line.applicationId, figures, line.note === '' ? line.name : `${line.name} (${line.note})`);
    const inMoney = amounts.map((amount) => line.money[amount] ?? 'no rate');
    if (currency !== null) row(`  in ${currency}`, inMoney, '');
  }
}
