/** Finds out what a status message may say of a customer's machines, and reads their states and values. */

import { once } from '../../../../base/once.ts';
import { fitsInColumn } from '../../../../dataset/readings/table-of-readings.ts';
import type { MachineStatus } from '../../../alarms/rules/machine-status.ts';
import { CLOCK_OFFSET_MS_MAX, UNCHANGED_MS_MAX, WINDOW_MS } from '../../../alarms/rules/status-rules.ts';
import type { Channel } from '../../../channels/rules/channel.ts';
import { sendingChannel } from '../../../channels/selling/keys.ts';
import { columnsAt, formerSeries } from '../../../feeds/selling/corrected-columns.ts';
import { demandOf } from '../../../feeds/selling/health.ts';
import { lostColumnError } from '../../../feeds/selling/listing.ts';
import { isUnreadable } from '../../../feeds/selling/period-table.ts';
import { type FeedColumn, type StoredFeed, seriesOf } from '../../../feeds/selling/records.ts';
import { newestListing } from '../../../listings/listing-records.ts';
import { isSkipped, type Listing } from '../../../listings/rules/listing.ts';
import { requireListing } from '../../../listings/selling/own-listings.ts';
import { periodAt } from '../../../periods/rules/periods.ts';
import { isSilent } from '../../../periods/rules/silence.ts';
import { type Demand, flowFinding, isSwitchedOff, type SourceFacts } from '../../../sources/health-rules.ts';
import type { SuppliedMachine } from '../../supplies/record.ts';
import type { SupplyContext } from '../../supplies/supply.ts';
import { JournalTail } from './journal-tail.ts';
import { type Rows, recentRange, recentValues, rowStart } from './recent-values.ts';

/** Everything that decides what a machine may send. It is plain data, so a comparison shows whether the consent has changed. */
export interface Permission extends Pick<StoredFeed, 'state' | 'source' | 'cadence' | 'columns' | 'corrections'> {
  readonly channel: Channel;
  readonly first: number;
  readonly last: number;
  readonly pauses: readonly Pick<Listing, 'skipped'>[];
  readonly hasLostColumn: boolean;
}

/** Returns null if the machine must not appear in a status, for example after its end, or after a restore that is not confirmed. */
export async function readPermission(context: SupplyContext, { listingId, shareId }: SuppliedMachine): Promise<Permission | null> {
  const { member, selling, feeds } = context;
  const sending = await sendingChannel(member, selling, listingId, shareId);
  // Read the feed before its listing. A resumed feed is stored after the listing that skips its pause.
  const feed = feeds.ofListing(listingId)?.stored;
  if (sending === null || feed === undefined || feed.state === 'ended') return null;
  const stored = await requireListing(member.openHome, listingId);
  const columnCount = Math.min(feed.template?.columns.length ?? 0, sending.listing.columns.length - 1);
  return {
    channel: sending.channel,
    state: feed.state,
    source: feed.source,
    cadence: feed.cadence,
    columns: feed.columns.slice(0, columnCount),
    corrections: feed.corrections,
    first: Math.max(sending.first, feed.firstPeriod),
    last: sending.last,
    pauses: stored.versions.flatMap(({ listing: { skipped } }) => (skipped ? { skipped } : [])),
    hasLostColumn: lostColumnError(feed, newestListing(stored)) !== null,
  };
}

/** Of rows that arrive late, a status covers those of this time before the machine's newest. Older ones come with their periods. */
const LATE_MS = 2 * 3_600_000;

type SourceCheck = Awaited<ReturnType<typeof checkSource>>;

/** Returns the machines in the order of `permissions`. The caller keeps `tails` for the next call. */
export async function readMachines(
  context: SupplyContext,
  permissions: readonly Permission[],
  tails: Map<string, JournalTail>,
  nowMs: number,
): Promise<MachineStatus[]> {
  const machines: MachineStatus[] = [];
  for (const [source, ofSource] of Map.groupBy(permissions, (permission) => permission.source)) {
    const check = once(() => checkSource(context, source, ofSource, tails, nowMs));
    for (const permission of ofSource) machines[permissions.indexOf(permission)] = await readMachine(context, check, permission, nowMs);
  }
  return machines;
}

/** Reads what all machines of a source share. `rowsOf` returns a machine's recent rows, and before them those that have arrived late. */
async function checkSource(
  { sources }: SupplyContext,
  source: string,
  permissions: readonly Permission[],
  tails: Map<string, JournalTail>,
  nowMs: number,
) {
  const journal = await sources.journalOf(source);
  const { facts } = await sources.reportOf(source, nowMs);
  const tailOf = (key: string) => tails.getOrInsertComputed(key, () => new JournalTail());
  const seriesIn = (permission: Permission) => [...seriesOf(permission.columns), ...formerSeries(permission)];
  const machineTimeOf = (permission: Permission) => nowMs - leastLag(facts, seriesOf(permission.columns));
  const series = permissions.flatMap(seriesIn);
  const startMs = Math.min(...permissions.map(({ cadence }) => recentRange(cadence, nowMs).fromMs));
  const older = { fromMs: Math.min(...permissions.map(machineTimeOf)) - LATE_MS, toMs: startMs };
  const firstLate = await tailOf(source).findLate(journal, series, older, nowMs - WINDOW_MS);
  const shared = tailOf(source).open(journal, series, startMs);

  const rowsOf = async (permission: Permission): Promise<Rows[]> => {
    const { cadence, channel } = permission;
    const recent = { ...recentRange(cadence, nowMs), journal: shared };
    const firstMs = await firstLate(seriesIn(permission), machineTimeOf(permission) - LATE_MS);
    if (firstMs === undefined) return [recent];
    const fromMs = rowStart(cadence, firstMs);
    // A late row is finished by the machine's clock.
    const toMs = Math.min(recent.fromMs, recentRange(cadence, machineTimeOf(permission)).toMs);
    return [{ fromMs, toMs, journal: tailOf(channel.shareId).open(journal, seriesIn(permission), fromMs) }, recent];
  };
  return { facts, lastValues: new Map((await journal.series()).map(({ name, last }) => [name, last])), rowsOf };
}

/** Returns by how much the newest reading of each series is at least dated before its arrival. */
function leastLag(facts: SourceFacts, series: readonly string[]): number {
  const lags = series.flatMap((name) => facts.series.get(name) ?? []).map(({ arrivedMs, newestMs }) => arrivedMs - newestMs);
  return lags.length === 0 ? 0 : Math.min(...lags);
}

async function readMachine(
  { feeds }: SupplyContext,
  check: () => Promise<SourceCheck>,
  permission: Permission,
  nowMs: number,
): Promise<MachineStatus> {
  const { channel, cadence, first, last, pauses } = permission;
  const { shareId, listingId } = channel;
  const [, feed] = feeds.find(listingId);
  // Without the consent to revisions, the late readings of a closed period stay private.
  const isFinal = (period: number) => !feed.stored.revises && feed.closed.has(period);
  const isAllowed = (period: number) => period >= first && period <= last && !isSkipped(pauses, period) && !isFinal(period);
  const period = periodAt(cadence, nowMs);
  if (permission.state === 'paused') return { shareId, state: 'paused', columns: [] };
  // Even the state would show whether the machine runs at a time that the customer keeps private.
  if (!isAllowed(period) || permission.hasLostColumn) return { shareId, state: 'waiting', columns: [] };

  const present = [...columnsAt(permission, period).entries()].filter(([, { fromMs = 0 }]) => fromMs <= nowMs);
  const required = present.filter(([position]) => !feed.stored.template?.columns[position]?.optional);
  const demand = { ...demandOf(feed), series: seriesOf(present.map(([, column]) => column)) };
  try {
    const source = await check();
    const columns = await recentValues(await source.rowsOf(permission), permission, isAllowed);
    const state = stateOfSource(source.facts, demand, nowMs);
    if (state !== 'running') return { shareId, state, columns };
    return { shareId, columns, ...stateOfColumns(source, required, demand, (ms) => isAllowed(periodAt(cadence, ms)), nowMs) };
  } catch (error) {
    if (isUnreadable(error)) return { shareId, state: 'source-broken', columns: [] };
    throw error;
  }
}

/**
 * A machine is `running` only if each required column has a fresh reading that a table can hold. States and counters may rest.
 * The lag would reveal the time of a reading, so a reading from a private time only counts as missing.
 */
function stateOfColumns(
  { facts, lastValues }: SourceCheck,
  required: readonly [position: number, FeedColumn][],
  { series, calendar }: Demand,
  isShared: (ms: number) => boolean,
  nowMs: number,
): Pick<MachineStatus, 'state' | 'missing' | 'lag'> {
  let lag: number | undefined;
  for (const [missing, column] of required) {
    const flow = facts.series.get(column.series ?? '');
    if (flow === undefined) return { state: 'silent', missing };
    const isRegular = flow.isEven && column.kind === 'number' && (column.take ?? 'mean') === 'mean';
    const limitMs = isRegular ? flow.limitMs : Math.max(flow.limitMs, UNCHANGED_MS_MAX);
    const last = Number(lastValues.get(column.series ?? ''));
    const isUsable = column.kind === 'text' || (Number.isFinite(last) && fitsInColumn(column, last));
    if (!isUsable || isSilent({ ...flow, limitMs }, nowMs, calendar)) return { state: 'silent', missing };
    // A value that is sent only when it changes can be old when it arrives, so the machine's other series stand in for it.
    const lagMs = leastLag(facts, isRegular ? seriesOf([column]) : series);
    if (lagMs <= Math.max(CLOCK_OFFSET_MS_MAX, flow.limitMs)) continue;
    if (!isShared(flow.arrivedMs - lagMs)) return { state: 'silent', missing };
    lag ??= Math.round(lagMs / 60_000);
  }
  return lag === undefined ? { state: 'running' } : { state: 'unknown', lag };
}

/** Only the machine's own series count, so the state says nothing about other machines at the same source. */
export function stateOfSource(facts: SourceFacts, demand: Demand, nowMs: number): MachineStatus['state'] {
  const cause = flowFinding(facts, demand, nowMs)?.cause;
  const hasError = facts.error !== null && !isSwitchedOff(facts);
  if (hasError && (facts.hasFailed || cause === 'silent')) return 'source-broken';
  if (cause === 'off-hours') return 'off-hours';
  return cause === undefined && !facts.hasFailed ? 'running' : 'silent';
}
