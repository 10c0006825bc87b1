/**
 * Decides whether a source, which collects readings from a machine, is working, late or stopped (docs/spec/health.md).
 * The functions are pure, and their rules are listed in order of priority. `SourceFacts` holds the observations that they need.
 */

import type { ErrorCode } from '../../base/error-codes/index.ts';
import { listed, say, sentenceOf } from '../../base/sentence.ts';
import { errorFinding, type Finding, offHours, worstOf } from '../../platform/member/work/health/findings.ts';
import type { ErrorView } from '../../platform/operations/shapes.ts';
import { type Calendar, isOffAt } from '../periods/rules/calendar.ts';
import { hasLasted, type SeriesFlow, silenceOf } from '../periods/rules/silence.ts';

const checkMachine = say`Check that the machine is running and sends its readings, and that its clock is right.`;
/** A machine that is switched off causes these errors. */
const switchedOff: readonly ErrorCode[] = ['MACHINE_UNREACHABLE', 'MACHINE_NAME_UNKNOWN'];

/** What a feed expects of its source. */
export interface Demand {
  readonly series: readonly string[];
  readonly createdMs: number;
  readonly calendar: Calendar;
}

export interface SourceFacts {
  readonly series: ReadonlyMap<string, SeriesFlow>;
  /** Whether the source is paused because a test of its MQTT broker is using its client id. */
  readonly isPaused: boolean;
  readonly error: ErrorView | null;
  /** Whether the error prevents all readings from arriving. */
  readonly hasFailed: boolean;
  readonly question: ErrorView | null;
  readonly startedMs: number;
  /** How long a first reading may take. */
  readonly firstWithinMs: number;
  readonly demands?: readonly Demand[];
}

export function sourceHealth(facts: SourceFacts, nowMs: number): Finding {
  const { error, question, demands = [] } = facts;
  if (facts.isPaused)
    return { state: 'stopped', cause: 'paused', why: say`The source pauses while you test or browse the broker with its client id.` };
  if (isSwitchedOff(facts) && demands.length > 0 && demands.every((demand) => isOffDuty(facts, demand, nowMs))) return offHours;
  if (error !== null && facts.hasFailed) return errorFinding(error);

  const flow = sourceFlow(facts, nowMs);
  const problem = error ?? question;
  if (problem === null) return flow ?? { state: 'working', cause: 'flowing', why: say`Readings are arriving.` };
  const { what, remedy } = problem;
  if (flow?.cause === 'silent') return { ...flow, why: listed([sentenceOf(flow.why), sentenceOf(what)], ' '), remedy };
  return error === null ? { state: flow?.state ?? 'working', cause: 'question', why: what, remedy } : errorFinding(error, 'late');
}

export const isSwitchedOff = ({ error }: SourceFacts) => error !== null && switchedOff.includes(error.code);

/** Whether the working hours explain why no readings arrive. At the start of a shift they do so until the first reading is overdue. */
export function isOffDuty(facts: SourceFacts, demand: Demand, nowMs: number): boolean {
  const cause = flowFinding(facts, demand, nowMs)?.cause;
  return cause === 'off-hours' || (cause !== 'silent' && isOffAt(demand.calendar, nowMs));
}

/**
 * Explains why a source gets no readings, or returns null while they arrive.
 * If any of its feeds has working hours, the source counts as silent only while some feed expects readings.
 */
function sourceFlow(facts: SourceFacts, nowMs: number): Finding | null {
  const { series, demands = [] } = facts;
  const flow = flowFinding(facts, { series: [...series.keys()], createdMs: 0, calendar: [] }, nowMs);
  if (flow?.cause !== 'silent' || demands.every(({ calendar }) => calendar.length === 0)) return flow;
  const findings = demands.flatMap((demand) => flowFinding(facts, demand, nowMs) ?? []);
  return worstOf(findings.filter(({ cause }) => cause === 'silent')) ?? findings[0] ?? null;
}

export function isFirstOverdue({ startedMs, firstWithinMs }: SourceFacts, { createdMs, calendar }: Demand, nowMs: number): boolean {
  return hasLasted(firstWithinMs, Math.max(startedMs, createdMs), nowMs, calendar);
}

/** Explains why the series in `demand` get no readings, or returns null while they arrive. */
export function flowFinding(facts: SourceFacts, demand: Demand, nowMs: number): Finding | null {
  const flows = demand.series.flatMap((name) => facts.series.get(name) ?? []);
  if (flows.length === 0) {
    const cause = isFirstOverdue(facts, demand, nowMs) ? 'silent' : 'waiting';
    return { state: 'late', cause, why: say`No reading has arrived yet.`, remedy: checkMachine };
  }
  if (silenceOf(flows, nowMs, []) === null) return null;
  const silence = silenceOf(flows, nowMs, demand.calendar);
  if (silence === null) return offHours;
  return { ...silence, cause: 'silent', why: say`No new reading has arrived since ${new Date(silence.sinceMs)}.`, remedy: checkMachine };
}

export interface SourceReport {
  readonly name: string;
  readonly facts: SourceFacts;
  readonly finding: Finding;
}
