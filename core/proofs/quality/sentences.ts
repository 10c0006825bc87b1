/**
 * Describes a quality test in words, such as "never flat for more than 60 readings". The app, the command line and error messages all use
 * these phrases. A phrase begins in lower case and has no full stop, so it can stand in a list or inside a sentence.
 */
import { type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { QualityTest, RangeTest } from './tests.ts';

/** `unit` is the unit of the requested column, in which the test's numbers are written. */
export function describeTest(test: QualityTest, unit: string): Sentence {
  switch (test.test) {
    case 'flat':
      if (test.tolerance === undefined) return say`never flat for more than ${readings(test.readings)}`;
      return say`never flat for more than ${readings(test.readings)} (steps of up to ${measure(test.tolerance, unit)} count as flat)`;
    case 'jumps': {
      const size = measure(test.above, unit);
      if (test.atMost === 0) return say`no jump of more than ${size}`;
      return test.atMost === 1 ? say`at most 1 jump of more than ${size}` : say`at most ${test.atMost} jumps of more than ${size}`;
    }
    case 'range':
      return describeRangeTest(test, unit);
    case 'deviation':
      if (test.atMost === undefined) return say`a standard deviation of at least ${measure(test.atLeast as string, unit)}`;
      if (test.atLeast === undefined) return say`a standard deviation of at most ${measure(test.atMost, unit)}`;
      return say`a standard deviation ${between(test.atLeast, test.atMost, unit)}`;
  }
}

function describeRangeTest(test: RangeTest, unit: string): Sentence {
  const { from, above, to, below, atLeast, moreThan, atMost } = test;
  if (moreThan === '50%' && above === undefined && below === undefined) {
    if (to === undefined) return say`a median of at least ${measure(from as string, unit)}`;
    if (from === undefined) return say`a median of at most ${measure(to, unit)}`;
  }
  const range = describeRange(test, unit);
  if (atLeast !== undefined) return say`at least ${amount(atLeast)} ${range}`;
  if (moreThan !== undefined) return say`more than ${amount(moreThan)} ${range}`;
  return say`at most ${amount(atMost as string)} ${range}`;
}

function describeRange({ from, above, to, below }: RangeTest, unit: string): Sentence {
  if (from !== undefined && to !== undefined) return between(from, to, unit);
  const ends: Sentence[] = [];
  if (from !== undefined) ends.push(say`at or above ${measure(from, unit)}`);
  if (above !== undefined) ends.push(say`above ${measure(above, unit)}`);
  if (to !== undefined) ends.push(say`at or below ${measure(to, unit)}`);
  if (below !== undefined) ends.push(say`below ${measure(below, unit)}`);
  const [first, second] = ends as [Sentence, Sentence?];
  return second === undefined ? first : say`${first} and ${second}`;
}

function between(low: string, high: string, unit: string): Sentence {
  return say`between ${{ decimal: low }} and ${measure(high, unit)}`;
}

function amount(text: string): Sentence {
  return text.endsWith('%') ? say`${{ decimal: text.slice(0, -1) }}% of the readings` : readings(Number(text));
}

function readings(count: number): Sentence {
  return count === 1 ? say`1 reading` : say`${count} readings`;
}

/** Writes a decimal number with its unit. */
export function measure(decimal: string, unit: string): Sentence {
  return unit === '' ? { template: '{0}', values: [{ decimal }] } : { template: '{0} {1}', values: [{ decimal }, unitForPeople(unit)] };
}
