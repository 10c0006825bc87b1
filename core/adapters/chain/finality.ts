/** Decides which block of a chain is final. `confirmations` comes from the network file. */
import type { ChainProvider } from './ethers-provider.ts';

/** Full nodes keep the state of about 128 blocks. The rest is a margin for the blocks that arrive during a query. */
const STATE_DEPTH_MAX = 100;
/** If the tag `finalized` is missing or older than the confirmed block, we save the call for this long. */
const TAG_PAUSE_MS = 60_000;
const tagUnusedUntilMs = new WeakMap<ChainProvider, number>();

/**
 * Returns the number of the newest final block. A block is final if `confirmations` blocks follow it, or if the chain has finalized it.
 * The number can go down, because a node may lag behind.
 */
export async function finalBlock(provider: ChainProvider, confirmations: number): Promise<number> {
  return (await heights(provider, confirmations)).final;
}

/**
 * Returns the block at which to read a contract's state. This is the final block, unless full nodes have dropped its state.
 * The state can therefore be newer than {@link finalBlock}, but not older.
 */
export async function finalStateTag(provider: ChainProvider, confirmations: number): Promise<number | 'latest'> {
  if (confirmations === 0) return 'latest';
  const { newest, final } = await heights(provider, confirmations);
  return final === newest ? 'latest' : Math.max(final, newest - STATE_DEPTH_MAX);
}

async function heights(provider: ChainProvider, confirmations: number): Promise<{ newest: number; final: number }> {
  const asksTag = confirmations > 0 && performance.now() >= (tagUnusedUntilMs.get(provider) ?? 0);
  const [newest, finalized] = await Promise.all([provider.getBlockNumber(), asksTag ? provider.finalizedNumber() : 0]);
  if (asksTag && finalized < newest - confirmations) tagUnusedUntilMs.set(provider, performance.now() + TAG_PAUSE_MS);
  return { newest, final: Math.min(newest, Math.max(finalized, newest - confirmations)) };
}
