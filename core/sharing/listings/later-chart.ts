/** The versions that must disturb no buyer: a chart that a feed adds by itself, and a change of who is admitted. */
import type { Listing } from './listing.ts';

/** Whether `next` follows `before`, and adds only a feed's chart and its number of rows. Parsed listings have one order of fields. */
export function onlyAddsChart(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds, preview, rows } = next;
  if (before.feed === null || before.preview !== null || preview === null || version !== before.version + 1) return false;
  return JSON.stringify({ ...before, version, sinceSeconds, preview, rows }) === JSON.stringify(next);
}

const withoutAdmission = ({ needsApproval: _, endedShares: __, partners: ___, vouched: ____, ...listing }: Listing) => listing;
const admissionOf = ({ needsApproval, endedShares, partners, vouched }: Listing) =>
  JSON.stringify([needsApproval, endedShares?.length, partners, vouched]);

/** O6: whether a request for `before` is still good after the later version `next`. */
export function keepsVersion(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds } = next;
  const isSame = JSON.stringify(withoutAdmission({ ...before, version, sinceSeconds })) === JSON.stringify(withoutAdmission(next));
  const admitsOthers = admissionOf(before) !== admissionOf(next);
  return (isSame && admitsOthers) || onlyAddsChart(before, next);
}

/** Whether `next` differs from `before` only in its chart, its admission and its working hours, which a subscriber need not accept. */
export function needsNoAcceptance(before: Listing, next: Listing): boolean {
  const { version, sinceSeconds, preview, rows } = next;
  const textOf = (listing: Listing) => JSON.stringify({ ...withoutAdmission(listing), feed: { ...listing.feed, hours: undefined } });
  return before.feed !== null && textOf({ ...before, version, sinceSeconds, preview, rows }) === textOf(next);
}
