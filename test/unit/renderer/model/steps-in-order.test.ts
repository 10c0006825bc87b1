/** Tests the order of the progress steps shown at the first start. */
import { expect, test } from 'vitest';
import { stepsInOrder } from '../../../../renderer/model/steps-in-order.ts';

const expected = ['keys', 'circuits', 'chain'];

test('expected steps keep their order, even if some were not reported', () => {
  expect(stepsInOrder(expected, [])).toEqual(expected);
  expect(stepsInOrder(expected, ['keys', 'chain'])).toEqual(expected);
});

test('an unexpected step is inserted after the step that was reported just before it', () => {
  expect(stepsInOrder(expected, ['keys', 'proving-keys'])).toEqual(['keys', 'proving-keys', 'circuits', 'chain']);
  expect(stepsInOrder(expected, ['join', 'keys', 'chain', 'import'])).toEqual(['join', 'keys', 'circuits', 'chain', 'import']);
});
