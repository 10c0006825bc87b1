/**
 * The rules for adding, removing and replacing the validators (members) of a network. An epoch is a run of blocks with the same validators,
 * so the block that contains a change is the last block of its epoch. A network needs at least 4 groups of validators to tolerate one
 * unsafe (Byzantine) group. A group needs at least 3 members to tolerate one crashed member.
 */
import { type Hex, toHex } from '../base/bytes.ts';
import { type Sentence, say } from '../base/sentence.ts';
import { groupMembersMax, groupMembersMin, groupsMax, groupsMin, publicKeyBytes } from './limits.ts';

/** The Ed25519 public keys of each group's members. */
export type Members = readonly (readonly Uint8Array[])[];

/**
 * One change of the membership.
 * `replace` is a separate kind of change.
 * If a replacement were a removal followed by an addition, a group of 3 would briefly have too few members.
 */
type MembershipChange =
  | { readonly kind: 'add'; readonly group: number; readonly key: Uint8Array }
  | { readonly kind: 'remove'; readonly key: Uint8Array }
  | { readonly kind: 'replace'; readonly key: Uint8Array; readonly by: Uint8Array };

/** Returns why these members cannot form a network, or null if they can. */
export function membershipFault(members: Members): Sentence | null {
  if (members.length < groupsMin || members.length > groupsMax) return say`a network must have ${groupsMin} to ${groupsMax} groups`;
  if (members.some((group) => group.length < groupMembersMin || group.length > groupMembersMax))
    return say`a group must have ${groupMembersMin} to ${groupMembersMax} validators`;
  const keys = members.flat();
  if (keys.some((key) => key.length !== publicKeyBytes)) return say`a public key must have ${publicKeyBytes} bytes`;
  if (new Set(keys.map(toHex)).size !== keys.length) return say`every key must be unique`;
  return null;
}

/** Applies a change. Returns the new members, or the reason why the change is refused. */
export function changeMembers(members: Members, change: MembershipChange): { readonly members: Members } | { readonly fault: Sentence } {
  const changed = apply(members, change);
  if (changed === null) return { fault: say`the change refers to a group or key that does not exist` };
  const fault = membershipFault(changed);
  return fault === null ? { members: changed } : { fault };
}

function apply(members: Members, change: MembershipChange): Members | null {
  if (change.kind === 'add') {
    if (members[change.group] === undefined) return null;
    return members.map((group, index) => (index === change.group ? [...group, change.key] : group));
  }
  const key: Hex = toHex(change.key);
  if (!members.flat().some((member) => toHex(member) === key)) return null;
  return members.map((group) =>
    group.flatMap((member) => {
      if (toHex(member) !== key) return [member];
      return change.kind === 'replace' ? [change.by] : [];
    }),
  );
}

/** Returns why `next` is not a valid successor of `members`, or null if it is valid. The two lists may differ by at most one change. */
export function transitionFault(members: Members, next: Members): Sentence | null {
  const fault = membershipFault(next);
  if (fault !== null) return fault;
  if (next.length !== members.length) return groupChangeFault(members, next);
  const oldKeys = new Set(members.flat().map(toHex));
  const newKeys = new Set(next.flat().map(toHex));
  const leaving = members.flat().filter((key) => !newKeys.has(toHex(key)));
  const joining = next.flatMap((keys, group) => keys.filter((key) => !oldKeys.has(toHex(key))).map((key) => ({ key, group })));
  if (leaving.length > 1 || joining.length > 1) return say`only one validator may be changed at a time`;
  const change = changeOf(leaving[0], joining[0]);
  const applied = change === null ? { members } : changeMembers(members, change);
  if ('fault' in applied) return applied.fault;
  return isSame(applied.members, next)
    ? null
    : say`remaining validators must keep their group and position, and a new validator must come last`;
}

/**
 * Returns why a change in the number of groups is invalid, or null if it is valid.
 * Exactly one group may be appended or removed, and the others must keep their order.
 */
function groupChangeFault(members: Members, next: Members): Sentence | null {
  const isAdded = isSame(members, next.slice(0, -1));
  const isRemoved = members.some((_, group) => isSame(members.toSpliced(group, 1), next));
  return isAdded || isRemoved ? null : say`only one group may be added at the end or removed, and the others must stay as they are`;
}

function changeOf(leaving: Uint8Array | undefined, joining: { key: Uint8Array; group: number } | undefined): MembershipChange | null {
  if (leaving === undefined) return joining === undefined ? null : { kind: 'add', ...joining };
  return joining === undefined ? { kind: 'remove', key: leaving } : { kind: 'replace', key: leaving, by: joining.key };
}

function isSame(left: Members, right: Members): boolean {
  const serialize = (members: Members): string => members.map((keys) => keys.map(toHex).join()).join(';');
  return serialize(left) === serialize(right);
}
