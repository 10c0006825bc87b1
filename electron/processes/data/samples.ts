/** Checks a buyer's sample files against a draft request. Each file is read once. */
import { stat } from 'node:fs/promises';
import { inspectTable } from '../../../core/adapters/import/inspect.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { tableOf } from '../../../core/dataset/import/rows/filled-table.ts';
import type { DryRunView } from '../../../core/operations/requests.ts';
import { path } from '../../../core/operations/shapes.ts';
import { sampleColumns, trySample } from '../../../core/proofs/conditions/sample-trial.ts';
import type { KnownColumn } from '../../../core/proofs/conditions/trial.ts';
import { trialView } from '../../../core/services/member/answers/trial-view.ts';
import { contract } from '../../ipc-contract.ts';
import { SAMPLES_MAX } from '../../views.ts';

/** The maximum number of cells in a sample file. The whole sample is held in memory during the check. */
const CELLS_MAX = 5_000_000;
const requestShape = contract['file.try'].request.omit({ file: true }).extend({ path });

/** Returns the handler for `file.try`. */
export function sampleTrials(): (request: unknown) => Promise<DryRunView> {
  const known = new Map<string, Promise<KnownColumn[]>>();
  return async (request) => {
    const { path: file, words } = requestShape.parse(request);
    const status = await stat(file).catch(() => null); // reading the file reports the error
    const key = `${status?.ctimeMs} ${status?.size} ${file}`;
    const reading = known.get(key) ?? readSample(file);
    known.set(key, reading);
    for (const old of [...known.keys()].slice(0, -SAMPLES_MAX)) known.delete(old);
    const columns = await reading;
    return trialView(trySample(words, columns), columns);
  };
}

async function readSample(file: string): Promise<KnownColumn[]> {
  const reading = await inspectTable(file, {}, { zone: '+00:00' });
  if (reading.rows * Math.max(reading.columns.length, reading.series.length) <= CELLS_MAX) return sampleColumns(await tableOf(reading));
  throw new AppError('SAMPLE_TOO_LARGE', {
    what: say`A sample file can have at most ${CELLS_MAX} cells.`,
    consequence: 'This file was not checked against the request. You can still publish the request.',
    remedy: 'Choose a shorter file.',
  });
}
