/**
 * The interface for reading members' accounts (pseudonyms) and dataset records from the smart contracts.
 * Only final blocks are read. `core/platform/chain` implements the interface.
 */
import type { Hex } from '../../../base/bytes.ts';

/** Roles of an enrolled pseudonym, as bits (docs/spec/formats-contracts.md). */
export const entityRoles = { owner: 1, consumer: 2, proxy: 4, validator: 8, arbiter: 16 } as const;
/** The bit mask of all roles. */
export const entityRolesAll = 31;

/** A pseudonym in `EntityRegistry`. */
export interface ChainEntity {
  readonly pseudonym: Hex;
  /** Ed25519 public key, 32 bytes. */
  readonly requestKey: Hex;
  /** X25519 public key, 32 bytes. */
  readonly messageKey: Hex;
  /** A bit mask of {@link entityRoles}. */
  readonly roles: number;
  /** The time at which the enrolment expires, in Unix seconds. */
  readonly expiry: bigint;
  readonly revoked: boolean;
}

/** A dataset in `DataRecords`. */
export interface ChainDataRecord {
  /**
   * The address of the `DataRecords` contract that stores the record. This field is set only if the network has two such contracts.
   * The second contract is deployed when the PKG is split into several authorities.
   */
  readonly holder?: Hex;
  readonly datasetId: Hex;
  readonly owner: Hex;
  readonly datasetRoot: bigint;
  readonly headerHash: Hex;
  readonly ciphertextHash: Hex;
  readonly ciphertextSize: bigint;
}

/**
 * Reads the chain's state at the newest final block. A method returns null if the item does not exist.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export interface ChainReader {
  entity(pseudonym: Hex): Promise<ChainEntity | null>;
  dataRecord(datasetId: Hex): Promise<ChainDataRecord | null>;
  /** Returns the 32-byte hash of the network's public parameters from `EntityRegistry`. */
  parametersHash(): Promise<Hex>;
}
