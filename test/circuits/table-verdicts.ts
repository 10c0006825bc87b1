/** Checks statements with the circuits' witness calculators. */
import { expect } from 'vitest';
import type { Case } from './table-cases.ts';
import { calculateWitness } from './witness.ts';

/** Asserts that each statement is accepted or refused as expected. A failure lists every statement with an unexpected verdict. */
export async function expectVerdicts(cases: readonly Case[]): Promise<void> {
  const wrong: string[] = [];
  for (const { what, circuit, inputs, holds } of cases) {
    const accepted = await calculateWitness(circuit, inputs).then(
      () => true,
      (error: unknown) => {
        if (/assert/i.test(String(error))) return false;
        throw error;
      },
    );
    if (accepted !== holds) wrong.push(`${circuit} ${accepted ? 'accepts' : 'refuses'}: ${what}`);
  }
  expect(cases.length).toBeGreaterThan(0);
  expect(wrong).toEqual([]);
}
