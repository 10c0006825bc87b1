/** Moves each oddity of a file to random rows, also beyond the first megabyte, and expects the import to treat it in the same way. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { isAppError } from '../../core/base/app-error.ts';
import { inspectTable } from '../../core/platform/tables/import/inspect.ts';

const folder = mkdtempSync(join(tmpdir(), 'places-'));
afterAll(() => rmSync(folder, { recursive: true }));

const ROWS = 4000;
/** Long rows make the file large with few rows, which keeps the test quick. */
const REMARK = 'ok'.repeat(170);
/** The rows in the sample, after it, beyond the first megabyte, and in the sample from the file's end. */
const stretches = [
  [5, 990],
  [1010, 2600],
  [3000, 3700],
  [3900, ROWS - 5],
] as const;
const START_MS = Date.UTC(2026, 9, 3);
const STEP_MS = 15 * 60_000;

const timeOf = (row: number) => new Date(START_MS + row * STEP_MS).toISOString().slice(0, 19);
const dayFirst = (row: number) => timeOf(row).replace(/(\d+)-(\d+)-(\d+)T/, '$3/$2/$1 ');
const monthFirst = (row: number) => timeOf(row).replace(/(\d+)-(\d+)-(\d+)T/, '$2/$3/$1 ');
const tempOf = (row: number) => `${60 + (row % 8)},5`;
const line = (row: number, temp = tempOf(row), remark = REMARK) => `${timeOf(row)};${temp};${remark}`;
const onlyAt = (odd: (row: number) => string) => (row: number, place: number) => (row === place ? odd(row) : line(row));
const from = (odd: (row: number) => string) => (row: number, place: number) => (row >= place ? odd(row) : line(row));

const whole = {
  rows: ROWS,
  time: `${timeOf(0)} to ${timeOf(ROWS - 1)}, ascending`,
  numbers: ['Temp 60.5..67.5'],
  asked: [] as string[],
};

const oddities: [string, (row: number, place: number) => string, Partial<typeof whole> | string][] = [
  ['NUL bytes after a cut number', onlyAt((row) => `${timeOf(row)};6${'\0'.repeat(300)}`), { rows: ROWS - 1 }],
  ['texts that are padded with NUL bytes', from((row) => line(row, tempOf(row), `${REMARK}\0\0\0`)), {}],
  ['one text that is padded with NUL bytes', onlyAt((row) => line(row, tempOf(row), 'ok\0\0\0')), {}],
  ['a character of Windows-1252', onlyAt((row) => line(row, tempOf(row), '2 \xb0C low')), { asked: ['encoding'] }],
  ['a word of Windows-1251', onlyAt((row) => line(row, tempOf(row), '\xee\xf8\xe8\xe1\xea\xe0')), { asked: ['encoding'] }],
  ['an added column', from((row) => `${line(row)};${2 + (row % 2)}`), { numbers: ['Temp 60.5..67.5', '(column 4) 2..3'] }],
  ['an inserted column', from((row) => line(row, `2,5;${tempOf(row)}`)), 'DATASET_CSV_MALFORMED'],
  ['one row with a further cell', onlyAt((row) => `${line(row)};7`), 'DATASET_CSV_MALFORMED'],
  ['a change of the decimal mark', from((row) => line(row, tempOf(row).replace(',', '.'))), {}],
  ['one number that looks like thousands', onlyAt((row) => line(row, '62.125')), { asked: ['decimal-mark'] }],
  ['the edge of an integer', onlyAt((row) => line(row, '429496729,5')), { asked: ['implausible'] }],
  [
    'a value that is 100,000 times the others',
    onlyAt((row) => line(row, '6400000')),
    { asked: ['outlier'], numbers: ['Temp 60.5..6400000'] },
  ],
  [
    'a change of the order of day and month',
    (row, place) => line(row).replace(timeOf(row), row < place ? dayFirst(row) : monthFirst(row)),
    { asked: ['changing-order'] },
  ],
  ['a change of their order after the year', from((row) => line(row).replace(/-(\d+)-(\d+)/, '-$2-$1')), { asked: ['changing-order'] }],
];

async function treatmentOf(lines: readonly string[]): Promise<typeof whole | string> {
  const path = join(folder, 'log.csv');
  writeFileSync(path, `Time;Temp;Remark\n${lines.join('\n')}\n`, 'latin1');
  try {
    const { rows, time, columns, questions } = await inspectTable(path);
    expect(questions.filter(({ choices }) => choices.length < 2)).toEqual([]);
    return {
      rows,
      time: `${time?.first} to ${time?.last}, ${time?.order}`,
      numbers: columns.filter(({ kind }) => kind === 'number').map(({ name, min, max }) => `${name} ${min}..${max}`),
      asked: questions.map(({ topic }) => topic[0]).filter((kind) => kind !== 'zone'),
    };
  } catch (error) {
    if (isAppError(error)) return error.code;
    throw error;
  }
}

test.each(oddities.map(([name, lineOf, expected], index) => ({ name, lineOf, expected, seed: index })))(
  'treats $name alike in any place',
  async ({ lineOf, expected, seed }) => {
    for (const [min, max] of stretches)
      await fc.assert(
        fc.property(fc.noBias(fc.integer({ min, max })), async (place) => {
          const lines = Array.from({ length: ROWS }, (_, row) => lineOf(row, place));
          expect(await treatmentOf(lines)).toEqual(typeof expected === 'string' ? expected : { ...whole, ...expected });
        }),
        { seed, numRuns: 1, endOnFailure: true },
      );
  },
);
