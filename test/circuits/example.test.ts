/**
 * A buyer's program generates an example table to show that a requirement can be met.
 * These tests check that the circuit `requirement` accepts such tables.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { buildCircuits } from '../../circuits/build.ts';
import type { FieldHash } from '../../core/dataset/field.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { systemRandom } from '../../core/platform/system/system-random.ts';
import { encodeSlots } from '../../core/proofs/conditions/encoding.ts';
import { exampleFor } from '../../core/proofs/conditions/example.ts';
import { parseRequirement } from '../../core/proofs/conditions/requirement.ts';
import { requirementStatement } from '../../core/proofs/conditions/statements.ts';
import { calculateWitness } from './witness.ts';

const atLeast = (fact: string, bound: string) => ({ fact, atLeast: bound });
const atMost = (fact: string, bound: string) => ({ fact, atMost: bound });
const number = (unit: string, ...claims: object[]) => ({ asks: 'a', kind: 'number', unit, claims });
const time = (...claims: object[]) => ({ asks: 't', kind: 'time', claims });
const text = (...claims: object[]) => ({ asks: 's', kind: 'text', claims });

const possible: Readonly<Record<string, readonly object[]>> = {
  'a range': [number('Cel', atLeast('least', '0'), atMost('greatest', '110'))],
  'a range and a mean': [
    number('bar', atLeast('least', '0.5'), atMost('greatest', '3.25'), atLeast('meanDown', '1'), atMost('meanUp', '2')),
  ],
  'a range that the data must span': [
    number('kPa', atMost('least', '5'), atLeast('greatest', '7.5'), atLeast('meanDown', '6'), atMost('meanUp', '7')),
  ],
  percentiles: [number('', atLeast('low5', '3'), atMost('high1', '9'), atMost('least', '1'), atLeast('greatest', '12'))],
  medians: [number('m/s', atLeast('lowerMedian', '3'), atMost('upperMedian', '3.5'), atMost('least', '-20'))],
  'a peak far above the mean': [number('/min', atLeast('greatest', '72.5'), atMost('meanDown', '51.2'), atMost('low1', '39.7'))],
  'bounds without a finite decimal form in SI units': [
    number(
      '[degF]',
      ...['least', 'lowerMedian', 'greatest'].flatMap((fact, index) => [
        atLeast(fact, `${50 + 7 * index}`),
        atMost(fact, `${50 + 7 * index}`),
      ]),
    ),
  ],
  'a number of rows': [number('', atLeast('values', '5000'), atMost('values', '6000'), atMost('empty', '0'))],
  'a day before a fixed time': [
    time(atMost('latest', '2025-01-01T00:00:00Z'), atLeast('latest', '2025-01-01T00:00:00Z'), atLeast('span', '86400')),
  ],
  counts: [number('', atLeast('values', '1000'), atMost('emptyPerMillion', '20000'), atLeast('empty', '3'))],
  'thirty days without a gap': [time(atLeast('span', '2592000'), atMost('longestGap', '600')), number('', atLeast('values', '100'))],
  'a year': [time(atLeast('earliest', '2025-01-01T00:00:00Z'), atMost('latest', '2025-12-31T23:59:59Z'), atLeast('hours', '20'))],
  'a state': [text(atLeast('mostFrequent', 'running'), atMost('mostFrequent', 'running'), atLeast('share', '900000'))],
  'a unit too large for the circuit': [number('Tm9/pm9', atLeast('values', '1'))],
  'eight columns': Array.from({ length: 8 }, (_, index) => number('K', atLeast('least', String(index)), atMost('greatest', '300'))),
};
const impossible: Readonly<Record<string, readonly object[]>> = {
  'at least 5 and at most 3': [number('', atLeast('least', '5'), atMost('greatest', '3'))],
  'a mean outside of the range': [number('', atMost('greatest', '3'), atLeast('meanDown', '4'))],
  'a low percentile above a high percentile': [number('', atLeast('low1', '5'), atMost('high1', '4'))],
  'a latest time before the earliest': [time(atLeast('earliest', '2026-01-01T00:00:00Z'), atMost('latest', '2025-01-01T00:00:00Z'))],
  'a span longer than the allowed period': [
    time(atLeast('earliest', '2026-01-01T00:00:00Z'), atMost('latest', '2026-01-02T00:00:00Z'), atLeast('span', '172800')),
  ],
};

describe('a generated example table', () => {
  let hash: FieldHash;
  beforeAll(async () => {
    hash = await loadPoseidon();
    await buildCircuits(['requirement']);
  }, 600_000);

  const exampleOf = (slots: readonly object[]) => {
    const read = parseRequirement({ version: 2, slots, keywords: [] });
    if ('problem' in read) throw new Error(read.problem);
    return { encoded: encodeSlots(read.requirement), example: exampleFor(read.requirement, systemRandom, hash) };
  };

  test.each(Object.entries(possible))('satisfies the circuit for %s', async (_, slots) => {
    const { encoded, example } = exampleOf(slots);
    if (example === null) throw new Error('no example was found');
    const { inputs } = requirementStatement(example, encoded, [...slots.keys()], 7n, hash);
    await expect(calculateWitness('requirement', inputs)).resolves.toBeInstanceOf(Uint8Array);
  });

  test.each(Object.entries(impossible))('does not exist for %s', (_, slots) => {
    expect(exampleOf(slots).example).toBeNull();
  });
});
