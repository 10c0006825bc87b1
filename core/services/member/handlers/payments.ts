/** Lists and sums the member's paid trades. The parameter `older` takes the payments from an earlier market. */

import { archiveOf } from '../../../adapters/home/archive.ts';
import type { Hex } from '../../../base/bytes.ts';
import { monthOf } from '../../../operations/offer-states.ts';
import type { PaymentView } from '../../../operations/offers.ts';
import { pageOf } from '../../../operations/page.ts';
import type { RequestOf, ResponseOf } from '../../../operations/table.ts';
import { delegatesIn } from '../delegates/records.ts';
import type { Member } from '../member.ts';
import { ownTrades } from '../trade/own-trades.ts';
import { completeViews, type Listed, leadingArchived, olderListed, searched, sortedTrades, sumOf } from './offer-list.ts';
import { briefView } from './offer-views.ts';

interface Payment extends Listed {
  readonly atSeconds: number;
  readonly month: string;
}

const paidAt = (entry: Listed, atSeconds: number): Payment => ({ ...entry, atSeconds, month: monthOf(atSeconds) });
const paidAmong = new WeakMap<readonly Listed[], readonly Payment[]>();

const paymentsIn = (entries: readonly Listed[]) =>
  entries.flatMap((entry) => (entry.view.sale?.state === 'paid' ? paidAt(entry, entry.view.sale.atSeconds) : []));

/** Lists the unarchived payments, newest first. The home's records alone could omit a payment. @throws AppError `CHAIN_UNREACHABLE` */
async function payments(member: Member, older: readonly PaymentView[], withDelegates = true): Promise<readonly Payment[]> {
  const { ended } = sortedTrades(member, await ownTrades(member.participant));
  const paid = paidAmong.get(ended) ?? paymentsIn(ended);
  paidAmong.set(ended, paid);
  const delegated = withDelegates ? await delegatedPayments(member) : [];
  if (older.length === 0 && delegated.length === 0) return paid;
  return [...paid, ...delegated, ...older.map(({ offer, atSeconds }) => paidAt(olderListed(offer), atSeconds))].sort(
    (left, right) => right.atSeconds - left.atSeconds,
  );
}

/** The payments of the member's delegates. Those of one delegate stay in memory until an event concerns it. */
async function delegatedPayments(member: Member): Promise<Payment[]> {
  const { index, documents } = member.participant;
  const paymentsOf = async (address: Hex) =>
    (await index.offers({ parties: [address], states: ['paid'] })).items.flatMap(({ words: _, ...offer }) => {
      const trade = { offerId: String(offer.offerId), requestId: offer.requestId, datasetId: offer.datasetId, offer, work: undefined };
      const sides = (['owner', 'consumer'] as const).filter((side) => (side === 'owner' ? offer.owner : offer.buyer) === address);
      return sides.map((side) =>
        paidAt({ view: briefView(member, { ...trade, side }, 0n, false), price: offer.price }, Number(offer.dueAt)),
      );
    });
  const all = (await delegatesIn(documents)).map(({ address }) => index.remembered(address, 'paid', () => paymentsOf(address)));
  return (await Promise.all(all)).flat();
}

export async function listPayments(
  member: Member,
  asked: RequestOf<'offer.payments'>,
  older: readonly PaymentView[] = [],
): Promise<ResponseOf<'offer.payments'>> {
  const { side, period = '', limit } = asked;
  const read = () => payments(member, older, limit !== 0);
  // A statement must not come from an old index.
  const paid = await (limit === undefined ? member.participant.index.reading(read, { orOld: false }) : read());
  const filter = side === 'owner' ? null : { within: period ? secondsOf(period) : undefined };
  const { entries, rest } = await leadingArchived(member, filter, asked, { isCommand: true });
  const all = [...paid, ...paymentsIn(entries)]
    .filter(({ view, month }) => view.side === (side ?? view.side) && month.startsWith(period))
    .sort((left, right) => right.atSeconds - left.atSeconds);
  const total = all.length + rest.count;
  const wei = BigInt(sumOf(all)) + rest.wei;
  if (limit === 0) return totalWithDelegates(member, asked, { total, wei });
  const { items } = pageOf(all, asked);
  const offers = await completeViews(member, items);
  return { items: offers.map((offer, place) => ({ offer, atSeconds: (items[place] as Payment).atSeconds })), total, wei: String(wei) };
}

/** The home screen asks for this after each sale, so it reads none of the delegates' many trades. */
async function totalWithDelegates(
  { participant: { index, documents } }: Member,
  { side, period }: RequestOf<'offer.payments'>,
  own: { readonly total: number; readonly wei: bigint },
): Promise<ResponseOf<'offer.payments'>> {
  const directions = ({ owner: ['to'], consumer: ['from'], both: ['to', 'from'] } as const)[side ?? 'both'];
  let { total, wei } = own;
  for (const { address } of await delegatesIn(documents))
    for (const direction of directions) {
      const prices = await index.read((tables) => tables.prices(direction, address, period ? secondsOf(period) : undefined));
      total += prices.count;
      wei += prices.wei;
    }
  return { items: [], total, wei: String(wei) };
}

/** Returns the start and the end of a year or month in the local time zone. */
export function secondsOf(period: string): [number, number] {
  const [year = 0, month] = period.split('-').map(Number);
  return [new Date(year, (month ?? 1) - 1).getTime() / 1000, new Date(year, month ?? 12).getTime() / 1000];
}

function* archivedMonths({ participant }: Member): Generator<{ month: string; price: bigint; count: number }> {
  const archive = archiveOf(participant.home);
  let [newest] = archive.newest({}, 1);
  while (newest !== undefined) {
    const month = monthOf(newest.seconds);
    const within = secondsOf(month);
    const { count, wei } = archive.total({ within });
    yield { month, price: wei, count };
    [newest] = archive.newest({ within: [0, within[0]] }, 1);
  }
}

export async function listEarnings(
  member: Member,
  { side, search }: RequestOf<'offer.earnings'>,
  older: readonly PaymentView[] = [],
): Promise<ResponseOf<'offer.earnings'>> {
  const all = (await payments(member, older)).filter(({ view }) => view.side === side);
  const { entries } = await leadingArchived(member, search && side === 'consumer' ? {} : null, {}, { isCommand: true });
  const found = search ? new Set((await searched(member, [...all, ...paymentsIn(entries)], search)).map(({ month }) => month)) : undefined;
  const sums = [...all.map(({ month, price }) => ({ month, price, count: 1 })), ...(side === 'consumer' ? archivedMonths(member) : [])];
  const months = [...Map.groupBy(sums, ({ month }) => month)]
    .map(([period, paid]) => ({
      period,
      count: paid.reduce((sum, { count }) => sum + count, 0),
      price: BigInt(sumOf(paid)),
      isFound: found?.has(period) ?? true,
    }))
    .sort((left, right) => right.period.localeCompare(left.period));
  return [...Map.groupBy(months, ({ period }) => period.slice(0, 4))]
    .flatMap(([period, parts]) => {
      const count = parts.reduce((sum, month) => sum + month.count, 0);
      const year = { period, count, price: BigInt(sumOf(parts)), isFound: parts.some(({ isFound }) => isFound) };
      return parts.length > 1 ? [...parts, year] : parts;
    })
    .map(({ price, ...sums }) => ({ ...sums, wei: String(price) }));
}
