/**
 * Builds the two to-do lists of the Home screen: items that wait for the user, and items that wait for somebody else.
 * An item is, for example, a running trade, a request that the user can meet, or a missing backup.
 */

import { DAY_MS } from '../../../core/base/durations.ts';
import type { OwnListingView } from '../../../core/features/listings/operations/listings.ts';
import type { IdentityView } from '../../../core/platform/operations/identity.ts';
import type { WatchedFolderView } from '../../../core/trade/operations/datasets.ts';
import { isMyTurn, isOver } from '../../../core/trade/operations/offer-states.ts';
import type { OfferView } from '../../../core/trade/operations/offers.ts';
import type { ResponseOf } from '../../../electron/ipc-contract.ts';
import { type AppView, sampleData, sampleNetworkName } from '../../../electron/views.ts';
import { turnKey } from '../my-offers/offer-turn.ts';
import { buyerTurn } from '../my-requests/buyer-turn.ts';

export interface WaitingItem {
  readonly id: string;
  readonly kind: 'offer' | 'purchase' | 'dataset' | 'folder' | 'match' | 'requirement' | 'identity' | 'backup' | 'outbox';
  /** Identifies the UI text to show. */
  readonly text: { readonly area: string; readonly key: string; readonly values?: Readonly<Record<string, string | number>> };
  /** A price in wei, which fills the text's placeholder `price`. */
  readonly price?: string;
  /** The name of the dataset, request or network, if there is one. */
  readonly subject: string | null;
  readonly to: string;
  readonly dueAt: number | null;
  /** Set if the item stands for several things. */
  readonly count?: number;
}

/** The data from which the lists are built. While loading, arrays are empty and `identity` is null. */
export interface UnderWay {
  readonly app: AppView;
  /** The most urgent trades that are under way, and the number of the others. */
  readonly offers: readonly OfferView[];
  readonly moreOffers: number;
  /** The latest trade that has been paid. */
  readonly paidOfferId: string | null;
  readonly datasets: ResponseOf<'dataset.summary'>;
  readonly listings: readonly OwnListingView[];
  readonly watched: WatchedFolderView;
  /** The first page of other members' requests that the user can meet (`open`), and of the user's own waiting requests (`mine`). */
  readonly open: ResponseOf<'requirement.open'>;
  readonly mine: ResponseOf<'requirement.mine'>;
  readonly outbox: ResponseOf<'outbox.list'>;
  readonly identity: IdentityView | null;
  readonly nowSeconds: number;
}

const home = (key: string, values?: Readonly<Record<string, string | number>>) =>
  values === undefined ? { area: 'home', key } : { area: 'home', key, values };

/** Returns both lists, each with the earliest deadline first. */
export function waitingItems(world: UnderWay): { readonly forMe: readonly WaitingItem[]; readonly forOthers: readonly WaitingItem[] } {
  const forMe: WaitingItem[] = [];
  const forOthers: WaitingItem[] = [];
  for (const offer of world.offers) {
    // Skip these trades, because Home already shows them among the running tasks or in the queue.
    if (offer.isInProgress || offer.isQueued) continue;
    if (offer.side === 'owner') {
      if (isOver(offer)) continue;
      (isMyTurn(offer) ? forMe : forOthers).push({
        id: `offer-${offer.offerId}`,
        kind: 'offer',
        text: { area: 'my-offers', key: `turn.${turnKey(offer)}` },
        subject: offer.datasetName,
        to: `/grants/${offer.offerId}`,
        dueAt: offer.dueAt,
      });
    } else {
      const { turn, mine, next } = buyerTurn(offer, world.nowSeconds);
      if (isOver(offer) && !mine) continue;
      (mine && next !== null ? forMe : forOthers).push({
        id: `purchase-${offer.offerId}`,
        kind: 'purchase',
        text: { area: 'my-requests', key: `turn.${turn}` },
        price: offer.price,
        subject: offer.words?.title ?? null,
        to: `/requirements/${offer.requestId}`,
        dueAt: isOver(offer) ? null : offer.dueAt,
      });
    }
  }
  if (world.moreOffers > 0) {
    const kind = world.offers.at(-1)?.side === 'owner' ? 'offer' : 'purchase';
    const to = kind === 'offer' ? '/grants' : '/requirements';
    forOthers.push({ id: 'more-trades', kind, text: home('more-trades', { count: world.moreOffers }), subject: null, to, dueAt: null });
  }
  for (const { suspended, title, datasetId, priced } of world.listings) {
    if (suspended === undefined) continue;
    const to = `/datasets/${datasetId}/sale`;
    forMe.push({ id: `listing-${priced.listingId}`, kind: 'dataset', text: home(`listing.${suspended}`), subject: title, to, dueAt: null });
  }
  const count = world.watched.files.filter(({ state }) => state === 'waiting' || state === 'failed').length;
  if (count > 0)
    forMe.push({ id: 'folder', kind: 'folder', text: home('folder', { count }), subject: null, to: '/datasets/watched', dueAt: null });
  if (world.watched.folder?.uploads === null)
    forMe.push({
      id: 'folder-uploads',
      kind: 'folder',
      text: { area: 'watched-folder', key: 'undecided' },
      subject: null,
      to: '/datasets/watched',
      dueAt: null,
    });
  addOwn(world, forMe, forOthers);
  const soonest = (first: WaitingItem, second: WaitingItem) =>
    (first.dueAt ?? Number.MAX_SAFE_INTEGER) - (second.dueAt ?? Number.MAX_SAFE_INTEGER);
  return { forMe: forMe.toSorted(soonest), forOthers: forOthers.toSorted(soonest) };
}

/** Home asks for a new backup when the last one is older than this. */
const BACKUP_DAYS = 30;
const isBackupOld = (savedAtMs: number, nowMs: number) => nowMs - savedAtMs > BACKUP_DAYS * DAY_MS;

/** Fills the two lists with everything except offers: items about membership, datasets, requests, the outbox and backups. */
function addOwn(
  { app, datasets, open, mine, outbox, identity, nowSeconds }: UnderWay,
  forMe: WaitingItem[],
  forOthers: WaitingItem[],
): void {
  if (identity !== null && identity.state !== 'enrolled') {
    (identity.state === 'pending' || identity.state === 'sending' ? forOthers : forMe).push({
      id: 'identity',
      kind: 'identity',
      text: { area: 'settings', key: `identity.${identity.state}` },
      subject: null,
      to: '/settings/identity',
      dueAt: null,
    });
  }
  for (const dataset of datasets.stopped) {
    forMe.push({
      id: `dataset-${dataset.datasetId}`,
      kind: 'dataset',
      text: home('dataset.stopped'),
      subject: dataset.name,
      to: `/datasets/${dataset.datasetId}`,
      dueAt: null,
    });
  }
  for (const { requirement, fit, best } of open.items) {
    forMe.push({
      id: `match-${requirement.requestId}`,
      kind: 'match',
      text: home(`match.${fit}`, { dataset: best?.datasetName ?? '' }),
      subject: requirement.words?.title ?? null,
      to: `/open-requirements/${requirement.requestId}`,
      dueAt: requirement.terms.deadline,
    });
  }
  const more = (kind: 'match' | 'requirement', count: number, to: string): WaitingItem[] =>
    count === 0 ? [] : [{ id: `more-${kind}`, kind, text: home(`more-${kind}`, { count }), subject: null, to, dueAt: null, count }];
  forMe.push(...more('match', open.total - open.items.length, '/open-requirements'));
  forOthers.push(...more('requirement', mine.total - mine.items.length, '/requirements'));
  for (const requirement of mine.items.filter(({ isQueued }) => !isQueued)) {
    const unfinished = requirement.state !== 'open';
    (unfinished ? forMe : forOthers).push({
      id: `requirement-${requirement.requestId}`,
      kind: 'requirement',
      text: home(unfinished ? 'requirement.unfinished' : 'requirement.open'),
      subject: requirement.words?.title ?? requirement.words?.slots[0]?.asks ?? null,
      to: `/requirements/${requirement.requestId}`,
      dueAt: unfinished ? null : requirement.terms.deadline,
    });
  }
  // Count only the transactions that were sent. Steps that are not signed yet already appear in the queue and the tasks.
  const sent = outbox.filter(({ state }) => state === 'sent');
  if (sent.length > 0) {
    forOthers.push({
      id: 'outbox',
      kind: 'outbox',
      text: home('outbox', { count: sent.length }),
      subject: null,
      to: '/settings/network',
      dueAt: null,
    });
  }
  const profile = app.profiles.find(({ id }) => id === app.activeProfile);
  const isSample = profile?.networkName === sampleNetworkName;
  const hasOwnFile = datasets.lastFiles.some((name) => sampleData.files.every((file) => file !== name));
  // A profile has a delegate once it has a source, a subscription or a fleet.
  if (profile !== undefined && (isSample ? hasOwnFile : datasets.total > 0 || profile.delegate !== null)) {
    if (app.lastBackupAtMs === null || isBackupOld(app.lastBackupAtMs, 1000 * nowSeconds)) {
      const text = app.lastBackupAtMs === null ? home('backup') : home('backup.old', { days: BACKUP_DAYS });
      forMe.push({ id: 'backup', kind: 'backup', text, subject: null, to: '/settings/backup', dueAt: null });
    }
    const network = app.networks.find(({ id }) => id === profile.networkId);
    if (!isSample && network?.lastBackupAtMs === null) {
      const to = `/network/${network.id}`;
      forMe.push({ id: 'backup-network', kind: 'backup', text: home('backup.network'), subject: network.name, to, dueAt: null });
    }
  }
}
