/**
 * Checks that a chain matches the network file. This detects a wrong chain or wrong contracts before anything is signed.
 * The check compares the chain id, the genesis block, the public parameters and the verifying keys.
 * It also checks that the contracts exist, and that they store each other's correct addresses.
 */

import { Contract, concat, type JsonRpcProvider, keccak256, toBeHex } from 'ethers';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { circuitId } from '../../proofs/identifiers.ts';
import { contractVerifyingKey } from '../../proofs/proof.ts';
import { parseVerifyingKey } from '../../proofs/verifying-key.ts';
import { isEarlierMarket } from '../../sharing/authorities/split.ts';
import { type ContractName, noContract, type Registers } from '../../sharing/chain.ts';
import type { Network } from '../../sharing/network-file.ts';
import { chainFailure } from './chain-failure.ts';
import { loadContractArtifact } from './contract-artifacts.ts';

/** @throws AppError `NETWORK_CHAIN_MISMATCH` for the first difference found, `CHAIN_UNREACHABLE`, `PROOF_KEY_*` */
export async function checkNetworkOnChain(provider: JsonRpcProvider, network: Network): Promise<void> {
  try {
    for await (const difference of differences(provider, network)) throw mismatch(difference);
  } catch (error) {
    throw chainFailure(error);
  }
}

async function* differences(provider: JsonRpcProvider, network: Network): AsyncGenerator<Sentence> {
  const { chain, contracts, pkg, earlier, authorities } = network;
  if (Number(await provider.send('eth_chainId', [])) !== chain.chainId) yield say`it has another chain id`;
  if (chain.genesisHash !== null && (await provider.getBlock(0))?.hash !== chain.genesisHash)
    yield say`it began with another genesis block`;
  const ask = questions(provider);
  const { groth16Verifier, sharingMarket } = contracts;
  yield* registerDifferences(ask, network, { ...contracts, enrolmentAddress: pkg.enrolmentAddress });
  if (earlier !== undefined) yield* registerDifferences(ask, network, earlier);
  // Only a network with authorities is sure to have the contract function `earlier`. Other networks may use contracts of version 1.
  if (authorities !== undefined) {
    if (authorities.contract !== pkg.enrolmentAddress) yield say`its registry trusts another enrolment account`;
    for (const name of ['entityRegistry', 'dataRecords'] as const)
      if ((await ask(name, contracts[name], 'earlier')) !== (earlier?.[name] ?? noContract))
        yield say`the addresses of its earlier contracts differ from those in the network file`;
  }
  if (sharingMarket !== noContract)
    yield* marketDifferences(
      ask,
      earlier ?? contracts,
      { contract: 'sharingMarket', address: sharingMarket, verifier: groth16Verifier },
      network.markets.length > 0 ? {} : network.circuits,
    );
  for (const { address, verifier, circuits, threshold, proxies } of network.markets) {
    const registers = earlier !== undefined && isEarlierMarket(network, address) ? earlier : contracts;
    yield* marketDifferences(ask, registers, { contract: 'tradeMarket', address, verifier }, circuits);
    if ((await ask('tradeMarket', address, 'threshold')) !== String(threshold))
      yield say`its market requires a different number of storage nodes`;
    if ((await ask('tradeMarket', address, 'proxies')) !== proxies.map(({ account }) => account).join(','))
      yield say`its market has a different list of storage nodes`;
  }
}

type Ask = (contract: ContractName, address: Hex, method: string, ...values: unknown[]) => Promise<string>;

function questions(provider: JsonRpcProvider): Ask {
  return async (contract, address, method, ...values) => {
    if ((await provider.getCode(address)) === '0x') throw mismatch(say`there is no contract at ${address}`);
    const opened = new Contract(address, loadContractArtifact(contract).abi, provider);
    return String(await opened.getFunction(method).staticCall(...values)).toLowerCase();
  };
}

async function* registerDifferences(
  ask: Ask,
  { pkg, development }: Network,
  { entityRegistry, dataRecords, enrolmentAddress }: Registers & { readonly enrolmentAddress: Hex },
): AsyncGenerator<Sentence> {
  const registry = (method: string) => ask('entityRegistry', entityRegistry, method);
  if ((await registry('parametersHash')) !== pkg.parametersHash) yield say`its registry has different public parameters`;
  if ((await registry('enrolmentAccount')) !== enrolmentAddress) yield say`its registry trusts another enrolment account`;
  if ((await registry('development')) !== String(development)) yield say`its registry disagrees on whether this is a development network`;
  if ((await ask('dataRecords', dataRecords, 'registry')) !== entityRegistry) yield say`its data records belong to another registry`;
}

async function* marketDifferences(
  ask: Ask,
  contracts: Registers,
  { contract, address, verifier }: { readonly contract: 'sharingMarket' | 'tradeMarket'; readonly address: Hex; readonly verifier: Hex },
  circuits: Network['circuits'],
): AsyncGenerator<Sentence> {
  if ((await ask(contract, address, 'registry')) !== contracts.entityRegistry) yield say`its market belongs to another registry`;
  if ((await ask(contract, address, 'records')) !== contracts.dataRecords) yield say`its market belongs to other data records`;
  if ((await ask(contract, address, 'verifier')) !== verifier) yield say`its market uses a different verifier`;
  if ((await ask('groth16Verifier', verifier, 'isSealed')) !== 'true') yield say`verifying keys can still be added to its verifier`;
  for (const [circuit, { verifyingKey }] of Object.entries(circuits)) {
    const { alpha, beta, gamma, delta, ic } = contractVerifyingKey(parseVerifyingKey(verifyingKey));
    const words = [alpha, beta, gamma, delta, ic].flat(3).map((value) => toBeHex(value, 32));
    if ((await ask('groth16Verifier', verifier, 'verifyingKeyHash', circuitId(circuit))) !== keccak256(concat(words)))
      yield say`it verifies ${circuit} with another key`;
  }
}

function mismatch(difference: Sentence): AppError {
  return new AppError('NETWORK_CHAIN_MISMATCH', {
    what: say`The chain is not the one that the network file describes: ${difference}.`,
    consequence: 'Nothing was signed or sent. Your keys and data are unchanged.',
    remedy: 'Check the address of the node. If it is right, ask the operator for the network file of this chain.',
  });
}
