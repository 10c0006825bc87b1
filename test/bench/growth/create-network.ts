/** Creates a network with the trapdoor's verifying keys (network.ts). It replaces a module, so it needs a process of its own. */
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { isAppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { trapdoorKey } from '../../contracts/trapdoor-proofs.ts';
import { testGenesis, testWallet } from '../../kit/ledger-network.ts';
import { COIN, chainPort, g1, g2, lock, shape } from './settings.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: create-network.ts <folder>');
// The query gives the module another address, so that the hook below can still replace it.
const real = await import(`${import.meta.resolve('../../../core/adapters/proving/circuit-artifacts.ts')}?real`);
const circuits: Record<string, unknown> = {};
for (const [name, nPublic] of Object.entries({ requirement: 14, readings: 3 })) {
  const { alpha, beta, gamma, delta, ic } = trapdoorKey(nPublic);
  const points = { vk_alpha_1: g1(alpha), vk_beta_2: g2(beta), vk_gamma_2: g2(gamma), vk_delta_2: g2(delta), IC: ic.map(g1) };
  circuits[name] = { ...(await real.circuitArtifacts(name)), verifyingKey: { protocol: 'groth16', curve: 'bn128', nPublic, ...points } };
}
const source = `export * from "./circuit-artifacts.ts?real"; export const makeMissingCircuits = () => {}, circuitArtifacts = (name) => (${JSON.stringify(circuits)})[name];`;
registerHooks({
  load: (url, context, next) =>
    url.endsWith('/circuit-artifacts.ts') ? { format: 'module', source, shortCircuit: true } : next(url, context),
});
const { createNetwork } = await import('../../../core/services/operator/founding/creation.ts');
const { ChainProvider } = await import('../../../core/adapters/chain/ethers-provider.ts');
const externalChain = { rpcUrl: `http://127.0.0.1:${chainPort}`, confirmations: 0 };
const { chainId } = testGenesis();
const plan = {
  ...shape,
  home: join(folder, 'network'),
  lock,
  name: 'Growth',
  chainId,
  threshold: 1,
  firstPort: chainPort + 1,
  externalChain,
};
// The first attempt stops and names the treasury, which has no coins yet.
await createNetwork(plan).catch(async (error: unknown) => {
  if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
  const provider = new ChainProvider([externalChain.rpcUrl], chainId);
  await (
    await testWallet(0)
      .connect(provider)
      .sendTransaction({ to: error.data.treasury as Hex, value: 9000n * COIN })
  ).wait();
  provider.destroy();
  await createNetwork(plan);
});
