/**
 * Describes a quality test in words, such as "never flat for more than 60 readings". The app, the command line and error messages all use
 * these phrases. A phrase begins in lower case and has no full stop, so it can stand in a list or inside a sentence.
 */
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { type Bounds, DEFAULT_ON_SHARE, type QualityTest, type RangeTest, type TestOf } from './tests.ts';

/** The requested columns, which a test's `while` refers to. */
type Slots = readonly { readonly asks: string; readonly unit?: string }[];

/** `unit` is the unit of the requested column, in which the test's numbers are written. */
export function describeTest(test: QualityTest, unit: string, slots: Slots = []): Sentence {
  const phrase = describeDemand(test, unit);
  if (test.while === undefined) return phrase;
  const gate = slots[test.while.slot];
  const name = gate?.asks ? say`column "${gate.asks}"` : say`column ${test.while.slot + 1}`;
  const range = describeRange(test.while, gate?.unit ?? '');
  const share = { decimal: (test.while.share ?? DEFAULT_ON_SHARE).slice(0, -1) };
  if (Number(share.decimal) === 0) return say`${phrase}, while ${name} is ${range}`;
  return say`${phrase}, while ${name} is ${range} (in at least ${share}% of the rows)`;
}

function describeDemand(test: QualityTest, unit: string): Sentence {
  switch (test.test) {
    case 'flat':
      if (test.tolerance === undefined) return say`never flat for more than ${readings(test.readings)}`;
      return say`never flat for more than ${readings(test.readings)} (steps of up to ${measure(test.tolerance, unit)} count as flat)`;
    case 'jumps':
      if (test.within === undefined) return describeJumps(test, unit);
      return say`${describeJumps(test, unit)} within ${describeSeconds(test.within)}`;
    case 'stuck':
      return describeStuck(test, unit);
    case 'straight':
      if (test.above === undefined) return say`no straight line of more than ${readings(test.readings)}`;
      return say`no straight line of more than ${readings(test.readings)} with steps above ${measure(test.above, unit)}`;
    case 'hole':
      return say`never without a reading for more than ${describeSeconds(test.seconds)}`;
    case 'episodes':
      return describeEpisodes(test, unit);
    case 'healthy':
      return describeHealthy(test, unit);
    case 'range':
      return describeRangeTest(test, unit);
    case 'deviation':
      if (test.atMost === undefined) return say`a standard deviation of at least ${measure(test.atLeast as string, unit)}`;
      if (test.atLeast === undefined) return say`a standard deviation of at most ${measure(test.atMost, unit)}`;
      return say`a standard deviation ${between(test.atLeast, test.atMost, unit)}`;
  }
}

function describeJumps({ only, atMost, above }: TestOf<'jumps'>, unit: string): Sentence {
  const size = measure(above, unit);
  if (only === undefined) {
    if (atMost === 0) return say`no jump of more than ${size}`;
    return atMost === 1 ? say`at most 1 jump of more than ${size}` : say`at most ${atMost} jumps of more than ${size}`;
  }
  if (only !== 'spikes' && atMost === 0 && Number(above) === 0) return only === 'up' ? say`never rises` : say`never falls`;
  const [none, one, several] = {
    up: [say`no rise`, say`at most 1 rise`, say`at most ${atMost} rises`],
    down: [say`no fall`, say`at most 1 fall`, say`at most ${atMost} falls`],
    spikes: [say`no spike`, say`at most 1 spike`, say`at most ${atMost} spikes`],
  }[only] as [Sentence, Sentence, Sentence];
  return say`${[none, one][atMost] ?? several} of more than ${size}`;
}

function describeStuck({ readings: count, band, seconds }: TestOf<'stuck'>, unit: string): Sentence {
  const length = seconds === undefined ? readings(count) : say`${readings(count)} and ${describeSeconds(seconds)}`;
  if (band === undefined) return say`never stuck at one value for more than ${length}`;
  return say`never stuck within ${measure(band, unit)} for more than ${length}`;
}

function describeEpisodes(test: TestOf<'episodes'>, unit: string): Sentence {
  const range = describeRange(test, unit);
  const details: Sentence[] = [];
  if (test.seconds) details.push(say`each lasting at least ${describeSeconds(test.seconds)}`);
  if (test.apart) details.push(say`at least ${describeSeconds(test.apart)} apart`);
  return withDetails(test.atLeast === 1 ? say`at least 1 episode ${range}` : say`at least ${test.atLeast} episodes ${range}`, details);
}

function describeHealthy({ band, spike, rests, without = [] }: TestOf<'healthy'>, unit: string): Sentence {
  const details: Sentence[] = [];
  if (band !== undefined) details.push(say`stuck means within ${measure(band, unit)}`);
  if (spike !== undefined) details.push(say`a spike exceeds ${measure(spike, unit)}`);
  if (rests === false) details.push(say`no standstill`);
  const names = {
    gone: say`outages`,
    frozen: say`frozen values`,
    stuck: say`stuck stretches`,
    dropout: say`dropouts`,
    straight: say`straight lines`,
    spikes: say`spikes`,
  };
  const leftOut = without.map((part) => names[part]);
  if (leftOut.length > 0) details.push(say`not checked: ${listed(leftOut, ', ')}`);
  return withDetails(say`a healthy sensor`, details);
}

function withDetails(phrase: Sentence, details: readonly Sentence[]): Sentence {
  return details.length === 0 ? phrase : { template: '{0} ({1})', values: [phrase, listed(details, '; ')] };
}

/** Writes a duration in the largest unit that divides it, such as "10 min". */
export function describeSeconds(seconds: number): Sentence {
  if (seconds === 0 || seconds % 60 !== 0) return measure(String(seconds), 's');
  return seconds % 3600 === 0 ? measure(String(seconds / 3600), 'h') : measure(String(seconds / 60), 'min');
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

function describeRange({ from, above, to, below }: Bounds, unit: string): Sentence {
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

export function measure(decimal: string, unit: string): Sentence {
  return unit === '' ? { template: '{0}', values: [{ decimal }] } : { template: '{0} {1}', values: [{ decimal }, unitForPeople(unit)] };
}
