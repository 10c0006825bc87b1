/**
 * Words one round of news about alarms: one notification, and a few changes for the webhook (docs/spec/alarms.md, "Announcements").
 * Invariant: without `withValues`, a change contains neither a reading nor a limit.
 */
import { english, listed, type Sentence, say, sentenceOf, verbatim } from '../../base/sentence.ts';
import type { HealthChange } from '../../platform/monitoring/webhook.ts';
import type { Notice } from '../../platform/scheduler/task.ts';
import type { AlarmView } from './operations/alarms.ts';
import type { News } from './rules/news.ts';

const NAMES_SHOWN = 5;
/** With more groups of one event, the last change sums up the rest. */
const CHANGES_MAX = 6;
const ALARMS_PER_CHANGE = 50;

export interface Announcement {
  readonly event: News['event'];
  readonly alarm: AlarmView;
  readonly customer: string | undefined;
  readonly subscriptionId: string;
}

type Group = [Announcement, ...Announcement[]];

const stateOf = ({ event }: Announcement) => (event === 'ended' || event === 'withdrawn' ? event : 'alarm');

/** Sorts by how far a value lies beyond its limit, relative to that limit. */
function worstFirst(all: readonly Announcement[]): Announcement[] {
  const severity = ({ alarm: { worst, limit } }: Announcement) => Math.abs(((worst?.value ?? 0) - (limit ?? 0)) / (limit || 1));
  return all.toSorted((left, right) => severity(right) - severity(left));
}

/** Returns the notification for new and worse alarms. It describes the worst one, and names the machines of the others. */
export function alarmNotice(all: readonly Announcement[]): Notice | undefined {
  const [first, ...others] = worstFirst(all).filter(({ event, alarm }) => ['raised', 'worse'].includes(event) && !alarm.isAcknowledged);
  if (first === undefined) return undefined;
  const { displayName, text } = first.alarm;
  return {
    about: { kind: 'subscription', id: first.subscriptionId, side: 'consumer' },
    title: first.event === 'worse' ? say`The alarm for "${displayName}" has become worse` : say`Alarm for "${displayName}"`,
    body: listed([sentenceOf(text), ...describeOthers(others)], ' '),
    isAlarm: true,
  };
}

function describeOthers(others: readonly Announcement[]): Sentence[] {
  if (others.length === 0) return [];
  const all = [...new Set(others.map(({ alarm }) => alarm.displayName))];
  const names = all.slice(0, NAMES_SHOWN).map(verbatim);
  if (all.length > NAMES_SHOWN) names.push(say`${all.length - NAMES_SHOWN} more`);
  return [say`Further alarms: ${others.length} (${listed(names, ', ')}).`];
}

/** Returns one change for each machine and limit, and one for all machines of a customer that have lost contact. */
export function alarmChanges(all: readonly Announcement[], withValues: boolean): HealthChange[] {
  const subjectOf = ({ alarm: { fleet, machine, kind, column }, customer }: Announcement) =>
    JSON.stringify([fleet, kind, column, kind === 'contact' ? (customer ?? machine) : machine]);
  // Ends come first, so a chat's last line about a machine is its open alarm.
  return ['withdrawn', 'ended', 'alarm'].flatMap((state) => {
    const ofState = worstFirst(all.filter((each) => stateOf(each) === state));
    const groups = [...Map.groupBy(ofState, subjectOf).values()];
    const rest = groups.splice(CHANGES_MAX - 1).flat();
    if (rest.length > 0) groups.push(rest);
    return groups.map((group) => describeGroup(group as Group, withValues));
  });
}

function describeGroup(group: Group, withValues: boolean): HealthChange {
  const [first, ...others] = group;
  return {
    kind: 'machine',
    name: `${first.alarm.fleet}: ${first.alarm.displayName}`,
    state: stateOf(first),
    cause: first.alarm.kind,
    why: [describeEvent(first, withValues), ...describeOthers(others).map(english)].join(' '),
    remedy: null,
    alarms: group.slice(0, ALARMS_PER_CHANGE).map((each) => alarmFields(each, withValues)),
  };
}

function describeEvent({ event, alarm: { kind, column, startMs, text } }: Announcement, withValues: boolean): string {
  const subject = kind === 'contact' ? 'the loss of contact' : `"${column}"`;
  if (event === 'ended') return `The alarm for ${subject} has ended.`;
  if (event === 'continues') return `The alarm for ${subject} is still open.`;
  if (kind === 'contact') return english(text);
  if (event === 'withdrawn') return `Corrected readings have withdrawn the alarm for ${subject}.`;
  const start = `${new Date(startMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  const what = withValues ? english(text) : `"${column}" went ${kind === 'high' ? 'above' : 'below'} its limit at ${start}.`;
  return event === 'worse' ? `The alarm has become worse. ${what}` : what;
}

function alarmFields({ event, alarm }: Announcement, withValues: boolean) {
  const { alarmId, fleet, machine, displayName, kind, column, startMs, endMs, worst, limit, unit } = alarm;
  const start = new Date(startMs).toISOString();
  const end = endMs === null ? null : new Date(endMs).toISOString();
  const fields = { alarmId, event, fleet, machine, displayName, kind, column, start, end };
  return withValues && worst !== null ? { ...fields, value: worst.value, limit, unit } : fields;
}
