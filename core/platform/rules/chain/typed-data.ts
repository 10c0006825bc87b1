/**
 * Defines and signs two EIP-712 messages of an owner: the record that registers a dataset on the chain, and the grant that lets the storage
 * nodes re-encrypt the dataset's key for a buyer (docs/spec/formats-contracts.md).
 */
import { TypedDataEncoder } from 'ethers/hash';
import type { Hex } from '../../../base/bytes.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { contractDomain } from '../membership/enrolment.ts';
import { isDigestSignedBy, signDigest } from './signatures.ts';

type Fields = Record<string, { name: string; type: string }[]>;

/** The message that an owner signs to record a dataset. The contract `DataRecords` verifies the signature. */
export const dataRecordTypes: Fields = {
  DataRecord: [
    { name: 'datasetId', type: 'bytes32' },
    { name: 'owner', type: 'address' },
    { name: 'datasetRoot', type: 'uint256' },
    { name: 'headerHash', type: 'bytes32' },
    { name: 'ciphertextHash', type: 'bytes32' },
    { name: 'ciphertextSize', type: 'uint64' },
    { name: 'recordedAt', type: 'uint64' },
  ],
};

/** Signs an EIP-712 message for the contract at `verifyingContract`. Returns the 65-byte signature. */
export function signTypedData(
  account: ChainAccount,
  domain: { readonly chainId: number | bigint; readonly verifyingContract: Hex },
  types: Fields,
  value: Record<string, unknown>,
): Hex {
  const digest = TypedDataEncoder.hash(contractDomain(BigInt(domain.chainId), domain.verifyingContract), types, value);
  return signDigest(account, digest);
}

/** Returns whether the record's owner has signed it for the contract `DataRecords` at `verifyingContract`. */
export function isRecordSigned(record: { readonly owner: Hex }, signature: Hex, chainId: number, verifyingContract: Hex): boolean {
  const digest = TypedDataEncoder.hash(contractDomain(BigInt(chainId), verifyingContract), dataRecordTypes, record);
  return isDigestSignedBy(record.owner, signature, digest);
}
