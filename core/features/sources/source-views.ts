/**
 * Builds what the app, the command line and the health monitor learn about a source, which is a connection that records readings from a
 * machine or folder. The statistics, gaps and problems come from the source's journal, where the readings are stored.
 * The connection's state comes from the child process that runs the source.
 */

import { say } from '../../base/sentence.ts';
import { reasons, setAsideList } from '../../dataset/readings/set-aside.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { HealthView } from '../../platform/operations/health.ts';
import { type SeriesFlow, seriesFlow } from '../periods/rules/silence.ts';
import { sourceKinds } from './connectors/kinds.ts';
import { failedStep } from './connectors/machine-errors.ts';
import type { SourceChild } from './connectors/source-child.ts';
import type { SourceFacts } from './health-rules.ts';
import type { JournalContents } from './journal/journal-reader.ts';
import type { SourceView } from './operations/sources.ts';
import { problemsOf, questionError } from './questions.ts';
import type { StoredMachine, StoredSource } from './stored-sources.ts';

const PROBLEMS_SHOWN = 200;
const gapReasons = {
  offline: say`The source was not connected. Readings that the machine did not keep are missing.`,
  'lost-session': say`The source was not connected, and the broker kept no messages for it.`,
  overflow: reasons.overflow.why,
};

export function sourceView(
  source: StoredSource,
  contents: JournalContents,
  child: SourceChild | undefined,
  health: HealthView,
  nowMs: number,
): SourceView {
  const { name, kind, address, keepDays, keepBytes } = source;
  const { series, bytes, lastArrivalMs, setAside, gaps } = contents;
  const problems = problemsOf(source, contents, nowMs).slice(0, PROBLEMS_SHOWN);
  // A machine that is switched off outside its working hours is no failure.
  const failure = health.cause === 'off-hours' ? null : child?.blockingError;
  const blockingError = failure ?? (problems[0]?.isOpen ? questionError(problems[0]) : null);
  const isEmpty = series.length === 0;
  return {
    name,
    kind,
    address,
    hasTls: source.tls !== undefined,
    state: stateOf(child, lastArrivalMs, health),
    health,
    series: series.length,
    readings: series.reduce((sum, { readings }) => sum + readings, 0),
    firstMs: isEmpty ? null : Math.min(...series.map(({ firstMs }) => firstMs)),
    lastMs: isEmpty ? null : Math.max(...series.map(({ lastMs }) => lastMs)),
    lastArrivalMs,
    bytes,
    keepDays,
    keepBytes,
    setAside: setAsideList(setAside),
    problems,
    gaps: gaps
      .map((gap) => ({ ...gap, series: gap.series ?? null, why: gapReasons[gap.reason] }))
      .sort((left, right) => right.toMs - left.toMs),
    facts: [...(child?.facts ?? [])],
    rules: source.machine?.rules ?? source.rules ?? [],
    continued: source.continued ?? [],
    obstacle: blockingError && viewOfError(blockingError),
    machine: source.machine === undefined ? null : machineView(source.machine, failure),
  };
}

function machineView(machine: StoredMachine, failure: unknown): SourceView['machine'] {
  const { access, picks, timeField, historyFromMs, rules = [], rebirth = false } = machine;
  return {
    user: access.user ?? null,
    hasPassword: access.password !== undefined,
    hasIdentity: access.identity !== undefined,
    hasAuthority: access.authority !== undefined,
    fingerprint: access.fingerprint ?? null,
    unencrypted: access.unencrypted ?? false,
    picks,
    timeField: timeField ?? null,
    historyFromMs: historyFromMs ?? null,
    rules,
    rebirth,
    clientId: access.clientId ?? null,
    alpn: access.alpn ?? null,
    failedStep: failedStep(failure) ?? null,
  };
}

function stateOf(child: SourceChild | undefined, lastArrivalMs: number | null, { cause }: HealthView): SourceView['state'] {
  if (child === undefined) return 'stopped';
  if (cause === 'off-hours') return 'silent';
  const flow = cause === 'silent' ? 'silent' : 'receiving';
  return failureOf(child) ?? (lastArrivalMs === null ? 'waiting' : flow);
}

function failureOf({ blockingError, isRunning }: SourceChild): 'full' | 'failed' | null {
  const code = blockingError?.code;
  if (code === 'JOURNAL_FULL' || code === 'DISK_FULL') return 'full';
  if (code !== undefined && (!isRunning || code === 'DISK_NOT_WRITABLE' || code === 'SOURCE_ADDRESS_INVALID')) return 'failed';
  return failedStep(blockingError) === undefined ? null : 'failed';
}

/**
 * Returns the inputs from which the health monitor rates a source: how regularly each series (one sensor's readings) arrives, the process's
 * error, and the first problem that the owner must decide on.
 */
export function healthFactsOf(
  source: StoredSource,
  contents: JournalContents,
  child: SourceChild | undefined,
  nowMs: number,
): Omit<SourceFacts, 'isPaused' | 'startedMs'> {
  const firstWithinMs = sourceKinds[source.kind].silentMinutes * 60_000;
  const series = new Map<string, SeriesFlow>();
  for (const { name, lastMs } of contents.series) {
    const pace = contents.paces.get(name);
    if (pace !== undefined) series.set(name, seriesFlow(pace, lastMs, firstWithinMs, source.kind === 'folder'));
  }
  const [problem] = problemsOf(source, contents, nowMs);
  return {
    series,
    firstWithinMs,
    error: child?.blockingError ? viewOfError(child.blockingError) : null,
    hasFailed: child !== undefined && failureOf(child) !== null,
    question: problem?.isOpen ? viewOfError(questionError(problem)) : null,
  };
}
