/**
 * The interfaces through which validators (members) sign and verify consensus messages with Ed25519 (RFC 8032).
 * Also defines the prefix that ties a signature to one purpose, network and epoch. An epoch is a run of blocks with the same members.
 */
import { Encoder } from '../base/codec.ts';
import type { Committee, MemberId } from './committee.ts';

export type Sign = (message: Uint8Array) => Uint8Array;
export type Verify = (publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;

export interface MemberSignature {
  readonly member: MemberId;
  readonly signature: Uint8Array;
}

/** Encodes the prefix of all signed bytes: the purpose tag, the network and the epoch. */
export function encodeSigningPrefix(committee: Committee, tag: Uint8Array): Encoder {
  return new Encoder().bytes(tag).fixed(committee.genesisBytes, 32).uint(committee.epoch, 8);
}
