/**
 * Decides whether a subscription, which buys the periods of a feed, is working, late or stopped (docs/spec/health.md).
 * The functions are pure, and their rules are listed in order of priority. `SubscriptionFacts` holds the observations that they need.
 */

import { listed, say, sentenceOf } from '../../base/sentence.ts';
import {
  errorFinding,
  type Finding,
  ifConfirmed,
  networkRestored,
  offHours,
  outageOf,
  worstOf,
} from '../../platform/member/work/health/findings.ts';
import type { ConnectionPartView } from '../../platform/operations/connection.ts';
import type { ErrorView } from '../../platform/operations/shapes.ts';
import { type Confirmation, otherPartner } from '../listings/rules/share-rules.ts';
import { isOffAt, type Timetable } from '../periods/rules/calendar.ts';
import { expectedPeriods, MARGIN_MS } from '../periods/rules/silence.ts';
import type { SubscriptionView } from './operations/subscriptions.ts';

/** A subscription counts as late, or as stopped, after this many expected periods without a delivery. */
const OVERDUE_PERIODS = { late: 2, stopped: 6 };

export interface SubscriptionFacts {
  readonly state: SubscriptionView['state'];
  readonly isFeedEnded: boolean;
  /** Whether the feed is an invited machine that its customer has paused. */
  readonly isMachinePaused?: boolean;
  readonly hasNewVersion: boolean;
  /** Whether the subscription's background task, which also writes the buyer's table, has succeeded since the program started. */
  readonly hasWorked: boolean;
  readonly connection: readonly ConnectionPartView[];
  /** Whether trading waits after a restore of the network. */
  readonly isRestored: boolean;
  /** Why nothing is bought, or why the table is not written. */
  readonly error: ErrorView | null;
  readonly timetable: Timetable;
  /** The start of the first period, or the time of subscribing if that is later. */
  readonly startMs: number;
  /** When the latest paid period was offered. */
  readonly deliveredMs: number | null;
  /** For a feed that is shared by invitation: whom the owner has confirmed as its partner. It is set only until the first delivery. */
  readonly confirmation?: Confirmation | undefined;
}

export const endedSubscription: Finding = { state: 'stopped', cause: 'ended', why: say`The subscription has ended.` };

export function subscriptionHealth(facts: SubscriptionFacts, nowMs: number): Finding {
  const { state, timetable, startMs, deliveredMs } = facts;
  const troubles = [facts.isRestored ? networkRestored : null, outageOf(facts.connection), facts.error && errorFinding(facts.error)];
  const trouble = worstOf(troubles.filter((finding) => finding !== null)) ?? null;
  // Report a blocking error even for an ended subscription, because its last periods must still be written to the table.
  if (trouble?.state === 'stopped') return trouble;

  if (state === 'stopped' || state === 'ended') return endedSubscription;
  if (facts.confirmation === 'other') return { state: 'stopped', cause: 'error', ...otherPartner };
  if (state === 'paused') {
    const remedy = say`Look at the refused period, and then resume the subscription.`;
    return {
      state: 'stopped',
      cause: 'failed-check',
      why: say`A delivery failed its check. No more data arrives until you resume the subscription.`,
      remedy,
    };
  }
  if (facts.isFeedEnded)
    return { state: 'stopped', cause: 'feed-ended', why: say`The owner has ended this feed.`, remedy: say`Stop the subscription.` };
  if (state === 'used-up')
    return { state: 'stopped', cause: 'used-up', why: say`The budget is used up.`, remedy: say`Raise it, or stop the subscription.` };
  if (facts.isMachinePaused) return { state: 'stopped', cause: 'paused', why: say`The customer has paused this machine.` };

  const sinceMs = Math.max(startMs, deliveredMs ?? 0);
  const periods = expectedPeriods(timetable, sinceMs, nowMs + MARGIN_MS, OVERDUE_PERIODS.stopped);
  if (periods >= OVERDUE_PERIODS.late) {
    const why = say`No delivery has arrived since ${new Date(sinceMs)}.`;
    const remedy = facts.hasNewVersion
      ? say`The feed has a new version with different conditions. Periods that meet only the new conditions arrive after you accept that version.`
      : say`Look at the missing periods, and ask the owner about them. If the owner offers them later, they arrive automatically.`;
    return {
      state: periods < OVERDUE_PERIODS.stopped ? 'late' : 'stopped',
      cause: 'overdue',
      sinceMs,
      why: trouble === null ? why : listed([why, sentenceOf(trouble.why)], ' '),
      remedy: trouble?.remedy ?? remedy,
    };
  }

  if (trouble !== null) return trouble;
  if (facts.confirmation === 'none')
    return { state: 'late', cause: 'waiting', why: say`Only the partner whom the owner confirms gets deliveries.` };
  // This subscription has no recent delivery yet. An old `deliveredMs` can come from an earlier subscription to the same feed.
  if (deliveredMs === null || expectedPeriods(timetable, deliveredMs, nowMs, OVERDUE_PERIODS.late) >= OVERDUE_PERIODS.late)
    return { state: 'late', cause: 'waiting', why: say`The first data is sent when a period has ended.` };
  if (isOffAt(timetable.calendar, nowMs)) return offHours;
  if (!facts.hasWorked) return { state: 'late', cause: 'unknown', why: say`Vouchsafe is still checking the subscription after its start.` };
  return ifConfirmed({ state: 'working', cause: 'flowing', why: say`Deliveries are arriving.` }, facts.connection);
}
