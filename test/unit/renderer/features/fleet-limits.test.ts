import { expect, test } from 'vitest';
import { extremeColumns } from '../../../../core/features/feeds/rules/template.ts';
import { findCrossedLimit, findLimits } from '../../../../renderer/features/fleets/limits.ts';
import { readBounds, readChanges, typeBounds } from '../../../../renderer/features/fleets/limits-draft.ts';
import { presses } from '../../../kit/feeds/templates.ts';

test('an extreme has the limits of its measurement, and a value at a limit has not crossed it', () => {
  const oil = { title: 'Oil', unit: 'Cel', kind: 'number' } as const;
  const template = { ...presses, columns: [oil, ...extremeColumns(oil)] };
  const limit = { column: 'Oil', unit: 'Cel', low: 0, high: 90, origin: 'machine' } as const;
  const found = findLimits(template, [limit], 'Oil max');
  expect([-1, 0, 90, 91].map((value) => findCrossedLimit(value, found))).toEqual(['low', null, null, 'high']);
  expect(findLimits(template, [{ ...limit, low: null, high: null }], 'Oil')).toBeUndefined();
});

test.each(['en', 'de'])('the form keeps a limit that the user does not touch (%s)', (language) => {
  for (const low of [null, 0, -0.1, 1.234, 12_000, 1e-7])
    expect(readBounds(typeBounds({ low, high: null }, language), language)).toEqual({ low, high: null });
});

test('the form tells no limits from the default ones, and saves nothing while a field is wrong', () => {
  const read = (typed: { low: string; high: string } | null) => readChanges(new Map([['Oil', typed]]), 'en');
  expect(read({ low: '', high: ' ' })).toEqual([{ column: 'Oil', bounds: { low: null, high: null } }]);
  expect(read(null)).toEqual([{ column: 'Oil', bounds: null }]);
  expect(read({ low: '5', high: '4' })).toBeNull();
  expect(read({ low: '5', high: 'hot' })).toBeNull();
});
