/** The rows of the column editor. */
import { expect, test } from 'vitest';
import { blankColumn, draftColumn, withExample } from '../../../../../renderer/features/fleets/typed-columns.ts';

const oil = { ...blankColumn(1), title: 'Oil', unit: '°C', low: '-0,5', high: '110' };

test("reads limits in the user's notation, and refuses an ambiguous one", () => {
  expect(draftColumn(oil, ',')?.limits).toEqual({ low: '-0.5', high: '110' });
  expect(draftColumn({ ...oil, high: '1,000' }, '.')).toBeNull();
});

test('a column of texts drops the unit and limits that the editor hides', () => {
  expect(draftColumn({ ...oil, kind: 'text' }, '.')).toEqual({ title: 'Oil', unit: '', kind: 'text', optional: false });
});

test('an example keeps the columns that are already typed', () => {
  const example = ['oil', 'Speed'].map((title) => ({ title, unit: '', kind: 'measurement' as const }));
  expect(withExample([oil, blankColumn(2)], example)).toMatchObject([oil, { key: 3, title: 'Speed' }, blankColumn(4)]);
});
