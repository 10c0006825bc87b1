/** Makes the proofs of a benchmark's network cheap, with the keys of test/contracts/trapdoor-proofs.ts. The contracts still verify them. */
import type { Prover } from '../../core/proofs/proof.ts';
import { trapdoorKey, trapdoorProof } from '../contracts/trapdoor-proofs.ts';

/** Write a point as snarkjs does. */
const g1 = (point: readonly bigint[]) => [...point.map(String), '1'];
const g2 = (point: readonly (readonly bigint[])[]) => [...point.map((pair) => pair.map(String).reverse()), ['1', '0']];

const publicSignalCounts: Readonly<Record<string, number>> = { requirement: 14, readings: 3 };

export function trapdoorVerifyingKey(circuit: string) {
  const nPublic = publicSignalCounts[circuit] as number;
  const { alpha, beta, gamma, delta, ic } = trapdoorKey(nPublic);
  const points = { vk_alpha_1: g1(alpha), vk_beta_2: g2(beta), vk_gamma_2: g2(gamma), vk_delta_2: g2(delta), IC: ic.map(g1) };
  return { protocol: 'groth16', curve: 'bn128', nPublic, ...points };
}

export const proveByTrapdoor: Prover['prove'] = async (_, { publicSignals }) => {
  const { a, b, c } = trapdoorProof(publicSignals);
  return { protocol: 'groth16', curve: 'bn128', pi_a: g1(a), pi_b: g2(b), pi_c: g1(c) } as never;
};
