/** Checks that a contract was deployed from code that this program knows. The caller must check the constructor's arguments. */
import { getCreateAddress } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import type { ContractName } from '../../sharing/chain.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { hex, logsUpTo } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** Compares the deploying transaction, because a modified constructor could return the expected code and forge balances or members. */
export async function isKnownCode(provider: ChainProvider, name: ContractName, address: Hex): Promise<boolean> {
  const { abi, bytecode } = loadContractArtifact(name);
  const [log] = await logsUpTo(provider, { address, topics: abi.encodeFilterTopics('Deployed', []) }, await provider.getBlockNumber());
  // Read the whole block, because many nodes drop old transactions from their index by hash.
  const creation = log && (await provider.getBlock(log.blockNumber, true))?.prefetchedTransactions[log.transactionIndex];
  return creation?.to === null && hex(getCreateAddress(creation)) === address && creation.data.startsWith(bytecode);
}

/**
 * Whether one of the transactions deployed `address` with the known constructor.
 * The code alone says nothing about the storage: a forged constructor could preset balances and then return the known code.
 */
export const isKnownCreation = asking(async (provider: JsonRpcProvider, name: ContractName, address: Hex, creations: readonly Hex[]) => {
  for (const hash of creations) {
    // The receipt proves that this transaction ran, and not another one with the same nonce.
    const receipt = await provider.getTransactionReceipt(hash);
    if (receipt?.status !== 1 || receipt.contractAddress?.toLowerCase() !== address) continue;
    return (await receipt.getTransaction()).data.startsWith(loadContractArtifact(name).bytecode);
  }
  return false;
});

/** Returns the hashes of the transactions with which `deployer` created contracts after block `height`. */
export const creationsSince = asking(async (provider: JsonRpcProvider, height: number, deployer: Hex): Promise<Hex[]> => {
  const hashes: Hex[] = [];
  for (let number = await provider.getBlockNumber(); number > height; number--)
    for (const { from, to, hash } of (await provider.getBlock(number, true))?.prefetchedTransactions ?? [])
      if (to === null && from.toLowerCase() === deployer) hashes.push(hash as Hex);
  return hashes;
});
