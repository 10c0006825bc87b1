/** Checks that a deployed contract has code that this program knows. Immutables, which are set at deployment, are ignored. */

import type { JsonRpcProvider } from 'ethers';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { ContractName } from '../../sharing/chain.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking } from './contract-events.ts';

export async function isKnownCode(provider: JsonRpcProvider, name: ContractName, address: Hex): Promise<boolean> {
  const { deployedBytecode, immutables } = loadContractArtifact(name);
  const code = (await provider.getCode(address)).toLowerCase();
  if (code.length !== deployedBytecode.length) return false;
  const bytes = fromHex(code as Hex);
  for (const [start, length] of immutables) bytes.fill(0, start, start + length);
  return toHex(bytes) === deployedBytecode.toLowerCase();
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
