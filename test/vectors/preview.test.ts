/** Checks previews against the known answers in preview.json, and against the second implementation in plain-preview.ts. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fromHex, utf8 } from '../../core/base/bytes.ts';
import { previewHash, previewOf } from '../../core/dataset/table/preview.ts';
import { PREVIEW_BYTES_MAX, type PreviewLevel, previewLevels, readPreview } from '../../core/dataset/table/preview-shape.ts';
import { tableOf } from '../kit/tables/small-table.ts';
import { type PlainColumn, plainPreview } from './plain-preview.ts';

/** The file's field `about` explains how this describes columns. */
interface Described extends Omit<PlainColumn, 'cells'> {
  readonly cycle: readonly (string | null)[];
  readonly rise?: string;
  readonly filled?: number;
  readonly copies?: number;
}
interface Vector {
  readonly name: string;
  readonly rows: number;
  readonly columns: readonly Described[];
  readonly answers: Record<PreviewLevel, { readonly hash: string; readonly described: number; readonly shown: number; readonly text?: string }>;
}
const vectors: { seed: string; tables: Vector[] } = JSON.parse(readFileSync(new URL('preview.json', import.meta.url), 'utf8'));
const seed = fromHex(vectors.seed);

function columnsOf(rows: number, described: readonly Described[]): PlainColumn[] {
  return described.flatMap(({ cycle, rise = '0', filled = rows, copies = 1, ...column }) => {
    const cells = Array.from({ length: rows }, (_, row) => {
      const cell = row < filled ? (cycle[row % cycle.length] ?? null) : null;
      return cell === null || column.kind === 'text' ? cell : BigInt(cell) + BigInt(row) * BigInt(rise);
    });
    return Array.from({ length: copies }, () => ({ ...column, cells }));
  });
}

const preview = (columns: readonly PlainColumn[], level: PreviewLevel, more: { rounded: boolean; zone?: string } = { rounded: false }) =>
  previewOf(tableOf(columns.map((column) => ({ ...column, ...more }))), seed, level);

test.each(vectors.tables)('$name', async ({ rows, columns: described, answers }) => {
  const columns = columnsOf(rows, described);
  for (const level of previewLevels) {
    const text = await preview(columns, level);
    const read = readPreview(text);
    expect({ hash: previewHash(text), described: read?.columns.length, shown: read?.shown.length, text }).toMatchObject(answers[level]);
    expect(plainPreview(columns, seed, level)).toBe(text);
    expect(utf8(text).length).toBeLessThanOrEqual(PREVIEW_BYTES_MAX);
  }
});

test('a zone changes no preview, because no proof covers it', async () => {
  const columns = columnsOf(40, vectors.tables[0]?.columns ?? []);
  expect(await preview(columns, 'rows', { rounded: false, zone: 'Asia/Tokyo' })).toBe(await preview(columns, 'rows'));
});

test('both implementations agree on random tables', async () => {
  const text = fc.string({ unit: 'binary', maxLength: 60, size: 'max' });
  const integer = fc.oneof(fc.bigInt(-600n, 600n), fc.bigInt(-(2n ** 62n), 2n ** 62n)).map(String);
  const cycleOf = (cell: fc.Arbitrary<string>) => fc.array(fc.option(cell, { freq: 30 }), { minLength: 1, maxLength: 9 });
  const heading = { title: text, unit: text, decimals: fc.integer({ min: 0, max: 9 }), rise: fc.bigInt(-3n, 3n).map(String) };
  const column = fc.oneof(
    fc.record({ ...heading, kind: fc.constantFrom('number', 'time'), cycle: cycleOf(integer) }),
    fc.record({ ...heading, kind: fc.constant('text'), decimals: fc.constant(0), cycle: cycleOf(text) }),
  );
  const agree = async (rows: number, described: Described[], level: PreviewLevel) => {
    const columns = columnsOf(rows, described);
    const made = await preview(columns, level);
    expect(made).toBe(plainPreview(columns, seed, level));
    expect(readPreview(made)).toEqual(JSON.parse(made));
  };
  const columns = fc.array(column, { minLength: 1, maxLength: 4 });
  await fc.assert(fc.property(fc.integer({ min: 1, max: 2500 }), columns, fc.constantFrom(...previewLevels), agree), { numRuns: 50 });
});
