import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PeriodSet } from '../../../../../../core/features/periods/rules/period-set.ts';

test('behaves like a plain set, and joins all neighbouring periods', async () => {
  const period = fc.nat(15);
  const periods = fc.array(period, { maxLength: 25, size: 'max' });
  const property = fc.property(periods, fc.array(period), periods, period, period, (added, deleted, except, first, last) => {
    const set = new PeriodSet(PeriodSet.of(added).runs);
    for (const each of deleted) set.delete(each);
    const plain = [...new Set(added)].filter((each) => !deleted.includes(each)).sort((left, right) => left - right);
    const starts = plain.filter((each) => !plain.includes(each - 1));
    const ends = plain.filter((each) => !plain.includes(each + 1));
    expect([set.runs, set.size, set.last, set.has(first)]).toEqual([
      starts.map((start, index) => [start, (ends[index] ?? 0) - start + 1]),
      plain.length,
      plain.at(-1) ?? -1,
      plain.includes(first),
    ]);
    expect(set.list(undefined, PeriodSet.outside(first, last))).toEqual(set.list([first, last]));
    const wanted = plain.filter((each) => each >= first && each <= last && !except.includes(each));
    expect(set.list([first, last], PeriodSet.of(except))).toEqual(wanted);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
