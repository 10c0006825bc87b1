/** Checks that a contract was deployed from code that this program knows. The caller must check the constructor's arguments. */
import { getCreateAddress, type TransactionResponse } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import type { ContractName } from '../../sharing/chain.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { hex, logsUpTo } from './contract-events.ts';
import type { ChainProvider } from './ethers-provider.ts';

/** Compares the deploying transaction, because a modified constructor could return the expected code and forge balances or members. */
export async function isKnownCode(provider: ChainProvider, name: ContractName, address: Hex): Promise<boolean> {
  return (await creationOf(provider, name, address))?.data.startsWith(loadContractArtifact(name).bytecode) ?? false;
}

/** Returns the transaction that deployed a contract. Returns null unless an account deployed the contract directly. */
export async function creationOf(provider: ChainProvider, name: ContractName, address: Hex): Promise<TransactionResponse | null> {
  const { abi } = loadContractArtifact(name);
  const [log] = await logsUpTo(provider, { address, topics: abi.encodeFilterTopics('Deployed', []) }, await provider.getBlockNumber());
  // Read the whole block, because many nodes drop old transactions from their index by hash.
  const creation = log && (await provider.getBlock(log.blockNumber, true))?.prefetchedTransactions[log.transactionIndex];
  return creation?.to === null && hex(getCreateAddress(creation)) === address ? creation : null;
}
