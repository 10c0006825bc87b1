/**
 * Handles the operations on a member's monthly statements. Members trade in coins, and settle in real money at the *rates* in the network
 * file, the network's signed configuration. A statement lists one month's payments and their value. It includes the trades of the member's
 * delegates, the separate installations that trade for it on unattended computers.
 */

import type { Hex } from '../../base/bytes.ts';
import { orderIn } from '../../features/listings/rules/order.ts';
import type { OwnMonth } from '../../network/operations/statements.ts';
import { type Entry, entriesOf, monthOf, spanOfMonth, sumsOf } from '../../network/rules/settlement.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { joinedName } from '../../platform/member/home/member-authorities.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { readWithAge } from '../../platform/member/home/stored-index.ts';
import { ownAddresses } from '../../platform/member/membership/delegate-records.ts';
import { confirmedNames } from '../../platform/member/membership/names/directory.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { type PaidPrices, type Rates, worthOfAll } from '../../platform/rules/accounting/rates.ts';
import type { PaymentFilter, TradePayment } from '../../platform/rules/chain/chain-index.ts';
import { secondsOf } from '../history/trades/payments.ts';
import { entryViews, statementNumberOf, tradingName } from './statement-entries.ts';

export function statementHandlers({ openHome, host }: MemberContext): Handlers<'statement.'> {
  const { index, network } = openHome;
  // Fetch the network file first, because a statement needs the newest rates.
  // On an idle chain, the program checks for a new file only every ten minutes.
  const withNewestData = async <Result>(work: (rates: Rates | undefined, asOfMs: number | undefined) => Promise<Result>) => {
    const isRenewed = await openHome.renewNetwork();
    // Announce the new network file, so that the rest of the program uses the same rates.
    if (isRenewed) host.notify('renewed', {});
    const { rates } = isRenewed ? (await networkIn(openHome.home)).network : network;
    return readWithAge(openHome, (asOfMs) => work(rates, asOfMs));
  };
  return {
    'statement.rates': () => network.rates ?? null,
    'statement.worth': async (query) => ({ money: await totalWorth(openHome, query) }),
    'statement.list': () =>
      withNewestData(async (rates, asOfMs) => {
        const all = await ownEntries(openHome, rates, (side) => index.dailyPayments(side));
        const months = Map.groupBy(all, ({ payment }) => monthOf(payment.atSeconds * 1000));
        return [...months].map(([month, entries]) => monthView(month, entries, rates, openHome, asOfMs)).reverse();
      }),
    'statement.get': ({ month }) =>
      withNewestData(async (rates, asOfMs) => {
        const payments = async (side: PaymentFilter) => (await index.payments({ ...side, ...spanOfMonth(month) })).items.reverse();
        const entries = await ownEntries(openHome, rates, payments);
        const views = await entryViews(index, entries);
        const ownNames = await confirmedNames(openHome, { addresses: entries.map(({ own }) => own) });
        return {
          ...monthView(month, entries, rates, openHome, asOfMs),
          network: network.name,
          member: tradingName(entries, ownNames) ?? (await joinedName(openHome.documents)),
          number: statementNumberOf(month, rates?.currency ?? null, views),
          entries: views,
          confirmed: await confirmedNames(openHome, { addresses: views.map(({ other }) => other) }),
        };
      }),
  };
}

/** Returns the member's entries among `payments`, oldest first. */
async function ownEntries<Payment extends TradePayment>(
  openHome: ReadingHome,
  rates: Rates | undefined,
  payments: (side: PaymentFilter) => Promise<Payment[]>,
): Promise<Entry<Payment>[]> {
  const own = await ownAddresses(openHome);
  const side = async (filter: 'from' | 'to', position: number) =>
    entriesOf(await payments({ [filter]: own }), rates).flatMap((pair) => pair[position] ?? []);
  const entries = [...(await side('from', 0)), ...(await side('to', 1))];
  return entries.sort((one, other) => one.payment.atSeconds - other.payment.atSeconds);
}

function monthView(
  month: string,
  entries: readonly Entry[],
  rates: Rates | undefined,
  { clock, network }: ReadingHome,
  asOfMs?: number,
): OwnMonth {
  const { bought, sold, deposits, owed, money } = sumsOf(entries, rates);
  return {
    month,
    isOver: month < monthOf(clock.nowMs()),
    isSettled: network.chain.genesisHash !== null,
    trades: entries.reduce((sum, { payment }) => sum + (payment.count ?? 1), 0),
    currency: rates?.currency ?? null,
    money,
    bought: `${bought}`,
    sold: `${sold}`,
    deposits: `${deposits}`,
    owed: `${owed}`,
    ...(asOfMs !== undefined && { asOfMs }),
  };
}

/**
 * Converts a total of coins that a member has earned or spent into real money. The network's exchange rate can change, so the total cannot
 * simply be multiplied. Instead, the trades behind it are looked up, and each counts at the rate of its day, as in the monthly statements.
 * Returns null if the network has no rates, or if the member's trades do not add up to the amount in the query.
 */
async function totalWorth(openHome: ReadingHome, query: RequestOf<'statement.worth'>): Promise<string | null> {
  const { wei, side, period, of } = query;
  const { index, network } = openHome;
  if (network.rates === undefined) return null;
  const direction = side === 'owner' ? 'to' : 'from';
  const pricesOf = async (address: Hex) => {
    if (of === undefined) return index.read((tables) => tables.dailyPrices(direction, address, period ? secondsOf(period) : undefined));
    const all = await index.remembered(address, `ordered ${direction}`, () => orderedPrices(index, direction, address));
    return all.get(of) ?? [];
  };

  const addresses = await ownAddresses(openHome);
  const prices = (await index.reading(() => Promise.all(addresses.map(pricesOf)))).flat();
  const found = prices.reduce((sum, price) => sum + BigInt(price.count) * price.wei, 0n);
  return found === BigInt(wei) ? worthOfAll(network.rates, prices) : null;
}

/** Groups the prices that an account has received by listing, or those that it has paid by subscription. */
function orderedPrices(index: ChainIndex, direction: 'to' | 'from', address: Hex): Promise<Map<string, PaidPrices[]>> {
  return index.read((tables) => {
    const payments = tables.pricesByRequest(direction, address);
    const grouped = new Map<string, PaidPrices[]>();
    for (const [requestId, paid] of Map.groupBy(payments, (payment) => payment.requestId)) {
      const order = orderIn(tables.request(requestId)?.words ?? '');
      const id = direction === 'to' ? order?.listing : order?.subscription?.id;
      if (id !== undefined) grouped.getOrInsert(id, []).push(...paid);
    }
    return grouped;
  });
}
