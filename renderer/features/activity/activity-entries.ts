/** Turns chain events into searchable timeline entries. Consecutive proof events of one offer become a single entry. */
import type { ActivityView } from '../../../core/operations/history.ts';

/** The categories of events. The user can filter the history by these categories. */
export const activityKinds = ['requirement', 'offer', 'trade', 'data', 'money', 'identity'] as const;
export type ActivityKind = (typeof activityKinds)[number];

const kindOf: Readonly<Record<string, ActivityKind>> = {
  RequirementPublished: 'requirement',
  RequirementFunded: 'requirement',
  RequirementClosed: 'requirement',
  OfferMade: 'offer',
  SegmentProved: 'offer',
  OfferVerified: 'offer',
  OfferExpired: 'offer',
  OfferAccepted: 'trade',
  OfferGranted: 'trade',
  DeliveryAcknowledged: 'trade',
  DeliveryMissing: 'trade',
  DeliveryPosted: 'trade',
  OfferConfirmed: 'trade',
  OfferClaimed: 'trade',
  OfferRefunded: 'trade',
  OfferRevoked: 'trade',
  GrantRevoked: 'trade',
  Published: 'requirement',
  Closed: 'requirement',
  Offered: 'offer',
  ReadingsProved: 'offer',
  Bought: 'trade',
  Ended: 'trade',
  DataRecorded: 'data',
  Credited: 'money',
  Withdrawn: 'money',
  Enrolled: 'identity',
  Revoked: 'identity',
};

/** A single event, or consecutive proof events of one offer. */
export interface ActivityEntry {
  readonly key: string;
  readonly kind: ActivityKind;
  readonly newest: ActivityView;
  /** Sorted newest first. */
  readonly events: readonly ActivityView[];
}

/** Returns the category of an event. Unknown events count as `trade`. */
export function activityKind(event: string): ActivityKind {
  return kindOf[event] ?? 'trade';
}

/** Returns the timeline entries, newest first. The events in `activity` may be in any order. */
export function activityEntries(activity: readonly ActivityView[]): ActivityEntry[] {
  const newestFirst = activity
    .map((event, index) => ({ event, index }))
    .sort((left, right) => right.event.blockNumber - left.event.blockNumber || right.index - left.index)
    .map(({ event }) => event);
  const entries: { key: string; kind: ActivityKind; newest: ActivityView; events: ActivityView[] }[] = [];
  for (const event of newestFirst) {
    const last = entries.at(-1);
    // A proof emits one event per data segment. Merge these events into one entry.
    if (event.event === 'SegmentProved' && last?.newest.event === 'SegmentProved' && last.newest.offerId === event.offerId)
      last.events.push(event);
    else
      entries.push({
        key: `${event.transactionHash}-${event.event}-${entries.length}`,
        kind: activityKind(event.event),
        newest: event,
        events: [event],
      });
  }
  return entries;
}

/** Returns the searchable text of an entry. `names` are the labels that the screen shows for the entry. */
export function activityText(entry: ActivityEntry, names: readonly string[]): string {
  const { newest } = entry;
  return [newest.event, newest.transactionHash, String(newest.blockNumber), ...Object.values(newest.fields), ...names].join(' ');
}

/**
 * Returns the address in an event field, or null if the field's value is not an account's address.
 * Events use mixed-case checksum addresses. The result is in lower case, because the People screen uses lower-case addresses.
 */
export function accountIn(name: string, value: string | undefined): string | null {
  const account = value?.toLowerCase() ?? '';
  return accountFields.has(name) && /^0x[0-9a-f]{40}$/.test(account) ? account : null;
}

/** The event fields that hold an amount in wei. */
export const weiFields: ReadonlySet<string> = new Set(['price', 'amount', 'escrow', 'bond', 'forfeitedBond', 'returned']);
const accountFields: ReadonlySet<string> = new Set([
  'publisher',
  'owner',
  'buyer',
  'prover',
  'consumer',
  'poster',
  'account',
  'to',
  'pseudonym',
]);
export const timeFields: ReadonlySet<string> = new Set(['deadline', 'dueAt', 'liveUntil', 'recordedAt', 'blockTime', 'expiry']);
