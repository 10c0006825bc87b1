/**
 * Reads whether a pseudonym is revoked. Unlike ethers-chain-reader.ts, this check also covers pseudonyms that never enrolled on the chain.
 */
import { Contract, type JsonRpcProvider } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking } from './contract-events.ts';

export const isRevokedIn = asking(async (provider: JsonRpcProvider, registry: Hex, pseudonym: Hex): Promise<boolean> => {
  const contract = new Contract(registry, loadContractArtifact('entityRegistry').abi, provider);
  return ((await contract.getFunction('entity')(pseudonym)) as { revoked: boolean }).revoked;
});
