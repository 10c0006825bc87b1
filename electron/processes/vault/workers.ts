/**
 * Lets the vault, the process that holds a profile's keys, run its heavy work in the data process and the prover process.
 * Each call carries only the keys that it needs, never the profile's keys.
 */

import type { Link } from '../../../core/platform/hosting/link.ts';
import type { Workers } from '../../../core/platform/member/home/world.ts';
import { createProver } from '../../../core/platform/proving/prover.ts';
import type { TransferOptions } from '../../../core/platform/rules/messages/service-ports.ts';
import { type FolderKeys, HomeFolders } from '../../../core/platform/tables/home-folders.ts';
import type { TableWorker } from '../../../core/platform/tables/home-tables.ts';
import { linkRunner } from '../../../core/program/table-worker/files.ts';
import { parseTableWorkArgs, type TableWorkName, tableFoldersOf, tableWork } from '../../../core/program/table-worker/table-work.ts';

/** Runs a vault's heavy work in other processes. `peer` returns the current connection to the named process. */
export function remoteWorkers(peer: (kind: 'data' | 'prover') => Promise<Link>): Workers {
  const data = () => peer('data');
  const prover = () => peer('prover');
  return {
    prover: (filesOf) => createProver(filesOf, linkRunner(prover)),
    settleFolders: async (home, datasetIds) => (await data()).call('files.settle', { home, datasetIds: [...datasetIds] }),
    async openTables(home, keys) {
      return Object.assign(new HomeFolders(home, keys), remoteMethods(home, keys, data)) as unknown as TableWorker;
    },
    viewTable: async (folder, method, request, { signal, onProgress }) =>
      (await data()).call('tables.view', { folder, method, request }, { signal, onProgress: progressForwarder(onProgress) }),
  };
}

/**
 * Returns a stub for each method in `tableWork`. A stub forwards its call to the data process.
 * The stub accepts one argument for each schema in the method's field `takes`, followed by an options object.
 */
function remoteMethods(
  home: string,
  keyOf: FolderKeys,
  data: () => Promise<Link>,
): Record<string, (...args: unknown[]) => Promise<unknown>> {
  return Object.fromEntries(
    Object.entries(tableWork).map(([name, { takes }]) => [
      name,
      async (...args: unknown[]) => {
        const { signal, onProgress } = (args[takes.length] ?? {}) as TransferOptions;
        const given = parseTableWorkArgs(name as TableWorkName, args.slice(0, takes.length));
        const keys = Object.fromEntries(tableFoldersOf(name as TableWorkName, given).map((folder) => [folder, keyOf(folder)]));
        return (await data()).call('tables.work', { home, name, given, keys }, { signal, onProgress: progressForwarder(onProgress) });
      },
    ]),
  );
}

/** Forwards the data process's progress to the caller. */
function progressForwarder(onProgress: TransferOptions['onProgress']): (value: unknown) => void {
  return (value) => {
    const { done, total } = value as { done: number; total: number };
    onProgress?.(done, total);
  };
}
