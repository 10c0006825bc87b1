/** Compares subjects and states with test/vectors/quality.json, which was computed with poseidon-lite. test/circuits runs the circuit. */
import { expect, test } from 'vitest';
import type { Summary } from '../../../../../core/dataset/table/commitment.ts';
import { loadPoseidon } from '../../../../../core/platform/proving/poseidon.ts';
import { qualityProofs, testSubject } from '../../../../../core/proofs/quality/statements.ts';
import { qualityTestShape } from '../../../../../core/proofs/quality/tests.ts';
import { exampleColumn, inIntegers } from '../../../../circuits/quality-example.ts';
import vectors from '../../../../vectors/quality.json' with { type: 'json' };

const hash = await loadPoseidon();
const summary = Object.fromEntries(Object.entries(vectors.summary).map(([name, value]) => [name, BigInt(value)])) as unknown as Summary;
const column = { summary, segments: vectors.segments.map(BigInt) };
const { cells } = exampleColumn(vectors.rows);

test.each(vectors.tests)('has the known subject and states for $test', ({ test: asked, subject, states }) => {
  const encoded = inIntegers(qualityTestShape.parse(asked));
  expect(String(testSubject(BigInt(vectors.summaryHash), encoded, hash))).toBe(subject);
  expect(qualityProofs(column, cells, encoded, hash).states.map(String)).toEqual(states);
});
