/** Decides which data messages a maker takes, and which replaced revisions it keeps (docs/spec/channels.md#receiving-through-a-channel). */
import type { HeldRevision } from '../../feeds/rules/revisions.ts';
import type { FeedBooks, PaidPeriod } from '../../subscriptions/rules/feed-books.ts';
import type { MessageRefusal } from './acknowledgement.ts';
import { compareRevision, type DataHeader } from './data-message.ts';

/** How much is kept of one period besides its first and its newest revision. */
const REPLACED_MAX = { count: 16, bytes: 1 << 20 };
const AWAITED_MAX = 200;

export interface ReceivingTerms {
  /** The subscription's first and last period. */
  readonly first: number;
  readonly last: number;
  readonly firstRevisable: number;
  readonly takesRevisions: boolean;
}

export function judgeHeader(
  header: DataHeader,
  held: HeldRevision | undefined,
  terms: ReceivingTerms,
): 'take' | 'duplicate' | MessageRefusal {
  const { period, revision } = header;
  if (period < terms.first || period > terms.last) return 'outside-subscription';
  if (held === undefined) return 'take';
  if (held.isLost) return revision >= held.revision ? 'take' : 'conflict';
  if (held.root === undefined && revision === held.revision) return 'duplicate';
  const comparison = compareRevision(header, { revision: held.revision, root: held.root ?? '0x' });
  if (comparison === 'outdated') return 'duplicate';
  if (revision > held.revision && !terms.takesRevisions) return 'no-revisions';
  if (period < terms.firstRevisable) return 'too-old';
  return comparison === 'replaces' ? 'take' : 'conflict';
}

type Expected = { awaited?: DataHeader['previous']; statusPromise?: { period: number; isOn: boolean } | undefined };

/** Returns what the maker expects after a header: the named revisions that it lacks, and statuses if the highest period promises them. */
export function updateExpected({ awaited = [], statusPromise }: Expected, header: DataHeader, books: FeedBooks): Expected {
  const { period, previous = [], sendsStatus: isOn = false } = header;
  const lacks = (held: PaidPeriod | undefined, revision: number) => held === undefined || (held.revision ?? 0) < revision;
  const missing = [...awaited, ...previous].filter(([named, revision]) => lacks(books.deliveryFor(named), revision));
  missing.sort((left, right) => left[0] - right[0] || left[1] - right[1]);
  const isOlder = statusPromise !== undefined && period < statusPromise.period;
  return { awaited: [...new Map(missing)].slice(-AWAITED_MAX), statusPromise: isOlder ? statusPromise : { period, isOn } };
}

/** Returns the revisions of one period to delete. The first always stays, so a customer cannot erase it by sending many others. */
export function surplusRevisions<Copy extends { readonly bytes: number }>(oldestFirst: readonly Copy[]): Copy[] {
  const newestFirst = oldestFirst.slice(1, -1).reverse();
  let bytes = 0;
  return newestFirst.filter((copy, index) => {
    bytes += copy.bytes;
    return index >= REPLACED_MAX.count || bytes > REPLACED_MAX.bytes;
  });
}
