/**
 * Finds out which of the user's datasets meet a request. No data leaves this machine.
 * Requests and datasets never change, so each result is cached.
 */
import { holdsTable } from '../../../adapters/datasets/table-folder.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Match, matchOf } from '../../../proofs/conditions/matching.ts';
import type { KnownColumn } from '../../../proofs/conditions/trial.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { renewedDocument } from '../datasets/tables.ts';
import type { Participant } from '../home/participant.ts';
import type { KnownRequest } from './requests-seen.ts';

/** The result of matching one dataset against a request. A version 1 dataset is `unchecked` until it is recorded again as version 2. */
export interface DatasetMatch {
  readonly datasetId: Hex;
  readonly datasetName: string;
  readonly ready: boolean;
  readonly verdict: Match['verdict'] | 'unchecked' | 'unreadable';
  readonly columns: Match['columns'];
}

export class Matcher {
  readonly #participant: Participant;
  readonly #columns = new Map<Hex, Promise<KnownColumn[]>>();
  readonly #matches = new Map<string, Match>();

  constructor(participant: Participant) {
    this.#participant = participant;
  }

  /**
   * Matches each dataset against the request. Skips datasets whose files are missing.
   * Also skips version 1 datasets that were recorded again as version 2.
   */
  async matches(known: KnownRequest, datasets: readonly DatasetWork[]): Promise<DatasetMatch[]> {
    const tables = await this.#participant.tables;
    const found: DatasetMatch[] = [];
    for (const work of datasets) {
      const { datasetId, name: datasetName, version, state } = work;
      if (holdsTable(tables.ownFolder(datasetId)))
        found.push({ datasetId, datasetName, ready: state === 'ready', ...(await this.#match(known, work)) });
      else if (version !== 2 && (await this.#participant.documents.list(renewedDocument(datasetId))).length === 0)
        found.push({ datasetId, datasetName, ready: false, verdict: 'unchecked', columns: [] });
    }
    return found;
  }

  /** Returns the columns of a dataset, each with the statistics (facts) that can be proved about it. Failures are not cached. */
  columnsOf(work: DatasetWork): Promise<KnownColumn[]> {
    const read = async () => {
      const tables = await this.#participant.tables;
      const { columns } = await tables.document(work.datasetId);
      const facts = await tables.facts(work);
      return columns.map((column, position) => ({ ...column, facts: facts[position] ?? [] }));
    };
    const known = this.#columns.get(work.datasetId) ?? read();
    this.#columns.set(work.datasetId, known);
    known.catch(() => this.#columns.delete(work.datasetId));
    return known;
  }

  async #match({ request, requirement }: KnownRequest, work: DatasetWork): Promise<Pick<DatasetMatch, 'verdict' | 'columns'>> {
    // Do not throw, because one damaged dataset would then hide all requests from the user.
    // The user still sees the error when checking that one dataset against a request (a dry run).
    const [columns] = await Promise.allSettled([this.columnsOf(work)]);
    if (columns.status === 'rejected') return { verdict: 'unreadable', columns: [] };
    const pair = `${request.requestId} ${work.datasetId}`;
    const match = this.#matches.get(pair) ?? matchOf(requirement, columns.value);
    this.#matches.set(pair, match);
    return match;
  }
}
