/** Reads a buyer's own sample or example file into memory. It needs no home. */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { SAMPLE_FILE_CELLS_MAX } from '../../../dataset/import/limits.ts';
import type { RowSource } from '../../../dataset/import/plan.ts';
import { tableOf } from '../../../dataset/import/rows/filled-table.ts';
import { type Sample, sampleColumns } from '../../../proofs/conditions/sample-trial.ts';
import { inspectTable } from './inspect.ts';

/** @throws AppError `SAMPLE_TOO_LARGE`, and the errors of an import */
export async function readSample(file: string): Promise<Sample> {
  const reading = await inspectTable(file, { wrap: withCellLimit }, { zone: '+00:00' });
  requireSampleSize(reading.rows * Math.max(reading.columns.length, reading.series.length));
  const table = await tableOf(reading);
  return { table, columns: await sampleColumns(table) };
}

/** Stops reading at the limit, so a very large file is refused quickly. */
function withCellLimit(source: RowSource): RowSource {
  const rows: RowSource['rows'] = (sink) => {
    let count = 0;
    return source.rows((cells, line) => {
      count += cells.length;
      requireSampleSize(count);
      sink(cells, line);
    });
  };
  return { ...source, rows };
}

function requireSampleSize(cells: number): void {
  if (cells <= SAMPLE_FILE_CELLS_MAX) return;
  throw new AppError('SAMPLE_TOO_LARGE', {
    what: say`A sample file can have at most ${SAMPLE_FILE_CELLS_MAX} cells.`,
    consequence: 'This file was not checked against the request. You can still publish the request.',
    remedy: 'Choose a shorter file.',
  });
}
