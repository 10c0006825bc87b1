/**
 * Reads the current time according to a chain node. This time cannot be verified, so it may be displayed, but no decision may depend on it.
 */
import type { Provider } from 'ethers';

/** EVM code that returns the current block's time: it stores TIMESTAMP at offset 0 and returns those 32 bytes. */
export const RETURN_BLOCK_TIME = '0x4260005260206000f3';

/** The time comes from the pending block, because the newest block of an idle chain may be old. */
export async function nodeSeconds(provider: Provider): Promise<number> {
  return Number(await provider.call({ data: RETURN_BLOCK_TIME, blockTag: 'pending' }));
}
