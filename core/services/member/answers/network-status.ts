/** Reports which of the network's services answer. */

import type { NetworkStatusView } from '../../../operations/network.ts';
import { noContract } from '../../../sharing/chain.ts';
import { trustOf } from '../../network/trust-view.ts';
import { networkMakesBlocks } from '../../operator/inspection/validators.ts';
import type { Member } from '../member.ts';
import { whileOnline } from '../member.ts';

export async function networkStatus({ participant, warnings }: Member): Promise<NetworkStatusView> {
  const { network, clock } = participant;
  const block = await whileOnline(() => participant.blockClock.newest(), undefined);
  const askedMs = clock.nowMs();
  const chainSeconds = block === undefined ? undefined : await whileOnline(() => participant.blockClock.nowSeconds(), undefined);
  // Assume that the chain's node read its clock halfway between our request and the node's answer.
  const localSeconds = Math.round((askedMs + clock.nowMs()) / 2000);
  const [answering, makesBlocks] = await Promise.all([
    participant.servicesThatAnswer(),
    block === undefined ? null : networkMakesBlocks(network),
  ]);
  return {
    name: network.name,
    development: network.development,
    chainId: network.chain.chainId,
    online: block !== undefined,
    blockNumber: block?.number ?? null,
    blockSeconds: block?.seconds ?? null,
    clockAheadSeconds: chainSeconds === undefined ? null : localSeconds - chainSeconds,
    makesBlocks,
    pkg: answering.pkg ? 'reachable' : 'unreachable',
    proxies: network.proxies.map(({ index, url }, position) => ({ index, url, reachable: answering.proxies[position] === true })),
    threshold: network.threshold,
    trust: trustOf(network),
    warnings: [...warnings.values()],
    contracts: Object.fromEntries(Object.entries(network.contracts).filter(([, address]) => address !== noContract)),
  };
}
