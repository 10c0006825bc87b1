/** Implements {@link AuthoritiesReader} with ethers. */
import { Contract, isError, ZeroHash } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import type { AuthoritiesReader } from '../../sharing/authorities/reader.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, hex } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';
import { finalStateTag } from './finality.ts';

export function createAuthoritiesReader(provider: ChainProvider, address: Hex, confirmations: number): AuthoritiesReader {
  const contract = new Contract(address, loadContractArtifact('authorities').abi, provider);
  const finalTag = () => finalStateTag(provider, confirmations);
  const stateAt = (blockTag: number | string) => contract.getFunction('state').staticCall({ blockTag });
  /**
   * Reads the time and the contract's state from the same block.
   * An authority's new share expires unless the contract publishes it by a deadline.
   * With the time of a newer block and the state of an older one, a share could look expired although it was published in time.
   */
  const timedState = async () => {
    const tag = await finalTag();
    const block = await provider.getBlock(tag);
    try {
      if (block !== null) return { values: await stateAt(block.number), blockSeconds: block.timestamp };
    } catch (error) {
      if (!isError(error, 'CALL_EXCEPTION')) throw error;
    }
    // The node cannot return that block's state. Either the node lags behind after a failover, or it has just added a newer block.
    // Report the time as 0, so that no share looks expired.
    return { values: await stateAt(tag), blockSeconds: 0 };
  };
  return {
    state: asking(async () => {
      const { values, blockSeconds } = await timedState();
      const [changes, accounts, threshold, shares, file] = values;
      return {
        changes: Number(changes),
        accounts: [...accounts].map(hex),
        threshold: Number(threshold),
        shares: hex(shares),
        networkFile: file === ZeroHash ? null : hex(file),
        blockSeconds,
      };
    }),
    isMade: asking(async (call) => contract.getFunction('isMade').staticCall(call, { blockTag: await finalTag() })),
  };
}
