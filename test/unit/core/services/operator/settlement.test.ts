/**
 * Tests the monthly statements. A statement has one line per member, which shows how much the member owes or is owed.
 * The operator marks a line as paid after a payment outside the network.
 */
import { expect, it } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { Settlement } from '../../../../../core/services/operator/settlement.ts';
import type { TradePayment } from '../../../../../core/sharing/settlement.ts';
import { MemoryDocuments } from '../../../../kit/services-scene.ts';

const hex = (digit: string, bytes = 20): Hex => `0x${digit.repeat(2 * bytes)}`;
const ada = { applicationId: hex('1', 16), name: 'Ada', contact: '', addresses: [hex('a'), hex('b')] };
const carl = { applicationId: hex('2', 16), name: 'Carl', contact: '', addresses: [hex('c')] };
const price = (from: string, to: string, wei: bigint, at = '2026-03-10'): TradePayment => ({
  kind: 'price',
  from: hex(from),
  to: hex(to),
  wei,
  atSeconds: Date.parse(at) / 1000,
});

function booksOf(payments: readonly TradePayment[], hasOwnChain = true): Settlement {
  const clock = { nowMs: () => Date.parse('2026-04-02') };
  return new Settlement({
    hasOwnChain,
    clock,
    documents: new MemoryDocuments(),
    members: async () => [carl, ada],
    payments: async () => payments,
  });
}
const linesOf = async (books: Settlement) => (await books.statements())[0]?.lines;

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
