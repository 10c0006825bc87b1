/**
 * Lays out monthly statements as tables, for the app and for commands.
 * Invariant: the other side of a trade appears only as a pseudonym, because the operator sends statements to members.
 */
import { type Sentence, say } from '../base/sentence.ts';
import { sumOfMoney } from '../sharing/rates.ts';
import type { Cell, Sheet, Table } from './statement-file.ts';
import type { EntryView, OwnStatement, SettlementLineView, SettlementView } from './statements.ts';

/** Translates a sentence into the statement's language. */
type Tell = (sentence: Sentence) => string;

const kinds = { bought: say`Purchase`, sold: say`Sale`, 'deposit-lost': say`Deposit lost`, 'deposit-received': say`Deposit received` };
const sums = {
  bought: say`Bought`,
  sold: say`Sold`,
  deposits: say`Deposits`,
  owed: say`Owed to the member`,
  paid: say`Paid outside`,
  open: say`Open`,
};
const allSums = Object.keys(sums) as (keyof typeof sums)[];
const ownSums = ['bought', 'sold', 'deposits', 'owed'] as const;

/** The operator's statement of a month. If `isOfOne`, it has one line and is meant for that member. */
export function settlementSheet(statement: SettlementView, isOfOne: boolean, tell: Tell): Sheet {
  const { month, currency, lines, network } = statement;
  const one = isOfOne ? lines[0] : undefined;
  const entries = lines.flatMap(({ name, entries: own }) => own.map((entry) => ({ name, entry })));
  const all = entries.map(({ entry }) => entry);
  const trades = tradeTable(all, currency, tell);
  const title = tell(say`Settlement ${month}: ${(one?.name ?? network).slice(0, 100)}`);
  const notes = notesOf({ ...statement, isSettled: true, entries: all }, tell);
  if (one !== undefined) {
    const about = [one.contact, one.note].filter((text) => text !== '');
    return { title, notes: [...about, ...notes], summary: sumTable(allSums, one, currency, tell), ...trades };
  }
  return {
    ...{ title, notes, summary: memberTable(lines, currency, tell) },
    columns: [tell(say`Member`), ...trades.columns],
    rows: trades.rows.map((row, place) => [entries[place]?.name ?? '', ...row]),
    total: trades.total && [tell(say`Total`), '', ...trades.total.slice(1)],
  };
}

/** A member's own statement. It has the same trades and amounts as the operator's, but no payments outside the network. */
export function ownSheet(statement: OwnStatement, tell: Tell, name = statement.network): Sheet {
  const { month, currency, entries } = statement;
  return {
    title: tell(say`Statement ${month}: ${name.slice(0, 100)}`),
    notes: notesOf(statement, tell),
    summary: sumTable(ownSums, statement, currency, tell, statement.isSettled ? sums : { ...sums, owed: say`Result` }),
    ...tradeTable(entries, currency, tell),
  };
}

function notesOf(statement: Pick<OwnStatement, 'network' | 'isOver' | 'isSettled' | 'currency' | 'entries'>, tell: Tell): string[] {
  const { network, isOver, isSettled, currency, entries } = statement;
  return [
    say`Network: ${network}`,
    say`Amounts without a currency are in coins.`,
    say`A trade counts on the day on which it ended, in UTC.`,
    isSettled ? say`The member pays negative amounts.` : say`All trades were paid in the coins of the chain. Its fees are not listed.`,
    currency !== null && say`Each trade is converted at the rate of its day, and rounded once. Totals add up the rounded amounts.`,
    currency !== null &&
      entries.some(({ money }) => money === null) &&
      say`Some trades ended before the first rate. They and their totals have no amount in ${currency}.`,
    !isOver && say`This month is not over yet.`,
  ].flatMap((note) => (note === false ? [] : tell(note)));
}

function tradeTable(entries: readonly EntryView[], currency: string | null, tell: Tell): Table {
  const ifMoney = <Item>(...items: Item[]) => (currency === null ? [] : items);
  const names = [say`Day`, say`Kind`, say`Request`, say`Other party`, say`Offer`, say`Coins`];
  return {
    columns: [...names, ...ifMoney(say`Rate`, say`Amount`, say`Currency`)].map((name) => tell(name)),
    rows: entries.map(({ atSeconds, kind, subject, other, offerId, wei, rate, money }) => [
      // Without the `#`, a spreadsheet would treat the id as a number and round it.
      ...[{ utcSeconds: atSeconds }, tell(kinds[kind]), subject, other, `#${offerId.slice(0, 12)}`, { wei }],
      ...ifMoney<Cell>({ decimal: rate }, { decimal: money }, money === null ? '' : (currency ?? '')),
    ]),
    total: [
      ...[tell(say`Total`), '', '', '', '', weiTotal(entries.map(({ wei }) => wei))],
      ...ifMoney<Cell>('', moneyTotal(entries.map(({ money }) => money)), currency ?? ''),
    ],
  };
}

/** One row for each sum of one member. */
function sumTable<Name extends keyof typeof sums>(
  names: readonly Name[],
  line: Record<Name, string> & { readonly money: Record<Name, string | null> },
  currency: string | null,
  tell: Tell,
  words = sums,
): Table {
  return {
    columns: [tell(say`Total`), tell(say`Coins`), ...(currency === null ? [] : [currency])],
    rows: names.map((name) => [tell(words[name]), { wei: line[name] }, ...(currency === null ? [] : [{ decimal: line.money[name] }])]),
    total: null,
  };
}

/** One row for each member. */
/** The columns up to the note are a released CSV format, so the amounts in money follow them. */
function memberTable(lines: readonly SettlementLineView[], currency: string | null, tell: Tell): Table {
  const inMoney = currency === null ? [] : (['owed', 'paid', 'open'] as const);
  const figures = (of: readonly SettlementLineView[], note: string) => [
    ...allSums.map((name) => weiTotal(of.map((line) => line[name]))),
    note,
    ...inMoney.map((name) => moneyTotal(of.map(({ money }) => money[name]))),
  ];
  const heads = [say`Member`, say`Contact`, ...Object.values(sums), say`Note`].map((head) => tell(head));
  return {
    columns: [...heads, ...inMoney.map((name) => `${tell(sums[name])} (${currency})`)],
    rows: lines.map((line) => [line.name, line.contact, ...figures([line], line.note)]),
    total: [tell(say`Total`), '', ...figures(lines, '')],
  };
}

function weiTotal(amounts: readonly string[]): Cell {
  return { wei: String(amounts.reduce((sum, wei) => sum + BigInt(wei), 0n)) };
}

function moneyTotal(amounts: readonly (string | null)[]): Cell {
  return { decimal: amounts.length === 0 ? null : sumOfMoney(amounts, amounts[0]?.split('.')[1]?.length ?? 0) };
}
