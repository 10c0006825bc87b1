/**
 * Finds the member's subscriptions that are unfinished on the blockchain, but missing from the home (the member's data folder).
 * This happens after a restore from the recovery phrase, which brings back the keys but not the stored subscriptions.
 * Each subscription belongs to a pseudonym (one of the member's own accounts), or to a delegate (a separate installation that ran
 * unattended for the member). A pseudonym's subscription can be rebuilt from its published requests and continued.
 */
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { type DelegateRecord, delegatesIn, isFoundByRestore, ownAddresses } from '../../platform/member/membership/delegate-records.ts';
import { readListing } from '../listings/catalogue/read-listings.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import { listingNameIn } from '../listings/rules/link.ts';
import { FREE_WEI } from '../listings/rules/order.ts';
import { periodRange } from '../periods/rules/periods.ts';
import { Bookkeeper } from './bookkeeper.ts';
import type { FoundSubscriptionView } from './operations/subscriptions.ts';
import { type SubscriptionRecord, subscriptionDocument } from './record.ts';
import { periodsBought, subscriptionRequests } from './repeat-purchases.ts';
import { latestLimits, requestOfNewestVersion, requestTimes } from './rules/buyer-rules.ts';
import type { FeedBooks, FeedRequest, Limits } from './rules/feed-books.ts';
import { readRequested } from './versions.ts';

interface FoundSubscription {
  readonly subscriptionId: Hex;
  readonly listingId: Hex;
  readonly buyer: Hex;
  /** Who has subscribed: a delegate, or the member's pseudonym with this index. */
  readonly holder: DelegateRecord | number;
  readonly first: number;
  readonly limits: Limits;
  /** A request that names the version of the feed that the buyer has accepted. */
  readonly request: FeedRequest;
  readonly books: FeedBooks;
}

/**
 * Returns the subscriptions that the chain shows and the home lacks.
 * Listings are not read, so the result includes subscriptions whose time has passed.
 */
export async function findSubscriptions(openHome: OpenHome): Promise<FoundSubscription[]> {
  const known = await openHome.records(subscriptionDocument);
  // Consider only the delegates that a restore has rediscovered. A user who ends any other delegate stops its subscriptions on purpose.
  const lost = (await delegatesIn(openHome.documents)).filter(isFoundByRestore);
  const requests = await subscriptionRequests(openHome, await ownAddresses(openHome));

  const found: FoundSubscription[] = [];
  for (const [listingId, ofFeed] of Map.groupBy(requests, (request) => request.listingId))
    for (const [buyer, [newest]] of Map.groupBy(ofFeed, (request) => request.buyer)) {
      const delegate = lost.find(({ address }) => address === buyer);
      const holder = delegate ?? openHome.pseudonyms.find(({ address }) => address === buyer)?.index;
      if (newest === undefined || holder === undefined || known.some(({ subscriptionId }) => subscriptionId === newest.id)) continue;
      // Skip a subscription if another one for the feed began after its last request, and so has replaced it.
      const earlier = new Set(ofFeed.slice(ofFeed.indexOf(newest)).map(({ id }) => id));
      if (ofFeed.some(({ id }) => !earlier.has(id))) continue;

      const { account } = typeof holder === 'number' ? openHome.keysOf(holder) : openHome.delegateKeys(holder.number);
      const bookkeeper = new Bookkeeper(openHome, account, listingId);
      const { books } = await bookkeeper.read().finally(bookkeeper.close);
      const own = books.requestsOf(newest.id);
      const request = requestOfNewestVersion(own);
      if (!request?.limits || (await wasStopped(openHome, buyer, newest.requestId))) continue;
      const limits = latestLimits(own, request.limits);
      found.push({ subscriptionId: newest.id, listingId, buyer, holder, first: newest.first, limits, request, books });
    }
  return found;
}

/**
 * Whether the buyer closed this request in order to stop the subscription.
 * Ending a lost delegate also closes its requests, so a closing after the account's revocation does not count.
 */
function wasStopped({ index }: OpenHome, buyer: Hex, requestId: Hex): Promise<boolean> {
  return index.read((tables) => {
    const [closed] = tables.named('Closed', requestId);
    const [revoked] = tables.named('Revoked', buyer);
    return closed !== undefined && (revoked === undefined || closed.block.number < revoked.block.number);
  });
}

/**
 * Returns the user's link if it is for this feed, and otherwise the listing's id.
 * An unlisted feed can be read only with the link, which holds a secret that is not on the chain.
 */
const linkFor = ({ listingId }: FoundSubscription, link = '') => (listingNameIn(link)?.listingId === listingId ? link : listingId);

export async function foundViews(openHome: OpenHome, link?: string): Promise<FoundSubscriptionView[]> {
  const views = await Promise.all((await findSubscriptions(openHome)).map((found) => foundView(openHome, found, link)));
  return views.filter((view) => view !== null);
}

/** Describes a found subscription for the user. Returns null if nothing is left to buy. */
async function foundView(openHome: OpenHome, found: FoundSubscription, link: string | undefined): Promise<FoundSubscriptionView | null> {
  const { subscriptionId, listingId, buyer, holder, first, limits, request, books } = found;
  const bought = await periodsBought(openHome, await ownAddresses(openHome), listingId);
  const next = Math.max(first, (bought.findLast((period) => period <= limits.last) ?? -1) + 1);
  if (next > limits.last) return null;

  const budget = limits.budget ?? 0n;
  const spent = books.chargedWei(subscriptionId) - books.freeWei(subscriptionId);
  const onChain = {
    subscriptionId,
    listingId,
    buyer,
    delegate: typeof holder === 'number' ? null : { number: holder.number, isEnded: holder.state === 'ended' },
    price: request.price === FREE_WEI ? '0' : String(request.price),
    budget: String(budget),
    spent: String(spent),
    budgetLeft: String(budget > spent ? budget - spent : 0n),
    paid: books.paidCount(subscriptionId),
  };

  try {
    const { title, feed, ended } = (await readListing(openHome, linkFor(found, link))).listing;
    if (ended || feed === null) return null;
    const untilMs = periodRange(feed.cadence, limits.last).toMs;
    if (untilMs + 1000 * requestTimes.late < openHome.clock.nowMs()) return null;
    return { ...onChain, title, problem: null, nextMs: periodRange(feed.cadence, next).fromMs, untilMs };
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { ...onChain, title: null, problem: error.sentences.what, nextMs: null, untilMs: null };
  }
}

/** Rebuilds the record of a pseudonym's subscription, without its table. */
export async function recordOfFound(openHome: OpenHome, found: FoundSubscription, link: string | undefined): Promise<SubscriptionRecord> {
  const { subscriptionId, holder, first, limits, request } = found;
  if (typeof holder !== 'number')
    throw cannotBuy(
      'SUBSCRIPTION_OF_DELEGATE',
      say`This subscription belongs to the delegate ${holder.name}.`,
      say`Follow the steps that "vouchsafe subscription found" shows for it.`,
    );
  return {
    version: 1,
    subscriptionId,
    ...(await readRequested(openHome, linkFor(found, link), request)),
    pseudonymIndex: holder,
    sinceMs: openHome.clock.nowMs(),
    first,
    limits: { ...limits, budget: limits.budget === null ? null : String(limits.budget) },
    isStopped: false,
    into: null,
    acknowledged: [],
    told: [],
  };
}
