/**
 * Implements {@link AuthoritiesReader} with ethers. It reads the contract `Authorities`, which lists the key services of the companies that
 * run the network, and records the calls that a majority of them have signed.
 */

import { isError, ZeroHash } from 'ethers';
import type { Hex } from '../../../base/bytes.ts';
import type { AuthoritiesReader } from '../../rules/authorities/reader.ts';
import type { Confirmations } from '../../rules/network/network-file.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { contractReader } from '../contracts/contract-calls.ts';
import { withChainErrors } from '../contracts/contract-events.ts';
import { finalStateTag } from './finality.ts';

export function createAuthoritiesReader(provider: ChainProvider, address: Hex, confirmations: Confirmations): AuthoritiesReader {
  const read = contractReader(provider, 'authorities', address);
  const finalTag = () => finalStateTag(provider, confirmations);
  /**
   * Reads the time and the contract's state from the same block.
   * An authority's new share expires unless the contract publishes it by a deadline.
   * With the time of a newer block and the state of an older one, a share could look expired although it was published in time.
   */
  const timedState = async (skipsTime: boolean) => {
    const tag = await finalTag();
    const block = skipsTime ? null : await provider.getBlock(tag);
    try {
      // A verifying provider reads the state by tag.
      // That state is at least as new as the block above, so no share can wrongly look expired.
      const stateTag = provider.follower === null ? block?.number : tag;
      if (block !== null) return { values: await read('state', [], stateTag), blockSeconds: block.timestamp };
    } catch (error) {
      if (!isError(error, 'CALL_EXCEPTION')) throw error;
    }
    // The time is not wanted, or the node cannot return that block's state.
    // Either the node lags behind after a failover, or it has just added a newer block.
    // Report the time as 0, so that no share looks expired.
    return { values: await read('state', [], tag), blockSeconds: 0 };
  };
  return {
    state: withChainErrors(async (options?: { readonly skipsTime: boolean }) => {
      const { values, blockSeconds } = await timedState(options?.skipsTime ?? false);
      const [changes, accounts, threshold, shares, file] = values;
      return {
        changes: Number(changes),
        accounts: [...accounts],
        threshold: Number(threshold),
        shares,
        networkFile: file === ZeroHash ? null : file,
        blockSeconds,
      };
    }),
    isMade: withChainErrors(async (call) => read('isMade', [call], await finalTag())),
  };
}
