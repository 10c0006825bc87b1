/**
 * The network file can list keys for proofs of quality tests, each with the contract that records the proved tests (docs/spec/quality.md).
 * Invariant: the list only grows, because requests name a record by its address, and evidence files take their keys from the list.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Network, QualityKeys } from './network-file.ts';

/** The name of the circuit that proves quality tests. */
export const QUALITY_CIRCUIT = 'quality';

/**
 * Returns the keys with which a new request can demand proofs of its tests. Without them, tests are checked on delivery.
 * A development key is not used once the market has had a ceremony, because its maker could forge proofs.
 */
export function qualityKeysForRequests({ quality, markets }: Pick<Network, 'quality' | 'markets'>): QualityKeys | undefined {
  const newest = quality?.at(-1);
  const isWeakerThanMarket = newest?.ceremony === undefined && markets.at(-1)?.ceremony !== undefined;
  return isWeakerThanMarket ? undefined : newest;
}

/** Which key new requests use. With `missing` and `needs-ceremony` they use none, and only a ceremony can add a key in the second case. */
export const qualityKeyStates = ['missing', 'needs-ceremony', 'development', 'ceremony'] as const;
export type QualityKeyState = (typeof qualityKeyStates)[number];

export function qualityKeyState(network: Pick<Network, 'quality' | 'markets'>): QualityKeyState {
  const keys = qualityKeysForRequests(network);
  if (keys !== undefined) return keys.ceremony === undefined ? 'development' : 'ceremony';
  return network.markets.at(-1)?.ceremony === undefined ? 'missing' : 'needs-ceremony';
}

/** Returns the keys of the record at `address`, or undefined if the network has no such record. */
export function qualityKeysAt({ quality }: Pick<Network, 'quality'>, address: Hex): QualityKeys | undefined {
  return quality?.find((keys) => keys.address === address);
}
