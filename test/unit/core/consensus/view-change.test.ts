/**
 * Tests rule V1 of docs/spec/consensus.md with forged messages. A VIEW-CHANGE must prove the final block and the lock that it reports.
 * A NEW-VIEW must not hide the lock of an honest member.
 */
import { describe, expect, test } from 'vitest';
import { isNewView, isProvenViewChange, type NewView, type ProvenViewChange } from '../../../../core/consensus/view-change.ts';
import { isCertificate, isGroupVote } from '../../../../core/consensus/vote.ts';
import {
  certificate,
  committeeOf,
  genesisHash,
  groupVote,
  hashOf,
  memberVote,
  newViewOf,
  quorumOf,
  verify,
  viewChange,
} from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const start = { height: 0, blockHash: genesisHash };
const signers = quorumOf(committee);
const lockA = certificate(committee, 'prepare', { height: 1, view: 0, blockHash: hashOf(1) });
const lockB = certificate(committee, 'prepare', { height: 1, view: 1, blockHash: hashOf(2) });
const final = certificate(committee, 'commit', { height: 1, view: 0, blockHash: hashOf(1) });
const next = certificate(committee, 'prepare', { height: 2, view: 1, blockHash: hashOf(3) });

const holds = (newView: NewView) => isNewView(committee, verify, start, newView);
const isProven = (proven: ProvenViewChange) => isProvenViewChange(committee, verify, start, proven);
/** Returns a quorum of VIEW-CHANGEs for view 2. The argument `special` comes first, and the function `others` creates the rest. */
const viewChanges = (
  special: ProvenViewChange,
  others: (member: number) => ProvenViewChange = (member) => viewChange(committee, member, 2, null, null),
) => [special, ...signers.slice(1).map(others)];

describe('votes and certificates', () => {
  const ballot = { phase: 'commit', height: 1, view: 0, blockHash: hashOf(1) } as const;
  const vote = groupVote(committee, 1, ballot);
  const [first, second] = vote.signatures;

  test('need signatures from a majority of the voting group, and each member counts only once', () => {
    expect(isGroupVote(committee, verify, vote)).toBe(true);
    const bad = [
      { ...vote, signatures: first === undefined ? [] : [first] },
      { ...vote, signatures: first === undefined ? [] : [first, first] },
      { ...vote, group: 2 },
      { ...vote, group: 4 },
      { ...vote, view: 1 },
      { ...vote, phase: 'prepare' as const },
      {
        ...vote,
        signatures: [{ member: 0, signature: memberVote(committee, 0, ballot).signature }, ...(second === undefined ? [] : [second])],
      },
    ];
    expect(bad.filter((forged) => isGroupVote(committee, verify, forged))).toEqual([]);
  });

  test('need a quorum of distinct groups', () => {
    expect(isCertificate(committee, verify, final)).toBe(true);
    expect(isCertificate(committee, verify, { ...final, groups: final.groups.slice(1) })).toBe(false);
    expect(isCertificate(committee, verify, { ...final, groups: [...final.groups.slice(1), ...final.groups.slice(1, 2)] })).toBe(false);
    expect(isCertificate(committee, verify, { ...final, blockHash: hashOf(2) })).toBe(false);
  });

  test('are valid in only one network and epoch', () => {
    expect(isCertificate(committeeOf(4, 3, 1), verify, final)).toBe(false);
    expect(isCertificate(committeeOf(4, 3, 0, hashOf(9)), verify, final)).toBe(false);
  });
});

describe('a VIEW-CHANGE is valid only if every field is proven', () => {
  test.each([
    ['no final block and no lock', viewChange(committee, 0, 2, null, null), true],
    ['a final block', viewChange(committee, 0, 2, final, null), true],
    ['a lock', viewChange(committee, 0, 2, null, lockB), true],
    ['a final block, and a lock at the next height', viewChange(committee, 0, 2, final, next), true],
    ['a final height without a certificate', viewChange(committee, 0, 2, null, null, { finalHeight: 1, finalHash: hashOf(1) }), false],
    ['a final hash that differs from the certified hash', viewChange(committee, 0, 2, final, null, { finalHash: hashOf(2) }), false],
    ['a wrong genesis hash', viewChange(committee, 0, 2, null, null, { finalHash: hashOf(5) }), false],
    ['a PREPARE certificate as proof of a final block', viewChange(committee, 0, 2, lockA, null), false],
    ['a lock without a certificate', viewChange(committee, 0, 2, null, null, { lock: { view: 1, blockHash: hashOf(2) } }), false],
    [
      'a lock whose view is higher than the view of its certificate',
      viewChange(committee, 0, 3, null, lockB, { lock: { view: 2, blockHash: hashOf(2) } }),
      false,
    ],
    ['a lock from the new view instead of an earlier view', viewChange(committee, 0, 1, null, lockB), false],
    ['a lock at a height that does not directly follow the final block', viewChange(committee, 0, 2, final, lockB), false],
    ['a COMMIT certificate as proof of a lock', viewChange(committee, 0, 2, null, final), false],
    ['a lock certificate without a lock', { ...viewChange(committee, 0, 2, null, null), lockCertificate: lockB }, false],
  ] as const)('%s', (_, proven, expected) => {
    expect(isProven(proven)).toBe(expected);
  });

  test('a VIEW-CHANGE is bound to its member, view, network and epoch', () => {
    const { viewChange: body, ...proofs } = viewChange(committee, 0, 2, null, lockB);
    for (const changed of [{ member: 1 }, { newView: 3 }, { lock: null }, { finalHeight: 1 }])
      expect(isProven({ viewChange: { ...body, ...changed }, ...proofs })).toBe(false);
    expect(isProvenViewChange(committeeOf(4, 3, 1), verify, start, viewChange(committee, 0, 2, null, null))).toBe(false);
  });

  test('a VIEW-CHANGE cannot claim a height below the start of the epoch', () => {
    expect(isProvenViewChange(committee, verify, { height: 1, blockHash: hashOf(1) }, viewChange(committee, 0, 2, null, null))).toBe(false);
  });
});

describe('a NEW-VIEW', () => {
  const free = viewChanges(viewChange(committee, 0, 2, null, null));
  const locked = viewChanges(viewChange(committee, 0, 2, null, lockA));
  const twice = viewChanges(viewChange(committee, 0, 2, null, lockA), (member) =>
    viewChange(committee, member, 2, null, member === 3 ? lockB : null),
  );
  const ahead = viewChanges(viewChange(committee, 0, 2, final, null));

  test('is valid with no lock, one lock, the higher of two locks, or a lock after a final block', () => {
    expect(holds(newViewOf(2, free))).toBe(true);
    expect(holds(newViewOf(2, locked, { lockCertificate: lockA }))).toBe(true);
    expect(holds(newViewOf(2, twice, { lockCertificate: lockB }))).toBe(true);
    expect(holds(newViewOf(2, ahead, { finalCertificate: final }))).toBe(true);
    const both = viewChanges(viewChange(committee, 0, 2, final, next));
    expect(holds(newViewOf(2, both, { finalCertificate: final, lockCertificate: next }))).toBe(true);
  });

  test('cannot omit the lock of an honest member', () => {
    expect(holds(newViewOf(2, locked))).toBe(false);
    expect(holds(newViewOf(2, twice, { lockCertificate: lockA }))).toBe(false);
    expect(holds(newViewOf(2, twice))).toBe(false);
  });

  test('cannot hide a lock behind an unproven lock of the same or a higher view', () => {
    for (const lock of [
      { view: 0, blockHash: hashOf(2) },
      { view: 1, blockHash: hashOf(2) },
    ]) {
      const lie = viewChange(committee, 3, 2, null, null, { lock });
      const mixed = viewChanges(viewChange(committee, 0, 2, null, lockA), (member) =>
        member === 3 ? lie : viewChange(committee, member, 2, null, null),
      );
      expect(holds(newViewOf(2, mixed, { lockCertificate: lockA }))).toBe(false);
      expect(holds(newViewOf(2, mixed))).toBe(false);
    }
  });

  test('cannot hide a final block or claim one without proof', () => {
    expect(holds(newViewOf(2, ahead))).toBe(false);
    const lie = viewChange(committee, 3, 2, null, null, { finalHeight: 2, finalHash: hashOf(3) });
    expect(holds(newViewOf(2, viewChanges(lie)))).toBe(false);
    expect(holds(newViewOf(2, viewChanges(lie), { finalCertificate: final }))).toBe(false);
  });

  test('cannot use a lock at a height that is already final', () => {
    const mixed = viewChanges(viewChange(committee, 0, 2, final, null), (member) => viewChange(committee, member, 2, null, lockB));
    expect(holds(newViewOf(2, mixed, { finalCertificate: final, lockCertificate: lockB }))).toBe(false);
    expect(holds(newViewOf(2, mixed, { finalCertificate: final }))).toBe(true);
  });

  test('needs VIEW-CHANGEs for its own view from a quorum of groups, with a majority of distinct members in each group', () => {
    expect(holds(newViewOf(2, free.slice(1)))).toBe(false);
    expect(holds(newViewOf(2, [...free.slice(1), ...free.slice(1, 2)]))).toBe(false);
    expect(holds(newViewOf(3, free))).toBe(false);
    const mixedViews = [...free.slice(1), viewChange(committee, 0, 3, null, null)];
    expect(holds(newViewOf(2, mixedViews))).toBe(false);
    // Six members from three groups can form a quorum. But the six members below come from only two groups.
    const members = [0, 1, 2, 3, 4, 5].map((member) => viewChange(committee, member, 2, null, null));
    expect(holds(newViewOf(2, members))).toBe(false);
  });
});
