/**
 * Votes and certificates. A *group vote* consists of the votes of a majority of a group's members (validators).
 * A *certificate* consists of group votes from a quorum of groups.
 * An honest member signs at most one block for each combination of network, epoch, group, height, view and phase.
 * This rule still applies after the member's group has elected a new Raft leader.
 */
import { fromHex, type Hex, utf8 } from '../base/bytes.ts';
import type { Committee, GroupId } from './committee.ts';
import { counterMax } from './limits.ts';
import { encodeSigningPrefix, type MemberSignature, type Verify } from './signing.ts';

const voteTag = utf8('vouchsafe:rbft:vote:1');

export type Phase = 'prepare' | 'commit';

/** The subject of a vote. */
export interface Ballot {
  readonly phase: Phase;
  readonly height: number;
  readonly view: number;
  readonly blockHash: Hex;
}

export interface MemberVote extends Ballot, MemberSignature {}

/** The votes of a majority of one group for the same ballot. */
export interface GroupVote extends Ballot {
  readonly group: GroupId;
  /** Exactly as many signatures as the majority needs, each from a different member. */
  readonly signatures: readonly MemberSignature[];
}

/** The votes of a quorum of groups. A COMMIT certificate makes its block final. */
export interface Certificate extends Ballot {
  readonly groups: readonly { readonly group: GroupId; readonly signatures: readonly MemberSignature[] }[];
}

export function voteBytes(committee: Committee, group: GroupId, { phase, height, view, blockHash }: Ballot): Uint8Array {
  return encodeSigningPrefix(committee, voteTag)
    .uint(group, 2)
    .uint(height, 8)
    .uint(view, 8)
    .uint(phase === 'prepare' ? 0 : 1, 1)
    .fixed(fromHex(blockHash), 32)
    .finish();
}

/** Returns whether the height and view are within `counterMax`. */
export function isValidSlot({ height, view }: { readonly height: number; readonly view: number }): boolean {
  return height <= counterMax && view <= counterMax;
}

export function isMemberVote(committee: Committee, verify: Verify, vote: MemberVote): boolean {
  if (!committee.has(vote.member) || !isValidSlot(vote)) return false;
  return verify(committee.publicKey(vote.member), voteBytes(committee, committee.groupOf(vote.member), vote), vote.signature);
}

/** Returns whether a group vote has valid signatures from a majority of the group, each from a different member. */
export function isGroupVote(committee: Committee, verify: Verify, vote: GroupVote): boolean {
  const { group, signatures } = vote;
  if (!Number.isInteger(group) || group < 0 || group >= committee.groups || !isValidSlot(vote)) return false;
  if (signatures.length !== committee.majority(group)) return false;
  if (new Set(signatures.map(({ member }) => member)).size !== signatures.length) return false;
  const message = voteBytes(committee, group, vote);
  return signatures.every(
    ({ member, signature }) =>
      committee.has(member) && committee.groupOf(member) === group && verify(committee.publicKey(member), message, signature),
  );
}

/** Returns whether a certificate has valid group votes from a quorum of groups, each from a different group. */
export function isCertificate(committee: Committee, verify: Verify, certificate: Certificate): boolean {
  const { groups, phase, height, view, blockHash } = certificate;
  if (groups.length !== committee.quorum) return false;
  if (new Set(groups.map(({ group }) => group)).size !== groups.length) return false;
  return groups.every(({ group, signatures }) => isGroupVote(committee, verify, { phase, height, view, blockHash, group, signatures }));
}
