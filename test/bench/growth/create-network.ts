/** Creates a network with the trapdoor's verifying keys (network.ts). It replaces a module, so it needs a process of its own. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HomeStore } from '../../../core/adapters/home/home-store.ts';
import { isAppError } from '../../../core/base/app-error.ts';
import { fromHex, type Hex } from '../../../core/base/bytes.ts';
import { genesisHash } from '../../../core/ledger/genesis.ts';
import { networkFolders } from '../../../core/services/network/folders.ts';
import { signNetworkFile } from '../../../core/sharing/network-file.ts';
import { certifiedGenesis } from '../../kit/certified-proposer.ts';
import { testGenesis, testWallet } from '../../kit/ledger-network.ts';
import { installTrapdoorKeys } from '../trapdoor.ts';
import { COIN, chainPort, lock, shape } from './settings.ts';

const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error('usage: create-network.ts <folder>');
await installTrapdoorKeys();
const { createNetwork } = await import('../../../core/services/operator/founding/creation.ts');
const { ChainProvider } = await import('../../../core/adapters/chain/ethers-provider.ts');
const { distributeNetworkFile } = await import('../../../core/services/operator/changes/publishing.ts');
const { openOperatorKeys } = await import('../../../core/services/company/operator-keys.ts');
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

// A chain of the network's own would start twelve validators, so the file learns of the genesis afterwards.
const folders = networkFolders(plan.home, shape);
const operator = await HomeStore.openOrCreate(folders.operator, lock);
const { networkKey } = await openOperatorKeys(operator).finally(() => operator.close());
const hash = genesisHash(certifiedGenesis());
// The file lists the one ledger twelve times. The meter tells the other eleven by their query.
const witnesses = Array.from({ length: 11 }, (_, number) => `${externalChain.rpcUrl}/?witness=${number}`);
const chain = { chainId, genesisHash: hash, rpcUrls: [externalChain.rpcUrl, ...witnesses], confirmations: 0 };
const content = { ...JSON.parse(readFileSync(folders.networkFile, 'utf8')).network, chain, checkpoint: { height: 0, hash } };
await distributeNetworkFile(plan.home, signNetworkFile(content, fromHex(networkKey)));
