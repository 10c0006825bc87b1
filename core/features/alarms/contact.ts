/**
 * Decides when a machine has lost contact (docs/spec/alarms.md, "Loss of contact").
 * Invariant: a loss counts only after the maker has watched it for a while without a break, with a working connection.
 */
import type { HealthView } from '../../platform/operations/health.ts';
import type { MachineStatusView } from './operations/machine-status.ts';
import type { ContactLoss } from './rules/alarm-log.ts';
import { STALE_MS } from './rules/status-rules.ts';

const LOSS_MS = 10 * 60_000;
/** A status says how long its problem has lasted. The maker then watches only for this time, in which a newer one would arrive. */
const CONFIRM_MS = 2 * 60_000;
/** A longer time between two checks means that the maker's computer has slept. */
const BREAK_MS = 3 * 60_000;

export interface ContactFacts {
  readonly isMakerConnected: boolean;
  readonly isOffHours: boolean;
  readonly status: Pick<MachineStatusView, 'state' | 'sinceMs' | 'lagMinutes'> | null;
  readonly missingColumn: string | null;
  readonly health: Pick<HealthView, 'cause' | 'sinceMs'>;
}

/** Null ends an open alarm, and `unknown` changes nothing. */
type Verdict = ContactLoss | null | 'unknown';

function judge({ isMakerConnected, isOffHours, status, missingColumn, health }: ContactFacts, nowMs: number): Verdict {
  if (health.cause === 'paused') return null;
  const ifDue = (loss: ContactLoss) => (isMakerConnected && !isOffHours ? loss : 'unknown');
  if (missingColumn !== null && health.cause !== 'overdue')
    return ifDue({ cause: 'column', startMs: status?.state === 'silent' ? status.sinceMs : nowMs });
  if (status === null) {
    if (health.cause === 'overdue') return ifDue({ cause: 'overdue', startMs: health.sinceMs ?? nowMs });
    return health.cause === 'flowing' ? null : 'unknown';
  }
  const { state, sinceMs, lagMinutes } = status;
  if (state === 'unreachable' || state === 'silent' || state === 'source-broken') return ifDue({ cause: state, startMs: sinceMs });
  return state === 'unknown' && lagMinutes === null ? 'unknown' : null;
}

export class ContactWatch {
  readonly #suspected = new Map<string, { readonly loss: ContactLoss; readonly sinceMs: number; readonly checkedMs: number }>();

  check(key: string, facts: ContactFacts, nowMs: number): Verdict {
    const verdict = judge(facts, nowMs);
    const earlier = this.#suspected.get(key);
    this.#suspected.delete(key);
    if (verdict === null || verdict === 'unknown') return verdict;
    const isUnbroken = earlier !== undefined && Math.abs(nowMs - earlier.checkedMs) <= BREAK_MS;
    const { loss, sinceMs } = isUnbroken ? earlier : { loss: verdict, sinceMs: nowMs };
    this.#suspected.set(key, { loss, sinceMs, checkedMs: nowMs });
    const reportedMs = loss.startMs + (loss.cause === 'unreachable' ? STALE_MS : 0);
    const dueMs = facts.status === null ? sinceMs + LOSS_MS : Math.max(sinceMs + CONFIRM_MS, Math.min(sinceMs, reportedMs) + LOSS_MS);
    return nowMs >= dueMs ? loss : 'unknown';
  }
}
