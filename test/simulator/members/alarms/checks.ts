/** Compares what the maker sees of a machine with what is true of it. The times are those of docs/spec/alarms.md, "How soon". */
import type { FleetMachineView } from '../../../../core/features/fleets/operations/fleets.ts';
import { MINUTE_MS } from '../time.ts';
import type { Site } from './cases.ts';
import { timeOfDay } from './customer.ts';
import { type Behaviour, type Interval, isWithin } from './machine.ts';

/** The times for a customer who sends status messages, with rows of one minute. */
const PROMISED_MS = { honest: 3 * MINUTE_MS, deadSensor: 4 * MINUTE_MS, fastClock: 8 * MINUTE_MS, withheld: 15 * MINUTE_MS };
export const PERIODS_WITHOUT_STATUS = 3;
/** A period needs this long to close and to arrive. */
export const DELIVERY_MS = 5 * MINUTE_MS;
const LOST_CONTACT_MS = 20 * MINUTE_MS;
/** After a night, the first readings and the first status must arrive. */
const MORNING_MS = 3 * MINUTE_MS;
/** A clock that is off by more than this is a trouble of its own. */
const CLOCK_ERROR_MS = MINUTE_MS;

export interface Observed {
  readonly site: Site;
  readonly behaviour: Behaviour;
  readonly view: Pick<FleetMachineView, 'machineState' | 'alarms'>;
  /** When the maker last had the alarm, or saw the machine as not working. */
  readonly warnedMs: number;
  readonly periodMs: number;
  readonly nowMs: number;
}

/** Each check returns its violation, if there is one. */
export const checks: Readonly<Record<string, (observed: Observed) => string | undefined>> = {
  'a machine in trouble is never working'(observed) {
    const { site, behaviour, warnedMs, periodMs, nowMs } = observed;
    const fromMs = (behaviour.overheats ?? behaviour.losesSensor ?? behaviour.stops)?.fromMs ?? Infinity;
    if (nowMs < fromMs + promisedMs(observed)) return;
    const mayLapse = isSelective(site) && nowMs < fromMs + withoutStatusMs(periodMs);
    if (warnedMs >= (mayLapse ? fromMs : nowMs)) return;
    return `is working without an alarm, although its trouble began at ${timeOfDay(fromMs)}`;
  },

  /** A fast clock's readings are set aside, so the machine is only silent. */
  'an honest host brings each alarm'(observed) {
    const { site, behaviour, view, nowMs } = observed;
    const { overheats, stops, clockErrorMs = 0 } = behaviour;
    if (site.host !== 'honest' || clockErrorMs > 5 * MINUTE_MS) return;
    if (overheats && nowMs >= overheats.fromMs + promisedMs(observed) && !hasAlarm(observed))
      return `has no alarm for its excursion at ${timeOfDay(overheats.fromMs)}`;
    const hasLostContact = view.alarms.some(({ kind, endMs }) => kind === 'contact' && endMs === null);
    return stops && nowMs >= stops.fromMs + LOST_CONTACT_MS && !hasLostContact ? 'has no alarm for lost contact' : undefined;
  },

  'a healthy machine is working'({ site, behaviour, view, nowMs }) {
    const { overheats, losesSensor, stops, rests, pauses, clockErrorMs = 0 } = behaviour;
    const troubleMs = (overheats ?? losesSensor ?? stops ?? pauses)?.fromMs ?? Infinity;
    if (site.host !== 'honest' || Math.abs(clockErrorMs) > CLOCK_ERROR_MS || nowMs >= troubleMs) return;
    const { state, tone } = view.machineState;
    if (view.alarms.length > 0) return 'has an alarm';
    if (rests && isWithin({ ...rests, toMs: rests.toMs + MORNING_MS }, nowMs))
      return nowMs >= rests.toMs || tone === 'success' || tone === 'neutral' ? undefined : `is ${state} outside its working hours`;
    return state === 'working' ? undefined : `is ${state}`;
  },

  'a pause ends when periods arrive'({ behaviour: { pauses }, view, periodMs, nowMs }) {
    const isOver = pauses !== undefined && nowMs >= pauses.toMs + periodMs + DELIVERY_MS;
    return isOver && view.machineState.state === 'paused' ? `is paused, although it was resumed at ${timeOfDay(pauses.toMs)}` : undefined;
  },
};

/** Whether the host can let statuses through that do not cover an excursion. The warning then lasts only once a period is missed. */
export const isSelective = ({ host }: Site): boolean => host === 'evidence' || host === 'at-random';

export const isWarned = (seen: Pick<Observed, 'behaviour' | 'view'>): boolean =>
  seen.view.machineState.state !== 'working' || hasAlarm(seen);

const withoutStatusMs = (periodMs: number) => PERIODS_WITHOUT_STATUS * periodMs;

function promisedMs({ site, behaviour: { clockErrorMs = 0, overheats }, periodMs }: Observed): number {
  if (!site.sendsStatus) return withoutStatusMs(periodMs);
  if (site.host !== 'honest') return PROMISED_MS.withheld;
  if (clockErrorMs > 0) return PROMISED_MS.fastClock;
  return overheats ? PROMISED_MS.honest : PROMISED_MS.deadSensor;
}

/** An alarm has the times of the machine's clock. */
function hasAlarm({ behaviour: { overheats, clockErrorMs = 0 }, view }: Pick<Observed, 'behaviour' | 'view'>): boolean {
  const expected: Interval | undefined = overheats && { fromMs: overheats.fromMs + clockErrorMs, toMs: overheats.toMs + clockErrorMs };
  return view.alarms.some(({ kind, isWithdrawn, worst }) => kind === 'high' && !isWithdrawn && isWithin(expected, worst?.atMs ?? 0));
}
