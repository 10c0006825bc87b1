/**
 * Decides which of a machine's alarms are announced now (docs/spec/alarms.md, "Announcements").
 *
 * Invariants:
 * - While a machine has an open alarm, the last news about that machine is no end and no withdrawal.
 * - A new alarm waits only while a similar one was announced less than an hour ago. A clearly worse value never waits.
 */
import { type Alarm, type AlarmLog, escalate, isClearlyWorse } from './alarm-log.ts';

const REPEAT_MS = 3_600_000;
/** An alarm that has returned within an hour must stay away this long before its end is announced. */
const RETURN_SETTLE_MS = 30 * 60_000;

export interface News {
  /** `continues` follows the end of another alarm of the same machine. */
  readonly event: 'raised' | 'worse' | 'continues' | 'ended' | 'withdrawn';
  readonly alarm: Alarm;
  /** The alarm's state for the user. An alarm that has just ended counts as open, because the value may still hover at its limit. */
  readonly state: Alarm['state'];
}

const subjectOf = (alarm: Alarm): string => (alarm.kind === 'contact' ? alarm.kind : `${alarm.kind} ${alarm.limit} ${alarm.column}`);

/** `settleMs` is how long after its end an excursion can still turn out to continue. */
export function findNews({ alarms }: AlarmLog, nowMs: number, settleMs: number): News[] {
  const isSettling = (alarm: Alarm) => {
    if (alarm.state !== 'ended') return false;
    const ageMs = nowMs - alarm.toMs;
    return (alarm.kind !== 'contact' && ageMs < settleMs) || (ageMs < RETURN_SETTLE_MS && hasReturned(alarm, alarms));
  };
  // A settling alarm can open again without any news, so an end must not become the last news before that is decided.
  const ends = alarms.some(isSettling) ? [] : alarms.flatMap(findEnd);
  const others = alarms.flatMap((alarm): News | [] => {
    const state = isSettling(alarm) ? 'open' : alarm.state;
    const isOpen = alarm.state === 'open';
    if (isOpen && alarm.announced === 'open') return ends.length > 0 ? { event: 'continues', alarm, state } : [];
    // An excursion can resume after its end was announced, if the messages in between were late.
    if (state === 'withdrawn' || (alarm.announced !== null && !isOpen)) return [];
    if (alarm.announced === null && alarm.announcedMs !== null) return { event: 'worse', alarm, state };
    // An open alarm waits only behind one that the user still takes for open.
    const earlier = isOpen ? alarms.filter(({ announced }) => announced === 'open' && ends.length === 0) : alarms;
    return isRepeat(alarm, earlier, nowMs - alarm.toMs < settleMs, nowMs) ? [] : { event: 'raised', alarm, state };
  });
  return [...ends, ...others];
}

function findEnd(alarm: Alarm): News | [] {
  const { state, announced, announcedMs } = alarm;
  if (state === 'open' || state === announced) return [];
  return (state === 'ended' ? announced : announcedMs) === null ? [] : { event: state, alarm, state };
}

/** Whether a similar alarm ended less than an hour before this one began. */
function hasReturned(alarm: Alarm, alarms: readonly Alarm[]): boolean {
  const isJustBefore = (other: Alarm) => other.startMs < alarm.startMs && alarm.startMs - other.toMs < REPEAT_MS;
  return alarms.some((other) => other.state === 'ended' && subjectOf(other) === subjectOf(alarm) && isJustBefore(other));
}

/** Whether the user has just been told of a similar alarm, and has not acknowledged it. Old periods never hold back a recent alarm. */
function isRepeat(alarm: Alarm, alarms: readonly Alarm[], isRecent: boolean, nowMs: number): boolean {
  return alarms.some((other) => {
    if (other.announcedMs === null || Math.abs(nowMs - other.announcedMs) >= REPEAT_MS) return false;
    if (subjectOf(other) !== subjectOf(alarm) || other.isAcknowledged || other.state === 'withdrawn') return false;
    if (isRecent && alarm.startMs - other.toMs >= REPEAT_MS) return false;
    return alarm.kind === 'contact' || other.kind === 'contact' || !isClearlyWorse(other, alarm.worst.value);
  });
}

/** Notes what was announced. The log may have changed since `findNews`. */
export function markAnnounced(log: AlarmLog, news: readonly News[], nowMs: number): AlarmLog {
  const alarms = log.alarms.map((alarm) => {
    const item = news.find((each) => each.alarm.id === alarm.id);
    if (item === undefined || item.event === 'continues') return alarm;
    if (item.event === 'withdrawn') return alarm.state === 'withdrawn' ? { ...alarm, announced: item.state } : alarm;
    if (item.event === 'ended') return alarm.announced === null ? alarm : { ...alarm, announced: item.state };
    const marked = { ...alarm, announced: item.state, announcedMs: nowMs };
    return marked.kind === 'contact' || item.alarm.kind === 'contact'
      ? marked
      : escalate({ ...marked, knownValue: item.alarm.worst.value });
  });
  return { ...log, alarms };
}
