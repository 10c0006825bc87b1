/** Decides which block of a chain is final. `confirmations` comes from the network file. */

import { AppError } from '../../../base/app-error.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';

/** Full nodes keep the state of about 128 blocks. The rest is a margin for the blocks that arrive during a query. */
const STATE_DEPTH_MAX = 100;
/**
 * A block can become final in two ways: by the node's tag `finalized`, or by enough confirmations.
 * We remember for this long which way gives the newer block, to save the request for the other.
 */
const COMPARED_MS = 60_000;
const comparisons = new WeakMap<ChainProvider, { readonly isTagNewer: boolean; readonly untilMs: number }>();

/**
 * Returns the number of the newest final block. A block is final if `confirmations` blocks follow it, or if the chain has finalized it.
 * With `finalized`, only the latter counts. The number can go down, because a node may lag behind.
 */
export async function finalBlock(provider: ChainProvider, confirmations: Confirmations): Promise<number> {
  if (confirmations === 'finalized') return finalizedBlock(provider);
  const finalized = confirmations > 0 && isTagNewer(provider) ? await provider.finalizedNumber() : 0;
  return finalized > 0 ? finalized : (await heights(provider, confirmations)).final;
}

/**
 * Returns the block at which to read a contract's state. This is the final block, unless full nodes have dropped its state.
 * The state can therefore be newer than {@link finalBlock}, but not older.
 */
export async function finalStateTag(provider: ChainProvider, confirmations: Confirmations): Promise<number | 'latest'> {
  if (confirmations === 0) return 'latest';
  const { newest, final } = await heights(provider, confirmations);
  return final === newest ? 'latest' : Math.max(final, newest - STATE_DEPTH_MAX);
}

/**
 * Returns whether the tag `finalized` was at least as new as the confirmed block at the last comparison, or undefined if that comparison
 * has expired.
 */
function isTagNewer(provider: ChainProvider): boolean | undefined {
  const last = comparisons.get(provider);
  return last !== undefined && performance.now() < last.untilMs ? last.isTagNewer : undefined;
}

async function heights(provider: ChainProvider, confirmations: Confirmations): Promise<{ newest: number; final: number }> {
  if (confirmations === 'finalized') {
    const [newest, finalized] = await Promise.all([provider.getBlockNumber(), finalizedBlock(provider)]);
    return { newest, final: Math.min(newest, finalized) };
  }
  const asksTag = confirmations > 0 && isTagNewer(provider) !== false;
  const [newest, finalized] = await Promise.all([provider.getBlockNumber(), asksTag ? provider.finalizedNumber() : 0]);
  if (asksTag) comparisons.set(provider, { isTagNewer: finalized >= newest - confirmations, untilMs: performance.now() + COMPARED_MS });
  return { newest, final: Math.min(newest, Math.max(finalized, newest - confirmations)) };
}

async function finalizedBlock(provider: ChainProvider): Promise<number> {
  const finalized = await provider.finalizedNumber();
  if (finalized > 0) return finalized;
  throw new AppError('CHAIN_UNREACHABLE', {
    what: 'The chain node reports no finalized block, and this network relies only on finalized blocks.',
    consequence: 'Nothing counts as recorded until the node reports one.',
    remedy: 'Try again later. If the error stays, the operator must list a chain node that knows the tag `finalized`.',
  });
}
