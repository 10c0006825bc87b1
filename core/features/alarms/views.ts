/** Describes a machine's alarms, limits, names and latest values. Everything comes from memory. */
import { type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { AlarmView, LatestView, LimitView } from './operations/alarms.ts';
import { type Alarm, type ContactLoss, type Excursion, isCurrent } from './rules/alarm-log.ts';
import { excess, type Side } from './rules/limits.ts';
import type { AlarmStore, MachineRef, Scope } from './store.ts';

const ALARMS_SHOWN = 10;
const DIGITS = { usual: 5, max: 15 };

export const displayNameOf = (store: AlarmStore, machine: MachineRef): string => store.settingsOf(machine).displayName || machine.machine;

export function describeWatchedMachine(store: AlarmStore, machine: MachineRef) {
  const { model, serialNumber } = store.settingsOf(machine);
  return {
    displayName: displayNameOf(store, machine),
    model: model || null,
    serialNumber: serialNumber || null,
    limits: describeLimits(store, machine),
    latest: describeLatest(store, machine),
  };
}

export function describeLimits(store: AlarmStore, scope: Scope): LimitView[] {
  return store.limitsOf(scope).map(({ column, unit, low, high, origin }) => ({ column, unit, low, high, origin }));
}

function describeLatest(store: AlarmStore, machine: MachineRef): LatestView[] {
  return store.logOf(machine).latest.flatMap(({ position, ...latest }) => {
    const column = machine.template.columns[position];
    return column === undefined ? [] : { title: column.title, unit: column.unit, ...latest };
  });
}

export function currentAlarms(store: AlarmStore, machine: MachineRef): AlarmView[] {
  const current = store.logOf(machine).alarms.filter(isCurrent);
  return current.slice(0, ALARMS_SHOWN).map((alarm) => describeAlarm(store, machine, alarm));
}

export const openAlarmsOf = (store: AlarmStore, machine: MachineRef): Alarm[] =>
  store.logOf(machine).alarms.filter(({ state }) => state === 'open');

export function describeAlarm(store: AlarmStore, machine: MachineRef, alarm: Alarm): AlarmView {
  const excursion = alarm.kind === 'contact' ? undefined : alarm;
  return {
    alarmId: alarm.id,
    fleet: machine.name,
    machine: machine.machine,
    displayName: displayNameOf(store, machine),
    kind: alarm.kind,
    column: excursion?.column ?? null,
    unit: excursion?.unit ?? '',
    limit: excursion?.limit ?? null,
    startMs: alarm.startMs,
    endMs: alarm.state === 'open' ? null : alarm.toMs,
    worst: excursion?.worst ?? null,
    isAcknowledged: alarm.isAcknowledged,
    isWithdrawn: alarm.state === 'withdrawn',
    text: alarm.kind === 'contact' ? describeLoss(alarm) : describeExcursion(alarm),
  };
}

export function describeExcursion(excursion: Pick<Excursion, 'kind' | 'column' | 'unit' | 'limit' | 'worst'>): Sentence {
  const { kind, column, unit, limit, worst } = excursion;
  const suffix = unit === '' ? '' : ` ${unitForPeople(unit)}`;
  const exact = (value: number) => ({ decimal: String(value) });
  const shown = roundBeyond(kind, limit, worst.value);
  return kind === 'high'
    ? say`"${column}" was ${exact(shown)}${suffix} at ${new Date(worst.atMs)}, above the limit of ${exact(limit)}${suffix}.`
    : say`"${column}" was ${exact(shown)}${suffix} at ${new Date(worst.atMs)}, below the limit of ${exact(limit)}${suffix}.`;
}

/** Rounds a reading for a sentence. The result keeps all digits before the decimal mark, and still lies beyond the limit. */
function roundBeyond(side: Side, limit: number, value: number): number {
  for (let digits = Math.max(DIGITS.usual, Math.ceil(Math.log10(Math.abs(value)))); digits <= DIGITS.max; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (excess(side, limit, rounded) > 0) return rounded;
  }
  return value;
}

function describeLoss({ cause, startMs }: ContactLoss): Sentence {
  const start = new Date(startMs);
  return {
    unreachable: say`The customer's computer stopped reporting at ${start}.`,
    silent: say`The customer's computer reported at ${start} that it gets no readings from the machine.`,
    'source-broken': say`The customer's computer reported at ${start} that it cannot collect readings.`,
    overdue: say`The deliveries stopped at ${start}.`,
    column: say`A required column was found without usable readings at ${start}.`,
  }[cause];
}
