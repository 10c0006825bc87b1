/**
 * Checks that a chain matches the network file, the signed list of a network's services and contracts. This detects a wrong chain or wrong
 * contracts before anything is signed. The check compares the chain id, the genesis block, the public parameters and the verifying keys. It
 * also checks that the contracts exist, and that they store each other's correct addresses. The *registers* are the contracts that list
 * members and datasets, and `earlier` names registers that the network has replaced.
 */

import { concat, type JsonRpcProvider, keccak256, toBeHex } from 'ethers';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { circuitId } from '../../../proofs/identifiers.ts';
import { contractVerifyingKey } from '../../../proofs/proof.ts';
import { parseVerifyingKey } from '../../../proofs/verifying-key.ts';
import { isEarlierMarket } from '../../rules/authorities/split.ts';
import { type ContractName, noContract, type Registers } from '../../rules/chain/chain.ts';
import type { Network } from '../../rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../../rules/network/quality-keys.ts';
import { chainFailure } from '../connection/chain-failure.ts';
import { type ContractReader, contractReader } from './contract-calls.ts';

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
  const { groth16Verifier, sharingMarket } = contracts;
  yield* registerDifferences(provider, network, { ...contracts, enrolmentAddress: pkg.enrolmentAddress });
  if (earlier !== undefined) yield* registerDifferences(provider, network, earlier);
  // The contract function `earlier` returns the address of the replaced register. Contracts of version 1 lack this function.
  // Call it only if the file lists `authorities`, because such a network is sure to have newer contracts.
  if (authorities !== undefined) {
    if (authorities.contract !== pkg.enrolmentAddress) yield say`its registry trusts another enrolment account`;
    for (const name of ['entityRegistry', 'dataRecords'] as const)
      if ((await (await open(provider, name, contracts[name]))('earlier', [])) !== (earlier?.[name] ?? noContract))
        yield say`the addresses of its earlier contracts differ from those in the network file`;
  }
  if (sharingMarket !== noContract)
    yield* marketDifferences(
      provider,
      earlier ?? contracts,
      { contract: 'sharingMarket', address: sharingMarket, verifier: groth16Verifier },
      network.markets.length > 0 ? {} : network.circuits,
    );
  for (const { address, verifier, circuits, threshold, proxies } of network.markets) {
    const registers = earlier !== undefined && isEarlierMarket(network, address) ? earlier : contracts;
    yield* marketDifferences(provider, registers, { contract: 'tradeMarket', address, verifier }, circuits);
    const market = contractReader(provider, 'tradeMarket', address);
    if ((await market('threshold', [])) !== BigInt(threshold)) yield say`its market requires a different number of storage nodes`;
    if ((await market('proxies', [])).join(',') !== proxies.map(({ account }) => account).join(','))
      yield say`its market has a different list of storage nodes`;
  }
  for (const { address, verifier, circuit } of network.quality ?? []) {
    const records = await open(provider, 'qualityRecords', address);
    if ((await records('verifier', [])) !== verifier) yield say`its record of quality tests uses a different verifier`;
    yield* verifierDifferences(provider, verifier, { [QUALITY_CIRCUIT]: circuit });
  }
}

/** Returns a reader of the contract at `address`. @throws AppError `NETWORK_CHAIN_MISMATCH` if there is no contract */
async function open<Name extends ContractName>(provider: JsonRpcProvider, contract: Name, address: Hex): Promise<ContractReader<Name>> {
  if ((await provider.getCode(address)) === '0x') throw mismatch(say`there is no contract at ${address}`);
  return contractReader(provider, contract, address);
}

async function* registerDifferences(
  provider: JsonRpcProvider,
  { pkg, development }: Network,
  { entityRegistry, dataRecords, enrolmentAddress }: Registers & { readonly enrolmentAddress: Hex },
): AsyncGenerator<Sentence> {
  const registry = await open(provider, 'entityRegistry', entityRegistry);
  if ((await registry('parametersHash', [])) !== pkg.parametersHash) yield say`its registry has different public parameters`;
  if ((await registry('enrolmentAccount', [])) !== enrolmentAddress) yield say`its registry trusts another enrolment account`;
  if ((await registry('development', [])) !== development) yield say`its registry disagrees on whether this is a development network`;
  const records = await open(provider, 'dataRecords', dataRecords);
  if ((await records('registry', [])) !== entityRegistry) yield say`its data records belong to another registry`;
}

async function* marketDifferences(
  provider: JsonRpcProvider,
  contracts: Registers,
  { contract, address, verifier }: { readonly contract: 'sharingMarket' | 'tradeMarket'; readonly address: Hex; readonly verifier: Hex },
  circuits: Network['circuits'],
): AsyncGenerator<Sentence> {
  const market = await open(provider, contract, address);
  if ((await market('registry', [])) !== contracts.entityRegistry) yield say`its market belongs to another registry`;
  if ((await market('records', [])) !== contracts.dataRecords) yield say`its market belongs to other data records`;
  if ((await market('verifier', [])) !== verifier) yield say`its market uses a different verifier`;
  yield* verifierDifferences(provider, verifier, circuits);
}

async function* verifierDifferences(provider: JsonRpcProvider, verifier: Hex, circuits: Network['circuits']): AsyncGenerator<Sentence> {
  const keys = await open(provider, 'groth16Verifier', verifier);
  if (!(await keys('isSealed', []))) yield say`verifying keys can still be added to its verifier`;
  for (const [circuit, { verifyingKey }] of Object.entries(circuits)) {
    const { alpha, beta, gamma, delta, ic } = contractVerifyingKey(parseVerifyingKey(verifyingKey));
    const words = [alpha, beta, gamma, delta, ic].flat(3).map((value) => toBeHex(value, 32));
    if ((await keys('verifyingKeyHash', [circuitId(circuit)])) !== keccak256(concat(words)))
      yield say`it verifies ${circuit} with another key`;
  }
}

function mismatch(difference: Sentence): AppError {
  return new AppError('NETWORK_CHAIN_MISMATCH', {
    what: say`The chain is not the one that the network file describes: ${difference}.`,
    consequence: 'Nothing was signed or sent. Your keys and data are unchanged.',
    remedy:
      'Check the address of the blockchain server (chain node). If the address is right, ask the operator for the network file of this chain.',
  });
}
