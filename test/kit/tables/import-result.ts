/** Imports rows, and returns all that a user can see of the result as plain data, so tests can compare two ways of reading. */
import type { ImportOptions } from '../../../core/dataset/import/options.ts';
import type { RowSource } from '../../../core/dataset/import/plan.ts';
import { readFiles } from '../../../core/dataset/import/read-files.ts';
import { fillTable } from '../../../core/dataset/import/rows/filled-table.ts';
import { memoryScratch } from '../../../core/dataset/import/rows/scratch.ts';

export async function importResult(source: RowSource, options: ImportOptions = {}) {
  const reading = await readFiles([{ name: 'plant.csv', source }], options, (work) => work(memoryScratch()));
  const cells: string[] = [];
  const table = await fillTable(
    reading,
    {},
    { put: (block) => cells.push(...block.map((column) => column.join('\n'))), scratch: memoryScratch() },
  );
  const { recipe, ...report } = reading;
  const columns = recipe.columns.map(({ sketch, odd }) => ({ sparkline: sketch.ranges, odd }));
  return { report, columns, times: recipe.times, skippedLines: recipe.skippedLines, table, cells };
}
