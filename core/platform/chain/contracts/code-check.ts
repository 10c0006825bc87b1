/** Checks that a contract was deployed from the bytecode that ships with Vouchsafe. The caller must check the constructor's arguments. */
import { getCreateAddress, type TransactionResponse } from 'ethers';
import type { Hex } from '../../../base/bytes.ts';
import type { ContractName } from '../../rules/chain/chain.ts';
import type { QualityKeys } from '../../rules/network/network-file.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { findLogs, hex } from './contract-events.ts';

/**
 * Returns whether the transaction that deployed the contract used the creation code that ships with Vouchsafe.
 * Comparing the deployed code is not enough. A modified constructor could return the expected code and still forge balances or members.
 */
export async function isKnownCode(provider: ChainProvider, name: ContractName, address: Hex): Promise<boolean> {
  return (await creationOf(provider, name, address))?.data.startsWith(loadContractArtifact(name).bytecode) ?? false;
}

/** Returns whether both contracts of a key for quality tests have the known bytecode. */
export async function hasKnownQualityCode(provider: ChainProvider, { address, verifier }: QualityKeys): Promise<boolean> {
  return (await isKnownCode(provider, 'qualityRecords', address)) && isKnownCode(provider, 'groth16Verifier', verifier);
}

/** Returns the transaction that deployed a contract. Returns null if none is found, or if another contract created the contract. */
export async function creationOf(provider: ChainProvider, name: ContractName, address: Hex): Promise<TransactionResponse | null> {
  const { abi } = loadContractArtifact(name);
  const [log] = await findLogs(provider, { address, topics: abi.encodeFilterTopics('Deployed', []) }, (logs) => logs.length > 0);
  // Read the whole block, because many nodes cannot look up an old transaction by its hash.
  const creation = log && (await provider.getBlock(log.blockNumber, true))?.prefetchedTransactions[log.transactionIndex];
  return creation?.to === null && hex(getCreateAddress(creation)) === address ? creation : null;
}
