/** Pure rules that say when the user hears of a changed health, and in which words (docs/spec/health.md). */

import { english, listed, type Sentence, say, sentenceOf, verbatim } from '../../../../base/sentence.ts';
import type { HealthEntryView, HealthView } from '../../../../operations/health.ts';
import type { HealthChange } from '../../../health/webhook.ts';
import type { Notice } from '../../../scheduler/task.ts';

const MINUTE_MS = 60_000;
const NAMES_SHOWN = 3;

type Condition = Pick<HealthView, 'state' | 'cause'>;

export interface Change extends HealthEntryView {
  readonly before: Condition | undefined;
}

export const keyOf = ({ state, cause }: Condition): string => (state === 'working' ? state : `${state} ${cause}`);

export function needsAttention({ cause }: Condition): boolean {
  return !['flowing', 'off-hours', 'waiting', 'paused', 'ended', 'unknown'].includes(cause);
}

/** Returns 0 for no trouble, 1 for late and 2 for stopped. A question counts as 0, because it has a notification of its own. */
export function severityOf(condition: Condition | undefined): number {
  if (condition === undefined || !needsAttention(condition) || condition.cause === 'question') return 0;
  return condition.state === 'late' ? 1 : 2;
}

/** Returns how long a condition must last before it is announced. `isRepeat`: it has returned soon after its last announcement. */
export function announceAfterMs(before: Condition | undefined, now: Condition, isRepeat: boolean): number {
  const rise = severityOf(now) - severityOf(before);
  if (severityOf(before) > 0 && rise <= 0 && isRepeat) return 30 * MINUTE_MS;
  // The machines behind a source come back one by one.
  const isReturning = before?.cause === 'source' && now.cause !== 'source' && severityOf(now) > 0;
  if (now.cause === 'offline' || isReturning) return 5 * MINUTE_MS;
  if (rise < 0) return MINUTE_MS;
  return now.cause === 'error' || (now.cause === 'source' && now.state === 'stopped') ? MINUTE_MS / 2 : 0;
}

/** Whether to notify the user. A source's notification covers its feeds, and a missed deadline has a notification of its own. */
export function isNews({ about, before, health }: Change): boolean {
  if (about.kind === 'feed' && health.cause === 'overdue') return false;
  if (health.cause === 'off-hours') return false;
  if (health.state === 'working') return severityOf(before) > 0 && before?.cause !== 'source';
  return severityOf(health) > 0 && health.cause !== 'source';
}

/** Returns what the webhook gets: each trouble and its end. A source's message covers its feeds. */
export function postedChanges(changes: readonly Change[]): HealthChange[] {
  const isTrouble = (condition: Condition | undefined) =>
    condition !== undefined && needsAttention(condition) && condition.cause !== 'source';
  return changes
    .filter(({ before, health }) => isTrouble(before) || isTrouble(health))
    .map(({ about: { kind }, name, health: { state, cause, why, remedy } }) => {
      return { kind, name, state, cause, why: english(why), remedy: remedy && english(remedy) };
    });
}

/** Returns one notification for all changes, which describes the worst. */
export function noticeOf(changes: readonly Change[]): Notice | undefined {
  const [worst, ...others] = changes.toSorted((left, right) => severityOf(right.health) - severityOf(left.health));
  if (worst === undefined) return undefined;
  const parts = [worst.health.why, worst.health.remedy].flatMap((text) => (text === null ? [] : sentenceOf(text)));
  if (others.length > 0) {
    const names = others.slice(0, NAMES_SHOWN).map(({ name }) => verbatim(name));
    if (others.length > NAMES_SHOWN) names.push(say`${others.length - NAMES_SHOWN} more`);
    parts.push(say`Also changed: ${listed(names, ', ')}.`);
  }
  return { about: worst.about, title: titleOf(worst), body: listed(parts, ' ') };
}

function titleOf({ about, name, health }: Change): Sentence {
  const subjects = { source: say`The source "${name}"`, feed: say`The feed "${name}"`, subscription: say`The subscription "${name}"` };
  const subject = subjects[about.kind];
  return { working: say`${subject} is working again`, late: say`${subject} is late`, stopped: say`${subject} has stopped` }[health.state];
}
