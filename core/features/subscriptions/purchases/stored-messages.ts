/** Reads what a buyer's home has stored of data messages, the periods that came through a channel (docs/spec/channels.md). */

import { assert } from '../../../base/assert.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { ArchivedMessage, ReceivedFeed } from '../../../platform/home/archive-messages.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { nameAtPayment } from '../../../trade/buyer/origin.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { SubscriptionSnapshot } from '../rules/buyer-rules.ts';
import { messageIdOf, SentPeriods } from '../rules/sent-periods.ts';

interface SubscribedFeed {
  readonly pseudonymIndex: number;
  readonly listing: Pick<ReceivedFeed, 'listingId'>;
}

const loaded = new WeakMap<LocalHome, Map<string, SentPeriods>>();

export function receivedFeedOf({ keysOf }: LocalHome, { pseudonymIndex, listing }: SubscribedFeed): ReceivedFeed {
  return { buyer: keysOf(pseudonymIndex).account.address, listingId: listing.listingId };
}

/** Returns when a machine's highest period arrived through its channel, or null. */
export function lastMessageMs(openHome: LocalHome, record: SubscribedFeed, { books, subscribed }: SubscriptionSnapshot): number | null {
  if (books.sent.last < subscribed.first) return null;
  const storedMs = archiveOf(openHome.home).messages.lastArrivalMs(receivedFeedOf(openHome, record));
  // A restored home can know the period only from its table. It cannot have arrived before its end.
  return Math.max(storedMs ?? 0, periodRange(subscribed.cadence, books.sent.last).toMs);
}

/** Returns the periods that a feed has sent. All subscriptions of the feed share the result, so each sees what another receives. */
export function sentPeriodsOf(openHome: LocalHome, feed: ReceivedFeed): SentPeriods {
  const byFeed = loaded.getOrInsert(openHome, new Map());
  const name = `${feed.buyer} ${feed.listingId}`;
  const idOf = (period: number, revision: number) => messageIdOf(feed, period, revision);
  return byFeed.getOrInsertComputed(name, () => new SentPeriods(archiveOf(openHome.home).messages.runs(feed), idOf));
}

/** Returns the message with this id, or undefined for any other id, such as an offer's. */
export function findMessage({ home }: Pick<LocalHome, 'home'>, offerId: string): ArchivedMessage | undefined {
  return archiveOf(home).messages.find(offerId);
}

/** Hashes a message's data again, and compares the result with the root that its owner has signed. The data must be in the home. */
export async function compareWithSignedRoot(openHome: LocalHome, { offerId, datasetId, root }: ArchivedMessage, signal: AbortSignal) {
  assert(datasetId !== null, 'a message with data has a dataset');
  const found = await (await openHome.tables).recompute(offerId, datasetId, { signal });
  return { what: 'signed-root', local: String(found.root), chain: String(BigInt(root)), holds: found.root === BigInt(root) };
}

/** Returns what the buyer's table records of a stored message. The owner's name is the one from the key trade. */
export async function describeMessage(openHome: LocalHome, offerId: string) {
  const message = findMessage(openHome, offerId);
  assert(message !== undefined, 'only a stored message is written to a table');
  const { root, terms, revision, datasetId, keyOfferId } = message;
  return { root, terms, revision, isEmpty: datasetId === null, ownerName: (await nameAtPayment(openHome, keyOfferId))?.name };
}
