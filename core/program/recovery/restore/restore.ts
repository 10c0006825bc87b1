/**
 * Rebuilds a home, the folder with a member's keys and data, from its 24-word recovery phrase, for example on a new computer.
 * This restores the member's pseudonyms (its accounts on the chain), datasets and trades.
 * The data comes from the chain, the storage nodes (proxies) and the key service (PKG). Each item that cannot be restored is reported.
 * Invariants: a restore never publishes, buys or pays, and it keeps existing documents. It saves a document only after it has all the data
 * and has checked that data against the chain. So an interrupted restore is safe to repeat.
 */

import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { restoreListings } from '../../../features/listings/selling/own-listings.ts';
import { foundViews } from '../../../features/subscriptions/orphaned.ts';
import { createChainHistory } from '../../../platform/chain/readers/chain-history.ts';
import type { OpenHome, OpenHomeConfig } from '../../../platform/member/home/open-home.ts';
import { findDelegates } from '../../../platform/member/membership/delegate-records.ts';
import { restoreNames } from '../../../platform/member/membership/names/own-name-records.ts';
import type { Keyed, Restored } from '../../../platform/rules/documents/restored.ts';
import { backlogDocument, saveBacklog } from '../../../trade/datasets/restore-backlog.ts';
import { unlockMemberHome } from '../../home/home-opening.ts';
import { kindLabel } from '../../operations/history.ts';
import { fetchBacklog, isOutage } from './backlog-fetch.ts';
import { DatasetFetcher } from './dataset-fetcher.ts';
import { endedDeliveries, firstDatasets, firstSales, shortHistory } from './selection.ts';
import { restoreTerms } from './terms.ts';
import { restoreBought, restoreRequest, restoreSale } from './trades.ts';

/**
 * Pseudonyms derive from the recovery phrase by index.
 * The search for them stops after this many consecutive indices that are not registered on the chain.
 */
const PSEUDONYM_GAP = 20;

const itemKinds = {
  requirements: 'requirement',
  datasets: 'dataset',
  offers: 'offer',
  purchases: 'purchase',
  'older-offers': 'offer',
} as const;
type RestoredKind = 'pseudonym' | 'requirement' | 'dataset' | 'offer' | 'purchase' | 'delegate' | 'subscription';

export interface RestoreReport {
  /** The items that are now in the home. `known` is true if the home had the item before the restore. */
  readonly restored: Readonly<{ kind: RestoredKind; id: string; state: string; known: boolean }>[];
  /** The items on the chain that could not be fully restored. */
  readonly missing: Readonly<{ kind: RestoredKind; id: string; what: string; why: string }>[];
  /** The number of datasets that are left to the background work, if there are any. */
  pending?: number;
}

/** In the step `pseudonyms`, `total` grows as the search finds pseudonyms. The home is usable during the two `older` steps. */
export interface RestoreProgress {
  readonly step: keyof typeof itemKinds | 'pseudonyms' | 'older-datasets';
  readonly done: number;
  readonly total: number;
}

export interface RestoreOptions {
  /** Ends as soon as the home is usable, and leaves the older datasets to the background work. */
  readonly inBackground?: boolean;
  /** How many of its newest datasets each pseudonym gets before the home is usable. */
  readonly newest?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: RestoreProgress) => void;
}

interface Restoration {
  readonly openHome: OpenHome;
  readonly options: RestoreOptions;
  readonly report: RestoreReport;
  readonly miss: (kind: RestoredKind, id: string, what: string, why: string) => void;
}

/** Opens a home, rebuilds its history, and returns the open home. @throws the errors of {@link restoreMemberHome} and of opening */
export async function restoreHome(
  config: OpenHomeConfig,
  options: RestoreOptions = {},
): Promise<{ openHome: OpenHome; report: RestoreReport }> {
  let openHome = await unlockMemberHome(config);
  try {
    await openHome.checkNetwork();
    if (await openHome.renewNetwork(true)) {
      // The newer network file may list other market contracts. That list is read only when the home is opened, so we reopen it.
      await openHome.close();
      openHome = await unlockMemberHome(config);
    }
    return { openHome, report: await restoreMemberHome(openHome, options) };
  } catch (error) {
    await openHome.close();
    throw error;
  }
}

/**
 * Rebuilds the history of an open home, which must have the newest network file. Errors from a proxy or the PKG go into the report.
 * If the caller cancels the restore, the function throws `signal.reason`.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function restoreMemberHome(openHome: OpenHome, options: RestoreOptions = {}): Promise<RestoreReport> {
  const report: RestoreReport = { restored: [], missing: [] };
  const miss: Restoration['miss'] = (kind, id, what, why) => report.missing.push({ kind, id, what, why });
  const restoration = { openHome, options, report, miss };
  const { index } = openHome;
  await openHome.checkNetwork();

  await index.reading(() => findPseudonyms(restoration));
  for (const { record, isKnown } of await index.reading(() => findDelegates(openHome)))
    report.restored.push({ kind: 'delegate', id: record.address, state: record.state, known: isKnown });

  if (openHome.network.markets.length > 0)
    await restoreListings(openHome).catch((error: unknown) => {
      if (!isAppError(error, 'CATALOGUE_UNREACHABLE')) throw error;
      miss('dataset', 'listings', 'Your listings', error.text.what);
    });
  await restoreEssentials(restoration);
  await restoreNames(openHome).catch((error: unknown) => {
    if (!isAppError(error, 'NAMES_UNREACHABLE')) throw error;
    miss('pseudonym', 'names', 'Your confirmed names', error.text.what);
  });
  await index.reading(() => restoreTerms(openHome, miss));
  for (const { subscriptionId } of await foundViews(openHome))
    report.restored.push({ kind: 'subscription', id: subscriptionId, state: 'found', known: false });

  if (!options.inBackground) await restoreOlder(restoration);
  if (report.pending === undefined) await openHome.documents.remove(backlogDocument);
  return report;
}

/** Searches the chain for the pseudonyms that derive from the recovery phrase, and saves them in the home. Does not need the PKG. */
async function findPseudonyms({ openHome, report, options }: Restoration): Promise<void> {
  const known = new Set(openHome.pseudonyms.map(({ index }) => index));
  const found: { index: number; address: Hex }[] = [];
  let end = PSEUDONYM_GAP;
  for (let index = 0; index < end; index++) {
    options.signal?.throwIfAborted();
    options.onProgress?.({ step: 'pseudonyms', done: index, total: end });
    const { address } = openHome.keysOf(index).account;
    const entity = await openHome.chain.entity(address);
    if (entity === null) continue;
    end = index + 1 + PSEUDONYM_GAP;
    report.restored.push({ kind: 'pseudonym', id: address, state: entity.revoked ? 'revoked' : 'enrolled', known: known.has(index) });
    if (!known.has(index)) found.push({ index, address });
  }
  options.onProgress?.({ step: 'pseudonyms', done: end, total: end });
  if (found.length > 0) await openHome.membership.add(found);
}

/** Restores the requests, datasets, offers and purchases that a usable home needs. */
async function restoreEssentials(restoration: Restoration): Promise<void> {
  const { openHome, options, report, miss } = restoration;
  const { signal, newest = shortHistory } = options;
  const history = createChainHistory(openHome.index);
  const fetcher = new DatasetFetcher(openHome, { signal });

  let lastBlock = 0;
  const findDatasets = async (address: Hex) => {
    const { now, later } = await firstDatasets(openHome, address, newest);
    if (later.length === 0) return now;
    lastBlock = Math.max(lastBlock, later.at(-1)?.blockNumber ?? 0);
    await saveBacklog(openHome.documents, lastBlock, 0);
    report.pending = (report.pending ?? 0) + later.length;
    return now;
  };
  const findSales = (address: Hex) => firstSales(openHome, address);

  await restoreEach(restoration, 'datasets', findDatasets, (keyed) => fetcher.fetch(keyed));
  await restoreEach(restoration, 'requirements', history.requests, (keyed) => restoreRequest(openHome, history, keyed));
  await restoreEach(restoration, 'offers', findSales, (keyed) => restoreSale(openHome, keyed, miss));
  await restoreEach(restoration, 'purchases', history.bought, (keyed) => restoreBought(openHome, keyed, signal));
}

/**
 * Restores the older datasets, and the finished sales of feeds.
 * The background work takes over after an interruption, or if a service is unreachable.
 */
async function restoreOlder(restoration: Restoration): Promise<void> {
  const { openHome, options, report, miss } = restoration;
  let pending = 0;
  await fetchBacklog(openHome, {
    signal: options.signal,
    except: new Set(report.missing.map(({ id }) => id)),
    onProgress: (done, total) => options.onProgress?.({ step: 'older-datasets', done, total }),
    onRestored: (id, result) => report.restored.push({ kind: 'dataset', id, ...result }),
    onFailed: (id, error) => {
      miss('dataset', id, `The dataset ${id}`, error.text.what);
      if (isOutage(error)) pending++;
    },
  });
  if (pending > 0) report.pending = pending;
  else delete report.pending;

  // A sale that was restored as running may have ended since, and must not be reported twice.
  const reported = new Set(report.restored.filter(({ kind }) => kind === 'offer').map(({ id }) => id));
  const find = async (address: Hex) => (await endedDeliveries(openHome, address)).filter((id) => !reported.has(String(id)));
  await restoreEach(restoration, 'older-offers', find, (keyed) => restoreSale(openHome, keyed, miss));
}

type ChainItem = bigint | { readonly requestId: Hex } | { readonly datasetId: Hex };

function idOf(item: ChainItem): string {
  if (typeof item === 'bigint') return String(item);
  return 'requestId' in item ? item.requestId : item.datasetId;
}

/** Restores the items that `find` lists for each pseudonym. An item that fails goes into the report, and the other items continue. */
async function restoreEach<Item extends ChainItem>(
  { openHome, options: { signal, onProgress }, report, miss }: Restoration,
  step: keyof typeof itemKinds,
  find: (address: Hex) => Promise<Item[]>,
  restore: (keyed: Keyed<Item>) => Restored,
): Promise<void> {
  const kind = itemKinds[step];
  const found: Keyed<Item>[] = [];
  const { index: chainIndex, pseudonyms, keysOf } = openHome;
  await chainIndex.reading(async () => {
    for (const { index, address } of pseudonyms) for (const item of await find(address)) found.push({ keys: keysOf(index), item });
  });

  for (const [done, keyed] of found.entries()) {
    signal?.throwIfAborted();
    onProgress?.({ step, done, total: found.length });
    const id = idOf(keyed.item);
    try {
      const result = await chainIndex.reading(() => restore(keyed), { freshMs: step === 'older-offers' ? Infinity : 0 });
      report.restored.push({ kind, id, ...result });
    } catch (error) {
      signal?.throwIfAborted();
      // Without the chain, no further item can be restored. Other AppErrors affect only this item.
      if (!(error instanceof AppError) || error.code === 'CHAIN_UNREACHABLE') throw error;
      miss(kind, id, `The ${kindLabel(kind)} ${id}`, error.text.what);
    }
  }
  onProgress?.({ step, done: found.length, total: found.length });
}
