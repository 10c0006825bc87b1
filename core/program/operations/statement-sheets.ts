/**
 * Members trade in the network's coins, and settle with the operator in real money each month. This file turns a month's trades into the
 * tables of a statement (a sheet), which the app and the commands save as CSV or as a printable page.
 * Invariant: a statement for one member reveals the other side of a trade only as a pseudonym, or by its publicly confirmed name.
 */

import { roundedCoins } from '../../base/coins.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { EntryView, OwnStatement, SettlementLineView, SettlementView } from '../../network/operations/statements.ts';
import { madeOffline } from '../../platform/operations/offline.ts';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { isZeroMoney, negatedMoney } from '../../platform/rules/accounting/rates.ts';
import { type Cell, moneyTotal, priceCell, type Sheet, type Table, weiTotal } from './statement-file.ts';
import { buildLetter, type NameOf, otherRole, pseudonymOf, sectionsOf, type Translate } from './statement-letter.ts';

const kinds = { bought: say`Purchase`, sold: say`Sale`, 'deposit-lost': say`Deposit lost`, 'deposit-received': say`Deposit received` };
/** These labels are the column titles of a released CSV format, so they must not change. */
const sums = {
  bought: say`Bought`,
  sold: say`Sold`,
  deposits: say`Deposits`,
  owed: say`Owed to the member`,
  paid: say`Paid outside`,
  open: say`Open`,
};
type SumName = keyof typeof sums;
const allSums = Object.keys(sums) as SumName[];
const ownSums = ['bought', 'sold', 'deposits', 'owed'] as const;
const printedSumLabels = { ...sums, owed: say`Result`, paid: say`Paid externally` };
/** The labels for a positive and for a negative sum. The page shows them instead of a sign. */
const labelsBySign: Partial<Record<SumName, readonly [Sentence, Sentence]>> = {
  deposits: [say`Deposits received`, say`Deposits lost`],
  owed: [say`Amount due to you`, say`Amount that you owe`],
  paid: [say`Already paid to you`, say`Already paid by you`],
  open: [say`Still due to you`, say`Still to pay`],
};

/**
 * Builds the operator's statement of a month.
 * With `isForOneMember`, `statement` covers a single member, and the sheet is addressed to that member.
 */
export function settlementSheet(statement: SettlementView, isForOneMember: boolean, translate: Translate, nowMs: number): Sheet {
  const one = isForOneMember ? statement.lines[0] : undefined;
  return one === undefined ? networkSheet(statement, translate, nowMs) : memberSheet(statement, one, translate, nowMs);
}

function memberSheet(statement: SettlementView, line: SettlementView['lines'][number], translate: Translate, nowMs: number): Sheet {
  const { month, currency, network, letterhead } = statement;
  const { applicationId, contact, note, entries } = line;
  const name = line.confirmedName ?? line.name;
  const nameOf = partyNames(statement, translate);
  const parts = {
    issuer: letterhead.issuer || network,
    recipient: letterhead.recipients[applicationId] ?? `${name}\n${contact}`,
    sections: sectionsOf(entries, currency, translate, nameOf),
    closing: letterhead.closing,
  };
  return {
    title: translate(say`Statement ${month}: ${name.slice(0, 100)}`),
    letter: buildLetter(statement, parts, translate, nowMs),
    notes: [...(note === '' ? [] : [note]), ...operatorNotes(statement, translate)],
    summary: sumTable(line.markedAtMs === null ? ownSums : allSums, line, currency, translate),
    ...tradeTable(entries, currency, translate, (entry) => ({ address: entry.other, name: nameOf(entry) })),
  };
}

/** The operator's own copy, which names both sides of each trade. */
function networkSheet(statement: SettlementView, translate: Translate, nowMs: number): Sheet {
  const { month, currency, lines, network, letterhead } = statement;
  const entries = lines.flatMap(({ name, entries: own }) => own.map((entry) => ({ name, entry })));
  const all = entries.map(({ entry }) => entry);
  // Each trade has two entries, which differ in the sign of their amount. We find the other party's name through the opposite entry.
  const sideOf = ({ offerId, atSeconds, wei }: EntryView, sign: bigint) => `${offerId} ${atSeconds} ${sign * BigInt(wei)}`;
  const names = new Map(entries.map(({ name, entry }) => [sideOf(entry, 1n), name]));
  const nameOf: NameOf = (entry) => names.get(sideOf(entry, -1n)) ?? entry.other;
  const trades = tradeTable(all, currency, translate, nameOf);
  const sections = lines.flatMap(({ name, entries: own }) =>
    sectionsOf(own, currency, translate, nameOf).map((section) => ({ ...section, heading: `${name.slice(0, 100)}: ${section.heading}` })),
  );
  // Members pay in real money, so show the paid and open amounts only in that currency if possible.
  // After an exchange rate has changed, the open amount in coins would contradict the one in real money.
  const isInMoney = currency !== null && lines.every(({ money }) => money.open !== null);
  return {
    title: translate(say`Settlement ${month}: ${network}`),
    letter: buildLetter(statement, { issuer: letterhead.issuer || network, recipient: null, sections, closing: '' }, translate, nowMs),
    notes: [
      translate(say`A result with a minus sign is what the member owes.`),
      translate(say`Amounts without a currency are in coins.`),
      ...operatorNotes(statement, translate),
    ],
    summary: memberTable(statement, translate, printedSumLabels, isInMoney ? ownSums : allSums),
    columns: [translate(say`Member`), ...trades.columns],
    rows: trades.rows.map((row, index) => [entries[index]?.name ?? '', ...row]),
    total: trades.total && [translate(say`Total`), '', ...trades.total.slice(1)],
  };
}

/** The totals of all members, for a CSV file. */
export function totalsSheet(statement: SettlementView, translate: Translate): Sheet {
  const title = translate(say`Settlement ${statement.month}: ${statement.network}`);
  return { title, notes: [], ...memberTable(statement, translate, sums, allSums) };
}

interface KnownNames {
  /** The member's own name. It is used if the name with which the member joined is not stored. */
  readonly own?: string | undefined;
  readonly of?: (address: string, side: RoleName) => string | undefined;
}

function partyNames({ confirmed }: Pick<SettlementView, 'confirmed'>, translate: Translate, privateName?: KnownNames['of']): NameOf {
  const names = new Map(confirmed.map(({ address, name }) => [address, translate(say`${name} (confirmed name)`)]));
  return (entry) => names.get(entry.other) ?? privateName?.(entry.other, otherRole(entry)) ?? translate(pseudonymOf(entry));
}

/** Explains why a buyer owes money although it has already paid the owners. */
export const reasonForDebt = say`You have paid for your trades in coins. The operator provided those coins, and bills you for them.`;

/** A member's own statement. It has the same trades and amounts as the operator's, but no payments outside the network. */
export function ownSheet(statement: OwnStatement, translate: Translate, nowMs: number, names: KnownNames = {}): Sheet {
  const { month, network, currency, entries, isSettled, asOfMs } = statement;
  const member = statement.member ?? names.own ?? null;
  const nameOf = partyNames(statement, translate, names.of);
  const isInDebt = isSettled && (statement.money.owed ?? roundedCoins(statement.owed)).startsWith('-');
  const parts = {
    issuer: network,
    recipient: member,
    sections: sectionsOf(entries, currency, translate, nameOf),
    closing: translate(
      isSettled
        ? say`This is your own copy, made from the records of the network. The operator's statement has the details of tax and payment.`
        : say`All trades were paid in the coins of the chain. The transaction fees of that blockchain are not listed.`,
    ),
  };
  return {
    title: translate(say`Statement ${month}: ${(member ?? network).slice(0, 100)}`),
    ...(asOfMs !== undefined && { warning: translate(madeOffline(asOfMs)) }),
    letter: buildLetter(statement, parts, translate, nowMs),
    notes: [...(isInDebt ? [translate(reasonForDebt)] : []), ...notesOf(statement, translate)],
    summary: sumTable(ownSums, statement, currency, translate, isSettled ? labelsBySign : {}),
    ...tradeTable(entries, currency, translate, (entry) => ({ address: entry.other, name: nameOf(entry) })),
  };
}

function operatorNotes({ network, currency, lines }: SettlementView, translate: Translate): string[] {
  const notes = notesOf({ network, currency, entries: lines.flatMap(({ entries }) => entries) }, translate);
  if (lines.some(({ markedAtMs, isSettled }) => markedAtMs !== null && !isSettled))
    notes.push(translate(say`After a payment was recorded, more trades ended or a rate changed. The difference is still to be paid.`));
  return notes;
}

function notesOf({ network, currency, entries }: Pick<OwnStatement, 'network' | 'currency' | 'entries'>, translate: Translate): string[] {
  const [rate, ...otherRates] = new Set(entries.flatMap((entry) => entry.rate ?? []));
  const notes = [say`Network: ${network}`, say`A trade counts on the day on which it ended, in UTC.`];
  if (currency !== null) {
    notes.push(
      say`Each trade is converted at the rate of its day, and rounded. From 2027 on, the remainder is carried to another trade of the same parties, so equal prices can differ in the last digit.`,
    );
    if (rate !== undefined && otherRates.length === 0) notes.push(say`Rate: 1 coin = ${{ decimal: rate }} ${currency}`);
    if (entries.some(({ money }) => money === null))
      notes.push(
        say`Some trades ended before the first exchange rate for coins took effect. These trades, and the totals that include them, have no amount in ${currency}.`,
      );
  }
  return notes.map((note) => translate(note));
}

function tradeTable(
  entries: readonly EntryView[],
  currency: string | null,
  translate: Translate,
  otherOf: (entry: EntryView) => Cell,
): Table {
  const ifMoney = <Item>(...items: Item[]) => (currency === null ? [] : items);
  const others = entries.map(otherOf);
  const names = [say`Day`, say`Kind`, say`Request`, say`Other party`, say`Offer`, say`Coins`];
  return {
    columns: [...names, ...ifMoney(say`Rate`, say`Amount`, say`Currency`)].map((name) => translate(name)),
    rows: entries.map(({ atSeconds, kind, subject, offerId, wei, rate, money }, index) => [
      // Without the `#`, a spreadsheet would treat the id as a number and round it.
      ...[{ utcSeconds: atSeconds }, translate(kinds[kind]), subject, others[index] ?? '', `#${offerId.slice(0, 12)}`],
      priceCell(wei, translate(say`Free`)),
      ...ifMoney<Cell>({ decimal: rate }, { decimal: money }, money === null ? '' : (currency ?? '')),
    ]),
    total: [
      ...[translate(say`Total`), '', '', '', '', weiTotal(entries.map(({ wei }) => wei))],
      ...ifMoney<Cell>('', moneyTotal(entries.map(({ money }) => money)), currency ?? ''),
    ],
  };
}

/**
 * Returns one row for each sum of one member. The sign of the amount in real money decides who pays.
 * If that amount is unknown, the coins decide.
 */
function sumTable<Name extends SumName>(
  names: readonly Name[],
  line: Record<Name, string> & { readonly money: Record<Name, string | null> },
  currency: string | null,
  translate: Translate,
  directed = labelsBySign,
): Table {
  const rowOf = (name: Name): Cell[] => {
    const labels = directed[name];
    const money = line.money[name];
    const isSignFlipped = labels !== undefined && (money ?? line[name]).startsWith('-');
    const wei = isSignFlipped ? -BigInt(line[name]) : BigInt(line[name]);
    // Omit the coins where they could contradict the real money that the member pays, which can happen if several rates apply.
    const hasCoins = labels === undefined || money === null || ((name === 'owed' || name === 'deposits') && wei >= 0n);
    return [
      translate(
        labels === undefined || isZeroMoney(money ?? roundedCoins(line[name])) ? printedSumLabels[name] : labels[isSignFlipped ? 1 : 0],
      ),
      hasCoins ? { wei: String(wei) } : { decimal: null },
      ...(currency === null ? [] : [{ decimal: isSignFlipped ? negatedMoney(money) : money }]),
    ];
  };
  const rows = names.filter((name) => name !== 'deposits' || line[name] !== '0' || !isZeroMoney(line.money[name] ?? '0')).map(rowOf);
  return {
    columns: [translate(say`Total`), translate(say`Coins`), ...(currency === null ? [] : [currency])],
    rows: rows.slice(0, -1),
    total: rows.at(-1) ?? null,
  };
}

/**
 * Returns one row for each member. Scripts read these columns from CSV files, so their order must not change.
 * The amounts in real money come after the note.
 */
function memberTable({ lines, currency }: SettlementView, translate: Translate, labels: typeof sums, inCoins: readonly SumName[]): Table {
  const inMoney = currency === null ? [] : (['owed', 'paid', 'open'] as const);
  const figures = (of: readonly SettlementLineView[], note: string) => [
    ...inCoins.map((name) => weiTotal(of.map((line) => line[name]))),
    note,
    ...inMoney.map((name) => moneyTotal(of.map(({ money }) => money[name]))),
  ];
  const heads = [say`Member`, say`Contact`, ...inCoins.map((name) => labels[name]), say`Note`].map((head) => translate(head));
  return {
    columns: [...heads, ...inMoney.map((name) => `${translate(labels[name])} (${currency})`)],
    rows: lines.map((line) => [line.name, line.contact, ...figures([line], line.note)]),
    total: [translate(say`Total`), '', ...figures(lines, '')],
  };
}
