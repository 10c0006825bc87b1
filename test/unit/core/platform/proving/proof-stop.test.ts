/** After the first invalid proof, a home makes no proof until its member agrees. */
import { expect, test, vi } from 'vitest';
import { ProofStop } from '../../../../../core/platform/proving/proof-stop.ts';
import { crashed, keyFaulty } from '../../../../../core/platform/proving/prover.ts';
import type { Groth16Proof, Prover } from '../../../../../core/proofs/proof.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

const proof = {} as Groth16Proof;
const refusal = { code: 'PROOF_KEY_FAULTY', data: { circuit: 'readings' } };

function openHome(documents = new MemoryDocuments()) {
  const inner = vi.fn<Prover['prove']>().mockResolvedValue(proof);
  const stop = new ProofStop(documents);
  const prover = stop.guard({ prove: inner } as unknown as Prover);
  return { documents, inner, stop, prove: (circuit = 'readings') => prover.prove(circuit, { inputs: {}, publicSignals: [] }) };
}

test('an invalid proof stops all proofs, also those that are running and after a restart, until the member agrees', async () => {
  const home = openHome();
  const running = Promise.withResolvers<Groth16Proof>();
  home.inner.mockReturnValueOnce(running.promise).mockRejectedValueOnce(keyFaulty('readings', 'invalid'));
  const earlier = home.prove();
  await expect(home.prove()).rejects.toMatchObject(refusal);
  running.resolve(proof);
  await expect(earlier).rejects.toMatchObject(refusal);

  const restarted = openHome(home.documents);
  await expect(restarted.prove('requirement')).rejects.toMatchObject(refusal);
  expect(restarted.inner).not.toHaveBeenCalled();
  await restarted.stop.resume();
  expect(await restarted.prove()).toBe(proof);
});

test('a full disk does not lift the stop', async () => {
  const home = openHome();
  vi.spyOn(home.documents, 'save').mockRejectedValue(new Error('disk full'));
  home.inner.mockRejectedValueOnce(keyFaulty('readings', 'invalid'));
  await expect(home.prove()).rejects.toThrow('disk full');
  await expect(home.prove()).rejects.toMatchObject(refusal);
});

test('another failure stops nothing', async () => {
  const home = openHome();
  home.inner.mockRejectedValueOnce(crashed({ template: 'it ended', values: [] }));
  await expect(home.prove()).rejects.toMatchObject({ code: 'PROOF_PROVER_CRASHED' });
  expect(await home.prove()).toBe(proof);
});
