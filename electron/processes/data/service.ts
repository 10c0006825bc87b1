/**
 * The data process parses untrusted files. It imports, encrypts, decrypts and checks data, prepares proofs, and serves rows and charts.
 * The process never gets a profile's keys. Instead, each call includes only the file key or dataset seed that is needed for that call.
 */

import { inspectTable } from '../../../core/adapters/import/inspect.ts';
import { loadPoseidon } from '../../../core/adapters/proving/poseidon.ts';
import type { ProgressView } from '../../../core/operations/shapes.ts';
import { morePaths, path } from '../../../core/operations/shapes.ts';
import { FileWorker } from '../../../core/services/data/files.ts';
import { inspectionOf } from '../../../core/services/data/inspection.ts';
import { OpenTables } from '../../../core/services/data/open-tables.ts';
import { ProgressPace } from '../../../core/services/data/pace.ts';
import { ReadingsLeft } from '../../../core/services/data/readings-left.ts';
import { sampleTrials } from '../../../core/services/data/samples.ts';
import type { CallContext, Handlers } from '../../../core/services/hosting/link.ts';
import { contract } from '../../ipc-contract.ts';
import { SAMPLES_MAX } from '../../views.ts';
import type { StartedService, Surroundings } from '../service-process.ts';

/**
 * The schemas of the requests that come from a window through the main process.
 * The main process has replaced each file token (a random id) with the file's path, and has added fields such as `home`.
 */
const windowShapes = {
  'file.inspect': contract['file.inspect'].request.omit({ file: true, more: true }).extend({ path, morePaths }),
  'file.try': contract['file.try'].request.omit({ file: true }).extend({ path }),
  'table.rows': contract['table.rows'].request.extend({ home: path }),
  'table.statistics': contract['table.statistics'].request.extend({ home: path }),
  'table.series': contract['table.series'].request.extend({ home: path }),
} as const;

export async function startData(_: unknown, { peer, log }: Pick<Surroundings, 'peer' | 'log'>): Promise<StartedService> {
  const hash = await loadPoseidon();
  const tables = new OpenTables();
  const trySample = sampleTrials(SAMPLES_MAX);
  const files = new FileWorker({ hash, closeTables: (home) => tables.close(home) });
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
    'file.try': (value: unknown) => {
      const { path, words } = windowShapes['file.try'].parse(value);
      return trySample(path, words);
    },
    'table.rows': async (value: unknown, context: CallContext) => {
      const { home, place, offset, count } = windowShapes['table.rows'].parse(value);
      return (await tables.open(home, place)).rows(offset, count, { signal: context.signal, onProgress: stepOf('index', context).tell });
    },
    'table.statistics': async (value: unknown, { signal }: CallContext) => {
      const { home, place, source } = windowShapes['table.statistics'].parse(value);
      return (await tables.open(home, place)).statistics(source, signal);
    },
    'table.series': async (value: unknown, { signal }: CallContext) => {
      const { home, place, ...request } = windowShapes['table.series'].parse(value);
      return (await tables.open(home, place)).series(request, signal);
    },
  } satisfies Handlers;

  return {
    handlers: { ...handlers, ...readings.handlers },
    peerHandlers: { ...files.handlers, ...readings.peerHandlers },
    async stop() {
      await readings.stop();
      await files.stop();
      await tables.close('');
    },
  };
}
