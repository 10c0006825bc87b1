/**
 * Rebuilds a home's history from its recovery phrase, using the chain, the proxies and the PKG. Reports each item that it cannot restore.
 * Invariants: a restore never publishes, buys or pays, and it keeps existing documents.
 * A restore saves a document only after it has all the data and has checked that data against the chain.
 * So an interrupted restore is safe to repeat.
 */

import { type ChainHistory, createChainHistory } from '../../../../adapters/chain/chain-history.ts';
import { AppError, isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { Keyed } from '../../../../sharing/restored.ts';
import { foundViews } from '../../buying/subscriptions/orphaned.ts';
import { backlogDocument, saveBacklog } from '../../data/datasets/backlog.ts';
import { DatasetFetcher } from '../../data/datasets/fetch-own.ts';
import type { Participant, ParticipantConfig } from '../../home/participant.ts';
import { openParticipant } from '../../home/participant-home.ts';
import { findDelegates } from '../../membership/delegates/records.ts';
import { restoreNames } from '../../membership/names/own-name-records.ts';
import { restoreListings } from '../../selling/listings/own-listings.ts';
import { fetchBacklog, isOutage } from './backlog-fetch.ts';
import { endedDeliveries, firstDatasets, firstSales, shortHistory } from './selection.ts';
import { restoreTerms } from './terms.ts';
import { restoreBought, restoreRequest, restoreSale } from './trades.ts';

/** If this many consecutive pseudonym indices have no enrolment on the chain, the search for pseudonyms stops. */
const PSEUDONYM_GAP = 20;

/** The steps of a restore. */
type RestoreStep = 'pseudonyms' | 'requirements' | 'datasets' | 'offers' | 'purchases' | 'older-datasets' | 'older-offers';
type RestoredKind = 'pseudonym' | 'requirement' | 'dataset' | 'offer' | 'purchase' | 'delegate' | 'subscription';

/** An item that is now in the home, with its state. */
interface RestoredItem {
  readonly kind: RestoredKind;
  readonly id: string;
  readonly state: string;
  /** Whether the home already had the item before the restore. */
  readonly known: boolean;
}

/** An item on the chain that could not be fully restored. */
interface MissingItem {
  readonly kind: RestoredKind;
  readonly id: string;
  readonly what: string;
  readonly why: string;
}

export interface RestoreReport {
  readonly restored: RestoredItem[];
  readonly missing: MissingItem[];
  /** The number of datasets that are left to the background work, if there are any. */
  pending?: number;
}

/** In the step `pseudonyms`, `total` grows as the search finds pseudonyms. The home is usable during the two `older` steps. */
export interface RestoreProgress {
  readonly step: RestoreStep;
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

/**
 * Opens a home, rebuilds its history, and returns the open home.
 * @throws the errors of {@link restoreParticipant} and {@link openParticipant}
 */
export async function restoreHome(
  config: ParticipantConfig,
  options: RestoreOptions = {},
): Promise<{ participant: Participant; report: RestoreReport }> {
  let participant = await openParticipant(config);
  try {
    await participant.checkNetwork();
    if (await participant.renewNetwork(true)) {
      // Reopen the home, because a home's markets are read only when the home is opened.
      await participant.close();
      participant = await openParticipant(config);
    }
    return { participant, report: await restoreParticipant(participant, options) };
  } catch (error) {
    await participant.close();
    throw error;
  }
}

/**
 * Rebuilds the history of an open home, which must have the newest network file. Errors from a proxy or the PKG go into the report.
 * If the caller cancels the restore, the function throws `signal.reason`.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function restoreParticipant(participant: Participant, options: RestoreOptions = {}): Promise<RestoreReport> {
  const report: RestoreReport = { restored: [], missing: [] };
  const { index } = participant;
  await participant.checkNetwork();
  await index.reading(() => findPseudonyms(participant, report, options));
  for (const { record, isKnown } of await index.reading(() => findDelegates(participant)))
    report.restored.push({ kind: 'delegate', id: record.address, state: record.state, known: isKnown });
  if (participant.network.markets.length > 0)
    await restoreListings(participant).catch((error: unknown) => {
      if (!isAppError(error, 'CATALOGUE_UNREACHABLE')) throw error;
      report.missing.push({ kind: 'dataset', id: 'listings', what: 'Your listings', why: error.text.what });
    });
  const restoration = new Restoration(participant, report, options);
  await restoration.restoreFirst();
  await restoreNames(participant).catch((error: unknown) => {
    if (!isAppError(error, 'NAMES_UNREACHABLE')) throw error;
    report.missing.push({ kind: 'pseudonym', id: 'names', what: 'Your confirmed names', why: error.text.what });
  });
  await index.reading(() => restoreTerms(participant, (kind, id, what, why) => report.missing.push({ kind, id, what, why })));
  for (const { subscriptionId } of await foundViews(participant))
    report.restored.push({ kind: 'subscription', id: subscriptionId, state: 'found', known: false });
  if (!options.inBackground) await restoration.restoreRest();
  if (report.pending === undefined) await participant.documents.remove(backlogDocument);
  return report;
}

/** Searches the chain for the pseudonyms that derive from the recovery phrase, and saves them in the home. Does not need the PKG. */
async function findPseudonyms(participant: Participant, report: RestoreReport, options: RestoreOptions): Promise<void> {
  const known = new Set(participant.pseudonyms.map(({ index }) => index));
  const found: { index: number; address: Hex }[] = [];
  let end = PSEUDONYM_GAP;
  for (let index = 0; index < end; index++) {
    options.signal?.throwIfAborted();
    options.onProgress?.({ step: 'pseudonyms', done: index, total: end });
    const { address } = participant.keysOf(index).account;
    const entity = await participant.chain.entity(address);
    if (entity === null) continue;
    end = index + 1 + PSEUDONYM_GAP;
    report.restored.push({ kind: 'pseudonym', id: address, state: entity.revoked ? 'revoked' : 'enrolled', known: known.has(index) });
    if (!known.has(index)) found.push({ index, address });
  }
  options.onProgress?.({ step: 'pseudonyms', done: end, total: end });
  if (found.length > 0) await participant.membership.add(found);
}

/** Restores the requests, datasets, offers and purchases of all the user's pseudonyms. */
class Restoration {
  readonly #participant: Participant;
  readonly #history: ChainHistory;
  readonly #report: RestoreReport;
  readonly #options: RestoreOptions;

  constructor(participant: Participant, report: RestoreReport, options: RestoreOptions) {
    this.#participant = participant;
    this.#history = createChainHistory(participant.index);
    this.#report = report;
    this.#options = options;
  }

  /** Restores what a usable home needs. */
  async restoreFirst(): Promise<void> {
    const history = this.#history;
    const { participant, miss } = { participant: this.#participant, miss: this.#miss.bind(this) };
    const { signal, newest = shortHistory } = this.#options;
    const fetcher = new DatasetFetcher(participant, { signal });
    const first = (await participant.version1)?.restore;
    let lastBlock = 0;
    if (first)
      await this.#each(
        'requirements',
        'requirement',
        (address) => history.publications(address),
        ({ requestId }) => requestId,
        first.requirement,
      );
    await this.#each(
      'datasets',
      'dataset',
      async (address) => {
        const { now, later } = await firstDatasets(participant, address, newest);
        if (later.length === 0) return now;
        lastBlock = Math.max(lastBlock, later.at(-1)?.blockNumber ?? 0);
        await saveBacklog(participant.documents, lastBlock, 0);
        this.#report.pending = (this.#report.pending ?? 0) + later.length;
        return now;
      },
      ({ datasetId }) => datasetId,
      (keyed) => fetcher.fetch(keyed),
    );
    if (first) {
      await this.#each(
        'offers',
        'offer',
        (address) => history.offersMade(address),
        String,
        (keyed) => first.offer(keyed, miss),
      );
      await this.#each(
        'purchases',
        'purchase',
        (address) => history.acceptances(address),
        String,
        (keyed) => first.purchase(keyed, miss, signal),
      );
    }
    await this.#each(
      'requirements',
      'requirement',
      (address) => history.requests(address),
      ({ requestId }) => requestId,
      (keyed) => restoreRequest(participant, history, keyed),
    );
    await this.#each(
      'offers',
      'offer',
      (address) => firstSales(participant, address),
      String,
      (keyed) => restoreSale(participant, keyed, miss),
    );
    await this.#each(
      'purchases',
      'purchase',
      (address) => history.bought(address),
      String,
      (keyed) => restoreBought(participant, keyed, signal),
    );
  }

  /** The background work takes over if this method is interrupted, or if a service is away. */
  async restoreRest(): Promise<void> {
    const participant = this.#participant;
    const report = this.#report;
    const { signal, onProgress } = this.#options;
    let pending = 0;
    await fetchBacklog(participant, {
      signal,
      except: new Set(report.missing.map(({ id }) => id)),
      onProgress: (done, total) => onProgress?.({ step: 'older-datasets', done, total }),
      onRestored: (id, result) => report.restored.push({ kind: 'dataset', id, ...result }),
      onFailed: (id, error) => {
        this.#miss('dataset', id, `The dataset ${id}`, error.text.what);
        if (isOutage(error)) pending++;
      },
    });
    if (pending > 0) report.pending = pending;
    else delete report.pending;
    // A sale may have ended since the first part.
    const reported = new Set(report.restored.filter(({ kind }) => kind === 'offer').map(({ id }) => id));
    const find = async (address: Hex) => (await endedDeliveries(participant, address)).filter((id) => !reported.has(String(id)));
    await this.#each('older-offers', 'offer', find, String, (keyed) => restoreSale(participant, keyed, this.#miss.bind(this)));
  }

  /** Restores all items of one kind. If an item fails, the method adds it to the report and continues with the next item. */
  async #each<Item>(
    step: RestoreStep,
    kind: RestoredKind,
    find: (address: Hex) => Promise<Item[]>,
    idOf: (item: Item) => string,
    restore: (keyed: Keyed<Item>) => Promise<{ state: string; known: boolean }>,
  ): Promise<void> {
    const { signal, onProgress } = this.#options;
    const found: Keyed<Item>[] = [];
    const { index: chainIndex, pseudonyms, keysOf } = this.#participant;
    await chainIndex.reading(async () => {
      for (const { index, address } of pseudonyms) for (const item of await find(address)) found.push({ keys: keysOf(index), item });
    });
    for (const [done, keyed] of found.entries()) {
      signal?.throwIfAborted();
      onProgress?.({ step, done, total: found.length });
      const id = idOf(keyed.item);
      try {
        this.#report.restored.push({
          kind,
          id,
          ...(await chainIndex.reading(() => restore(keyed), { freshMs: step === 'older-offers' ? Infinity : 0 })),
        });
      } catch (error) {
        signal?.throwIfAborted();
        // Without the chain, no further item can be restored. Other AppErrors affect only this item.
        if (!(error instanceof AppError) || error.code === 'CHAIN_UNREACHABLE') throw error;
        this.#miss(kind, id, `The ${kind} ${id}`, error.text.what);
      }
    }
    onProgress?.({ step, done: found.length, total: found.length });
  }

  #miss(kind: RestoredKind, id: string, what: string, why: string): void {
    this.#report.missing.push({ kind, id, what, why });
  }
}
