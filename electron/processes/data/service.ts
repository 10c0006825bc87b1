/**
 * The data process parses untrusted files. It imports, encrypts, decrypts and checks data, prepares proofs, and serves rows and charts.
 * The process never gets a profile's keys. Instead, each call includes only the file key or dataset seed that is needed for that call.
 */
import { datasetPaths } from '../../../core/adapters/datasets/home-folders.ts';
import { inspectTable } from '../../../core/adapters/import/inspect.ts';
import { loadPoseidon } from '../../../core/adapters/proving/poseidon.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import type { ProgressView } from '../../../core/operations/shapes.ts';
import { morePaths, path } from '../../../core/operations/shapes.ts';
import type { CallContext, Handlers } from '../../../core/services/hosting/link.ts';
import { contract } from '../../ipc-contract.ts';
import type { TablePlace } from '../../views.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { FileWorker } from './files.ts';
import { inspectionOf } from './inspection.ts';
import { ProgressPace } from './pace.ts';
import { ReadingsLeft } from './readings-left.ts';
import { sampleTrials } from './samples.ts';
import { DataTable } from './table.ts';

/**
 * The schemas of the requests that come from a window through the main process.
 * The main process has replaced each file token (a random id) with the file's path, and has added fields such as `home`.
 */
const windowShapes = {
  'file.inspect': contract['file.inspect'].request.omit({ file: true, more: true }).extend({ path, morePaths }),
  'table.rows': contract['table.rows'].request.extend({ home: path }),
  'table.statistics': contract['table.statistics'].request.extend({ home: path }),
  'table.series': contract['table.series'].request.extend({ home: path }),
} as const;

/** The number of datasets that stay open between calls. */
const TABLES_MAX = 6;

export async function startData(_: unknown, { peer, log }: Pick<Surroundings, 'peer' | 'log'>): Promise<StartedService> {
  const hash = await loadPoseidon();
  const tables = new Map<string, Promise<DataTable>>();

  async function tableOf(home: string, place: TablePlace): Promise<DataTable> {
    const path = place.kind === 'own' ? datasetPaths.own(home, place.datasetId as Hex) : datasetPaths.received(home, place.offerId);
    const table = tables.get(path) ?? DataTable.open(path);
    tables.delete(path);
    tables.set(path, table);
    for (const [oldest, old] of [...tables].slice(0, -TABLES_MAX)) {
      tables.delete(oldest);
      await old.then(
        (opened) => opened.close(),
        () => undefined, // the call that opened this table reports the error
      );
    }
    try {
      return await table;
    } catch (error) {
      tables.delete(path);
      throw error;
    }
  }

  async function closeTables(home: string): Promise<void> {
    for (const [path, table] of tables) {
      if (!path.startsWith(home)) continue;
      tables.delete(path);
      await table.then(
        (opened) => opened.close(),
        () => undefined, // the caller gets the error
      );
    }
  }

  const files = new FileWorker({ hash, closeTables });
  const readings = new ReadingsLeft(hash, () => peer('prover'), log);
  const stepOf = (step: string, { onProgress }: CallContext) =>
    new ProgressPace((done, total) =>
      onProgress({ step, fraction: total === 0 ? null : Math.min(1, done / total) } satisfies ProgressView),
    );

  const handlers = {
    'file.inspect': async (value: unknown, context: CallContext) => {
      const { path, morePaths: more = [], answers } = windowShapes['file.inspect'].parse(value);
      return inspectionOf(
        path,
        await inspectTable([path, ...more], { signal: context.signal, onProgress: stepOf('read', context).tell }, answers),
      );
    },
    'file.try': sampleTrials(),
    'table.rows': async (value: unknown, context: CallContext) => {
      const { home, place, offset, count } = windowShapes['table.rows'].parse(value);
      return (await tableOf(home, place)).rows(offset, count, { signal: context.signal, onProgress: stepOf('index', context).tell });
    },
    'table.statistics': async (value: unknown, { signal }: CallContext) => {
      const { home, place, source } = windowShapes['table.statistics'].parse(value);
      return (await tableOf(home, place)).statistics(source, signal);
    },
    'table.series': async (value: unknown, { signal }: CallContext) => {
      const { home, place, ...request } = windowShapes['table.series'].parse(value);
      return (await tableOf(home, place)).series(request, signal);
    },
  } satisfies Handlers;

  return {
    handlers: { ...handlers, ...readings.handlers },
    peerHandlers: { ...files.handlers, ...readings.peerHandlers },
    async stop() {
      await readings.stop();
      await files.stop();
      await closeTables('');
    },
  };
}
