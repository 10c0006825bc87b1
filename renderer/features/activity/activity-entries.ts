/** Turns chain events into timeline entries. The steps of one trade become a single entry. */
import type { ActivityView } from '../../../core/program/operations/history.ts';

/** A single event, or the steps of one trade. */
export interface ActivityEntry {
  readonly key: string;
  readonly newest: ActivityView;
  /** Sorted newest first. */
  readonly events: readonly ActivityView[];
}

/** Returns the timeline entries. Both `activity` and the result are sorted newest first. */
export function activityEntries(activity: readonly ActivityView[]): ActivityEntry[] {
  const entries: { key: string; newest: ActivityView; events: ActivityView[] }[] = [];
  const trades = new Map<string, (typeof entries)[number]>();
  const closings = closingsOfBoughtOrders(activity);
  for (const event of activity.filter((each) => !closings.includes(each))) {
    const { offerId, datasetId, requestId } = event;
    const subject = offerId ?? (event.event === 'DataRecorded' ? datasetId : event.event === 'Published' ? requestId : null);
    const entry = trades.get(subject ?? '') ?? {
      key: `${event.transactionHash}-${event.event}-${entries.length}`,
      newest: event,
      events: [],
    };
    if (entry.events.length === 0) entries.push(entry);
    entry.events.push(event);
    // Register this entry under the offer's request and dataset too.
    // Their older events then join the entry of the first offer that followed them.
    if (offerId !== null) for (const id of [offerId, datasetId, requestId]) if (id !== null) trades.set(id, entry);
  }
  for (const closing of closings) {
    const events = trades.get(closing.requestId ?? '')?.events;
    events?.push(closing);
    events?.sort((left, right) => right.blockNumber - left.blockNumber);
  }
  return entries;
}

/** The order of a dataset closes by itself after the purchase. That is a step of the trade, and must not hide the delivery. */
function closingsOfBoughtOrders(activity: readonly ActivityView[]): ActivityView[] {
  const bought = new Set(activity.filter(({ event, listingId }) => event === 'Bought' && !listingId).map(({ offerId }) => offerId));
  const fulfilled = new Set(
    activity.filter(({ event, offerId }) => event === 'Offered' && bought.has(offerId)).map((each) => each.requestId),
  );
  return activity.filter(({ event, order, requestId }) => event === 'Closed' && order !== undefined && fulfilled.has(requestId));
}

/**
 * Returns the address in an event field, or null if the field's value is not an account's address.
 * Events use mixed-case checksum addresses. The result is in lower case, because the People screen uses lower-case addresses.
 */
export function accountIn(name: string, value: string | undefined): string | null {
  const account = value?.toLowerCase() ?? '';
  return accountFields.has(name) && /^0x[0-9a-f]{40}$/.test(account) ? account : null;
}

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
