/** The compiled contracts: interface and bytecode as contracts/build.ts wrote them. */
import { Interface, type InterfaceAbi } from 'ethers';
import type { ContractName } from '../../sharing/chain.ts';
import { builtArtifacts } from '../proving/built-artifacts.ts';

interface ContractArtifact {
  readonly abi: Interface;
  /** Creation bytecode with prefix, without constructor arguments. */
  readonly bytecode: string;
  /** Code on the chain with prefix, immutables as zeros. */
  readonly deployedBytecode: string;
  /** Offset and length of each immutable. */
  readonly immutables: readonly (readonly [number, number])[];
}

/** Contracts in the genesis state of our own chain, which need no deployment. */
export type GenesisContractName = 'misbehaviourRecords';

const fileNames: Record<ContractName | GenesisContractName, string> = {
  entityRegistry: 'EntityRegistry',
  dataRecords: 'DataRecords',
  groth16Verifier: 'Groth16Verifier',
  sharingMarket: 'ISharingMarket',
  tradeMarket: 'TradeMarket',
  misbehaviourRecords: 'MisbehaviourRecords',
};

/** @throws AppError `RESOURCES_MISSING` if set-up has not built the contract, `RESOURCES_CHANGED` */
export function loadContractArtifact(name: ContractName | GenesisContractName): ContractArtifact {
  const text = new TextDecoder().decode(builtArtifacts.read(`contracts/${fileNames[name]}.json`));
  const artifact = JSON.parse(text) as Omit<ContractArtifact, 'abi'> & { readonly abi: InterfaceAbi };
  return { ...artifact, abi: new Interface(artifact.abi) };
}
