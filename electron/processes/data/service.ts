/**
 * The data process parses untrusted files. It imports, encrypts, decrypts and checks data, prepares proofs, and serves rows and charts.
 * The process never gets a profile's keys. Instead, each call includes only the keys and the seed of the dataset that it works on.
 */

import { z } from 'zod';
import { hexOfLength } from '../../../core/base/hex-shapes.ts';
import { clipped } from '../../../core/base/visible-text.ts';
import type { CallContext, Handlers } from '../../../core/platform/hosting/link.ts';
import { morePaths, type ProgressView, path } from '../../../core/platform/operations/shapes.ts';
import { viewerOperations } from '../../../core/platform/operations/viewer.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { firstLines, inspectTable } from '../../../core/platform/tables/import/inspect.ts';
import { PATIENCE_MS, viewerMethods } from '../../../core/platform/tables/viewer/viewer.ts';
import { readInvitees } from '../../../core/program/operator/invitee-list.ts';
import { FileWorker } from '../../../core/program/table-worker/files.ts';
import { OpenViewers } from '../../../core/program/table-worker/open-viewers.ts';
import { paced } from '../../../core/program/table-worker/pace.ts';
import { PendingReadingProofs } from '../../../core/program/table-worker/readings-left.ts';
import { exportFile } from '../../../core/program/table-worker/table-work.ts';
import { adviseOnColumns } from '../../../core/proofs/conditions/example-advice.ts';
import { inspectionOf } from '../../../core/trade/datasets/inspection.ts';
import { sampleReader, sampleTrialView } from '../../../core/trade/owner/samples.ts';
import { contract } from '../../ipc-contract.ts';
import { SAMPLES_MAX } from '../../views.ts';
import type { StartedService, Surroundings } from '../service-process.ts';

const folder = z.strictObject({ path, key: hexOfLength(32) });
const evidenceShape = z.strictObject({ path, networkFile: z.string(), acceptLarge: z.boolean().optional() });
const viewShape = z.strictObject({ folder, method: z.enum(viewerMethods), request: z.unknown() });

/**
 * The schemas of the requests that come from a window.
 * The main process has replaced each file token (a random id) with the file's path.
 */
const windowShapes = {
  'file.inspect': contract['file.inspect'].request.omit({ file: true, more: true }).extend({ path, morePaths }),
  'file.lines': contract['file.lines'].request.omit({ file: true }).extend({ path }),
  'file.try': contract['file.try'].request.omit({ file: true }).extend({ path }),
  'file.advise': contract['file.advise'].request.omit({ file: true }).extend({ path }),
  'file.readInvitees': z.strictObject({ path }),
  'evidence.verify': evidenceShape.extend({ saveData: exportFile.optional() }),
  'evidence.compare': evidenceShape.extend({ otherPath: path }),
} as const;

export async function startData(_: unknown, { peer, log }: Pick<Surroundings, 'peer' | 'log'>): Promise<StartedService> {
  const hash = await loadPoseidon();
  const viewers = new OpenViewers();
  const readSample = sampleReader(SAMPLES_MAX);
  const files = new FileWorker({ hash, closeTables: (home) => viewers.close(home) });
  const readings = new PendingReadingProofs(hash, () => peer('prover'), log);
  const reporting = (step: string, { signal, onProgress }: CallContext) => {
    const report = (done: number, total: number) =>
      onProgress({ step, fraction: total === 0 ? null : Math.min(1, done / total) } satisfies ProgressView);
    return { signal, onProgress: paced(report) };
  };

  const handlers = {
    'file.inspect': async (value: unknown, context: CallContext) => {
      const { path, morePaths: more = [], answers } = windowShapes['file.inspect'].parse(value);
      return inspectionOf(path, await inspectTable([path, ...more], reporting('read', context), answers), context.signal);
    },
    'file.lines': async (value: unknown) => {
      const { path, answers } = windowShapes['file.lines'].parse(value);
      return (await firstLines(path, answers)).map(({ line, text }) => ({ line, text: clipped(text.replaceAll('\t', ' ⇥ ')) }));
    },
    'file.try': async (value: unknown) => {
      const { path, words } = windowShapes['file.try'].parse(value);
      return sampleTrialView(words, await readSample(path));
    },
    'file.advise': async (value: unknown) => {
      const { path, words } = windowShapes['file.advise'].parse(value);
      const sample = await readSample(path);
      return { rows: sample.table.rows, columns: await adviseOnColumns(words, sample) };
    },
    'file.readInvitees': async (value: unknown) => {
      const { path } = windowShapes['file.readInvitees'].parse(value);
      return (await readInvitees(path)).map(({ invitee }) => invitee);
    },
    'evidence.verify': async (value: unknown, context: CallContext) => {
      const { verifyEvidence } = await import('../../../core/program/evidence/verify.ts');
      return verifyEvidence(windowShapes['evidence.verify'].parse(value), reporting('check', context));
    },
    'evidence.compare': async (value: unknown, context: CallContext) => {
      const { compareEvidence } = await import('../../../core/program/evidence/compare.ts');
      return compareEvidence(windowShapes['evidence.compare'].parse(value), reporting('check', context));
    },
  } satisfies Handlers;

  return {
    handlers: { ...handlers, ...readings.handlers },
    peerHandlers: {
      ...files.handlers,
      'tables.view': (value: unknown, { signal, onProgress }: CallContext) => {
        const { folder, method, request } = viewShape.parse(value);
        const viewerRequest = viewerOperations[`viewer.${method}`].request.parse(request);
        const report = paced((done, total) => onProgress({ done, total }));
        return viewers.use(folder, (viewer) =>
          viewer[method](viewerRequest as never, { signal, onProgress: report, patienceMs: PATIENCE_MS }),
        );
      },
      'readings.prove': async (value) => {
        // When the app locks, this call gives unfinished proofs to this process, which then keeps running.
        // A locked app must not keep viewed data in memory, so first drop the keys and cells of all open tables.
        await viewers.close('');
        return readings.peerHandlers['readings.prove'](value);
      },
    },
    async stop() {
      await readings.stop();
      await files.stop();
      await viewers.close('');
    },
  };
}
