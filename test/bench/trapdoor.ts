/** Makes the proofs of a benchmark's network cheap, with the keys of test/contracts/trapdoor-proofs.ts. The contracts still verify them. */
import { registerHooks } from 'node:module';
import type { Prover } from '../../core/proofs/proof.ts';
import { trapdoorKey, trapdoorProof } from '../contracts/trapdoor-proofs.ts';
import { g1, g2 } from './growth/settings.ts';

const publicSignalCounts: Readonly<Record<string, number>> = { requirement: 14, readings: 3 };

export function trapdoorVerifyingKey(circuit: string) {
  const nPublic = publicSignalCounts[circuit] as number;
  const { alpha, beta, gamma, delta, ic } = trapdoorKey(nPublic);
  const points = { vk_alpha_1: g1(alpha), vk_beta_2: g2(beta), vk_gamma_2: g2(gamma), vk_delta_2: g2(delta), IC: ic.map(g1) };
  return { protocol: 'groth16', curve: 'bn128', nPublic, ...points };
}

/** Gives each network that this process creates the trapdoor's verifying keys. Call it before importing the code that creates networks. */
export async function installTrapdoorKeys(): Promise<void> {
  // The query gives the module another address, so that the hook below can still replace it.
  const real = await import(`${import.meta.resolve('../../core/adapters/proving/circuit-artifacts.ts')}?real`);
  const circuits: Record<string, unknown> = {};
  for (const name of Object.keys(publicSignalCounts))
    circuits[name] = { ...(await real.circuitArtifacts(name)), verifyingKey: trapdoorVerifyingKey(name) };
  const source = `export * from "./circuit-artifacts.ts?real"; export const makeMissingCircuits = () => {}, circuitArtifacts = (name) => (${JSON.stringify(circuits)})[name];`;
  registerHooks({
    load: (url, context, next) =>
      url.endsWith('/circuit-artifacts.ts') ? { format: 'module', source, shortCircuit: true } : next(url, context),
  });
}

export const proveByTrapdoor: Prover['prove'] = async (_, { publicSignals }) => {
  const { a, b, c } = trapdoorProof(publicSignals);
  return { protocol: 'groth16', curve: 'bn128', pi_a: g1(a), pi_b: g2(b), pi_c: g1(c) } as never;
};
