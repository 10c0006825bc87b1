/** Loads the ABI and bytecode of the contracts that contracts/build.ts compiled. */
import { Interface, type InterfaceAbi } from 'ethers';
import { builtArtifacts } from '../../proving/built-artifacts.ts';
import type { ContractName } from '../../rules/chain/chain.ts';

interface ContractArtifact {
  readonly abi: Interface;
  /** The creation bytecode, with the `0x` prefix and without constructor arguments. */
  readonly bytecode: string;
  /** The deployed bytecode, with the `0x` prefix. Immutables are zeroed. */
  readonly deployedBytecode: string;
}

/** Contracts that need no deployment, because a network's own blockchain has them in its genesis state. */
export type GenesisContractName = 'misbehaviourRecords';

export const solidityNames: Readonly<Record<ContractName | GenesisContractName, string>> = {
  authorities: 'Authorities',
  entityRegistry: 'EntityRegistry',
  dataRecords: 'DataRecords',
  groth16Verifier: 'Groth16Verifier',
  sharingMarket: 'ISharingMarket',
  tradeMarket: 'TradeMarket',
  qualityRecords: 'QualityRecords',
  misbehaviourRecords: 'MisbehaviourRecords',
};

const abis = new Map<string, Interface>();

/** Returns a contract's ABI, which is loaded once. */
export function abiOf(name: ContractName | GenesisContractName): Interface {
  return abis.getOrInsertComputed(name, () => loadContractArtifact(name).abi);
}

/** @throws AppError `RESOURCES_MISSING` if the contract has not been built, `RESOURCES_CHANGED` if its file was modified */
export function loadContractArtifact(name: ContractName | GenesisContractName): ContractArtifact {
  const text = new TextDecoder().decode(builtArtifacts.read(`contracts/${solidityNames[name]}.json`));
  const artifact = JSON.parse(text) as Omit<ContractArtifact, 'abi'> & { readonly abi: InterfaceAbi };
  return { ...artifact, abi: new Interface(artifact.abi) };
}
