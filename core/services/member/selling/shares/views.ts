/** Describes an owner's shares: who has asked, what is on offer, and what was delivered. */
import type { Hex } from '../../../../base/bytes.ts';
import type { ShareView } from '../../../../operations/shares.ts';
import { type Cadence, periodRange } from '../../../../sharing/listings/periods.ts';
import { hasShareEnded } from '../../../../sharing/listings/share-rules.ts';
import { newestOf } from '../../home/listing-records.ts';
import type { LocalHome, ReadingHome } from '../../home/ports.ts';
import { unknown } from '../../market/shares/delivery.ts';
import { confirmedNames } from '../../membership/names/directory.ts';
import type { Member } from '../../work/member.ts';
import type { Pages } from '../listings/book.ts';
import type { Selling } from '../listings/listings.ts';
import { isSent } from '../listings/own-listings.ts';
import { claimedBy, epochOf, orderedBy } from '../listings/partners.ts';
import { sales } from '../offers/offers.ts';
import type { OwnShare } from './choice.ts';
import { deliveryOf } from './owner-facts.ts';

interface Asker {
  readonly address: Hex;
  readonly atMs: number;
  readonly canBeConfirmed: boolean;
}

/** Returns the claimants of a share, and those who have asked for its listing without a valid claim. Newest first. */
export function askersOf(participant: LocalHome, { kept, share }: OwnShare, pages: Pages | undefined): Asker[] {
  const askers = new Map<Hex, Asker>();
  for (const { requests } of pages?.listings.get(newestOf(kept).listingId)?.accounts.values() ?? [])
    for (const request of requests) {
      const claimed = claimedBy(participant, kept, request);
      if (claimed !== undefined && claimed.share.shareId !== share.shareId) continue;
      const address = claimed?.claimant ?? request.buyer;
      const canBeConfirmed = claimed !== undefined || askers.get(address)?.canBeConfirmed === true;
      askers.set(address, { address, atMs: 1000 * request.atSeconds, canBeConfirmed });
    }
  return [...askers.values()].sort((left, right) => right.atMs - left.atMs);
}

export async function shareViewOf({ participant }: Member, selling: Selling, own: OwnShare): Promise<ShareView> {
  const { kept, share } = own;
  const { shareId, confirmed } = share;
  const listing = newestOf(kept);
  const { listingId, title, feed } = listing;
  const pages = await selling.pages();
  const askers = askersOf(participant, own, pages).filter(({ address }) => address !== confirmed?.partner);
  const addresses = [...askers.map(({ address }) => address), ...(confirmed ? [confirmed.partner] : [])];
  const names = await confirmedNames(participant, { addresses });
  const nameOf = (address: Hex) => names.find((name) => name.address === address) ?? null;
  const delivered = pages?.listings.get(listingId)?.shared.get(shareId) ?? new Set();
  const openOffers = pages === undefined ? 0 : await countOpenOffers(participant, own, pages, delivered);
  const stateOf = (epoch: string | null): ShareView['state'] => {
    if (hasShareEnded(listing, shareId)) return pages !== undefined && openOffers === 0 && isSent(participant, kept) ? 'ended' : 'ending';
    if (confirmed !== null) return confirmed.epoch === epoch ? 'active' : 'restored';
    return askers.some(({ canBeConfirmed }) => canBeConfirmed) ? 'asking' : 'invited';
  };
  const state = stateOf(await epochOf(participant));
  const price = acceptedPrice(own, pages, participant);
  const obstacle = state === 'ended' ? null : ((await selling.own(listingId))?.obstacle ?? null);
  const readDelivery = () => (pages === undefined ? unknown : deliveryOf(participant, own, pages, { price, obstacle }));
  return {
    shareId,
    inDelegate: participant.delegate !== undefined,
    listingId,
    with: share.with,
    kind: feed === null ? 'dataset' : 'feed',
    title,
    price,
    periodSeconds: feed?.cadence.periodSeconds ?? null,
    fromMs: share.fromMs,
    untilMs: share.untilMs,
    datasetId: kept.sourceId ?? listing.datasetId,
    feed: feed && title,
    state,
    partner: confirmed && { address: confirmed.partner, name: nameOf(confirmed.partner) },
    attempts: askers.map((asker) => ({ ...asker, name: nameOf(asker.address) })),
    delivered: delivered.size,
    stretches: feed === null ? [] : stretchesOf(feed.cadence, delivered),
    openOffers,
    delivery: state === 'active' ? await readDelivery() : null,
    obstacle,
  };
}

/** A partner keeps its price until it accepts a new one. */
function acceptedPrice({ kept, share }: OwnShare, pages: Pages | undefined, participant: LocalHome): string {
  const newest = newestOf(kept);
  const versions = [...(pages?.listings.get(newest.listingId)?.accounts.values() ?? [])]
    .flatMap(({ requests }) => requests.slice(-1))
    .flatMap((request) => claimedBy(participant, kept, request) ?? [])
    .filter((claimed) => claimed.share.shareId === share.shareId && claimed.claimant === share.confirmed?.partner)
    .map(({ version }) => version);
  return (kept.versions.findLast(({ listing }) => versions.includes(listing.version))?.listing ?? newest).price;
}

/** Includes the offers that are being made, or that the index has not seen yet. */
async function countOpenOffers(participant: ReadingHome, { kept, share }: OwnShare, pages: Pages, delivered: ReadonlySet<number | Hex>) {
  const { listingId } = newestOf(kept);
  const running = [...pages.running.values()].filter((offer) => offer.listingId === listingId);
  let count = running.filter(({ shareId, isSold }) => shareId === share.shareId && !isSold).length;
  for (const sale of await sales(participant)) {
    if (sale.listed?.listingId !== listingId || sale.state === 'ended' || pages.running.has(sale.offerId)) continue;
    if (delivered.has(sale.listed.delivery?.period ?? sale.requestId)) continue;
    if ((await orderedBy(participant, sale))?.order.share?.id === share.shareId) count++;
  }
  return count;
}

function stretchesOf(cadence: Cadence, delivered: ReadonlySet<number | Hex>): ShareView['stretches'] {
  const stretches: ShareView['stretches'] = [];
  for (const period of [...delivered].filter((each) => typeof each === 'number').sort((left, right) => left - right)) {
    const { fromMs, toMs } = periodRange(cadence, period);
    const last = stretches.at(-1);
    if (last?.untilMs === fromMs) last.untilMs = toMs;
    else stretches.push({ fromMs, untilMs: toMs });
  }
  return stretches;
}
