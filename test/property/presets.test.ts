/** Invariant: the preset that a file has made reads that file into the same table, without an open doubt. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { openDoubts, topicsOf } from '../../core/dataset/import/doubts.ts';
import { type ImportOptions, importOptionsSchema } from '../../core/dataset/import/options.ts';
import { readFitting } from '../../core/dataset/import/preset-fit.ts';
import { optionsForPreset } from '../../core/dataset/import/preset-options.ts';
import { readFiles } from '../../core/dataset/import/read-files.ts';
import { fillTable } from '../../core/dataset/import/rows/filled-table.ts';
import { memoryScratch } from '../../core/dataset/import/rows/scratch.ts';
import { textSource } from '../kit/tables/text-source.ts';

const cellsOfColumn = fc.constantFrom(
  ['1', '2', '7'],
  ['1.5', '2.25', '3.125'],
  ['1,5', '2,25', '3,125'],
  ['1.100', '1.250'],
  ['1.100,5', '950'],
  ['20', '21', '22', '23', '-999'],
  ['990', '995', '999'],
  ['4', '5', '6', 'ERR', ''],
  ['open', 'shut'],
  ['Good', 'Good', 'Bad'],
  [''],
);
const column = cellsOfColumn.chain((cells) => fc.array(fc.constantFrom(...cells), { minLength: 8, maxLength: 8 }));
const file = fc
  .record({
    date: fc.constantFrom('2026-03-04', '04/03/2026', '03/27/2026', '04/04/2026', '27.03.26'),
    names: fc.shuffledSubarray(['flow [l/min]', 'heat', 'value', 'status'], { minLength: 3, maxLength: 3 }),
    columns: fc.array(column, { minLength: 3, maxLength: 3 }),
    key: fc.constantFrom('', 'sensor', 'machine'),
  })
  .map(({ date, names, columns, key }) => {
    const rows = Array.from({ length: 8 }, (_, row) => {
      const time = `${date} 08:${10 + (key ? row >> 1 : row)}`;
      return [time, ...(key ? [`M${row % 2}`] : []), ...columns.map((cells) => cells[row])];
    });
    return [['time', ...(key ? [key] : []), ...names], ...rows].map((cells) => cells.join(';')).join('\n');
  });

async function imported(text: string, options: ImportOptions) {
  const files = [{ name: 'plant.csv', source: textSource(text) }] as const;
  const reading = await readFitting(options, (given) => readFiles(files, given, (work) => work(memoryScratch())));
  const cells: string[] = [];
  const put = (block: readonly { join(): string }[]) => cells.push(...block.map((each) => each.join()));
  const { columns } = await fillTable(reading, {}, { put, scratch: memoryScratch() });
  return { reading, table: { columns, cells } };
}

test('a file is read by its own preset into the same table, without an open doubt', () =>
  fc.assert(
    fc.asyncProperty(file, async (text) => {
      const first = await imported(text, {});
      const again = await imported(text, importOptionsSchema.parse(optionsForPreset(first.reading, {})));
      expect(again.table).toEqual(first.table);
      expect(openDoubts(again.reading, { accepted: topicsOf(first.reading) })).toEqual([]);
    }),
  ));
