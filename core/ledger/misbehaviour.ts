/**
 * Encodes and checks calls to contracts/MisbehaviourRecords.sol (docs/spec/formats-ledger.md, "Proofs of misbehaviour").
 * A call carries a proof that a validator misbehaved, for example by signing two conflicting votes.
 * The other arguments, such as that validator's key, are derived from the proof.
 * The contract cannot verify Ed25519 signatures, so validators check the proof and the arguments before they execute the call.
 */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { decodeAs, encodeAs, fields, uint } from '../base/binary-format.ts';
import { concatBytes, equalBytes, fromHex, type Hex, toBigEndian, toHex, utf8 } from '../base/bytes.ts';
import { DecodeError, Decoder } from '../base/codec.ts';
import type { Committee } from '../consensus/committee.ts';
import { evidence as evidenceFormat } from '../consensus/encoded-parts.ts';
import { accusedBy, type Evidence, isProof } from '../consensus/evidence.ts';
import type { Verify } from '../consensus/signing.ts';

/** The contract's address, fixed at genesis. */
export const misbehaviourAddress: Hex = '0x0000000000000000000000000000766f75636802';
/** The minimum gas limit of a transaction that records a proof. This much gas is always enough for recording. */
export const recordGasMin = 500_000n;

/**
 * A proof of misbehaviour, and the epoch in which its signatures were made.
 * An epoch is a run of blocks with the same set of validators, the committee.
 */
export interface Misbehaviour {
  readonly epoch: number;
  readonly evidence: Evidence;
}

const version = 1;
const proofBytesMax = 1_024;
const proofFormat = fields<Misbehaviour & { readonly version: number }>({
  version: uint(2, version),
  epoch: uint(8),
  evidence: evidenceFormat,
});
const selector = keccak_256(utf8('record(bytes32,uint8,uint64,uint64,uint64,bytes)')).slice(0, 4);
const wordBytes = 32;
/**
 * The proof's offset in the call data. The selector and seven 32-byte ABI words come first.
 * The words hold five arguments, the proof's offset and the proof's length.
 */
const proofOffset = selector.length + 7 * wordBytes;

/** Returns the call data that records a proof. The proof must be valid. */
export function encodeRecordCall(committee: Committee, misbehaviour: Misbehaviour): Uint8Array {
  const proof = encodeAs(proofFormat, { version, ...misbehaviour });
  const padding = new Uint8Array((wordBytes - (proof.length % wordBytes)) % wordBytes);
  const words = [...recordFields(committee, misbehaviour), word(6n * BigInt(wordBytes)), word(BigInt(proof.length))];
  return concatBytes(selector, ...words, proof, padding);
}

/**
 * Returns the id under which the contract records a proof.
 * Two proofs have the same id if they accuse the same validator of the same kind of misbehaviour, in the same epoch, height and view.
 */
export function recordIdOf(committee: Committee, misbehaviour: Misbehaviour): Hex {
  return toHex(keccak_256(concatBytes(...recordFields(committee, misbehaviour))));
}

/**
 * Returns the storage slot that becomes nonzero when the contract records the proof with this id.
 * The contract keeps its records in a Solidity mapping, which is declared at slot 0.
 */
export function recordSlotOf(id: Hex): Uint8Array {
  return keccak_256(concatBytes(fromHex(id), word(0n)));
}

/** Decodes a call. Returns null if the proof is invalid or does not match the other arguments. */
export function decodeRecordCall(
  data: Uint8Array,
  verify: Verify,
  committeeOf: (epoch: number) => Committee | undefined,
): { readonly committee: Committee; readonly misbehaviour: Misbehaviour } | null {
  const misbehaviour = extractProof(data);
  const committee = misbehaviour === null ? undefined : committeeOf(misbehaviour.epoch);
  if (misbehaviour === null || committee === undefined || !isProof(committee, verify, misbehaviour.evidence)) return null;
  return equalBytes(encodeRecordCall(committee, misbehaviour), data) ? { committee, misbehaviour } : null;
}

function extractProof(data: Uint8Array): Misbehaviour | null {
  if (data.length > proofOffset + proofBytesMax) return null;
  try {
    const decoder = new Decoder(data);
    decoder.fixed(proofOffset - wordBytes);
    const proof = decodeAs(proofFormat, decoder.fixed(decoder.count(wordBytes)));
    return proof.version === version ? { epoch: proof.epoch, evidence: proof.evidence } : null;
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

/** Encodes the accused validator's key, and the proof's kind, epoch, height and view, as ABI words. */
function recordFields(committee: Committee, { epoch, evidence }: Misbehaviour): Uint8Array[] {
  const slot = evidence.kind === 'amnesia' ? evidence.commit : evidence.first;
  const values = [kindOf(evidence), epoch, slot.height, slot.view].map((value) => word(BigInt(value)));
  return [committee.publicKey(accusedBy(evidence)), ...values];
}

/** Returns the number that the contract uses for this kind of misbehaviour. */
function kindOf(evidence: Evidence): number {
  switch (evidence.kind) {
    case 'two-votes':
      return evidence.first.phase === 'prepare' ? 0 : 1;
    case 'two-proposals':
      return 2;
    case 'amnesia':
      return 3;
  }
}

function word(value: bigint): Uint8Array {
  return toBigEndian(value, wordBytes);
}
