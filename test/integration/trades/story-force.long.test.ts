/** Runs `vouchsafe demo --force`. story-short.test.ts runs the same data without that option. */
import { expect, onTestFinished, test } from 'vitest';
import { startAnvil, vouchsafeProcess } from '../../kit/commands/command-line.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';

disableQuickProofs();

test('demo --force shows that unsuitable data gets no proof, and the contract refuses a proof for another requirement', async () => {
  const anvil = await startAnvil();
  onTestFinished(() => anvil.stop());
  const { code, output, errors } = await vouchsafeProcess([
    'demo',
    '--chain',
    anvil.url,
    '--between',
    '0',
    '20',
    '--rows',
    '600',
    '--force',
  ]);
  expect(errors).toBe('');
  expect(output).toMatch(/checked: the circuit refuses: .*PROOF_WITNESS_REFUSED/);
  expect(output).toMatch(/checked: the contract refuses a true proof of weaker conditions: ProofInvalid/);
  expect(code).toBe(1);
});
