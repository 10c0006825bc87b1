/** The vault's client for the data process and the prover. The client sends only the keys of individual files, never the profile's keys. */

import { datasetPaths } from '../../../core/adapters/datasets/home-folders.ts';
import type { TableWorkshop } from '../../../core/adapters/datasets/table-datasets.ts';
import { createProver } from '../../../core/adapters/proving/prover.ts';
import { fileWork, givenTo } from '../../../core/services/data/file-work.ts';
import { linkRunner } from '../../../core/services/data/files.ts';
import { givenToTable, tableWork } from '../../../core/services/data/table-work.ts';
import type { Link } from '../../../core/services/hosting/link.ts';
import type { Workplace } from '../../../core/services/member/home/participant.ts';
import type { TransferOptions } from '../../../core/sharing/service-ports.ts';

type FirstFiles = Awaited<ReturnType<Workplace['openFirstFiles']>>;

/** Runs a vault's heavy work in other processes. `peer` returns the current connection to the named process. */
export function remoteWorkplace(peer: (kind: 'data' | 'prover') => Promise<Link>): Workplace {
  return {
    prover: (filesOf) =>
      createProver(
        filesOf,
        linkRunner(() => peer('prover')),
      ),
    async openTables(home, datasetIds) {
      await (await peer('data')).call('files.settle', { home, datasetIds: [...datasetIds] });
      return remoteTables(home, () => peer('data'));
    },
    openFirstFiles: async (home) => remoteMethods('files.work', home, fileWork, givenTo, () => peer('data')) as unknown as FirstFiles,
  };
}

/**
 * Returns a stub for each method in `work`. A stub forwards its call to the data process.
 * The stub accepts one argument for each schema in the method's field `takes`, followed by an options object.
 */
function remoteMethods(
  channel: 'files.work' | 'tables.work',
  home: string,
  work: Readonly<Record<string, { readonly takes: readonly unknown[] }>>,
  givenTo: (name: never, given: readonly unknown[]) => unknown[],
  data: () => Promise<Link>,
): Record<string, (...args: unknown[]) => Promise<unknown>> {
  return Object.fromEntries(
    Object.entries(work).map(([name, { takes }]) => [
      name,
      async (...args: unknown[]) => {
        const { signal, onProgress } = (args[takes.length] ?? {}) as TransferOptions;
        const request = { home, name, given: givenTo(name as never, args.slice(0, takes.length)) };
        return (await data()).call(channel, request, { signal, onProgress: heardBy(onProgress) });
      },
    ]),
  );
}

/** Returns the client for a home's version 2 datasets. */
function remoteTables(home: string, data: () => Promise<Link>): TableWorkshop {
  return {
    ...(remoteMethods('tables.work', home, tableWork, givenToTable, data) as unknown as TableWorkshop),
    ownFolder: (datasetId) => datasetPaths.own(home, datasetId),
    receivedFolder: (offerId) => datasetPaths.received(home, offerId),
    ciphertextPath: (datasetId) => datasetPaths.ciphertext(home, datasetId),
  };
}

/** Forwards the data process's progress to the caller. */
function heardBy(onProgress: TransferOptions['onProgress']): (value: unknown) => void {
  return (value) => {
    const { done, total } = value as { done: number; total: number };
    onProgress?.(done, total);
  };
}
