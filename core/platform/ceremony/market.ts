/**
 * After a ceremony has created new proving keys, the network needs a new market, the smart contract that checks proofs and holds payments.
 * This module builds that market's entry for the network file, and deploys its contracts. It does the same for a key for quality tests.
 */

import type { z } from 'zod';
import { assert } from '../../base/assert.ts';
import { marketCircuits } from '../../proofs/conditions/statements.ts';
import { parseVerifyingKey } from '../../proofs/verifying-key.ts';
import type { ChainProvider } from '../chain/connection/ethers-provider.ts';
import { deployNextMarket, deployQualityKeys } from '../chain/contracts/contract-deployment.ts';
import type { Ceremony, CeremonyFile, Hosted, Outcome } from '../rules/network/ceremony.ts';
import { type Network, type NetworkContent, type QualityKeys, qualityKeysSchema, type TradeMarket } from '../rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../rules/network/quality-keys.ts';

type Content = Extract<NetworkContent, { version: 2 }>;
export type MarketContracts = Pick<TradeMarket, 'address' | 'verifier'>;

/** A ceremony's key for quality tests, before its contracts are deployed. Null if the ceremony has made none. */
export const qualityOutcomeSchema = qualityKeysSchema.pick({ circuit: true, ceremony: true }).nullable();
export type QualityOutcome = z.infer<typeof qualityOutcomeSchema>;

/**
 * Returns a copy of the newest market's entry with the ceremony's keys.
 * The caller must still fill in the contract addresses from {@link deployKeys}.
 */
export function marketWithKeys(network: Network, { powers, contributors, keys }: Hosted, outcome: Outcome): TradeMarket {
  const newest = network.markets.at(-1) as TradeMarket;
  const ceremony: Ceremony = { powers, contributors, transcripts: {} };
  const circuits: TradeMarket['circuits'] = {};
  for (const [at, name] of marketCircuits.entries()) {
    const present = newest.circuits[name];
    const made = outcome[at];
    const provingKey = keys[at];
    assert(present !== undefined && made !== undefined && provingKey !== undefined, 'a ceremony must have a key for each circuit');
    circuits[name] = { ...present, provingKey, verifyingKey: parseVerifyingKey(made.verifyingKey) };
    ceremony.transcripts[name] = made.transcript;
  }
  return { ...newest, circuits, ceremony };
}

/** Builds the entry for the key for quality tests from its part of a ceremony. Returns null if nobody has contributed to that part. */
export function qualityOutcomeOf({ powers, contributors, keys }: Hosted, [made]: Outcome, witnessCalculator: CeremonyFile): QualityOutcome {
  if (made === undefined) return null;
  return {
    circuit: { witnessCalculator, provingKey: keys[0] as CeremonyFile, verifyingKey: parseVerifyingKey(made.verifyingKey) },
    ceremony: { powers, contributors, transcripts: { [QUALITY_CIRCUIT]: made.transcript } },
  };
}

/** Deploys the contracts for a ceremony's key for quality tests, if there is one. @throws AppError `CHAIN_*` */
export async function deployQualityOutcome(
  provider: ChainProvider,
  deployerKey: Uint8Array,
  { chain }: Network,
  outcome: QualityOutcome,
): Promise<QualityKeys | undefined> {
  return outcome === null ? undefined : deployQualityKeys({ provider, deployerKey, confirmations: chain.confirmations }, outcome);
}

/** Appends a key for quality tests, if there is one, to the content of a network file. */
export function withQualityKeys(content: Content, keys: QualityKeys | undefined): Content {
  return keys === undefined ? content : { ...content, quality: [...(content.quality ?? []), keys] };
}

/** Deploys a market and its verifier. @throws AppError `CHAIN_*` */
export async function deployKeys(
  provider: ChainProvider,
  deployerKey: Uint8Array,
  { chain, contracts }: Network,
  { circuits, proxies, threshold }: TradeMarket,
): Promise<MarketContracts> {
  const verifyingKeys = Object.fromEntries(marketCircuits.map((name) => [name, parseVerifyingKey(circuits[name]?.verifyingKey)]));
  const deployer = { provider, deployerKey, confirmations: chain.confirmations };
  const accounts = proxies.map(({ account }) => account);
  const deployed = await deployNextMarket({ ...deployer, proxies: accounts, threshold, verifyingKeys }, contracts);
  return { address: deployed.tradeMarket, verifier: deployed.groth16Verifier };
}
