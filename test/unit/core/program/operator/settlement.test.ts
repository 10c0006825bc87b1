/**
 * Tests the monthly statements. A statement has one line per member, which shows how much the member owes or is owed.
 * The operator marks a line as paid after a payment outside the network.
 */
import { expect, it } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { entriesOf, monthlyStatements, type PaidMark, sumsOf } from '../../../../../core/network/rules/settlement.ts';
import type { Rates } from '../../../../../core/platform/rules/accounting/rates.ts';
import type { TradePayment } from '../../../../../core/platform/rules/chain/chain-index.ts';
import { statementCsv, statementView } from '../../../../../core/program/operations/statement-file.ts';
import { statementPage } from '../../../../../core/program/operations/statement-page.ts';
import { settlementSheet, totalsSheet } from '../../../../../core/program/operations/statement-sheets.ts';
import { Settlement } from '../../../../../core/program/operator/settlement.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

const hex = (digit: string, bytes = 20): Hex => `0x${digit.repeat(2 * bytes)}`;
const ada = { applicationId: hex('1', 16), name: 'Ada', contact: '', addresses: [hex('a'), hex('b'), hex('9')] };
const carl = { applicationId: hex('2', 16), name: 'Carl', contact: '', addresses: [hex('c')] };
const price = (from: string, to: string, wei: bigint, at = '2026-03-10'): TradePayment => ({
  kind: 'price',
  from: hex(from),
  to: hex(to),
  wei,
  atSeconds: Date.parse(at) / 1000,
});

function booksOf(payments: readonly TradePayment[], hasOwnChain = true, rates?: Rates, documents = new MemoryDocuments()) {
  const clock = { nowMs: () => Date.parse('2026-04-02') };
  const within = async ({ sinceSeconds = 0, beforeSeconds = Infinity }) =>
    payments.filter(({ atSeconds }) => atSeconds >= sinceSeconds && atSeconds < beforeSeconds);
  return new Settlement({
    hasOwnChain,
    clock,
    documents,
    rates,
    networkName: 'Alder',
    entryViews: async (entries) =>
      entries.map(({ payment, own: _, wei, ...entry }) => ({
        ...entry,
        wei: `${wei}`,
        atSeconds: payment.atSeconds,
        offerId: '7',
        subject: '=A1',
        listingId: payment.to === hex('b') ? hex('f', 32) : null,
      })),
    members: async () => [carl, ada],
    confirmedNames: async () => [{ address: hex('9'), name: 'Alder Mill Ltd' }],
    payments: within,
    dailyPayments: within,
  });
}
const linesOf = async (books: Settlement<TradePayment>) => (await books.statements())[0]?.lines;

it('sums the trades and lost deposits of all pseudonyms of a member', async () => {
  expect(await linesOf(booksOf([price('c', 'a', 50n), price('c', 'b', 30n), { ...price('a', 'c', 4n), kind: 'deposit' }]))).toMatchObject([
    { name: 'Ada', bought: 0n, sold: 80n, deposits: -4n, owed: 76n },
    { name: 'Carl', bought: 80n, sold: 0n, deposits: 4n, owed: -76n },
  ]);
});

it('ends a month at midnight UTC, and marks each month as paid separately', async () => {
  const books = booksOf([price('c', 'a', 1n, '2026-03-31T23:59:59Z'), price('c', 'a', 2n, '2026-04-01T00:00:00Z')]);
  await Promise.all([
    books.mark('2026-03', ada.applicationId, { paid: '1', note: '' }),
    books.mark('2026-04', carl.applicationId, { paid: '-2', note: '' }),
  ]);
  expect(await books.statements()).toMatchObject([
    { month: '2026-04', isOver: false, lines: [{ open: 2n }, { open: 0n }] },
    { month: '2026-03', isOver: true, lines: [{ open: 0n }, { open: -1n }] },
  ]);
});

it('shows new trades as unpaid after a line was marked as paid, and can remove the mark', async () => {
  const payments = [price('c', 'a', 5n)];
  const books = booksOf(payments);
  await books.mark('2026-03', carl.applicationId, { paid: '-5', note: 'Invoice 17' });
  payments.push(price('c', 'a', 2n));
  expect((await linesOf(books))?.[1]).toMatchObject({ owed: -7n, paid: -5n, open: -2n, note: 'Invoice 17' });
  await books.mark('2026-03', carl.applicationId, null);
  expect((await linesOf(books))?.[1]).toMatchObject({ open: -7n, markedAtMs: null });
});

it('lists an unknown pseudonym under its address', async () => {
  expect(await linesOf(booksOf([price('e', 'a', 5n)]))).toMatchObject([
    { name: hex('e'), owed: -5n },
    { name: 'Ada', owed: 5n },
  ]);
});

it('refuses to mark a month as paid if the member had no trades in it', async () => {
  await expect(booksOf([]).mark('2026-03', ada.applicationId, null)).rejects.toMatchObject({ code: 'SETTLEMENT_LINE_UNKNOWN' });
});

it('creates no statements if the network uses an external chain', async () => {
  await expect(booksOf([], false).statements()).rejects.toMatchObject({ code: 'SETTLEMENT_NOT_NEEDED' });
});

const issuedMs = Date.UTC(2026, 3, 2);
const COIN = 10n ** 18n;
const euros = (history: Record<string, string>): Rates => ({
  currency: 'EUR',
  digits: 2,
  history: Object.entries(history).map(([from, value]) => ({ from, value })),
});
const twoRates = euros({ '2026-03-01': '0.335', '2026-03-15': '2' });

it('converts each trade at the rate of its day, and adds up the rounded amounts', async () => {
  const payments = [price('c', 'a', COIN), price('c', 'b', COIN), price('a', 'c', 2n * COIN, '2026-03-20')];
  expect(await linesOf(booksOf(payments, true, twoRates))).toMatchObject([
    { owed: 0n, isSettled: false, money: { bought: '4.00', sold: '0.68', deposits: '0.00', owed: '-3.32', open: '-3.32' } },
    { owed: 0n, isSettled: false, money: { owed: '3.32' } },
  ]);
});

const atPar = euros({ '2026-01-01': '1' });
const monthOfFeed = (wei: bigint, day: string) => Array.from({ length: 2880 }, () => price('c', 'a', wei, day));

it.each([
  [4n, '2027-01-01', '11.52'],
  [5n, '2027-01-01', '14.40'],
  [4n, '2026-12-31', '0.00'],
  [5n, '2026-12-31', '28.80'],
])('bills 2,880 deliveries of %i thousandths on %s as %s', async (thousandths, day, sold) => {
  const lines = await linesOf(booksOf(monthOfFeed((thousandths * COIN) / 1000n, day), true, atPar));
  expect(lines).toMatchObject([{ money: { sold } }, { money: { bought: sold } }]);
});

it('gives each trade the same amount in any order, and each request its own total', () => {
  const payments = monthOfFeed(COIN / 200n, '2027-01-05').map((payment, index) => ({
    ...payment,
    offerId: BigInt(index),
    requestId: hex(String(index % 2), 32),
  }));
  const entries = entriesOf(payments, atPar);
  expect(entriesOf(payments.toReversed(), atPar).reverse()).toEqual(entries);
  const ofOneRequest = entries.flat().filter(({ payment }) => payment.requestId === hex('1', 32));
  expect(sumsOf(ofOneRequest, atPar).money.sold).toBe('7.20');
});

it('keeps the figures of a finished month that 0.7.0 has marked as paid', () => {
  const mark = { month: '2027-01', applicationId: carl.applicationId, paid: '0', note: '', atMs: Date.parse('2027-02-02') };
  const payments = monthOfFeed(COIN / 200n, '2027-01-05');
  const soldWith = (marked: PaidMark) => monthlyStatements(payments, [ada, carl], [marked], 0, atPar)[0]?.lines[0]?.money.sold;
  const marks = [mark, { ...mark, carries: true }, { ...mark, atMs: Date.parse('2027-01-20') }];
  expect(marks.map(soldWith)).toEqual(['28.80', '14.40', '14.40']);
});

it('gives no total in money if a trade ended before the first rate', async () => {
  const books = booksOf([price('c', 'a', COIN), price('c', 'a', COIN, '2026-03-20')], true, euros({ '2026-03-15': '2' }));
  expect((await linesOf(books))?.[1]).toMatchObject({ money: { owed: null, open: null }, entries: [{ money: null }, { money: '-2.00' }] });
});

it('opens the difference again if a rate is corrected after a payment, but not if the payment was marked in coins', async () => {
  const documents = new MemoryDocuments();
  const at = (value: string) => booksOf([price('c', 'a', COIN)], true, euros({ '2026-03-01': value }), documents);
  await at('2').mark('2026-03', carl.applicationId, { paid: `${-COIN}`, note: '', money: { amount: '-2.00', currency: 'EUR' } });
  await at('2').mark('2026-03', ada.applicationId, { paid: `${COIN}`, note: '' });
  expect(await linesOf(at('2'))).toMatchObject([{ isSettled: true }, { isSettled: true }]);
  expect(await linesOf(at('3'))).toMatchObject([{ isSettled: true }, { isSettled: false, money: { paid: '-2.00', open: '-1.00' } }]);
});

it("lists a member's trades without the names of other members", async () => {
  const books = booksOf([price('c', 'a', COIN)], true, twoRates);
  const sheet = {
    ...settlementSheet(await books.statement('2026-03', carl.applicationId), true, english, issuedMs),
    language: 'en',
  } as const;
  expect(statementCsv(sheet)).toContain(`2026-03-10,Purchase," =A1",${hex('a')},#7,-1,0.335,-0.34,EUR\r\n`);
  expect(statementPage(sheet)).not.toContain('Ada');
});

it('says in words who pays, without minus signs, and shows only money as due after a rate is corrected', async () => {
  const documents = new MemoryDocuments();
  const at = (value: string) => booksOf([price('c', 'a', COIN)], true, euros({ '2026-03-01': value }), documents);
  await at('2').mark('2026-03', carl.applicationId, { paid: `${-COIN}`, note: '', money: { amount: '-2.00', currency: 'EUR' } });
  const { summary, notes } = settlementSheet(await at('3').statement('2026-03', carl.applicationId), true, english, issuedMs);
  expect(summary?.rows.slice(2)).toEqual([
    ['Amount that you owe', { wei: `${COIN}` }, { decimal: '3.00' }],
    ['Already paid by you', { decimal: null }, { decimal: '2.00' }],
  ]);
  expect(summary?.total).toEqual(['Still to pay', { decimal: null }, { decimal: '1.00' }]);
  expect(notes.join()).toContain('a rate changed');
  expect(settlementSheet(await at('3').statement('2026-03'), false, english, issuedMs).summary?.columns).not.toContain('Open');
});

it("names both sides of a trade in the operator's own copy", async () => {
  const { rows } = settlementSheet(await booksOf([price('c', 'a', COIN)]).statement('2026-03'), false, english, issuedMs);
  expect(rows.map((row) => `${row[0]} with ${row[4]}`)).toEqual(['Ada with Carl', 'Carl with Ada']);
});

it('keeps the released columns of the totals, and adds the money after them', async () => {
  const { columns } = totalsSheet(await booksOf([price('c', 'a', COIN)], true, twoRates).statement('2026-03'), english);
  expect(columns.join()).toBe(
    'Member,Contact,Bought,Sold,Deposits,Owed to the member,Paid outside,Open,Note,Owed to the member (EUR),Paid outside (EUR),Open (EUR)',
  );
});

const sheetOf = async (books: Settlement<TradePayment>, { applicationId } = carl) =>
  statementView.parse({ ...settlementSheet(await books.statement('2026-03', applicationId), true, english, issuedMs), language: 'en' });

it('prints one line for all deliveries of a feed, each at the rate of its day', async () => {
  const hours = Array.from({ length: 744 }, (_, hour) => price('c', 'b', 2n * COIN, new Date(Date.UTC(2026, 2, 1, hour)).toISOString()));
  const sheet = await sheetOf(booksOf([...hours, price('c', 'a', COIN)], true, twoRates));
  expect(sheet.letter?.sections).toMatchObject([
    {
      heading: 'Purchases',
      rows: [
        [{ detail: '2026-03-01 – 2026-03-31 · Listing 0xffffffff' }, 'Owner BBBB', { decimal: '744' }, {}, { decimal: '1857.12' }],
        [{ detail: '2026-03-10 · Offer #7' }, 'Owner AAAA', { decimal: '1' }, { wei: `${COIN}` }, { decimal: '0.34' }],
      ],
    },
  ]);
  expect(statementPage({ ...sheet, rows: [] })).toMatch(/Amount that you owe.*>1,489<.*>1,857\.46</);
  expect(statementPage({ ...sheet, rows: [] })).not.toContain('Every trade');
  expect(statementPage(sheet)).not.toContain(hex('b'));
});

it("prints the operator's texts as text, and an address only for its member", async () => {
  const books = booksOf([price('c', 'a', COIN)]);
  await books.setLetterhead({ issuer: 'Alder <i>\n1 Mill Road', recipients: { [ada.applicationId]: 'Pump Lane' } });
  await books.setLetterhead({ closing: '<img src=x>', recipients: { [carl.applicationId]: '<b>Carl' } });
  const page = statementPage(await sheetOf(books));
  expect(page).toMatch(/Alder &#60;i&#62;<br>1 Mill Road.*&#60;b&#62;Carl.*2026-04-02.*2026-03-01 – 2026-03-31.*&#60;img/s);
  expect(page).not.toMatch(/Pump Lane|Provisional/);
  await books.setLetterhead({ recipients: { [carl.applicationId]: ' ' } });
  expect((await books.letterhead()).recipients).toEqual({ [ada.applicationId]: 'Pump Lane' });
});

it('gives a statement the same number for the same trades, and a different number for another member or rate', async () => {
  const payments = [price('c', 'a', COIN), price('a', 'c', 2n * COIN)];
  const numberOf = async (trades = payments, rates = twoRates, member = carl) =>
    (await sheetOf(booksOf(trades, true, rates), member)).letter?.number;
  expect(await numberOf(payments.toReversed())).toBe(await numberOf());
  expect(await numberOf(payments, twoRates, ada)).not.toBe(await numberOf());
  expect(await numberOf(payments, euros({ '2026-03-01': '3' }))).not.toBe(await numberOf());
});

it('prints free trades as free and rounds sums, while the CSV stays exact', async () => {
  const books = booksOf([price('c', 'a', 52n * 10n ** 17n), price('c', 'b', 10n), price('c', 'b', 10n)]);
  const sheet = settlementSheet(await books.statement('2026-03', carl.applicationId), true, english, 0);
  const view = statementView.parse({ ...sheet, language: 'en' });
  expect(statementPage(view)).toContain('Amount that you owe</td><td class="amount">5.2<');
  expect(statementPage(view).match(/>Free</g)).toHaveLength(3);
  expect(statementPage(view)).not.toContain('00000');
  expect(statementCsv(view)).toContain('-0.00000000000000001');
});

it('has nothing to settle for free trades', async () => {
  expect(await linesOf(booksOf([price('c', 'a', 10n)]))).toMatchObject([{ isSettled: true }, { isSettled: true }]);
});

it('uses a confirmed name in the statements of both sides, but never for an unnamed pseudonym', async () => {
  const books = booksOf([price('c', '9', 50n), price('c', 'a', 30n)]);
  const sheetOf = async (member: typeof ada) => settlementSheet(await books.statement('2026-03', member.applicationId), true, english, 0);
  expect((await sheetOf(carl)).rows.map((row) => row[3])).toMatchObject([
    { name: 'Alder Mill Ltd (confirmed name)' },
    { name: 'Owner AAAA' },
  ]);
  expect((await sheetOf(ada)).title).toBe('Statement 2026-03: Alder Mill Ltd');
});
