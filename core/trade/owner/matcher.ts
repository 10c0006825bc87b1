/**
 * Finds out which of an owner's datasets meet the conditions of a buyer's request. No data leaves this machine.
 * If a dataset fails and has rows outside the requested time range, the part within that range is tried too.
 * Quality tests need a dataset's cells, so they are evaluated only if its statistics meet all other conditions.
 * Any member can publish a request, so the cells that one request reads are limited until the owner opens that request.
 * Requests never change, and a dataset only when it gets its zone, so each pair is matched only once.
 * All callers share the reading of a dataset, so only the end of the program cancels it. A cancelled caller just stops waiting.
 */

import { setImmediate as pause } from 'node:timers/promises';
import { isAppError, isCancelled } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { createQueue, mapConcurrently, type TaskQueue } from '../../base/task-queue.ts';
import { isZoneUnknown } from '../../dataset/table/exported.ts';
import { memoized } from '../../platform/member/home/memo.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { holdsTable } from '../../platform/tables/table-folder.ts';
import { askedPeriod, boundsTimes, crossesPeriod } from '../../proofs/conditions/asked-period.ts';
import { type Match, matcherOf, meetsConditions } from '../../proofs/conditions/matching.ts';
import { testsAsked } from '../../proofs/conditions/requirement.ts';
import type { KnownColumn } from '../../proofs/conditions/trial.ts';
import { datasets, READS_AT_ONCE } from '../datasets/datasets.ts';
import { knownParts } from '../datasets/lineage.ts';
import { readKnownColumns } from '../datasets/tables.ts';
import type { KnownRequest } from '../market/requests/published-requests.ts';
import { type DatasetWork, isPlainDataset, renewedDocument } from '../rules/datasets/dataset-record.ts';
import { testsRefusal } from './quality-tests.ts';
import { BudgetExceeded, type CellBudget, matchOfPart, matchWithTests } from './requested-part.ts';

/**
 * The result of matching one dataset against a request.
 * A dataset that is offered as a copy (converted-dataset.ts) is `unchecked` until that copy exists.
 */
export interface DatasetMatch {
  readonly verdict: Match['verdict'] | 'unchecked' | 'zone-unknown' | 'unknown-tests' | 'untested' | 'unreadable';
  readonly columns: Match['columns'];
  /** Set if the whole dataset fails, and the verdict is about its part. */
  readonly onlyAsPart?: true;
}

/** One of the user's datasets. `table` is its index in the matcher's tables, or the reason why it has none. */
export interface Candidate {
  readonly datasetId: Hex;
  readonly datasetName: string;
  readonly ready: boolean;
  readonly table: number | 'unchecked' | 'unreadable';
}

interface RequestMatches {
  /** The results so far, in the order of the matcher's tables. */
  readonly matches: DatasetMatch[];
  /** Makes sure that cells are read for one table at a time. */
  readonly mutex: TaskQueue;
  readonly budget: CellBudget;
  /** Each function matches one table that is `untested`. */
  readonly waiting: (() => Promise<void>)[];
}

/** The most cells that are read for a request of version 3 that the owner has not opened. Version 2 has few tests, and no limit. */
const UNOPENED_CELLS_MAX = 100_000_000;

const byName = new Intl.Collator().compare;

const matchers = new WeakMap<LocalHome, Matcher>();

export class Matcher {
  readonly #openHome: LocalHome;
  readonly #options: { readonly signal: AbortSignal };
  readonly #columns = new Map<Hex, Promise<KnownColumn[]>>();
  /** The tables that were read. The list only grows. Tables with equal `headings` differ only in their values. */
  readonly #tables: { readonly datasetId: Hex; readonly headings: string; readonly columns: readonly KnownColumn[] }[] = [];
  readonly #indexes = new Map<Hex, number>();
  readonly #matches = new Map<Hex, RequestMatches>();
  readonly #cellsMax: number;
  readonly #candidates = memoized<readonly Candidate[]>();
  /** Grows whenever the verdict `untested` is replaced, so rankings can be cached by it. */
  revision = 0;

  /** Returns the matcher of an open home, the folder with the member's keys and data. Each home has a single matcher. */
  static of({ openHome, closing }: MemberContext): Matcher {
    return matchers.getOrInsertComputed(openHome, () => new Matcher(openHome, closing));
  }

  constructor(openHome: LocalHome, closing: AbortSignal, cellsMax = UNOPENED_CELLS_MAX) {
    this.#cellsMax = cellsMax;
    this.#openHome = openHome;
    this.#options = { signal: closing };
  }

  /**
   * Lists the datasets that can be offered, the recorded ones first and then by name. Returns the same array until one of them changes.
   * Skips datasets whose files are missing, datasets that are offered as a copy, and datasets with an inner
   * encryption. Parts that were cut for offers are skipped too, because their source datasets are listed.
   */
  async candidates(): Promise<readonly Candidate[]> {
    const works = await datasets(this.#openHome);
    const parts = await knownParts(this.#openHome);
    const ids = new Set(parts.size === 0 ? [] : works.map(({ datasetId }) => datasetId));
    const isSkipped = (datasetId: Hex, part = parts.get(datasetId)) => part?.forOffer === true && ids.has(part.sourceId);
    const unread = works.filter(
      (work) => !work.archived && isPlainDataset(work) && !this.#indexes.has(work.datasetId) && !isSkipped(work.datasetId),
    );
    const reasons = await mapConcurrently(unread, READS_AT_ONCE, (work) => this.#read(work));
    const withoutTable = unread.flatMap(({ datasetId }, at) => (reasons[at] ? [[datasetId, reasons[at]] as const] : []));

    return this.#candidates(this.#openHome, [works, withoutTable, this.#tables.length], async () => {
      const reasonOf = new Map(withoutTable);
      return works
        .filter(({ archived }) => !archived)
        .flatMap(({ datasetId, name, state }) => {
          const table = this.#indexes.get(datasetId) ?? reasonOf.get(datasetId);
          return table === undefined ? [] : [{ datasetId, datasetName: name, ready: state === 'ready' && table !== 'unchecked', table }];
        })
        .sort((one, other) => Number(other.ready) - Number(one.ready) || byName(one.datasetName, other.datasetName));
    });
  }

  /** Returns a function that gives the match of each dataset that {@link candidates} has listed. `isOpened` lifts the limit of cells. */
  async matches({ request, requirement }: KnownRequest, isOpened = false): Promise<(candidate: Candidate) => DatasetMatch> {
    if (testsRefusal(this.#openHome, requirement) !== null) return () => ({ verdict: 'unknown-tests', columns: [] });
    const cells = requirement.version === 2 ? Number.POSITIVE_INFINITY : this.#cellsMax;
    const state = this.#matches.getOrInsert(request.requestId, { matches: [], mutex: createQueue(), budget: { cells }, waiting: [] });
    const { matches, mutex, budget, waiting } = state;
    if (isOpened) budget.cells = Number.POSITIVE_INFINITY;
    const options = { ...this.#options, budget };
    // The first pass matches all pairs, which takes seconds with many datasets.
    // We yield to the event loop, so other calls can run meanwhile.
    if (matches.length < this.#tables.length) await pause();

    const matchers = new Map<string, ReturnType<typeof matcherOf>>();
    const period = matches.length < this.#tables.length ? askedPeriod(requirement) : {};
    const resumed = isOpened ? waiting.splice(0) : [];
    const tries = resumed.map((resume) => resume());
    for (const { datasetId, headings, columns } of this.#tables.slice(matches.length)) {
      const match = matchers.getOrInsertComputed(headings, () => matcherOf(requirement, columns));
      const ofFacts = match(columns);
      if (ofFacts.verdict !== 'no-column' && isZoneUnknown(columns) && boundsTimes(requirement)) {
        matches.push({ verdict: 'zone-unknown', columns: [] });
        continue;
      }
      const awaitsTests = testsAsked(requirement).length > 0 && meetsConditions(ofFacts);
      // A dataset does not fit until its tests have passed, also if reading its cells fails.
      const unread: DatasetMatch = awaitsTests ? { verdict: 'unreadable', columns: [] } : ofFacts;
      const tableIndex = matches.push(unread) - 1;
      const hasPart = (awaitsTests || ofFacts.verdict === 'fails') && crossesPeriod(columns, period);
      if (!awaitsTests && !hasPart) continue;
      const readCells = async () => {
        matches[tableIndex] = unread;
        if (awaitsTests) matches[tableIndex] = await matchWithTests(this.#openHome, datasetId, columns, null, requirement, options);
        if (!hasPart || matches[tableIndex]?.verdict !== 'fails') return;
        const part = await matchOfPart(this.#openHome, datasetId, columns, requirement, options);
        if (meetsConditions(part)) matches[tableIndex] = { ...part, onlyAsPart: true };
      };
      const attempt = (): Promise<void> =>
        mutex(readCells).catch((error: unknown) => {
          // If the part is empty or the table is unreadable, the dataset keeps its verdict. A dry run shows the error.
          if (isAppError(error)) return;
          if (!(error instanceof BudgetExceeded)) throw error;
          matches[tableIndex] = { verdict: 'untested', columns: [] };
          waiting.push(attempt);
        });
      tries.push(attempt());
    }
    await Promise.all([...tries, mutex.idle()]);
    if (resumed.length > 0) this.revision++;
    return ({ table }) => (typeof table === 'number' ? (matches[table] as DatasetMatch) : { verdict: table, columns: [] });
  }

  /** Makes the next call of {@link candidates} read these datasets again. */
  forget(datasetIds: readonly Hex[]): void {
    for (const datasetId of datasetIds) {
      this.#indexes.delete(datasetId);
      this.#columns.delete(datasetId);
    }
  }

  /** Drops the cached matches of all requests that are not in `requestIds`. */
  retainOnly(requestIds: ReadonlySet<Hex>): void {
    for (const requestId of this.#matches.keys()) if (!requestIds.has(requestId)) this.#matches.delete(requestId);
  }

  /** Caches {@link readKnownColumns}. Failures are not cached. */
  columnsOf(work: DatasetWork): Promise<KnownColumn[]> {
    const known = this.#columns.getOrInsertComputed(work.datasetId, () => readKnownColumns(this.#openHome, work, this.#options));
    known.catch(() => this.#columns.delete(work.datasetId));
    return known;
  }

  /** Reads a dataset's columns into `#tables`. If the dataset has no usable table but should still be listed, returns the reason. */
  async #read(work: DatasetWork): Promise<'unchecked' | 'unreadable' | undefined> {
    const { datasetId, version } = work;
    const { tables, documents } = this.#openHome;
    if (!holdsTable((await tables).ownFolder(datasetId))) return undefined;
    if (version !== 2) return (await hasDocument(documents, renewedDocument(datasetId))) ? undefined : 'unchecked';
    // One damaged dataset must not hide all requests, so only a cancellation throws. A dry run of that dataset shows the error.
    const [read] = await Promise.allSettled([this.columnsOf(work)]);
    if (read.status === 'rejected' && isCancelled(read.reason)) throw read.reason;
    if (read.status === 'rejected') return 'unreadable';
    const headings = JSON.stringify(read.value.map(({ kind, title, unit, decimals }) => [kind, title, unit, decimals]));
    if (!this.#indexes.has(datasetId)) this.#indexes.set(datasetId, this.#tables.push({ datasetId, headings, columns: read.value }) - 1);
    return undefined;
  }
}
