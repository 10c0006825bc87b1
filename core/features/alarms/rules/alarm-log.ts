/**
 * The rules that turn evidence into one machine's alarms (docs/spec/alarms.md). All functions return a new log.
 *
 * Invariants:
 * - Once its periods are delivered, each excursion has exactly one alarm that is not withdrawn. The order and the repetition of
 *   deliveries and status messages do not matter.
 * - A delivery replaces all earlier evidence of its period, and a status adds nothing to a delivered period.
 * - An alarm that gets clearly worse is neither acknowledged nor announced.
 * - The size of a log is bounded.
 */
import { z } from 'zod';
import type { Template } from '../../feeds/rules/template.ts';
import { type PeriodRun, PeriodSet } from '../../periods/rules/period-set.ts';
import { periodAt, periodRange } from '../../periods/rules/periods.ts';
import type { Evidence } from './evidence.ts';
import { latestSchema, updateLatest } from './latest.ts';
import { excess, type Limit, sides } from './limits.ts';
import { calmMsOf, groupExcursions, joinSpans, type Span, spanSchema, withoutPeriod } from './spans.ts';

export const ALARMS_KEPT = 100;
export const RUNS_MAX = 200;

const states = z.enum(['open', 'ended', 'withdrawn']);
const common = z.object({
  id: z.string(),
  state: states,
  startMs: z.int(),
  /** The end, or for an open alarm the end of its evidence. */
  toMs: z.int(),
  isAcknowledged: z.boolean(),
  /** The state that the user has been told. Null if the alarm is new, or has become clearly worse. */
  announced: states.nullable(),
  /** When the alarm was last announced as new or worse. */
  announcedMs: z.int().nullable(),
});

const excursionSchema = common.extend({
  kind: z.enum(sides),
  column: z.string(),
  unit: z.string(),
  limit: z.number(),
  /** The width of the range, or the size of the limit if there is only one. */
  scale: z.number(),
  spans: z.array(spanSchema).min(1),
  worst: spanSchema.shape.worst,
  /** The worst value that the user has been told, or has acknowledged. */
  knownValue: z.number(),
});
export type Excursion = z.infer<typeof excursionSchema>;

const lossCause = z.enum(['unreachable', 'silent', 'source-broken', 'overdue', 'column']);
const contactSchema = common.extend({ kind: z.literal('contact'), cause: lossCause });
export type ContactLoss = Pick<z.infer<typeof contactSchema>, 'cause' | 'startMs'>;

export const alarmLogSchema = z.object({
  /** Open alarms first, and then the newest. */
  alarms: z.array(z.discriminatedUnion('kind', [excursionSchema, contactSchema])),
  latest: z.array(latestSchema),
  /** The periods whose delivery needs no reading. Null until the deliveries are first looked at. */
  scanned: z.array(z.tuple([z.int(), z.int()])).nullable(),
});
export type AlarmLog = z.infer<typeof alarmLogSchema>;
export type Alarm = AlarmLog['alarms'][number];

export const emptyLog: AlarmLog = { alarms: [], latest: [], scanned: null };
const unannounced = { isAcknowledged: false, announced: null, announcedMs: null };

export interface AlarmRules {
  readonly template: Template;
  readonly limits: readonly Limit[];
  newId(): string;
}

/** Whether an alarm is open, or waits for its acknowledgement. */
export const isCurrent = ({ state, isAcknowledged }: Alarm): boolean => state === 'open' || (state === 'ended' && !isAcknowledged);

export function compareAlarms(left: Alarm, right: Alarm): number {
  return Number(right.state === 'open') - Number(left.state === 'open') || right.startMs - left.startMs || left.id.localeCompare(right.id);
}

/** Whether a value lies at least half as far again beyond the limit as the known value, and further by a tenth of the scale. */
export function isClearlyWorse({ kind, limit, scale, knownValue }: Excursion, value: number): boolean {
  const further = excess(kind, knownValue, value);
  return further > 0 && further >= Math.max(excess(kind, limit, knownValue) / 2, scale / 10);
}

/** Makes an alarm new again if it is clearly worse than the user knows. */
export function escalate(alarm: Excursion): Excursion {
  const { kind, knownValue, worst } = alarm;
  if (isClearlyWorse(alarm, worst.value)) return { ...alarm, knownValue: worst.value, isAcknowledged: false, announced: null };
  // After a correction, a rise is measured from the corrected value.
  return excess(kind, knownValue, worst.value) < 0 ? { ...alarm, knownValue: worst.value } : alarm;
}

export function acknowledge(alarm: Alarm): Alarm {
  return alarm.kind === 'contact' ? { ...alarm, isAcknowledged: true } : { ...alarm, isAcknowledged: true, knownValue: alarm.worst.value };
}

/** Applies a delivery or a status. Alarms for a limit that is not in force end, and otherwise stay as they are. */
export function applyEvidence(log: AlarmLog, given: Evidence, rules: AlarmRules): AlarmLog {
  const evidence = given.period === null ? withoutDelivered(given, log, rules.template) : given;
  const latest = updateLatest(log.latest, evidence, rules.template.cadence);
  const untouched = new Set(log.alarms);
  const alarms: Alarm[] = [];
  for (const { column, unit, low, high, positions } of rules.limits)
    for (const kind of sides) {
      const limit = kind === 'high' ? high : low;
      if (limit === null) continue;
      const known = log.alarms.filter((each): each is Excursion => each.kind === kind && each.column === column && each.limit === limit);
      for (const alarm of known) untouched.delete(alarm);
      const scale = Math.min(Math.abs((high ?? 0) - (low ?? 0)), Number.MAX_VALUE);
      const times = latest.filter(({ position }) => positions.includes(position)).map(({ atMs }) => atMs);
      const latestMs = times.length === 0 ? Infinity : Math.max(...times);
      alarms.push(...regroup({ kind, column, unit, limit, scale }, known, evidence, latestMs, rules));
    }
  for (const alarm of untouched) alarms.push(alarm.kind !== 'contact' && alarm.state === 'open' ? { ...alarm, state: 'ended' } : alarm);
  const next = { ...log, alarms: trimmed(alarms), latest };
  return evidence.period === null ? next : markScanned(next, [evidence.period]);
}

function withoutDelivered({ samples, outside }: Evidence, log: AlarmLog, { cadence }: Template): Evidence {
  const scanned = new PeriodSet(log.scanned ?? []);
  const isNew = (atMs: number) => !scanned.has(periodAt(cadence, atMs));
  return { period: null, samples: samples.filter(({ atMs }) => isNew(atMs)), outside: outside.filter(({ span }) => isNew(span.startMs)) };
}

type Bound = Pick<Excursion, 'kind' | 'column' | 'unit' | 'limit' | 'scale'>;

/** Builds the alarms of one limit again. Each excursion continues the known alarms that lie at its time. */
function regroup(bound: Bound, known: readonly Excursion[], evidence: Evidence, latestMs: number, rules: AlarmRules): Excursion[] {
  const { template, newId } = rules;
  const excursions = groupExcursions(bound.kind, collectSpans(bound, known, evidence, template), template);
  const wholes = excursions.map((spans) => joinSpans(bound.kind, spans));
  const successors = Map.groupBy(known, (alarm) => findSuccessor(alarm, wholes, calmMsOf(template)));
  const alarms = wholes.map((whole, index) => {
    const { startMs, toMs, worst } = whole;
    // An alarm that has ended opens again only through new evidence.
    const hasEnded = evidence.period === null && known.some((alarm) => alarm.state === 'ended' && alarm.toMs === toMs);
    const state = index === wholes.length - 1 && latestMs < toMs && !hasEnded ? 'open' : 'ended';
    const history = mergeHistories(successors.get(whole) ?? []) ?? { id: newId(), ...unannounced, knownValue: worst.value };
    return escalate({ ...history, ...bound, state, startMs, toMs, worst, spans: excursions[index] as Span[] });
  });
  return [...alarms, ...(successors.get(undefined) ?? []).map((alarm): Excursion => ({ ...alarm, state: 'withdrawn' }))];
}

function collectSpans({ column, kind }: Bound, known: readonly Excursion[], { period, outside }: Evidence, template: Template): Span[] {
  const stored = known.flatMap(({ state, spans }) => (state === 'withdrawn' ? [] : spans));
  const added = outside.filter((each) => each.column === column && each.side === kind).map(({ span }) => span);
  if (period !== null) {
    const range = periodRange(template.cadence, period);
    return [...stored.flatMap((span) => withoutPeriod(span, range)), ...added];
  }
  // An open alarm continues across missed status messages, until the deliveries show what happened in between.
  const openMs = known.find(({ state }) => state === 'open')?.toMs ?? Infinity;
  return [...stored, ...added.map((span) => ({ ...span, fromMs: Math.min(span.fromMs, openMs) }))];
}

function findSuccessor(alarm: Excursion, excursions: readonly Span[], calmMs: number): Span | undefined {
  const gapTo = ({ startMs, toMs }: Span) => Math.max(startMs - alarm.toMs, alarm.startMs - toMs);
  return excursions.find((each) => gapTo(each) < 0) ?? excursions.find((each) => gapTo(each) < calmMs);
}

/** Of several alarms that turn out to be one, the earliest that was announced remains. A withdrawn alarm that returns is new again. */
function mergeHistories(alarms: readonly Excursion[]): Excursion | undefined {
  const standing = alarms.filter(({ state }) => state !== 'withdrawn').sort((left, right) => left.startMs - right.startMs);
  const announced = standing.filter((alarm) => alarm.announced !== null);
  const kept = announced[0] ?? standing[0];
  if (kept === undefined) return alarms[0] && { ...alarms[0], ...unannounced };
  const values = [kept, ...announced].map(({ knownValue }) => knownValue);
  return {
    ...kept,
    isAcknowledged: [kept, ...announced].every(({ isAcknowledged }) => isAcknowledged),
    knownValue: kept.kind === 'high' ? Math.max(...values) : Math.min(...values),
    announced: announced.some((alarm) => alarm.announced === 'open') ? 'open' : kept.announced,
  };
}

/** Opens an alarm for a loss of contact, unless one is open. Null ends the open one. */
export function applyContact(log: AlarmLog, loss: ContactLoss | null, nowMs: number, newId: () => string): AlarmLog {
  const last = log.alarms.find(({ kind }) => kind === 'contact');
  if ((last?.state === 'open') === (loss !== null)) return log;
  if (loss === null)
    return { ...log, alarms: trimmed(log.alarms.map((alarm) => (alarm === last ? { ...alarm, state: 'ended', toMs: nowMs } : alarm))) };
  const startMs = Math.max(loss.startMs, last?.toMs ?? 0);
  const alarm: Alarm = { id: newId(), kind: 'contact', cause: loss.cause, state: 'open', startMs, toMs: nowMs, ...unannounced };
  return { ...log, alarms: trimmed([alarm, ...log.alarms]) };
}

/** Ends the open alarms of a machine that sends nothing more. */
export function endAll(log: AlarmLog, nowMs: number): AlarmLog {
  const end = (alarm: Alarm): Alarm => ({ ...alarm, state: 'ended', toMs: alarm.kind === 'contact' ? nowMs : alarm.toMs });
  return { ...log, alarms: trimmed(log.alarms.map((alarm) => (alarm.state === 'open' ? end(alarm) : alarm))) };
}

/**
 * Drops the oldest alarms, with two exceptions whose number the template bounds. An open alarm stays, because the next message would raise
 * it again. The last announced alarm of each column and kind stays, because it holds back the announcement of similar ones.
 */
function trimmed(alarms: Alarm[]): Alarm[] {
  const announced = alarms.filter(({ announcedMs }) => announcedMs !== null);
  announced.sort((left, right) => Number(left.announcedMs) - Number(right.announcedMs) || left.startMs - right.startMs);
  const keyOf = (alarm: Alarm) => (alarm.kind === 'contact' ? alarm.kind : alarm.kind + alarm.column);
  const last = new Map(announced.map((alarm) => [keyOf(alarm), alarm]));
  return alarms
    .sort(compareAlarms)
    .filter((alarm, index) => index < ALARMS_KEPT || alarm.state === 'open' || last.get(keyOf(alarm)) === alarm);
}

/** If there are too many gaps between the scanned periods, the oldest gaps count as scanned. */
export function markScanned(log: AlarmLog, periods: readonly number[]): AlarmLog {
  const scanned = new PeriodSet(log.scanned ?? []);
  for (const period of periods) scanned.add(period);
  const { runs } = scanned;
  if (runs.length <= RUNS_MAX) return { ...log, scanned: runs };
  const [first, count] = runs.at(-RUNS_MAX) as PeriodRun;
  return { ...log, scanned: [[0, first + count], ...runs.slice(1 - RUNS_MAX)] };
}

/** Has a period read again. The default is the latest one. */
export function markUnscanned(log: AlarmLog, period?: number): AlarmLog {
  if (log.scanned === null) return log;
  const scanned = new PeriodSet(log.scanned);
  scanned.delete(period ?? scanned.last);
  return { ...log, scanned: scanned.runs };
}
