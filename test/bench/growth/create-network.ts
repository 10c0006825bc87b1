/** Creates a network with the trapdoor's verifying keys (network.ts). It replaces a module, so it needs a process of its own. */
import { join } from 'node:path';
import { isAppError } from '../../../core/base/app-error.ts';
import type { Hex } from '../../../core/base/bytes.ts';
import { testGenesis, testWallet } from '../../kit/ledger-network.ts';
import { installTrapdoorKeys } from '../trapdoor.ts';
import { COIN, chainPort, lock, shape } from './settings.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: create-network.ts <folder>');
await installTrapdoorKeys();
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
