/**
 * Reads whether a pseudonym is revoked. The registry can also revoke a pseudonym that never enrolled on the chain.
 * This check detects such a revocation, but ethers-chain-reader.ts does not.
 */
import { Contract, type JsonRpcProvider } from 'ethers';
import type { Hex } from '../../base/bytes.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { asking } from './contract-events.ts';

export const isRevokedIn = asking(async (provider: JsonRpcProvider, registry: Hex, pseudonym: Hex): Promise<boolean> => {
  const contract = new Contract(registry, loadContractArtifact('entityRegistry').abi, provider);
  return ((await contract.getFunction('entity')(pseudonym)) as { revoked: boolean }).revoked;
});
