/**
 * Lists a member's paid trades, and sums them by month and year. The payments come from three sources: the trades in memory, the archive of
 * a subscriber's finished purchases, and the index (the local database of blockchain events). The index serves the member's delegates
 * (installations that trade for it on unattended computers) and its large sellers (own accounts with too many sales for memory).
 * The payments on the first market come from the index too.
 */

import type { Hex } from '../../../base/bytes.ts';
import type { PriceTotal } from '../../../platform/chain/index/index-tables.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import { readWithAge } from '../../../platform/member/home/stored-index.ts';
import { delegatesIn } from '../../../platform/member/membership/delegate-records.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { pageOf } from '../../../platform/operations/page.ts';
import type { RoleName } from '../../../platform/operations/shapes.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { monthOf } from '../../../trade/operations/offer-states.ts';
import { firstPayments } from '../../first-market/views.ts';
import { largeSellers } from './large-sellers.ts';
import {
  completeViews,
  endedOfferEntry,
  type ListEntry,
  newestArchived,
  olderEntry,
  searchEntries,
  sortedTrades,
  stillUnarchived,
  totalPrice,
} from './offer-list.ts';
import { ownTrades } from './own-trades.ts';

interface Payment extends ListEntry {
  readonly atSeconds: number;
  readonly month: string;
}

const paidAt = (entry: ListEntry, atSeconds: number): Payment => ({ ...entry, atSeconds, month: monthOf(atSeconds) });
const paymentsCache = new WeakMap<readonly ListEntry[], readonly Payment[]>();

const paymentsIn = (entries: readonly ListEntry[]) =>
  entries.flatMap((entry) => (entry.view.sale?.state === 'paid' ? paidAt(entry, entry.view.sale.atSeconds) : []));

/** An account with many trades on one side. The index sums and pages them. */
interface IndexedSide {
  readonly address: Hex;
  readonly side: RoleName;
}

/**
 * Returns the payments in memory, and the `indexed` accounts whose payments must be read from the index instead.
 * This needs the chain, because the local records alone could omit a payment.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
async function payments(member: MemberContext, side: RoleName | undefined): Promise<{ paid: Payment[]; indexed: IndexedSide[] }> {
  const { openHome } = member;
  const { ended } = sortedTrades(member, await ownTrades(openHome));
  const own = paymentsCache.getOrInsertComputed(ended, () => paymentsIn(ended));

  const older = await firstPayments(openHome);
  const large = await openHome.index.read((tables) => largeSellers(openHome, tables));
  const delegates = (await delegatesIn(openHome.documents)).map(({ address }) => address);
  const accounts = { owner: [...large, ...delegates], consumer: delegates };
  const sides = side === undefined ? (['owner', 'consumer'] as const) : [side];
  const inMemory = own.filter(({ view }) => view.side !== 'owner' || !large.includes(view.owner as Hex));
  return {
    paid: [...inMemory, ...older.map(({ offer, atSeconds }) => paidAt(olderEntry(offer), atSeconds))],
    indexed: sides.flatMap((each) => accounts[each].map((address) => ({ address, side: each }))),
  };
}

const directions = { owner: 'to', consumer: 'from' } as const;

/**
 * Returns these accounts' payments that can be on the requested page or before it.
 * The result's `older` is the total of their remaining payments.
 */
async function indexedPayments(
  member: MemberContext,
  accounts: readonly IndexedSide[],
  query: RequestOf<'offer.payments'>,
): Promise<{ newest: Payment[]; older: PriceTotal }> {
  const { offset = 0, limit = Infinity, period } = query;
  const within = period ? secondsOf(period) : undefined;
  const newest: Payment[] = [];
  const all = { count: 0, wei: 0n };
  for (const { address, side } of accounts) {
    const { offers, total } = await member.openHome.index.read((tables) => ({
      offers: tables.newestPaid(directions[side], address, offset + limit, within),
      total: tables.prices(directions[side], address, within),
    }));
    all.count += total.count;
    all.wei += total.wei;
    for (const offer of offers) newest.push(paidAt(endedOfferEntry(member, side, offer), Number(offer.dueAt)));
  }
  return { newest, older: { count: all.count - newest.length, wei: all.wei - totalPrice(newest) } };
}

type MonthTotal = { month: string; price: bigint; count: number };
type Seconds = [since: number, before: number];

/** Sums payments by month, newest first. `newestIn` returns the time of the newest payment in a range, so empty months cost nothing. */
function* monthTotals(newestIn: (within?: Seconds) => number | undefined, totalIn: (within: Seconds) => PriceTotal): Generator<MonthTotal> {
  let newest = newestIn();
  while (newest !== undefined) {
    const month = monthOf(newest);
    const within = secondsOf(month);
    const { count, wei } = totalIn(within);
    yield { month, price: wei, count };
    newest = newestIn([0, within[0]]);
  }
}

async function indexedMonths({ openHome }: MemberContext, accounts: readonly IndexedSide[]): Promise<MonthTotal[]> {
  if (accounts.length === 0) return [];
  return openHome.index.read((tables) =>
    accounts.flatMap(({ address, side }) => {
      const newestIn = (within?: Seconds) => tables.newestPaid(directions[side], address, 1, within).map(({ dueAt }) => Number(dueAt))[0];
      return [...monthTotals(newestIn, (within) => tables.prices(directions[side], address, within))];
    }),
  );
}

export async function listPayments(member: MemberContext, query: RequestOf<'offer.payments'>): Promise<ResponseOf<'offer.payments'>> {
  if (query.limit !== undefined) return paymentsPage(member, query);
  return readWithAge(member.openHome, async (asOfMs) => {
    const page = await paymentsPage(member, query);
    return asOfMs === undefined ? page : { ...page, asOfMs };
  });
}

async function paymentsPage(member: MemberContext, query: RequestOf<'offer.payments'>) {
  const { side, period = '' } = query;
  const { paid, indexed: accounts } = await payments(member, side);
  const indexed = await indexedPayments(member, accounts, query);

  const filter = side === 'owner' ? null : { within: period ? secondsOf(period) : undefined };
  const unarchived = stillUnarchived(member, paid);
  const { entries, rest } = await newestArchived(member, filter, query, { throwsEveryError: true });
  const all = [...unarchived, ...indexed.newest, ...paymentsIn(entries)]
    .filter(({ view, month }) => view.side === (side ?? view.side) && month.startsWith(period))
    .sort((left, right) => right.atSeconds - left.atSeconds);

  const total = all.length + rest.count + indexed.older.count;
  const wei = totalPrice(all) + rest.wei + indexed.older.wei;
  const { items } = pageOf(all, query);
  const offers = await completeViews(member, items);
  return { items: offers.map((offer, index) => ({ offer, atSeconds: (items[index] as Payment).atSeconds })), total, wei: String(wei) };
}

/** Returns the start and the end of a year or month in the local time zone. */
export function secondsOf(period: string): Seconds {
  const [year = 0, month] = period.split('-').map(Number);
  return [new Date(year, (month ?? 1) - 1).getTime() / 1000, new Date(year, month ?? 12).getTime() / 1000];
}

function archivedMonths({ openHome }: MemberContext): Iterable<MonthTotal> {
  const archive = archiveOf(openHome.home);
  const newestIn = (within?: Seconds) => archive.newest({ within }, 1)[0]?.seconds;
  return monthTotals(newestIn, (within) => archive.total({ within }));
}

export async function listEarnings(
  member: MemberContext,
  { side, search }: RequestOf<'offer.earnings'>,
): Promise<ResponseOf<'offer.earnings'>> {
  const { paid: own, indexed } = await payments(member, side);
  // Only a search needs each payment.
  const all = own.concat(search ? (await indexedPayments(member, indexed, {})).newest : []).filter(({ view }) => view.side === side);
  const { entries } = await newestArchived(member, search && side === 'consumer' ? {} : null, {}, { throwsEveryError: true });
  const matching = search ? await searchEntries(member, [...all, ...paymentsIn(entries)], search) : undefined;
  const found = matching && new Set(matching.map(({ month }) => month));

  const sums = stillUnarchived(member, all).map(({ month, price }) => ({ month, price, count: 1 }));
  if (side === 'consumer') sums.push(...archivedMonths(member));
  if (!search) sums.push(...(await indexedMonths(member, indexed)));

  const months = [...Map.groupBy(sums, ({ month }) => month)]
    .map(([period, paid]) => ({
      period,
      count: paid.reduce((sum, { count }) => sum + count, 0),
      price: totalPrice(paid),
      isFound: found?.has(period) ?? true,
    }))
    .sort((left, right) => right.period.localeCompare(left.period));
  return [...Map.groupBy(months, ({ period }) => period.slice(0, 4))]
    .flatMap(([period, parts]) => {
      const count = parts.reduce((sum, month) => sum + month.count, 0);
      const year = { period, count, price: totalPrice(parts), isFound: parts.some(({ isFound }) => isFound) };
      return parts.length > 1 ? [...parts, year] : parts;
    })
    .map(({ price, ...sums }) => ({ ...sums, wei: String(price) }));
}
