/** Checks that a proof of misbehaviour is accepted against a faulty member, but never against an honest member. */
import { describe, expect, test } from 'vitest';
import { accusedBy, type Evidence, isProof } from '../../../../core/consensus/evidence.ts';
import { certificate, committeeOf, hashOf, memberVote, proposal, verify, viewChange } from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const holds = (evidence: Evidence) => isProof(committee, verify, evidence);
const ballot = (phase: 'prepare' | 'commit', height: number, view: number, number: number) => ({
  phase,
  height,
  view,
  blockHash: hashOf(number),
});
const vote = (member: number, ...[phase, height, view, number]: Parameters<typeof ballot>) =>
  memberVote(committee, member, ballot(phase, height, view, number));

describe('two votes for the same phase, height and view', () => {
  const first = vote(4, 'commit', 2, 1, 1);

  test('prove that their signer is faulty if they are for different blocks', () => {
    const evidence: Evidence = { kind: 'two-votes', first, second: vote(4, 'commit', 2, 1, 2) };
    expect(holds(evidence)).toBe(true);
    expect(accusedBy(evidence)).toBe(4);
  });

  test.each([
    ['the same hash', vote(4, 'commit', 2, 1, 1)],
    ['another phase', vote(4, 'prepare', 2, 1, 2)],
    ['another view', vote(4, 'commit', 2, 2, 2)],
    ['another height', vote(4, 'commit', 3, 1, 2)],
    ['another member', vote(5, 'commit', 2, 1, 2)],
    ['a signature by somebody else', { ...vote(5, 'commit', 2, 1, 2), member: 4 }],
    ['a signature over another hash', { ...first, blockHash: hashOf(2) }],
    ['another network', memberVote(committeeOf(4, 3, 0, hashOf(9)), 4, ballot('commit', 2, 1, 2))],
    ['another epoch', memberVote(committeeOf(4, 3, 1), 4, ballot('commit', 2, 1, 2))],
  ])('prove nothing if the second vote has %s', (_, second) => {
    expect(holds({ kind: 'two-votes', first, second })).toBe(false);
  });
});

describe('two proposals for the same height and view', () => {
  const first = proposal(committee, 3, 2, 1, hashOf(1));

  test('prove that their proposer is faulty if they are for different blocks', () => {
    expect(holds({ kind: 'two-proposals', first, second: proposal(committee, 3, 2, 1, hashOf(2)) })).toBe(true);
  });

  test.each([
    ['the same hash', proposal(committee, 3, 2, 1, hashOf(1))],
    ['another view', proposal(committee, 3, 2, 5, hashOf(2))],
    ['another proposer from the same group', proposal(committee, 4, 2, 1, hashOf(2))],
    ['a proposer outside the primary group', proposal(committee, 0, 2, 1, hashOf(2))],
  ])('prove nothing if the second proposal has %s', (_, second) => {
    expect(holds({ kind: 'two-proposals', first, second })).toBe(false);
  });
});

describe('amnesia (a member forgets its COMMIT)', () => {
  const parent = certificate(committee, 'commit', { height: 1, view: 0, blockHash: hashOf(1) });
  const lock = certificate(committee, 'prepare', { height: 2, view: 1, blockHash: hashOf(2) });
  const later = certificate(committee, 'prepare', { height: 2, view: 2, blockHash: hashOf(3) });
  const rival = certificate(committee, 'prepare', { height: 2, view: 1, blockHash: hashOf(3) });
  const older = certificate(committee, 'prepare', { height: 2, view: 0, blockHash: hashOf(2) });
  const own = certificate(committee, 'commit', { height: 2, view: 1, blockHash: hashOf(2) });
  const commit = vote(0, 'commit', 2, 1, 2);
  const amnesia = (viewChangeOf: ReturnType<typeof viewChange>, of = commit): Evidence => ({
    kind: 'amnesia',
    commit: of,
    viewChange: viewChangeOf.viewChange,
  });

  test.each([
    ['no lock', viewChange(committee, 0, 3, parent, null)],
    ['an outdated last final block', viewChange(committee, 0, 3, null, null)],
    ['a lock of a lower view', viewChange(committee, 0, 3, parent, older)],
    ['another lock of the same view', viewChange(committee, 0, 3, parent, rival)],
  ])('is proved by a later VIEW-CHANGE with %s', (_, forgetful) => {
    expect(holds(amnesia(forgetful))).toBe(true);
  });

  test.each([
    ['the lock of that COMMIT', viewChange(committee, 0, 3, parent, lock)],
    ['a lock of a higher view', viewChange(committee, 0, 3, parent, later)],
    ['the block marked as final', viewChange(committee, 0, 3, own, null)],
  ])('is not proved by a VIEW-CHANGE with %s', (_, honest) => {
    expect(holds(amnesia(honest))).toBe(false);
  });

  test('is proved only if one member signed both messages, and the COMMIT is for a lower view than the VIEW-CHANGE', () => {
    const forgetful = viewChange(committee, 0, 3, parent, null);
    expect(holds(amnesia(forgetful, vote(1, 'commit', 2, 1, 2)))).toBe(false);
    expect(holds(amnesia(forgetful, { ...vote(1, 'commit', 2, 1, 2), member: 0 }))).toBe(false);
    expect(holds(amnesia(forgetful, vote(0, 'prepare', 2, 1, 2)))).toBe(false);
    expect(holds(amnesia(forgetful, vote(0, 'commit', 2, 3, 2)))).toBe(false);
    const forged = { ...forgetful, viewChange: { ...forgetful.viewChange, newView: 4 } };
    expect(holds(amnesia(forged))).toBe(false);
  });
});
