/**
 * Defines how a block is proposed in the consensus. Validators (members) are divided into groups, and in each PBFT view one group, the
 * *primary*, proposes the blocks. A proposal is the signature of that group's leader on a block's hash, a height and a view.
 */
import { fromHex, type Hex, utf8 } from '../base/bytes.ts';
import type { Committee } from './committee.ts';
import type { Members } from './membership.ts';
import { encodeSigningPrefix, type MemberSignature, type Verify } from './signing.ts';
import { isValidSlot } from './vote.ts';

const proposalTag = utf8('vouchsafe:rbft:propose:1');

/** A block as the consensus sees it. A node that receives the block must check that all fields match `bytes`. */
export interface ProposedBlock {
  readonly hash: Hex;
  readonly height: number;
  readonly parentHash: Hex;
  /** The view in which the block was first proposed. This field does not change if the block is proposed again in a later view. */
  readonly view: number;
  /** The members of the next epoch, or null if the block does not change the membership. A change ends the current epoch. */
  readonly nextMembers: Members | null;
  readonly bytes: Uint8Array;
}

/**
 * A signature on a block, made by the leader of the primary (proposing) group.
 * An honest leader signs at most one block per height and view.
 */
export interface Proposal extends MemberSignature {
  readonly height: number;
  readonly view: number;
  readonly blockHash: Hex;
}

export function proposalBytes(
  committee: Committee,
  { height, view, blockHash }: Pick<Proposal, 'height' | 'view' | 'blockHash'>,
): Uint8Array {
  return encodeSigningPrefix(committee, proposalTag).uint(height, 8).uint(view, 8).fixed(fromHex(blockHash), 32).finish();
}

/** Returns whether a proposal is signed by a member of the group that proposes in the proposal's view. */
export function isProposal(committee: Committee, verify: Verify, proposal: Proposal): boolean {
  const { member, view, signature } = proposal;
  return (
    committee.has(member) &&
    isValidSlot(proposal) &&
    committee.groupOf(member) === committee.primaryOf(view) &&
    verify(committee.publicKey(member), proposalBytes(committee, proposal), signature)
  );
}
