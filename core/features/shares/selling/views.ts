/**
 * Builds the view of an owner's share for the app and the command line. A share gives data to one partner, who accepts an invitation and is
 * then confirmed by the owner. The view shows the share's state, who has asked for the data, how many offers are open, and what was
 * delivered. Most of these facts come from the book, the owner's summary of the requests and offers on the chain. Each share belongs to a
 * listing, the signed description of its dataset or feed.
 */
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { viewOfError } from '../../../platform/hosting/link.ts';
import type { LocalHome, ReadingHome } from '../../../platform/member/home/ports.ts';
import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { datasetNameOf } from '../../../trade/datasets/lineage.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { acknowledgedPeriods } from '../../channels/selling/acknowledged.ts';
import { newestListing } from '../../listings/listing-records.ts';
import type { ShareReadersView } from '../../listings/operations/listings.ts';
import { isSealedShare, sealedReaders, unsealedReaders } from '../../listings/rules/seals/audience.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { type BookState, recordedDeliveries } from '../../listings/selling/book.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { audienceOfShare, isSent } from '../../listings/selling/own-listings.ts';
import { loadEpoch, type OwnShare, orderOfSale, undecidedBackupMs, validClaim } from '../../listings/selling/partners.ts';
import { type Cadence, periodRange } from '../../periods/rules/periods.ts';
import { unknown } from '../common/delivery.ts';
import type { ShareView } from '../operations/shares.ts';
import { deliveryOf } from './delivery-status.ts';

interface Asker {
  readonly address: Hex;
  readonly atMs: number;
  readonly canBeConfirmed: boolean;
}

/**
 * Lists the members who have asked for a share's data, newest first.
 * Only those whose request proves that they hold the invitation can be confirmed.
 */
export function listAskers(openHome: LocalHome, { stored, share }: OwnShare, book: BookState | undefined): Asker[] {
  const askers = new Map<Hex, Asker>();
  for (const { requests } of book?.listings.get(newestListing(stored).listingId)?.accounts.values() ?? [])
    for (const request of requests) {
      const claimed = validClaim(openHome, stored, request);
      if (claimed !== undefined && claimed.share.shareId !== share.shareId) continue;
      const address = claimed?.claimant ?? request.buyer;
      const canBeConfirmed = claimed !== undefined || askers.get(address)?.canBeConfirmed === true;
      askers.set(address, { address, atMs: 1000 * request.atSeconds, canBeConfirmed });
    }
  return [...askers.values()].sort((left, right) => right.atMs - left.atMs);
}

export function shareView(member: MemberContext, selling: Selling, own: OwnShare): Promise<ShareView> {
  const { listingId, feed } = newestListing(own.stored);
  return member.openHome.index.reading(async () => {
    const machineState = feed === null ? null : await member.machines.suppliedState(listingId, own.share.shareId);
    return { ...(await describeShare(member, selling, own, { isMachine: machineState !== null })), machineState };
  });
}

/** Leaves out the state of the share's machine, which is derived from this description. */
export async function describeShare(
  { openHome }: MemberContext,
  selling: Selling,
  own: OwnShare,
  { isMachine }: { readonly isMachine: boolean },
): Promise<Omit<ShareView, 'machineState'>> {
  const { stored, share } = own;
  const { shareId, confirmed } = share;
  const listing = newestListing(stored);
  const { listingId, title, feed } = listing;
  const book = await selling.readBook();
  const askers = listAskers(openHome, own, book).filter(({ address }) => address !== confirmed?.partner);
  const addresses = [...askers.map(({ address }) => address), ...(confirmed ? [confirmed.partner] : [])];
  const names = await confirmedNames(openHome, { addresses });
  const nameOf = (address: Hex) => names.find((name) => name.address === address) ?? null;

  const sold = book?.listings.get(listingId)?.shared.get(shareId) ?? new Set();
  const recorded = await recordedDeliveries(openHome, listingId, shareId);
  const delivered = new Set([...sold, ...(recorded?.list() ?? []), ...(await acknowledgedPeriods(openHome, { listingId, shareId }))]);
  const openOffers = book === undefined ? 0 : await countOpenOffers(openHome, own, book, sold);
  const epoch = await loadEpoch(openHome);
  const stateOf = (): ShareView['state'] => {
    if (hasShareEnded(listing, shareId)) return book !== undefined && openOffers === 0 && isSent(openHome, stored) ? 'ended' : 'ending';
    if (confirmed !== null) return confirmed.epoch === epoch ? 'active' : 'restored';
    return askers.some(({ canBeConfirmed }) => canBeConfirmed) ? 'asking' : 'invited';
  };
  const state = stateOf();
  const price = acceptedPrice(own, book, openHome);
  const unsent = selling.sendingError(shareId);
  const obstacle = state === 'ended' ? null : ((await selling.own(listingId))?.obstacle ?? (unsent ? viewOfError(unsent) : null));
  const datasetId = stored.sourceId ?? listing.datasetId;
  const datasetName = datasetId && (await datasetNameOf(openHome, datasetId));
  const readDelivery = () => (book === undefined ? unknown : deliveryOf(openHome, own, book, { price, obstacle, isMachine }));

  return {
    shareId,
    inDelegate: openHome.delegate !== undefined,
    listingId,
    with: share.with,
    sealed: isSealedShare(listing),
    readers: isSealedShare(listing) ? ownerReaders(openHome, own) : unsealedReaders,
    kind: feed === null ? 'dataset' : 'feed',
    title,
    price,
    periodSeconds: feed?.cadence.periodSeconds ?? null,
    fromMs: share.fromMs,
    untilMs: share.untilMs,
    datasetId,
    ...(datasetName && { datasetName }),
    ...(stored.sourceId && listing.datasetId && { partId: listing.datasetId }),
    feed: feed && title,
    state,
    backupAtMs: hasShareEnded(listing, shareId) ? null : undecidedBackupMs(stored, epoch),
    partner: confirmed && { address: confirmed.partner, name: nameOf(confirmed.partner) },
    isVouched: confirmed?.isVouched === true,
    attempts: askers.map((asker) => ({ ...asker, name: nameOf(asker.address) })),
    delivered: Math.max(delivered.size, recorded === undefined ? 0 : 1),
    stretches: feed === null ? [] : deliveredTimeRanges(feed.cadence, delivered),
    openOffers,
    delivery: state === 'active' ? await readDelivery() : null,
    obstacle,
  };
}

function ownerReaders(openHome: LocalHome, { stored, share }: OwnShare): ShareReadersView {
  return sealedReaders(audienceOfShare(openHome, stored, share), 'owner', share.with || say`your partner`);
}

/** Returns the price that the partner has accepted. It stays in force until the partner accepts a new one. */
function acceptedPrice({ stored, share }: OwnShare, book: BookState | undefined, openHome: LocalHome): string {
  const newest = newestListing(stored);
  const versions = [...(book?.listings.get(newest.listingId)?.accounts.values() ?? [])]
    .flatMap(({ requests }) => requests.slice(-1))
    .flatMap((request) => validClaim(openHome, stored, request) ?? [])
    .filter((claimed) => claimed.share.shareId === share.shareId && claimed.claimant === share.confirmed?.partner)
    .map(({ version }) => version);
  return (stored.versions.findLast(({ listing }) => versions.includes(listing.version))?.listing ?? newest).price;
}

/** Counts a share's open offers, including drafts and offers that the local index of the chain has not seen yet. */
async function countOpenOffers(openHome: ReadingHome, { stored, share }: OwnShare, book: BookState, sold: ReadonlySet<number | Hex>) {
  const { listingId } = newestListing(stored);
  const running = [...book.running.values()].filter((offer) => offer.listingId === listingId);
  let count = running.filter(({ shareId, isSold }) => shareId === share.shareId && !isSold).length;
  for (const sale of await sales(openHome)) {
    if (sale.listed?.listingId !== listingId || sale.state === 'ended' || book.running.has(sale.offerId)) continue;
    if (sale.listed.isKeyTrade || sold.has(sale.listed.delivery?.period ?? sale.requestId)) continue;
    if ((await orderOfSale(openHome, sale))?.order.share?.id === share.shareId) count++;
  }
  return count;
}

/** Joins a feed's delivered periods into continuous time ranges. */
function deliveredTimeRanges(cadence: Cadence, delivered: ReadonlySet<number | Hex>): ShareView['stretches'] {
  const stretches: ShareView['stretches'] = [];
  for (const period of [...delivered].filter((each) => typeof each === 'number').sort((left, right) => left - right)) {
    const { fromMs, toMs } = periodRange(cadence, period);
    const last = stretches.at(-1);
    if (last?.untilMs === fromMs) last.untilMs = toMs;
    else stretches.push({ fromMs, untilMs: toMs });
  }
  return stretches;
}
