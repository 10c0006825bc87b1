/**
 * An enrolment is a signed statement by the network's key service (PKG) that a pseudonym (a chain account), with its keys and roles,
 * belongs to a known member. To get an enrolment, an applicant proves that they hold the pseudonym's key. This proof is called a proof of
 * possession. The enrolment and the proof are EIP-712 messages for `EntityRegistry` (docs/spec/formats-contracts.md).
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { decimal, hexOfLength } from '../../../base/hex-shapes.ts';
import { entityRolesAll } from '../chain/chain-reader.ts';

/** A bit mask with at least one role. */
export const rolesSchema = z.int().min(1).max(entityRolesAll);

export const applicationStates = ['pending', 'approved', 'refused', 'revoked'] as const;
export const nameStates = ['pending', 'refused', 'confirmed'] as const;

/** The default number of pseudonyms to enrol at once. */
export const ENROLMENT_BATCH = 4;
/** The maximum number of pseudonyms in one enrolment request. */
export const enrolmentBatchMax = 32;

/** A pseudonym that an applicant wants to enrol. */
export const pseudonymSchema = z.strictObject({
  pseudonym: hexOfLength(20),
  requestKey: hexOfLength(32),
  messageKey: hexOfLength(32),
  roles: rolesSchema,
});
export type Pseudonym = z.infer<typeof pseudonymSchema>;

/** The `Enrolment` that `EntityRegistry` accepts (docs/spec/formats-contracts.md). Large integers are decimal strings. */
export const enrolmentSchema = pseudonymSchema.extend({
  /** Unix time in seconds. */
  expiry: z.int().positive(),
  /** A field element in decimal. Reserved, and always `0`. */
  secretCommitment: decimal,
});
export type Enrolment = z.infer<typeof enrolmentSchema>;

/** An enrolment with the 65-byte signature of the PKG's enrolment account. */
export const signedEnrolmentSchema = z.strictObject({ enrolment: enrolmentSchema, signature: hexOfLength(65) });
export type SignedEnrolment = z.infer<typeof signedEnrolmentSchema>;

/** Returns the EIP-712 domain of a contract. `TradeMarket` and catalogue entries use domain version 2, and `Authorities` uses 3. */
export function contractDomain(
  chainId: bigint,
  contract: Hex,
  version: '1' | '2' | '3' = '1',
): { name: string; version: string; chainId: bigint; verifyingContract: Hex } {
  return { name: 'Vouchsafe', version, chainId, verifyingContract: contract };
}

type TypedFields = Record<string, { name: string; type: string }[]>;

/** EIP-712 type of an enrolment. */
export const enrolmentTypes: TypedFields = {
  Enrolment: [
    { name: 'pseudonym', type: 'address' },
    { name: 'requestKey', type: 'bytes32' },
    { name: 'messageKey', type: 'bytes32' },
    { name: 'roles', type: 'uint32' },
    { name: 'expiry', type: 'uint64' },
    { name: 'secretCommitment', type: 'uint256' },
  ],
};

/** EIP-712 type of a revocation, signed by the PKG's enrolment account. Anyone may submit it to `EntityRegistry`. */
export const revocationTypes: TypedFields = { Revocation: [{ name: 'pseudonym', type: 'address' }] };

/**
 * EIP-712 type of a proof of possession, signed by the pseudonym's chain key.
 * The signed message includes the applicant's Ed25519 key, so no other applicant can claim the pseudonym.
 */
export const possessionTypes: TypedFields = {
  Possession: [
    { name: 'pseudonym', type: 'address' },
    { name: 'requestKey', type: 'bytes32' },
    { name: 'messageKey', type: 'bytes32' },
    { name: 'roles', type: 'uint32' },
    { name: 'applicant', type: 'bytes32' },
  ],
};

/** An authority's decision on a member's request for a further role. */
export const roleRequestStates = ['pending', 'approved', 'refused'] as const;
