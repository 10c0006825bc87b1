/** Decides when a customer sends a status message, and which ones the maker accepts (docs/spec/alarms.md#status-messages). */
import type { Acknowledgement } from '../../channels/rules/acknowledgement.ts';
import type { ColumnStatus, MachineStatus } from './machine-status.ts';

/** The customer looks at its machines this often. */
export const CHECK_MS = 60_000;
/** A row is finished this long after its end, because many sources deliver their readings in batches of ten seconds. */
export const SETTLE_MS = 15_000;
/** Without news, the customer sends a status this often. */
export const HEARTBEAT_MS = 5 * 60_000;
/** A status covers the rows of two heartbeats, so one lost message hides no extreme value. */
export const WINDOW_MS = 2 * HEARTBEAT_MS;
export const STALE_MS = WINDOW_MS + CHECK_MS;
/** Two clocks count as agreeing if they differ by at most this. */
export const CLOCK_OFFSET_MS_MAX = 5 * 60_000;
/** A column without a steady pace may be sent only when it changes, so its last value counts for this long. */
export const UNCHANGED_MS_MAX = 26 * 3_600_000;

type Limit = Acknowledgement['limits'][number];

/** Whether a machine's state has changed, a row has crossed a limit, or a row lies further outside than the maker knows. */
export function hasNews(sent: MachineStatus | undefined, present: MachineStatus, limits: readonly Limit[]): boolean {
  if (sent?.state !== present.state) return true;
  return limits.some((limit) => {
    const before = compare(sent.columns[limit.column], limit);
    const now = compare(present.columns[limit.column], limit);
    return now.side !== before.side || now.below > before.below || now.above > before.above;
  });
}

/** Returns on which side of a limit the latest value lies, and by how much the extremes miss it. */
function compare(column: ColumnStatus | undefined, limit: Limit) {
  if (column?.length !== 3) return { side: 0, below: 0, above: 0 };
  const [[latest], [lowest], [highest]] = column;
  const low = limit.low ?? -Infinity;
  const high = limit.high ?? Infinity;
  return { side: Number(latest > high) - Number(latest < low), below: Math.max(0, low - lowest), above: Math.max(0, highest - high) };
}

const isInFuture = (atMs: number, nowMs: number) => atMs > nowMs + CLOCK_OFFSET_MS_MAX;

/** Whether a status replaces the known one. A known status lies in the future only if the maker's clock was set back. */
export function isNewer(atMs: number, knownMs: number | undefined, nowMs: number): boolean {
  return !isInFuture(atMs, nowMs) && (knownMs === undefined || atMs > knownMs || isInFuture(knownMs, nowMs));
}

export const isFresh = (atMs: number, nowMs: number) => nowMs - atMs < STALE_MS && !isInFuture(atMs, nowMs);
