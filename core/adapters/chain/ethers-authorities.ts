/** Implements {@link AuthoritiesReader} with ethers. */
import { Contract, type JsonRpcProvider, ZeroHash } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import type { AuthoritiesReader } from '../../sharing/authorities/reader.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking, finalBlock, hex } from './contract-events.ts';

export function createAuthoritiesReader(provider: JsonRpcProvider, address: Hex, confirmations: number): AuthoritiesReader {
  const contract = new Contract(address, loadContractArtifact('authorities').abi, provider);
  const finalTag = async () => (confirmations === 0 ? 'latest' : finalBlock(provider, confirmations));
  return {
    state: asking(async () => {
      const blockTag = await finalTag();
      // Read the time first. A later time could make a call look expired although it has just run.
      const block = await provider.getBlock(blockTag);
      const [changes, accounts, threshold, shares, file] = await contract.getFunction('state').staticCall({ blockTag });
      return {
        changes: Number(changes),
        accounts: [...accounts].map(hex),
        threshold: Number(threshold),
        shares: hex(shares),
        networkFile: file === ZeroHash ? null : hex(file),
        blockSeconds: block?.timestamp ?? 0,
      };
    }),
    isMade: asking(async (call) => contract.getFunction('isMade').staticCall(call, { blockTag: await finalTag() })),
  };
}
