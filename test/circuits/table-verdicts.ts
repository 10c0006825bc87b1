/** Checks whether a circuit accepts a statement, by running the circuit's witness calculator. */
import { expect } from 'vitest';
import type { Case } from './table-cases.ts';
import { isAccepted } from './witness.ts';

/** Asserts that each statement is accepted or refused as expected. The failure message lists every statement with an unexpected result. */
export async function expectVerdicts(cases: readonly Case[]): Promise<void> {
  const wrong: string[] = [];
  for (const { what, circuit, inputs, holds } of cases) {
    const accepted = await isAccepted(circuit, inputs);
    if (accepted !== holds) wrong.push(`${circuit} ${accepted ? 'accepts' : 'refuses'}: ${what}`);
  }
  expect(cases.length).toBeGreaterThan(0);
  expect(wrong).toEqual([]);
}
