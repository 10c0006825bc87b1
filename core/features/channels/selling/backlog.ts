/**
 * Finds the periods of a machine that its maker has not acknowledged, and says when the customer must know of them.
 * It uses only stored facts, so it also works offline, and while the maker is absent and the channel has no key.
 */

import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { errorFinding, type Finding } from '../../../platform/member/work/health/findings.ts';
import type { Feed, FeedPorts } from '../../feeds/selling/feed.ts';
import { hasChannel, newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { hasShareEnded, sharedPeriods } from '../../listings/rules/share-rules.ts';
import { type BookState, recordedDeliveries } from '../../listings/selling/book.ts';
import { requireListing } from '../../listings/selling/own-listings.ts';
import { type OwnShare, sharesOf, validClaim } from '../../listings/selling/partners.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import type { MessageRefusal } from '../rules/acknowledgement.ts';
import { receiptsOf } from '../rules/sender-state.ts';
import { acknowledgedPeriods, loadSenderState } from './acknowledged.ts';
import { channelShareIds } from './recall.ts';

type Ports = Pick<FeedPorts, 'member' | 'selling'>;

const OVERDUE_MS = 2 * 3_600_000;

export const refusalReasons: Readonly<Record<MessageRefusal, Sentence>> = {
  invalid: say`The maker could not verify the data.`,
  'too-large': say`The data is larger than the fleet's template allows.`,
  columns: say`The times or columns differ from those that the maker expects.`,
  'outside-subscription': say`The maker has not asked for this period.`,
  conflict: say`The maker keeps another version of this period, for example one that you sent before you restored a backup.`,
  'no-revisions': say`The maker keeps the earlier version, because its table does not replace rows.`,
  'too-old': say`The maker keeps the earlier version, because the period is more than 90 days old.`,
};

export interface Backlog {
  /** The periods that wait on this computer or at a storage node, oldest first. */
  readonly unacknowledged: readonly number[];
  /** The periods whose newest revision the maker has refused, oldest first. */
  readonly refused: readonly { readonly period: number; readonly cause: MessageRefusal }[];
  /** Since when the maker's answer is awaited. Infinite if none is. */
  readonly sinceMs: number;
}

export async function readBacklog(ports: Ports, feed: Feed, own: OwnShare): Promise<Backlog> {
  const { openHome } = ports.member;
  const { listingId } = feed.stored;
  const { shareId } = own.share;
  if (!hasChannel(own.stored, shareId)) return { unacknowledged: [], refused: [], sinceMs: Infinity };
  const state = await loadSenderState(openHome, { listingId, shareId });
  const receipts = receiptsOf(state);
  const sentAtMs = new Map(state.pending.map(({ period, firstAtMs }) => [period, firstAtMs]));
  const sold = await recordedDeliveries(openHome, listingId, shareId);
  const { first, last } = sharedPeriods(feed.stored.cadence, own.share, await requestedPeriods(ports, own));

  const unacknowledged: number[] = [];
  const refused: Backlog['refused'][number][] = [];
  for (const period of feed.closed.numbers.filter((each) => each >= first && each <= last)) {
    const isAwaited = sentAtMs.has(period) || (receipts.heldRevision(period) < 0 && !sold?.has(period));
    // Most periods stop here, so their documents are not loaded.
    if (!isAwaited && !receipts.hasRefusal(period)) continue;
    const revision = feed.isSkipped(period) ? null : await feed.closed.sendableRevision(period);
    if (revision === null) continue;
    const cause = receipts.refusalOf({ period, revision });
    if (cause !== null) refused.push({ period, cause });
    else if (isAwaited) unacknowledged.push(period);
  }
  const [oldest] = unacknowledged;
  const sinceMs = oldest === undefined ? undefined : (sentAtMs.get(oldest) ?? (await feed.closed.get(oldest))?.closedAtMs);
  return { unacknowledged, refused, sinceMs: sinceMs ?? Infinity };
}

/** Returns the periods that the maker's latest request asks for. A machine that was added again starts after its earlier rows. */
async function requestedPeriods({ member: { openHome }, selling }: Ports, { stored, share }: OwnShare) {
  const book = await openHome.index.reading(() => selling.readBook(), { freshMs: Infinity });
  const accounts = [...(book?.listings.get(newestListing(stored).listingId)?.accounts.values() ?? [])];
  const requests = accounts.flatMap((account) => account.requests).sort((left, right) => left.atSeconds - right.atSeconds);
  const latest = requests.findLast((request) => {
    const claimed = validClaim(openHome, stored, request);
    return claimed?.share.shareId === share.shareId && claimed.claimant === share.confirmed?.partner;
  });
  return latest?.order.subscription ?? { first: 0, last: Infinity };
}

/** Returns the running share of a feed that has a channel, if there is one. */
async function findChannelShare({ member }: Ports, feed: Feed): Promise<OwnShare | undefined> {
  const stored = await requireListing(member.openHome, feed.stored.listingId);
  const share = sharesOf(stored).find(({ shareId }) => hasChannel(stored, shareId) && !hasShareEnded(newestListing(stored), shareId));
  return share && { stored, share };
}

export async function unacknowledgedPeriods(ports: Ports, feed: Feed): Promise<readonly number[]> {
  const own = await findChannelShare(ports, feed);
  return own === undefined ? [] : (await readBacklog(ports, feed, own)).unacknowledged;
}

/** Returns the problem of a feed's channel, or null. Its state is always `late`, because the periods wait at home. */
export async function examineChannel(ports: Ports, feed: Feed, nowMs: number): Promise<Finding | null> {
  const own = await findChannelShare(ports, feed);
  if (own === undefined) return null;
  const error = ports.selling.sendingError(own.share.shareId);
  return error === undefined ? examineBacklog(feed, await readBacklog(ports, feed, own), nowMs) : errorFinding(viewOfError(error), 'late');
}

interface ExaminedFeed {
  readonly stored: Pick<Feed['stored'], 'cadence'>;
  readonly closed: Pick<Feed['closed'], 'numbers'>;
}

export function examineBacklog({ stored, closed }: ExaminedFeed, backlog: Backlog, nowMs: number): Finding | null {
  const { unacknowledged, refused, sinceMs } = backlog;
  if (nowMs - sinceMs >= OVERDUE_MS) {
    const why = say`Periods that the maker has not confirmed: ${unacknowledged.length}. The oldest has waited since ${new Date(sinceMs)}.`;
    const remedy = say`Vouchsafe keeps them, and sends them when it can. If this lasts, ask the maker whether its Vouchsafe is running.`;
    return { state: 'late', cause: 'overdue', why, remedy };
  }

  // A refusal counts until the maker has taken a later period.
  const waiting = new Set(unacknowledged);
  const latest = refused.at(-1);
  if (latest === undefined || closed.numbers.some((period) => period > latest.period && !waiting.has(period))) return null;
  const start = new Date(periodRange(stored.cadence, latest.period).fromMs);
  const why = say`The maker has refused the period from ${start}. ${refusalReasons[latest.cause]}`;
  return { state: 'late', cause: 'error', why, remedy: say`If further periods are refused, call the maker.` };
}

/** Returns the acknowledged periods that were not sold, by the id of their share. A feed's views count them like paid sales. */
export async function deliveredWithoutSale(
  openHome: LocalHome,
  stored: StoredListing,
  book: BookState | undefined,
): Promise<Map<Hex, ReadonlySet<number>>> {
  const { listingId } = newestListing(stored);
  const delivered = new Map<Hex, ReadonlySet<number>>();
  for (const shareId of channelShareIds(stored)) {
    const sold = book?.listings.get(listingId)?.shared.get(shareId);
    const periods = await acknowledgedPeriods(openHome, { listingId, shareId });
    delivered.set(shareId, new Set(periods.filter((period) => !sold?.has(period))));
  }
  return delivered;
}
