/** Tests the search and the sorting that all lists share. */
import { expect, test } from 'vitest';
import { matches, type SortValue, sortedBy } from '../../../../../core/platform/operations/page.ts';

test.each([
  ['kuhlung', 'Kühlung Süd'],
  ['KÜHLUNG', 'Kuhlung'],
  ['cafe\u0301', 'Café'],
  ['sud kuhl', 'Kühlung Süd'],
  ['strasse', 'Walzstraße'],
  ['lodz', 'Łódź'],
  ['izmir', 'İzmir'],
  ['co2', 'CO₂'],
  ['οδος', 'ΟΔΌΣΤΡΩΜΑ'],
])('the search "%s" finds "%s"', (search, text) => {
  expect(matches(search, null, text)).toBe(true);
});

test('a search needs each of its words, and keeps letters apart that are not accented forms', () => {
  expect(matches('kuhlung nord', 'Kühlung Süd')).toBe(false);
  expect(matches('ボイラ', 'ホイラ')).toBe(false);
});

test('sorts texts as people do, and puts missing values last in both directions', () => {
  const sorted = (values: SortValue[], descending: boolean) => sortedBy(values, (value) => value, descending);
  expect(sorted(['Pump 10', null, 'pump 2', 'Zinc', 'Öl'], false)).toEqual(['Öl', 'pump 2', 'Pump 10', 'Zinc', null]);
  expect(sorted([null, -5, 10, 9], true)).toEqual([10, 9, -5, null]);
});

test('keeps the order of equal values, also when descending', () => {
  expect(sortedBy(['b', 'aa', 'a', 'c'], ({ length }) => length, true)).toEqual(['aa', 'b', 'a', 'c']);
});
