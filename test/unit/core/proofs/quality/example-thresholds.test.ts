/** Checks the test `healthy` that a buyer's example gives. */
import { expect, it } from 'vitest';
import { healthyFromExample } from '../../../../../core/proofs/quality/example-thresholds.ts';
import { cellsOf, type Piece } from '../../../../kit/tables/quality-cases.ts';
import { tableAround, testIntegers } from '../../../../kit/tables/tested-column.ts';

const celsius = { asked: 'Cel', decimals: 2 };
/** A sensor between 50 and 60 °C, whose largest spike is 2.5 °C. */
const wave: Piece = { rows: 900, from: 5000, cycle: [0, 1, 250, 500, 750, 1000, 750, 500, 250] };
const from = (pieces: Piece[], unit?: string) => healthyFromExample(tableAround(cellsOf(pieces), celsius), 0, unit);

it('takes the band and the spike from the example, in the requested unit', async () => {
  expect(await from([wave])).toEqual({ test: 'healthy', edition: 2, band: '2', spike: '7.5', rests: false });
  expect(await from([wave], '[degF]')).toMatchObject({ band: '3.6', spike: '13.5' });
});

it.each<[string, Piece]>([
  ['sticks with noise', { rows: 300, from: 5400, cycle: [0, 30, 10] }],
  ['dies to zero', { rows: 300, from: 0 }],
])('finds a sensor that %s, which the plain test misses', async (_, fault) => {
  const cells = cellsOf([wave, fault]);
  expect((await testIntegers({ test: 'healthy' }, cells, celsius)).holds).toBe(true);
  expect((await testIntegers(await from([wave]), cells, celsius)).failedParts).toContain('stuck');
});

it('allows a standstill if the example has one, and leaves out the parts that the example fails', async () => {
  const cells = cellsOf([wave, { rows: 200, from: 0 }, { rows: 30, from: 5400 }]);
  const test = await healthyFromExample(tableAround(cells, { asked: 'kW', decimals: 2 }), 0);
  expect([test.rests, test.without]).toEqual([undefined, ['frozen']]);
});

it('gives no band for a slow sensor', async () => {
  expect(await from([{ ...wave, rows: 2700, cycle: [0, 1, 2, 3, 2, 1], repeat: 100 }])).not.toHaveProperty('band');
});

it('gives no band for a short example, and never leaves out `short`', async () => {
  expect(await from([{ ...wave, rows: 90 }])).toEqual({ test: 'healthy', edition: 2, spike: '7.5', rests: false });
});
