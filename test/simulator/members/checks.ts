/** What must hold in a run. Each check yields its violations. Those that must act are in trading.ts and network-restore.ts. */

import { isDeepStrictEqual } from 'node:util';
import { formatCoins } from '../../../core/base/coins.ts';
import { english } from '../../../core/base/sentence.ts';
import { depositOf, KEPT_SECONDS } from '../../../core/platform/rules/market/market.ts';
import { untidyHomes, wrongPayments } from './archives.ts';
import { STARTING_WEI } from './computer.ts';
import { lateOffers, missedDeadlines, overdueDays } from './deadlines.ts';
import { wrongCharts, wrongFleet, wrongRetention } from './fleet.ts';
import { growthOf, type Sample } from './growth.ts';
import { falseAlarms, hiddenFirewalls, hiddenStalls } from './health.ts';
import { leakedMessages, leakedSales, wrongPeriods } from './invited-checks.ts';
import { type Buyer, FIRST_COLUMNS, KEEP_DAYS, type Owner, readingTimes, SERIES } from './people.ts';
import { publishedColumns, unsealedFiles, wrongBoxes } from './seals.ts';
import { leakedShares } from './shares.ts';
import { paidPeriods, pricesOf, type Snapshot, type Trade } from './snapshot.ts';
import { type Row, readTable } from './tables.ts';
import { dayAt, today } from './time.ts';
import { falseWarnings } from './trading.ts';
import type { World } from './world.ts';

export type Observed = World & Snapshot & { readonly samples: readonly Sample[] };

export interface Check {
  readonly name: string;
  /** `daily` holds during faults too. `calm` holds once all events have ended. `end` needs the whole run. */
  readonly when: 'daily' | 'calm' | 'end';
  /** Whether it also applies to a run with only the invited fleet. */
  readonly coversFleetAlone?: true;
  readonly violations: (observed: Observed) => Iterable<string> | AsyncIterable<string>;
}

export const checks: readonly Check[] = [
  { name: 'nothing is paid twice', when: 'daily', violations: doublePayments },
  { name: 'no budget is passed', when: 'daily', violations: passedBudgets },
  { name: 'no late record is offered', when: 'daily', violations: lateOffers },
  { name: 'only partners get shared data', when: 'daily', violations: leakedShares },
  { name: 'an invited machine sells only what was agreed', coversFleetAlone: true, when: 'daily', violations: leakedSales },
  { name: 'an invited machine sends only what was agreed', coversFleetAlone: true, when: 'daily', violations: leakedMessages },
  {
    name: 'no invited period is doubled, wrong or set back',
    coversFleetAlone: true,
    when: 'daily',
    violations: ({ invitedFleet }) => wrongPeriods(invitedFleet, 'reached'),
  },
  { name: 'no dataset is uploaded without its seal', when: 'daily', violations: unsealedFiles },
  { name: 'a box opens only for the partner', when: 'daily', violations: wrongBoxes },
  { name: 'the chain shows nothing unproved of a sealed share', when: 'daily', violations: publishedColumns },
  { name: 'coins add up', coversFleetAlone: true, when: 'daily', violations: wrongBalances },
  { name: 'no program has a fault', coversFleetAlone: true, when: 'daily', violations: ({ story }) => story.faults },
  { name: 'the health says when data does not flow', when: 'daily', violations: hiddenStalls },
  { name: 'the connection shows a firewall', when: 'daily', violations: hiddenFirewalls },
  { name: 'a plant at rest alarms nobody', when: 'daily', violations: ({ plant, trades }) => plant.falseAlarms(trades) },
  { name: 'each shift is delivered whole', when: 'calm', violations: ({ plant }) => plant.wrongRows() },
  { name: 'only a fault makes a period overdue', when: 'calm', violations: missedDeadlines },
  { name: 'paid periods are in the table', when: 'calm', violations: wrongTables },
  { name: 'the sealed share survives', when: 'calm', violations: brokenLastingShare },
  { name: 'the fleet agrees with the chain', when: 'calm', violations: wrongFleet },
  {
    name: 'each invited period is in the table once',
    coversFleetAlone: true,
    when: 'calm',
    violations: ({ invitedFleet }) => wrongPeriods(invitedFleet, 'newest'),
  },
  { name: 'the invitation survives', coversFleetAlone: true, when: 'calm', violations: ({ invitedFleet }) => invitedFleet.wrongViews() },
  { name: 'replaced files stay for a week', when: 'calm', violations: wrongRetention },
  { name: 'the viewer shows each machine', when: 'end', violations: wrongCharts },
  { name: 'buyers list each payment once', when: 'calm', violations: wrongPayments },
  { name: 'old deliveries are archived', when: 'end', violations: untidyHomes },
  { name: 'all work finishes', coversFleetAlone: true, when: 'calm', violations: unfinishedWork },
  { name: 'the health says when data flows again', when: 'calm', violations: falseAlarms },
  { name: 'members see the confirmed names', when: 'calm', violations: wrongNames },
  { name: 'the status says when all is well', coversFleetAlone: true, when: 'calm', violations: falseWarnings },
  { name: 'growth stops', when: 'end', violations: growth },
];

const sum = (amounts: readonly bigint[]) => amounts.reduce((total, wei) => total + wei, 0n);
const isCharged = ({ state }: Trade) => state === 'sold' || state === 'paid';
const isRunning = ({ state }: Trade) => state === 'open' || state === 'sold';
const subjectOf = ({ day }: Trade) => (day === null ? 'a dataset' : `day ${day}`);
/** The only loss that the specification allows among honest members: the home is gone, and the storage nodes' 30 days are over. */
const mayBeLost = (buyer: Buyer, { dueAt }: Trade, atSeconds: number) => buyer.hasLostData && dueAt + KEPT_SECONDS < atSeconds;

function* doublePayments({ buyers, trades }: Observed) {
  for (const buyer of buyers) {
    const bought = new Map<string, Trade>();
    for (const trade of trades.filter((each) => each.buyer === buyer.address && isCharged(each)).reverse()) {
      const key = `${trade.listingId} ${trade.day}`;
      const earlier = bought.get(key);
      bought.set(key, trade);
      if (earlier === undefined || (trade.day === null && mayBeLost(buyer, earlier, trade.atSeconds))) continue;
      yield `${buyer.name} has paid twice for ${subjectOf(trade)}`;
    }
  }
}

function* passedBudgets({ buyers, trades }: Observed) {
  for (const { name, address, budgets } of buyers) {
    // The shares of feeds are free, and have no budget.
    const deliveries = trades.filter(
      (trade) => trade.buyer === address && trade.shareId === undefined && trade.day !== null && isCharged(trade),
    );
    for (const [id, charged] of Map.groupBy(deliveries, ({ subscriptionId }) => String(subscriptionId))) {
      const budget = budgets.get(id) ?? 0n;
      if (pricesOf(charged) > budget) yield `${name} has spent ${formatCoins(pricesOf(charged))} of ${formatCoins(budget)} coins`;
    }
  }
}

/** The ledger takes no fees, and an honest owner loses no deposit. So each balance is known to the wei. */
function* wrongBalances({ members, trades, balanceOf, network }: Observed) {
  for (const { name, address, delegate } of members) {
    const delegated = delegate === undefined ? 0n : balanceOf(delegate.address).coins;
    if (delegate !== undefined && delegated > delegate.wei)
      yield `the delegate of ${name} has ${formatCoins(delegated)} coins instead of ${formatCoins(delegate.wei)}`;
    const sales = trades.filter(({ owner }) => owner === address);
    const earned = pricesOf(sales.filter(({ state }) => state === 'paid'));
    const spent = pricesOf(trades.filter((trade) => [address, delegate?.address].includes(trade.buyer) && isCharged(trade)));
    const expected = STARTING_WEI + earned - spent - sum(sales.filter(isRunning).map(depositOf)) - delegated;
    const { coins, credit } = balanceOf(address);
    if (coins + credit !== expected) yield `${name} has ${formatCoins(coins + credit)} coins instead of ${formatCoins(expected)}`;
  }
  const accounts = [...members, ...members.flatMap(({ delegate }) => delegate ?? []), ...network.held.network.markets];
  const total = sum(accounts.map(({ address }) => balanceOf(address).coins));
  if (total !== BigInt(members.length) * STARTING_WEI) yield `members and markets hold ${formatCoins(total)} coins together`;
}

async function* wrongTables({ buyers, trades }: Observed) {
  for (const buyer of buyers)
    for (const [owner, { subscriptionId, table }] of buyer.subscriptions) {
      const where = `the table of ${buyer.name} for ${owner.name}`;
      const days = Map.groupBy<number | null, Row>(await buyer.rowsOf(owner, table), ({ ms }) => dayAt(ms));
      const { items } = await buyer.call('subscription.periods', { subscriptionId });
      for (const trade of paidPeriods(trades, buyer, owner)) {
        const rows = days.get(trade.day);
        days.delete(trade.day);
        const shown = items.find(({ startMs }) => dayAt(startMs) === trade.day);
        const reason = shown?.reason ? english(shown.reason) : 'no reason is given';
        if (rows === undefined && !(mayBeLost(buyer, trade, Date.now() / 1000) && reason.includes('only 30 days')))
          yield `${where} lacks day ${trade.day}: ${reason}`;
        if (rows !== undefined && !isAsSent(rows, buyer, owner, trade))
          yield `${where} has wrong rows for day ${trade.day}: ${JSON.stringify(rows)}`;
        if (shown?.state !== 'paid' || shown.inTable !== (rows !== undefined))
          yield `${where} shows day ${trade.day} as ${shown?.state}, with inTable ${shown?.inTable}`;
      }
      for (const lost of buyer.unpaid) if (lost.owner === owner) days.delete(lost.day);
      for (const day of days.keys()) yield `${where} has day ${day}, which is not paid`;
    }
}

async function* brokenLastingShare({ lastingShare, trades }: Observed) {
  const { owner, partner, table, given } = lastingShare;
  yield* lastingShare.wrongViews();
  const days = Map.groupBy<number | null, Row>(await readTable(table), ({ ms }) => dayAt(ms));
  const paid = trades.filter(({ shareId, state }) => shareId === given.shareId && state === 'paid');
  for (const trade of paid) {
    const rows = days.get(trade.day);
    if (
      rows === undefined
        ? !mayBeLost(partner, trade, Date.now() / 1000)
        : !isAsSent(rows, partner, owner, { ...trade, columns: FIRST_COLUMNS })
    )
      yield `the table of ${partner.name} has wrong rows for day ${trade.day}: ${JSON.stringify(rows ?? [])}`;
  }
  for (const day of owner.owedDays)
    if (day > today() - KEEP_DAYS && !paid.some((trade) => trade.day === day)) yield `${partner.name} has not got day ${day}`;
}

/** A delivery may have more columns than its buyer has subscribed to. */
function isAsSent(rows: readonly Row[], { fixedColumns }: Buyer, owner: Owner, { day, columns }: Trade): boolean {
  const series = SERIES.slice(0, fixedColumns ?? Math.max(columns, Object.keys(rows[0]?.cells ?? {}).length));
  const cellsAt = (ms: number) => Object.fromEntries(series.map((title) => [title, owner.reading(ms, title)]));
  const sent = readingTimes(Number(day)).map((ms) => ({ ms, cells: cellsAt(ms) }));
  return isDeepStrictEqual(rows, sent);
}

async function* unfinishedWork({ members, buyers, trades, balanceOf, network }: Observed) {
  for (const computer of members) {
    const { name, address, delegate } = computer;
    const { scheduler, agenda, openHome } = await computer.member();
    for (const task of scheduler.statuses())
      if (task.blockingError) yield `the task ${task.name} of ${name} is blocked: ${JSON.stringify(task.blockingError)}`;
    // A deletion waits until the storage nodes have kept the data for its buyers.
    for (const { entry, state, error } of agenda.views())
      if (entry.kind !== 'deletion' || state !== 'waiting-for-other') yield `${name} has a job ${entry.kind} that is ${state}: ${error}`;
    if ((await openHome.outbox.pending()).length > 0) yield `${name} has a pending transaction`;
    if (openHome.network.serial !== network.held.network.serial) yield `${name} has an old network file`;
    if (((await openHome.chain.entity(address))?.expiry ?? 0) < Date.now() / 1000) yield `the enrolment of ${name} has expired`;
    if (delegate === undefined) continue;
    const spent = pricesOf(trades.filter((trade) => trade.buyer === delegate.address && isCharged(trade)));
    if (balanceOf(delegate.address).coins + spent < delegate.wei) yield `the delegate of ${name} lacks coins`;
  }
  for (const buyer of buyers.filter((each) => members.includes(each))) {
    for (const trade of trades.filter((each) => each.buyer === buyer.address && isRunning(each)))
      yield `the offer of ${subjectOf(trade)} to ${buyer.name} is still ${trade.state}`;
    for (const { state, reason } of (await buyer.call('order.list', {})).items)
      if (state !== 'cancelled' && (state !== 'paid' || reason !== null))
        yield `an order of ${buyer.name} is ${state}: ${reason && english(reason)}`;
    for (const owner of buyer.subscriptions.keys()) {
      const paid = paidPeriods(trades, buyer, owner).map(({ day }) => day);
      const overdue = await overdueDays(owner);
      for (const day of owner.owedDays.filter((owed) => !overdue.includes(owed)))
        if (day > today() - KEEP_DAYS && !paid.includes(day)) yield `${buyer.name} has not bought day ${day} of ${owner.name}`;
    }
  }
}

async function* wrongNames({ members, story }: Observed) {
  const expected = members.flatMap(({ address, confirmedName }) => (confirmedName === undefined ? [] : `${address} ${confirmedName}`));
  for (const { name, call, confirmedName } of members) {
    const seen = (await call('person.confirmed', { refresh: true })).map((view) => `${view.address} ${view.name}`);
    if (!isDeepStrictEqual(seen.sort(), expected.sort())) yield `${name} sees these names: ${seen.join(', ')}`;
    const own = (await call('naming.list', {})).find(({ state }) => state === 'confirmed');
    if (own?.name !== confirmedName) yield `${name} takes its own name for ${own?.name}`;
    if (confirmedName !== undefined) yield* story.lines.filter((line) => line.includes(confirmedName));
  }
}

function* growth({ samples }: Observed) {
  for (const { name, early, late, ratioMax } of growthOf(samples))
    if (!(late <= ratioMax * early)) yield `${name}: ${early} at first, and ${late} at the end`;
}
