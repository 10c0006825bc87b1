/** Compares the health that the programs show and announce with what the machines have sent, and with the payments on the chain. */

import { VALID_MS } from '../../../core/platform/member/home/connection-rules.ts';
import { connectionParts } from '../../../core/platform/operations/connection.ts';
import type { HealthEntryView } from '../../../core/platform/operations/health.ts';
import type { Computer } from './computer.ts';
import { overdueDays } from './deadlines.ts';
import type { Buyer, Owner } from './people.ts';
import type { Snapshot, Trade } from './snapshot.ts';
import { DAY_MS, HOUR_MS } from './time.ts';
import { settle, type World } from './world.ts';

/** Two periods, and the feed's wait. */
const OVERDUE_MS = 2 * DAY_MS + HOUR_MS;
/** A longer tick would count as a sleep. */
const TICK_MS = 55_000;
const TICKS_MAX = 4;

/** A source's process does not share the wrong clock of a simulated computer, as it would on a real one. */
const isChecked = ({ isRunning, clockErrorMs }: Computer) => isRunning && clockErrorMs === 0;

function isAnnounced(computer: Computer, { about }: HealthEntryView): boolean {
  return computer.announced.get(`${about.kind} ${about.id}`)?.needsAttention ?? computer.isFromBackup;
}

/** Each day begins like the end of a sleep, after which a program announces nothing for a minute. */
export async function awaitAnnouncements(world: World): Promise<void> {
  let ticks = 0;
  for (const computer of world.members.filter(isChecked)) {
    const isDue = (entry: HealthEntryView) =>
      entry.health.needsAttention && entry.health.cause !== 'offline' && !isAnnounced(computer, entry);
    while ((await computer.call('health.list', {})).some(isDue) && ticks++ < TICKS_MAX) await settle(world, TICK_MS, 1);
  }
}

/** An answer counts for two minutes, so a firewall that follows another event of the same day may take that long to show. */
export async function outlastAnswers(world: World): Promise<void> {
  const untilMs = Date.now() + VALID_MS.service;
  while (Date.now() <= untilMs && !(await hiddenFirewalls(world).next()).done) await settle(world, TICK_MS, 1);
}

export async function* hiddenStalls({ members, owners, buyers, trades }: World & Snapshot) {
  for (const computer of members.filter((each) => isChecked(each) && (each.link.isDown || each.link.isFirewalled)))
    for (const { about, health } of await computer.call('health.list', {}))
      if (about.kind !== 'source' && health.state === 'working') yield `the ${about.kind} of ${computer.name} is working without the chain`;
  for (const owner of owners.filter(isChecked)) {
    // One outage must not become the usual interval. A restored home may know no other pause.
    const usualMs = owner.pausesMs.toSorted((left, right) => right - left)[owner.isFromBackup ? 0 : 1] ?? 0;
    if (Date.now() - owner.sentMs < Math.max(usualMs, owner.pausesMs[1] ?? 0) + DAY_MS / 2) continue;
    // A restored source may still wait for its first reading.
    for (const entry of await owner.call('health.list', {})) yield* unlessReported(owner, entry, owner.isFromBackup);
  }
  for (const buyer of buyers.filter(isChecked))
    for (const [owner, { subscriptionId, sinceMs }] of buyer.subscriptions) {
      const entry = await entryOf(buyer, subscriptionId);
      if (entry !== undefined && Date.now() - deliveredMs(trades, buyer, owner) > OVERDUE_MS)
        yield* unlessReported(buyer, entry, Date.now() - sinceMs <= OVERDUE_MS);
    }
}

/** Behind a firewall, no part of the connection works, and each names the hosts that do not answer. */
export async function* hiddenFirewalls({ members }: World) {
  for (const { name, call } of members.filter(({ isRunning, link }) => isRunning && link.isFirewalled)) {
    const view = await call('network.connection', {});
    for (const part of connectionParts)
      if (view[part].state !== 'down' || !view[part].failing.some((place) => place.startsWith('127.0.0.1:')))
        yield `${name} is behind a firewall, and sees the ${part} as ${JSON.stringify(view[part])}`;
  }
}

export async function* falseAlarms({ members, owners, buyers, trades }: World & Snapshot) {
  for (const { name, call } of members) {
    const view = await call('network.connection', {});
    if (view.state !== 'working') yield `${name} sees the connection as ${JSON.stringify(view)}`;
  }
  for (const buyer of buyers)
    for (const [owner, { subscriptionId }] of buyer.subscriptions) {
      const health = (await entryOf(buyer, subscriptionId))?.health;
      const isFlowing = Date.now() - deliveredMs(trades, buyer, owner) < 1.5 * DAY_MS;
      if (health === undefined || (isFlowing && health.state !== 'working')) yield `${buyer.name} sees ${JSON.stringify(health)}`;
    }
  for (const owner of owners)
    for (const { health } of await owner.call('health.list', {})) {
      // With two clocks, the period seems to have closed before its readings arrived.
      if (health.cause === 'old-readings' && owner.wasClockBehind) continue;
      if (health.cause === 'overdue' && (await overdueDays(owner)).length > 0) continue;
      const mayBeSilent = owner.isFromBackup || Date.now() - owner.sentMs > HOUR_MS;
      const isExcused = mayBeSilent && ['silent', 'source', 'waiting'].includes(health.cause);
      if (health.state !== 'working' && !isExcused) yield `${owner.name} sees ${JSON.stringify(health)}`;
    }
}

function* unlessReported(computer: Computer, entry: HealthEntryView, mayWait: boolean) {
  const { state, cause, needsAttention } = entry.health;
  const stall = `the ${entry.about.kind} of ${computer.name} gets no data, and is ${state} (${cause})`;
  if (state !== 'working' && mayWait) return;
  if (!needsAttention) yield stall;
  else if (!isAnnounced(computer, entry)) yield `${stall}, but nobody was told`;
}

async function entryOf(buyer: Buyer, subscriptionId: string): Promise<HealthEntryView | undefined> {
  return (await buyer.call('health.list', {})).find(({ about }) => about.id === subscriptionId);
}

function deliveredMs(trades: readonly Trade[], buyer: Buyer, { feed }: Owner): number {
  const paid = trades.filter((trade) => trade.buyer === buyer.address && trade.listingId === feed.listingId && trade.state === 'paid');
  return 1000 * Math.max(0, ...paid.map(({ atSeconds }) => atSeconds));
}
