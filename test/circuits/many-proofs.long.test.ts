/** Makes many proofs to expose rare threading bugs, such as a lost wake-up. */
import { expect, test } from 'vitest';
import { makeManyProofs } from './many-proofs.ts';

test.each([
  { circuit: 'small-readings', proofs: 400 },
  { circuit: 'readings', proofs: 40 },
])('the prover finishes or cancels $proofs proofs of $circuit without hanging', async ({ circuit, proofs }) => {
  const { made, cancelled } = await makeManyProofs({ circuit, proofs, seed: '1' });
  expect(cancelled).toBeGreaterThan(0);
  expect(made + cancelled).toBe(proofs);
});
