/** Tests which columns match a requirement. */
import { expect, test } from 'vitest';
import { matcherOf, matchOf } from '../../../../../core/proofs/conditions/matching.ts';
import { withAskedUnits } from '../../../../../core/proofs/conditions/missing-units.ts';
import type { RequirementSlot } from '../../../../../core/proofs/conditions/requirement.ts';
import { sampleColumns } from '../../../../../core/proofs/conditions/sample-trial.ts';
import { tableOf } from '../../../../kit/tables/small-table.ts';

const column = (title: string, unit: string, greatest: bigint) =>
  ({ kind: 'number', title, unit, decimals: 0, rounded: false, cells: [0n, greatest] }) as const;
const slot = (asks: string, unit: string, atMost: string): RequirementSlot => ({
  asks,
  kind: 'number',
  unit,
  claims: [{ fact: 'greatest', atMost }],
});
const table = tableOf([
  column('inside', 'Cel', 20n),
  column('oven', '[degF]', 212n),
  column('level', '', 3n),
  column('tank [psi]', '', 3n),
  column('Delta T', '', 3n),
]);

test.each([
  ['chooses the column with the requested title, even in another unit', [slot('Oven', 'Cel', '100')], 'meets', [1]],
  ['keeps the column with the requested title, even if it fails the condition', [slot('oven', 'Cel', '99')], 'fails', [1]],
  ['proposes a suitable column whose title differs from the requested title', [slot('room', 'Cel', '25')], 'other-names', [0]],
  [
    'reserves a column for a condition if no other column meets that condition',
    [slot('a', 'Cel', '100'), slot('b', 'Cel', '25')],
    'other-names',
    [1, 0],
  ],
  ['uses no column twice', [slot('inside', 'Cel', '25'), slot('b', 'Cel', '25')], 'fails', [0, 1]],
  ['reports a column that meets the condition but has no unit', [slot('level', 'm', '3')], 'no-unit', [2]],
  ['checks the values of a column without a unit', [slot('level', 'm', '2')], 'fails', [2]],
  ['finds no column if none measures the requested physical quantity', [slot('pressure', 'bar', '50')], 'no-column', [null]],
])('%s', async (_, slots, verdict, columns) => {
  const known = await sampleColumns(table);
  expect(matchOf({ version: 2, slots, keywords: [] }, known)).toEqual({ verdict, columns });
});

test.each([
  ['temperature', 'Position', 'no-column'],
  ['temperature', 'value', 'no-column'],
  ['temperature', 'Rate', 'no-column'],
  ['temperature', 'Attempts', 'no-column'],
  ['temperature', '17', 'no-column'],
  ['Motor temperature', 'Motor position', 'no-column'],
  ['pressure', 'Press position', 'no-column'],
  ['CO2', 'CO', 'no-column'],
  ['temperatures', 'Temperature inside', 'other-names'],
  ['temperature', 'plant/press1/oilTemp2', 'other-names'],
  ['temperature', 'Öltemperatur', 'other-names'],
  ['Oil temperature', 'TEMP', 'other-names'],
  ['pH', 'tank_ph', 'other-names'],
])('without units, a request for "%s" and a column "%s" give %s', async (asks, title, verdict) => {
  const known = await sampleColumns(tableOf([column(title, '', 0n)]));
  expect(matchOf({ version: 2, slots: [slot(asks, '', '110')], keywords: [] }, known).verdict).toBe(verdict);
});

test('judges each of several tables with equal columns by its own values', async () => {
  const tables = await Promise.all([300n, 400n, 20n, 310n].map((greatest) => sampleColumns(tableOf([column('oven', 'K', greatest)]))));
  const match = matcherOf({ version: 2, slots: [slot('oven', 'Cel', '100')], keywords: [] }, tables[0] ?? []);
  expect(tables.map((columns) => match(columns).verdict)).toEqual(['meets', 'fails', 'doubt', 'meets']);
});

test.each([
  [
    'gives the requested unit to a column without a unit, and keeps other units',
    [slot('oven', 'Cel', '100'), slot('level', 'm', '3')],
    ['Cel', '[degF]', 'm', '', ''],
  ],
  ['adds no unit if a condition would fail even with that unit', [slot('level', 'm', '2')], undefined],
  ['does not overrule the unit in a title', [slot('tank', 'bar', '3')], undefined],
  ['does not make a temperature of a difference', [slot('Delta T', 'Cel', '3')], undefined],
  ['adds no unit whose name is too long to store in a table', [slot('level', 'ü'.repeat(90), '3')], undefined],
])('%s', async (_, slots, units) => {
  expect(withAskedUnits({ version: 2, slots, keywords: [] }, await sampleColumns(table))?.map(({ unit }) => unit)).toEqual(units);
});

test('gives the requested unit to a column of another title only if the owner chose it', async () => {
  const known = await sampleColumns(table);
  const units = (chosen?: number[]) =>
    withAskedUnits({ version: 2, slots: [slot('Druck', 'bar', '3')], keywords: [] }, known, chosen)?.map(({ unit }) => unit);
  expect(units([2])).toEqual(['Cel', '[degF]', 'bar', '', '']);
  expect([units(), units([0]), units([3]), units([9])]).toEqual([undefined, undefined, undefined, undefined]);
});
