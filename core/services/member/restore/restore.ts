/**
 * Rebuilds a home's history from its recovery phrase, using the chain, the proxies and the PKG. Reports each item that it cannot restore.
 * Invariants: a restore never publishes, buys or pays, and it keeps existing documents.
 * A restore saves a document only after it has all the data and has checked that data against the chain.
 * So an interrupted restore is safe to repeat.
 */

import { type ChainHistory, createChainHistory } from '../../../adapters/chain/chain-history.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { Keyed } from '../../../sharing/restored.ts';
import { findDelegates } from '../delegates/records.ts';
import type { Participant, ParticipantConfig } from '../home/participant.ts';
import { openParticipant } from '../home/participant-home.ts';
import { restoreListings } from '../listings/own.ts';
import { restoreNames } from '../naming/records.ts';
import { foundViews } from '../subscriptions/found.ts';
import { postponeDatasets } from './backlog.ts';
import { DatasetFetcher } from './datasets.ts';
import { firstDatasets, firstPurchases, firstSales, shortHistory } from './selection.ts';
import { restoreTerms } from './terms.ts';
import { restoreBought, restoreRequest, restoreSale } from './trades.ts';

/** If this many consecutive pseudonym indices have no enrolment on the chain, the search for pseudonyms stops. */
const PSEUDONYM_GAP = 20;

/** The steps of a restore. */
type RestoreStep = 'pseudonyms' | 'requirements' | 'datasets' | 'offers' | 'purchases';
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

interface RestoreOptions {
  /** How many of the newest datasets and ended trades each pseudonym gets at once. `Infinity` leaves nothing out. */
  readonly newest?: number | undefined;
  readonly signal?: AbortSignal;
  /** Reports how many items of a step are finished. In the step `pseudonyms`, `total` grows as the search finds pseudonyms. */
  readonly onProgress?: (progress: { readonly step: RestoreStep; readonly done: number; readonly total: number }) => void;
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
  await new Restoration(participant, report, options).run();
  await restoreNames(participant).catch((error: unknown) => {
    if (!isAppError(error, 'NAMES_UNREACHABLE')) throw error;
    report.missing.push({ kind: 'pseudonym', id: 'names', what: 'Your confirmed names', why: error.text.what });
  });
  await index.reading(() => restoreTerms(participant, (kind, id, what, why) => report.missing.push({ kind, id, what, why })));
  for (const { subscriptionId } of await foundViews(participant))
    report.restored.push({ kind: 'subscription', id: subscriptionId, state: 'found', known: false });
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

  async run(): Promise<void> {
    const history = this.#history;
    const { participant, miss } = { participant: this.#participant, miss: this.#miss.bind(this) };
    const { signal, newest = shortHistory } = this.#options;
    const fetcher = new DatasetFetcher(participant, { signal });
    const first = (await participant.version1)?.restore;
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
        await postponeDatasets(participant, later);
        if (later.length > 0) this.#report.pending = (this.#report.pending ?? 0) + later.length;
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
      (address) => firstSales(participant, address, newest),
      String,
      (keyed) => restoreSale(participant, keyed, miss),
    );
    await this.#each(
      'purchases',
      'purchase',
      (address) => firstPurchases(participant, address, newest),
      String,
      (keyed) => restoreBought(participant, keyed, signal),
    );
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
        this.#report.restored.push({ kind, id, ...(await chainIndex.reading(() => restore(keyed))) });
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
