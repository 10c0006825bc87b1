/** Gathers what a maker knows of a machine's present condition. The machine's state and its alarm for lost contact both build on this. */

import { promiseOf } from '../feeds/rules/coverage.ts';
import type { Template } from '../feeds/rules/template.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { periodAt, periodRange } from '../periods/rules/periods.ts';
import { expectedPeriods } from '../periods/rules/silence.ts';
import type { Subscription } from '../subscriptions/subscription.ts';
import type { Latest } from './rules/latest.ts';
import { type Limit, limitsByPosition } from './rules/limits.ts';
import { UNCHANGED_MS_MAX } from './rules/status-rules.ts';
import { describeStatus, type StatusSource } from './status-view.ts';
import type { AlarmStore, MachineRef } from './store.ts';

const BEHIND_PERIODS = 3;

export function watchMachine(statuses: StatusSource, store: AlarmStore, machine: MachineRef, subscription: Subscription, nowMs: number) {
  const { listingId, record, keys, versions, lastSnapshot } = subscription;
  const { template } = machine;
  const limits = store.limitsOf(machine);
  const endOf = (period = -1) => (period < 0 ? null : periodRange(template.cadence, period).toMs);
  const promisedMs = record.statusPromise?.isOn ? endOf(record.statusPromise.period) : null;
  const lastDeliveryMs = endOf(lastSnapshot?.books.lastDelivered);
  const status = keys.isActive ? describeStatus(statuses, { listingId, template, limits, promisedMs, lastDeliveryMs }, nowMs) : null;
  if (status !== null) return { status, missingColumn: status.missingColumn, behindSinceMs: null };

  const { latest, scanned } = store.logOf(machine);
  const period = new PeriodSet(scanned ?? []).last;
  const delivery = lastSnapshot?.books.deliveryFor(period);
  const hasRows = delivery !== undefined && !delivery.isAdopted && !delivery.isEmpty;
  const missingColumn = hasRows ? findMissingColumn(template, limits, latest, period, record.sinceMs) : null;
  const timetable = { cadence: template.cadence, calendar: versions.calendar, promise: promiseOf(record.listing) };
  const isBehind = expectedPeriods(timetable, lastDeliveryMs ?? nowMs, nowMs, BEHIND_PERIODS) >= BEHIND_PERIODS;
  return { status, missingColumn, behindSinceMs: isBehind && machine.customer !== undefined ? lastDeliveryMs : null };
}

/**
 * Returns the title of a required column that has stopped, as far as the deliveries up to `period` show it.
 * A column with limits has stopped if it lacks this period, unless it has also skipped earlier ones, as a slow column does.
 */
export function findMissingColumn(
  { columns, cadence }: Template,
  limits: readonly Limit[],
  latest: readonly Latest[],
  period: number,
  joinedMs: number,
): string | null {
  const { fromMs, toMs } = periodRange(cadence, period);
  const [newest] = latest.filter(({ atMs }) => atMs >= fromMs).toSorted((left, right) => right.atMs - left.atMs);
  const watched = new Set(limitsByPosition(limits).map(({ column }) => column));
  const missing = columns.find(({ optional }, position) => {
    const own = latest.find((each) => each.position === position);
    if (optional || (own?.atMs ?? 0) >= fromMs) return false;
    if (fromMs - (own?.atMs ?? joinedMs) > UNCHANGED_MS_MAX) return true;
    // A machine that stops just after a period has begun leaves some columns of that period empty.
    if (!watched.has(position) || (newest?.atMs ?? toMs) - (own?.atMs ?? 0) < (toMs - fromMs) / 2) return false;
    if (own === undefined || newest === undefined) return true;
    const shift = periodAt(cadence, newest.atMs) - periodAt(cadence, own.atMs);
    return own.trend.every((value, index) => value !== null || (newest.trend[index - shift] ?? null) === null);
  });
  return missing?.title ?? null;
}
