/**
 * Runs file operations in the desktop app's data process, on behalf of the vaults, the processes that each hold one profile's keys.
 * table-work.ts lists these operations. Each operation validates its arguments, reports its progress and can be cancelled.
 * Invariant: if several operations write to the same dataset, they run one at a time, in the order in which they were requested.
 */

import { isAppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import type { FieldHash } from '../../dataset/field.ts';
import type { CallContext, Handlers, Link } from '../../platform/hosting/link.ts';
import type { ProofResponse } from '../../platform/proving/proof-jobs.ts';
import { crashed, type JobRunner } from '../../platform/proving/prover.ts';
import { unlessAborted } from '../../platform/system/polling.ts';
import { cleanUpFolders } from '../../platform/tables/home-folders.ts';
import { paced } from './pace.ts';
import { openTables } from './table-datasets.ts';
import { parseTableWorkArgs, tableWork, tableWorkShape } from './table-work.ts';
import { givenKeys, settleShape } from './work-shapes.ts';

/** Runs proof jobs in the prover process. If that process exits, only the jobs that it was running fail. */
export function linkRunner(prover: () => Promise<Link>): JobRunner {
  return {
    async run(job, signal) {
      try {
        return await (await prover()).call<ProofResponse>('perform', job, { signal });
      } catch (error) {
        throw isAppError(error, 'SERVICE_ENDED') ? crashed(say`the process exited`, error) : error;
      }
    },
    async close() {},
  };
}

interface FilePorts {
  readonly hash: FieldHash;
  /** Closes the open tables in one profile's data folder, `home`. The tables must be closed before a dataset is removed or replaced. */
  readonly closeTables: (home: string) => Promise<void>;
}

export class FileWorker {
  readonly #ports: FilePorts;
  readonly #mutexes = new Map<string, Promise<unknown>>();
  readonly #stopping = new AbortController();

  constructor(ports: FilePorts) {
    this.#ports = ports;
  }

  /** Handlers for calls from vaults. */
  readonly handlers = {
    'files.settle': async (value: unknown) => {
      const { home, datasetIds } = settleShape.parse(value);
      // The vault may have restarted. Wait for the operations that it requested before the restart, because they may still be writing
      // files.
      await Promise.all(this.#mutexes.values());
      await cleanUpFolders(home, datasetIds);
      return {};
    },
    'tables.work': (value: unknown, context: CallContext) => this.#work(value, context),
  } satisfies Handlers;

  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#mutexes.values());
  }

  /** Runs one operation. If the operation writes data, it starts only after all earlier writes to that data have ended. */
  #work(value: unknown, context: CallContext): Promise<unknown> {
    const { home, name, given, keys } = tableWorkShape.parse(value);
    const tables = openTables(home, async () => this.#ports.hash, givenKeys(keys));
    const checked = parseTableWorkArgs(name, given);
    const onProgress = paced((done, total) => context.onProgress({ done, total }));
    const signal = AbortSignal.any([context.signal, this.#stopping.signal]);
    const begin = async (): Promise<unknown> => {
      signal.throwIfAborted();
      if (['remove', 'removeReceived', 'finishZone'].includes(name)) await this.#ports.closeTables(home);
      return Reflect.apply(tables[name], tables, [...checked, { signal, onProgress }]);
    };
    const dataId = (tableWork[name].writes as ((...args: unknown[]) => string) | undefined)?.(...checked);
    return dataId === undefined ? begin() : this.#withMutex(`${home} ${dataId}`, begin, signal);
  }

  /**
   * Runs `perform` after all earlier operations with the same `dataId` have ended. `dataId` identifies the data that is written.
   * `signal` ends the wait.
   */
  #withMutex<Result>(dataId: string, perform: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    const earlier = this.#mutexes.get(dataId) ?? Promise.resolve();
    const result = unlessAborted(earlier, signal).then(perform);
    const ended = Promise.allSettled([earlier, result]).then(() => undefined); // the caller gets the error
    this.#mutexes.set(dataId, ended);
    void ended.then(() => {
      if (this.#mutexes.get(dataId) === ended) this.#mutexes.delete(dataId);
    });
    return result;
  }
}
