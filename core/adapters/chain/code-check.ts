/** Checks that a deployed contract has code that this program knows. Immutables, which are set at deployment, are ignored. */
import type { JsonRpcProvider } from 'ethers';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import type { ContractName } from '../../sharing/chain.ts';
import { loadContractArtifact } from './contract-artifacts.ts';

export async function isKnownCode(provider: JsonRpcProvider, name: ContractName, address: Hex): Promise<boolean> {
  const { deployedBytecode, immutables } = loadContractArtifact(name);
  const code = (await provider.getCode(address)).toLowerCase();
  if (code.length !== deployedBytecode.length) return false;
  const bytes = fromHex(code as Hex);
  for (const [start, length] of immutables) bytes.fill(0, start, start + length);
  return toHex(bytes) === deployedBytecode.toLowerCase();
}
