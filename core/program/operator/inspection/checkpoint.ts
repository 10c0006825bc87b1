/**
 * Tells a network's operator whether the network needs a new checkpoint, and which steps remain to publish it.
 * A checkpoint is a trusted block from which programs start verifying the chain.
 * It is named in the network file, the signed list of the network's services, and becomes outdated when the validators change.
 */
import { isDeepStrictEqual } from 'node:util';
import { say } from '../../../base/sentence.ts';
import type { CheckpointView } from '../../../network/operations/operator-views.ts';
import type { ChainProvider } from '../../../platform/chain/connection/ethers-provider.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { askValidators, requireValidators } from '../../../platform/chain/validators/epoch-reader.ts';
import type { Checkpoint, Network } from '../../../platform/rules/network/network-file.ts';
import { genesisIn } from './inspection.ts';

/** Returns the state of the checkpoint, and the remaining steps. @throws AppError `CHAIN_*`, `CHAIN_WITHOUT_VALIDATORS` */
export async function surveyCheckpoint(home: string, network: Network, provider: ChainProvider): Promise<CheckpointView> {
  requireValidators(network);
  const { checkpoint } = network;
  const publishing = [
    { text: say`Publish the checkpoint.`, isDone: false },
    { text: say`Give only the new network file to new members. Present members receive it automatically.`, isDone: null },
  ];
  if (checkpoint === undefined) {
    const mayPublish = network.markets.length > 0;
    const steps = mayPublish ? publishing : [{ text: say`Upgrade the network to version 2.`, isDone: false }, ...publishing];
    const summary = say`This network has no checkpoint, so former validators could deceive new members.`;
    return { state: 'missing', checkpoint: null, summary, steps, mayPublish };
  }
  if (await isCurrent(home, network, provider, checkpoint)) {
    const summary = say`The checkpoint at block ${checkpoint.height} covers the current validators.`;
    return { state: 'current', checkpoint, summary, steps: [], mayPublish: false };
  }
  const summary = say`The validators have changed since the checkpoint, so former validators could deceive new members.`;
  return { state: 'outdated', checkpoint, summary, steps: publishing, mayPublish: true };
}

const isCurrent = withChainErrors(
  async (home: string, network: Network, provider: ChainProvider, { height }: Checkpoint): Promise<boolean> => {
    const epoch = await askValidators(provider, network);
    if (epoch.startHeight === height) return true;
    // A new epoch normally means a new list of validators. But epoch 1 also begins when the network's creator passes control to the
    // authorities (the companies' key services). If the validators stayed the same, the checkpoint is still current.
    return epoch.number === 1 && isDeepStrictEqual(epoch.validators, (await genesisIn(home, network)).validators);
  },
);
