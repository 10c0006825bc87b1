/** Verifies for a member that a block is final, with the same check as the operator's. */

import { type AppError, isAppError } from '../../../../base/app-error.ts';
import type { BlockProofView } from '../../../../operations/operator-views.ts';
import { blockUnknown, describeFinality, verifyBlock } from '../../../network/block-verification.ts';
import type { ReadingHome } from '../../home/ports.ts';

/** Returns null on an external chain. @throws AppError `BLOCK_UNKNOWN`, `BLOCK_NOT_VERIFIED`, `CHAIN_UNREACHABLE` */
export async function verifyFinalBlock({ index, network }: ReadingHome, height: number): Promise<BlockProofView | null> {
  const { follower } = index.provider;
  if (follower === null) return null;
  const verifier = await follower.verifier();
  const knownHash = await follower.hashAt(height);
  const failures: AppError[] = [];
  const verified = await follower.search(async ({ client }) => {
    const genesis = await client.genesis();
    verifier.genesis(genesis); // throws unless the network file names this document
    try {
      const block = await verifyBlock(genesis, client, height, network.checkpoint);
      // A node from before a restore of the network can have another certified block at this height.
      return block?.hash === knownHash ? block : null;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // An AppError would end the search, although another node may have the block.
      failures.push(error);
      return null;
    }
  });
  if (verified === null) throw failures[0] ?? blockUnknown(height);
  return describeFinality(verified);
}
