/** Tests what an import reports about the contents of a file beyond its table. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { beyondSentences, beyondTable } from '../../../../../core/dataset/import/beyond-table.ts';
import type { ImportOptions } from '../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'beyond-'));
afterAll(() => rmSync(folder, { recursive: true }));

const rows = (cells: (row: number) => string) =>
  Array.from({ length: 12 }, (_, row) => `2026-01-${10 + row} 08:00,${cells(row)}\n`).join('');
const wide = `time,flow,speed\n${rows((row) => `${row},${row % 3}`)}`;
const long = `time,sensor,value,shift\n${rows((row) => `a,${row},x`)}${rows((row) => `b,${row},y`)}`;

function read(text: string, importOptions: ImportOptions) {
  writeFileSync(join(folder, 'file.csv'), text);
  return inspectTable(join(folder, 'file.csv'), {}, importOptions);
}

test.each<[string, string, ImportOptions, number[] | undefined, string[]]>([
  ['nothing for a plain table', wide, {}, undefined, []],
  ['unchosen columns, but not the time', wide, {}, [1], ['Other columns: "speed".']],
  ['title lines', `Plant 7\n${wide}`, {}, undefined, ['Title lines, remarks and totals: 1.']],
  ['the cells around a range', wide, { range: 'A1:B9' }, undefined, ['All cells outside the range or table that was read.']],
  ['unchosen sensors and unused columns', long, { sensor: ['sensor'], value: 'value' }, [0], ['Other columns: "b", "shift".']],
])('names %s', async (_, text, importOptions, kept, expected) => {
  expect(beyondSentences(beyondTable(await read(text, importOptions), importOptions, kept && new Set(kept))).map(english)).toEqual(
    expected,
  );
});
