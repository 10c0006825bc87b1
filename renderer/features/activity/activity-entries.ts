/** Turns chain events into timeline entries. Consecutive proof events of one offer become a single entry. */
import type { ActivityView } from '../../../core/operations/history.ts';

/** A single event, or consecutive proof events of one offer. */
export interface ActivityEntry {
  readonly key: string;
  readonly newest: ActivityView;
  /** Sorted newest first. */
  readonly events: readonly ActivityView[];
}

/** Returns the timeline entries. Both `activity` and the result are sorted newest first. */
export function activityEntries(activity: readonly ActivityView[]): ActivityEntry[] {
  const entries: { key: string; newest: ActivityView; events: ActivityView[] }[] = [];
  for (const event of activity) {
    const last = entries.at(-1);
    // A proof emits one event per data segment. Merge these events into one entry.
    if (event.event === 'SegmentProved' && last?.newest.event === 'SegmentProved' && last.newest.offerId === event.offerId)
      last.events.push(event);
    else entries.push({ key: `${event.transactionHash}-${event.event}-${entries.length}`, newest: event, events: [event] });
  }
  return entries;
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
