import { expect, test } from 'vitest';
import { PROOFS_MAX, parseEvidence } from '../../../../../core/program/evidence/rules/document.ts';

test('refuses a document with millions of values before it parses them', () => {
  expect(() => parseEvidence(`[${'{},'.repeat(1_000_000)}{}]`)).toThrow('too many values');
});

test('has room for the values of the most proofs', () => {
  const point = ['1', '1', '1'];
  const proof = { pi_a: point, pi_b: Array(3).fill(['1', '1']), pi_c: point, protocol: 'groth16', curve: 'bn128' };
  const readings = Array(2 * PROOFS_MAX).fill({ summary: '1', before: '1', next: '1', proof });
  expect(() => parseEvidence(JSON.stringify({ readings }))).toThrow('is malformed');
});
