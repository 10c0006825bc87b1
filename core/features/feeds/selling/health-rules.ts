/**
 * Decides whether a feed, which sells a source's readings in periods such as hours, is working, late or stopped (docs/spec/health.md).
 * The functions are pure, and their rules are listed in order of priority. `FeedFacts` holds the observations that they need.
 */

import { type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import {
  errorFinding,
  type Finding,
  ifConfirmed,
  networkRestored,
  offHours,
  outageOf,
  worstOf,
} from '../../../platform/member/work/health/findings.ts';
import type { ConnectionPartView } from '../../../platform/operations/connection.ts';
import type { ErrorView } from '../../../platform/operations/shapes.ts';
import { isOffAt } from '../../periods/rules/calendar.ts';
import { isSilent } from '../../periods/rules/silence.ts';
import { type Demand, flowFinding, isFirstOverdue, isOffDuty, isSwitchedOff, type SourceReport } from '../../sources/health-rules.ts';
import type { FeedView } from '../operations/feeds.ts';

/** A feed has stopped when this many periods in a row are not for sale. */
export const UNSOLD_MAX = 3;
export interface FeedFacts extends Demand {
  readonly source: SourceReport;
  readonly connection: readonly ConnectionPartView[];
  /** Whether trading waits after a restore of the network. */
  readonly isRestored: boolean;
  /** The error that keeps the feed from finishing its periods, if any. */
  readonly error: ErrorView | null;
  /** Why the listing is not published, why a period is not recorded, or why a subscriber gets no offer. */
  readonly offerError: ErrorView | null;
  /** Whether the newest reading arrived too late for its period. */
  readonly hasOldReadings: boolean;
  /** Why the latest periods in a row are not for sale, newest first. */
  readonly unsold: readonly LocalizedText[];
  /** Whether a period has missed its deadline, and none was recorded in time since. */
  readonly isOverdue: boolean;
}

export const idleFeed: Readonly<Record<Exclude<FeedView['state'], 'running'>, Finding>> = {
  paused: { state: 'stopped', cause: 'paused', why: say`You have paused the feed.`, remedy: say`Resume the feed to send data again.` },
  ended: { state: 'stopped', cause: 'ended', why: say`The feed has ended.` },
};

/** A customer's machine sends nothing after a restore, because the customer may have ended it since the backup. */
export const unconfirmedRestore: Finding = {
  state: 'stopped',
  cause: 'error',
  why: say`Your data was restored from a backup. Nothing is sent until you confirm this machine again.`,
  remedy: say`Confirm it under Fleets in the app, or run "vouchsafe fleet supplied confirm".`,
};

/** Returns the worst of a feed's findings, so a small lasting problem cannot hide a greater one. */
export function feedHealth(facts: FeedFacts, nowMs: number): Finding {
  const { source, error, offerError } = facts;
  const flow = sourceTrouble(facts, nowMs) ?? flowFinding(source.facts, facts, nowMs);
  // The last period of a shift closes after the shift has ended. If it cannot be sold, that report can wait until the next shift.
  const mayWait = facts.unsold.length < UNSOLD_MAX && isOffAt(facts.calendar, nowMs);
  const findings = [
    flow === offHours ? null : flow,
    facts.isRestored ? networkRestored : null,
    outageOf(facts.connection),
    error && errorFinding(error),
    offerError && errorFinding(offerError, 'late'),
    facts.hasOldReadings ? oldReadings : null,
    silentSeries(facts, nowMs),
    mayWait ? null : unsoldPeriods(facts.unsold),
    facts.isOverdue ? missedDeadline : null,
  ].filter((finding) => finding !== null);
  const why = say`Readings are arriving, and each period is ready to be sent once it has ended.`;
  return worstOf(findings) ?? flow ?? ifConfirmed({ state: 'working', cause: 'flowing', why }, facts.connection);
}

function sourceTrouble(feed: FeedFacts, nowMs: number): Finding | null {
  const { name, facts, finding } = feed.source;
  if (!facts.hasFailed && finding.cause !== 'silent') return null;
  if ((!facts.hasFailed || isSwitchedOff(facts)) && isOffDuty(facts, feed, nowMs)) return offHours;
  return { ...finding, cause: 'source', why: say`The source "${name}" brings no readings. ${sentenceOf(finding.why)}` };
}

const oldReadings: Finding = {
  state: 'late',
  cause: 'old-readings',
  why: say`The newest readings belong to periods that are already closed, so they are not sent.`,
  remedy: say`Check the machine's clock and time zone. If it sends with a delay, let the feed wait longer for late readings.`,
};

export const deadlineRemedy = say`Keep the feed running and connected, and check that the machine sends its readings without delay.`;

const missedDeadline: Finding = {
  state: 'late',
  cause: 'overdue',
  why: say`A period has missed its deadline, and none was recorded in time since.`,
  remedy: deadlineRemedy,
};

function silentSeries(facts: FeedFacts, nowMs: number): Finding | null {
  const { source, series, calendar } = facts;
  const [first, ...others] = series.filter((name) => {
    const flow = source.facts.series.get(name);
    return flow === undefined ? isFirstOverdue(source.facts, facts, nowMs) : isSilent(flow, nowMs, calendar);
  });
  if (first === undefined) return null;
  return {
    state: 'late',
    cause: 'series-silent',
    sinceMs: source.facts.series.get(first)?.arrivedMs,
    why:
      others.length === 0
        ? say`The series "${first}" gets no new readings.`
        : say`The series "${first}" and ${others.length} more get no new readings.`,
    remedy: say`Check the sensor, and whether the source has open questions. If the readings now arrive under a new name, continue the series from that name.`,
  };
}

function unsoldPeriods(reasons: readonly LocalizedText[]): Finding | null {
  if (reasons[0] === undefined) return null;
  const reason = sentenceOf(reasons[0]);
  const remedy = say`Check the machine's readings. Missing ones can still arrive. If they are complete and right, change the feed's conditions.`;
  return reasons.length < UNSOLD_MAX
    ? { state: 'late', cause: 'unsold', why: say`The latest period cannot be sent. ${reason}`, remedy }
    : { state: 'stopped', cause: 'unsold', why: say`Several periods in a row cannot be sent. ${reason}`, remedy };
}
