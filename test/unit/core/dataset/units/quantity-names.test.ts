import { expect, test } from 'vitest';
import { quantitiesOf } from '../../../../../core/dataset/units/quantity-names.ts';

test('names the quantities of the number columns that have a unit', () => {
  const numbers = ['bar', '', 'cd'].map((unit) => ({ kind: 'number' as const, unit }));
  expect(quantitiesOf({ columns: [{ kind: 'time', unit: 's' }, ...numbers] })).toEqual(['pressure', 'cd']);
});
