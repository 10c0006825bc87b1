/** Checks that every imported table is valid input for the commitment (the hash tree over a table). */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isAppError } from '../../core/base/app-error.ts';
import { readTable } from '../../core/dataset/import/reading.ts';
import { tableOf } from '../../core/dataset/import/rows/filled-table.ts';
import { commitTable } from '../../core/dataset/table/commitment.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { textSource } from '../kit/tables/text-source.ts';

const day = fc.date({ min: new Date('1801-01-01'), max: new Date('2199-01-01'), noInvalidDate: true });
const number = fc.oneof(
  fc.integer().map(String),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  fc
    .tuple(fc.bigInt({ min: -(10n ** 25n), max: 10n ** 25n }), fc.integer({ min: 0, max: 30 }))
    .map(([digits, power]) => `${digits}e-${power}`),
  fc.constantFrom('', 'NaN', '-999', '1,234.5', '(12)', '21.5 °C', '0.30', '007'),
);
const cell = {
  time: fc.oneof(
    { weight: 9, arbitrary: day.map((date) => date.toISOString()) },
    { weight: 1, arbitrary: fc.constantFrom('', 'n/a', 'later') },
  ),
  near: fc.integer({ min: 0, max: 1e9 }).map((step) => `${1_700_000_000 + step / 1000}`),
  number,
  text: fc.string({ maxLength: 12 }).map((text) => text.replaceAll('"', "'")),
};

const file = fc.array(fc.constantFrom(...(Object.keys(cell) as (keyof typeof cell)[])), { minLength: 1, maxLength: 5 }).chain((kinds) =>
  fc.array(fc.tuple(...kinds.map((kind) => cell[kind])), { minLength: 1, maxLength: 12 }).map((rows) => {
    const names = kinds.map((kind, column) => (kind === 'near' ? `ts${column}` : `${kind} ${column}`));
    return [names, ...rows].map((row) => row.map((text) => `"${text}"`).join()).join('\n');
  }),
);

test('every imported table passes the checks of the commitment', async () => {
  const hash = await loadPoseidon();
  let committed = 0;
  await fc.assert(
    fc.property(file, async (text) => {
      const reading = await readTable(textSource(text)).catch((error: unknown) => {
        if (isAppError(error)) return null;
        throw error;
      });
      if (reading === null) return;
      expect(reading.questions.filter(({ choices }) => choices.length < 2)).toEqual([]);
      const { root } = await commitTable(await tableOf(reading), { seed: new Uint8Array(32), original: null, datasetId: 1n }, hash);
      expect(root).toBeGreaterThan(0n);
      committed++;
    }),
    { numRuns: 100 },
  );
  expect(committed).toBeGreaterThan(50);
});
