/**
 * Deploys a network's contracts in this order: `Authorities` (the companies' key services), `EntityRegistry` (the members), `DataRecords`
 * (the datasets), the verifier of proofs, and the market, which holds the trades. `EntityRegistry` and `DataRecords` together are called
 * the *registers*. Before the market is deployed, the verifier gets its verifying keys and is sealed against further changes.
 */
import { ContractFactory, Wallet } from 'ethers';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { circuitId } from '../../../proofs/identifiers.ts';
import { contractVerifyingKey } from '../../../proofs/proof.ts';
import { parseVerifyingKey, type VerifyingKey } from '../../../proofs/verifying-key.ts';
import { type ContractName, noContract, type Registers } from '../../rules/chain/chain.ts';
import { AccountKey } from '../../rules/chain/signatures.ts';
import type { Confirmations, QualityKeys } from '../../rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../../rules/network/quality-keys.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { sendAndWait } from '../transactions/ethers-transaction-sender.ts';
import { loadContractArtifact } from './contract-artifacts.ts';
import { encodeCall } from './contract-calls.ts';

interface Deployment {
  readonly provider: ChainProvider;
  /** The private key of the deploying account. This account may register verifying keys until the verifier is sealed. */
  readonly deployerKey: Uint8Array;
  readonly enrolmentAccount: Hex;
  readonly parametersHash: Hex;
  readonly development: boolean;
  /** The verifying keys by circuit name. */
  readonly verifyingKeys: Readonly<Record<string, VerifyingKey>>;
  /**
   * The accounts with which the storage nodes (proxies) sign their promises to deliver data. `threshold` of them are needed for a delivery.
   */
  readonly proxies: readonly Hex[];
  readonly threshold: number;
  readonly confirmations?: Confirmations;
  readonly onStep?: (step: Sentence) => void;
}

export type Deployer = Pick<Deployment, 'provider' | 'deployerKey' | 'onStep' | 'confirmations'>;

/**
 * Deploys the contract `Authorities`, with `accounts` as the authorities. The new contract stores none of their encrypted key shares yet.
 */
export function deployAuthorities(deployer: Deployer, accounts: readonly Hex[]): Promise<Hex> {
  return deployerOf(deployer)('authorities', accounts);
}

/** Deploys the contracts of a new network and returns their addresses. After a failure, the contracts deployed so far stay unused. */
export async function deployContracts(deployment: Deployment): Promise<Registers & Record<'groth16Verifier' | 'tradeMarket', Hex>> {
  const registers = await deployRegisters(deployment);
  return { ...registers, ...(await deployNextMarket(deployment, registers)) };
}

/**
 * Deploys `EntityRegistry` and `DataRecords`. An existing network replaces both contracts when it moves from a single key service to
 * several authorities. In that case, `earlier` has the addresses of the old contracts.
 */
export async function deployRegisters(
  deployment: Deployer & Pick<Deployment, 'enrolmentAccount' | 'parametersHash' | 'development'>,
  earlier: Registers = { entityRegistry: noContract, dataRecords: noContract },
): Promise<Registers> {
  const { enrolmentAccount, parametersHash, development } = deployment;
  const deploy = deployerOf(deployment);
  const entityRegistry = await deploy('entityRegistry', enrolmentAccount, parametersHash, development, earlier.entityRegistry);
  return { entityRegistry, dataRecords: await deploy('dataRecords', entityRegistry, earlier.dataRecords) };
}

/** Deploys a new verifier and a new market. The market uses the existing contracts `EntityRegistry` and `DataRecords`. */
export async function deployNextMarket(
  deployment: Deployer & Pick<Deployment, 'verifyingKeys' | 'proxies' | 'threshold'>,
  known: Registers,
): Promise<Record<'groth16Verifier' | 'tradeMarket', Hex>> {
  const groth16Verifier = await deployVerifier(deployment);
  return { groth16Verifier, tradeMarket: await deployMarket(deployment, { ...known, groth16Verifier }) };
}

/** Deploys a market that uses existing contracts. */
export function deployMarket(
  deployment: Deployer & Pick<Deployment, 'proxies' | 'threshold'>,
  { entityRegistry, dataRecords, groth16Verifier }: Readonly<Record<'entityRegistry' | 'dataRecords' | 'groth16Verifier', Hex>>,
): Promise<Hex> {
  return deployerOf(deployment)('tradeMarket', entityRegistry, dataRecords, groth16Verifier, deployment.proxies, deployment.threshold);
}

/**
 * Deploys a verifier for a key of the circuit `quality`, and a record of proved tests that uses it.
 * Returns the entry for the network file. After a failure, the contracts deployed so far stay unused.
 */
export async function deployQualityKeys(deployer: Deployer, keys: Pick<QualityKeys, 'circuit' | 'ceremony'>): Promise<QualityKeys> {
  const verifier = await deployVerifier({
    ...deployer,
    verifyingKeys: { [QUALITY_CIRCUIT]: parseVerifyingKey(keys.circuit.verifyingKey) },
  });
  return { ...keys, address: await deployerOf(deployer)('qualityRecords', verifier), verifier };
}

/** Deploys a verifier, registers `verifyingKeys`, and seals the verifier so that no key can be added. */
async function deployVerifier(deployment: Deployer & Pick<Deployment, 'verifyingKeys'>): Promise<Hex> {
  const { provider, deployerKey, verifyingKeys, onStep } = deployment;
  const verifier = await deployerOf(deployment)('groth16Verifier');
  const wallet = new Wallet(new AccountKey(deployerKey), provider);
  const send = (data: Hex) => sendAndWait(provider, wallet, { to: verifier, data }, 0);
  for (const [name, key] of Object.entries(verifyingKeys)) {
    await send(encodeCall('groth16Verifier', 'register', [circuitId(name), contractVerifyingKey(key)]));
    onStep?.(say`verifying key of ${name}`);
  }
  await send(encodeCall('groth16Verifier', 'seal', []));
  return verifier;
}

function deployerOf({
  provider,
  deployerKey,
  onStep,
  confirmations = 0,
}: Deployer): (name: ContractName, ...values: unknown[]) => Promise<Hex> {
  const wallet = new Wallet(new AccountKey(deployerKey), provider);
  return async (name, ...values) => {
    const artifact = loadContractArtifact(name);
    const creation = await new ContractFactory(artifact.abi, artifact.bytecode).getDeployTransaction(...values);
    const { contractAddress } = await sendAndWait(provider, wallet, creation, confirmations);
    const address = (contractAddress as string).toLowerCase() as Hex;
    onStep?.(say`${name} at ${address}`);
    return address;
  };
}
