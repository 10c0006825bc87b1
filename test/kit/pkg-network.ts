/** Builds the part of a PKG's configuration that comes from the network file, for tests that have no such file. */
import { ChainProvider } from '../../core/adapters/chain/ethers-provider.ts';
import { createEthersMarkets } from '../../core/adapters/chain/ethers-trade.ts';
import { EthersTransactionSender } from '../../core/adapters/chain/ethers-transaction-sender.ts';
import { FollowedNetwork } from '../../core/services/network-following.ts';
import { type Network, readNetworkFile, signNetworkFile } from '../../core/sharing/network-file.ts';
import { operatorKey, paperNetwork } from './network-file.ts';

/** Sends nothing, so the PKG can read the chain only through the ports that the test supplies. */
class OfflineProvider extends ChainProvider {
  override async _send(): Promise<never> {
    throw new Error('this test has no node');
  }
}

export function pkgNetwork(home: string, contracts: Partial<Network['contracts']>, change: Partial<Network> = {}) {
  const text = signNetworkFile(paperNetwork, operatorKey);
  const file = readNetworkFile(text);
  const network = { ...file.network, contracts: { ...file.network.contracts, ...contracts }, ...change };
  const followed = new FollowedNetwork(home, { ...file, network, text });
  const provider = new OfflineProvider(network.chain.rpcUrls, network.chain.chainId);
  const sender = new EthersTransactionSender(provider, network.contracts, 0);
  return { home, followed, provider, sender, trade: createEthersMarkets(provider, followed), authorities: null };
}
