/** A preview does not store its grid. These tests check that the view finds it, so that each mean is shown as the right cell. */
import { expect, test } from 'vitest';
import { previewLines } from '../../../../../../core/cli/trades/preview-actions.ts';
import { previewOf } from '../../../../../../core/dataset/table/preview.ts';
import { EMPTY } from '../../../../../../core/dataset/table/table.ts';
import { ownPreviewView } from '../../../../../../core/trade/market/previews/previews.ts';
import { meanCell } from '../../../../../../core/trade/operations/previews.ts';
import { tableOf } from '../../../../../kit/tables/small-table.ts';

const run = (value: bigint) => Array.from({ length: 20 }, () => value);

async function viewOf(cells: bigint[], decimals = 0) {
  const table = tableOf([{ kind: 'number', title: 'oil', unit: '', decimals, rounded: false, cells }]);
  return ownPreviewView(await previewOf(table, new Uint8Array(32), 'chart'));
}

test.each([
  ['a healthy sensor after a start at 0', [...run(87n), ...run(0n)], '10', [80, 90]],
  ['the widest range of the finest grid', [...run(50n), ...run(0n)], '1', [50, 50]],
  ['the narrowest range of the next grid', [...run(51n), ...run(0n)], '10', [50, 60]],
  ['a range that the rounding widens to 51 steps', [...run(505n), ...run(5n)], '10', [500, 510]],
  ['a constant round value', [...run(1000n), ...run(1000n)], '1', [1000, 1000]],
  ['negative values', [...run(-87n), ...run(0n)], '10', [-90, -80]],
  ['an outlier in a run that hides its values', [...run(87n), ...run(EMPTY).with(0, 0n)], '10', [80, 90]],
  ['zeros beside a run that hides its values', [...run(0n), ...run(EMPTY).with(0, 900n)], '1', [0, 0]],
])('finds the grid and the cell of the first mean for %s', async (_, cells, grid, cell) => {
  const [first] = (await viewOf(cells)).columns[0]?.runs ?? [];
  expect([first?.grid, first && meanCell(first)]).toEqual([grid, cell]);
});

test('the command line names the grid in the unit of the column', async () => {
  const lines = previewLines(await viewOf([...run(87n), ...run(0n)], 3));
  expect(lines.slice(2)).toEqual([
    '  █▁',
    '  between 0.000 and 0.090',
    '  The values are rounded to a grid of 0.01, so smaller changes may not show.',
  ]);
});
