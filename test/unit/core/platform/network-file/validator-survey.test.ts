/** Tests the survey, which combines the status reports of the validators into the operator's overview. */

import { describe, expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { lagMax } from '../../../../../core/ledger/limits.ts';
import type { ReportedFault, ValidatorStatus } from '../../../../../core/platform/chain/validators/validator-client.ts';
import {
  type AskedValidator,
  localMembers,
  surveyOf,
  withGenesisKeys,
} from '../../../../../core/platform/network-file/validator-survey.ts';

const keyOf = (group: number, member: number): Hex => `0x${`${group}${member}`.repeat(32)}`;
const groups = [0, 1, 2, 3].map((group) => [0, 1, 2].map((member) => keyOf(group, member)));
const nowMs = 1_800_000_000_000;
const gone: ReportedFault = { code: 'SERVICE_UNREACHABLE', what: 'It does not answer.', consequence: '', remedy: '', data: {} };

function peerOf(name: Hex, change: Partial<ValidatorStatus['peers'][number]> = {}): ValidatorStatus['peers'][number] {
  const counters = { sent: 1, received: 1, dropped: 0, refused: 0, queuedBytes: 0, connections: 1 };
  return { name, address: '127.0.0.1:1', state: 'connected', isCaughtUp: true, fault: null, ...counters, ...change };
}

function statusOf(key: Hex, change: Partial<ValidatorStatus> = {}): ValidatorStatus {
  const own = groups.find((group) => group.includes(key)) as Hex[];
  return {
    key,
    epoch: 0,
    groups,
    height: 100,
    view: 1,
    isViewEntered: true,
    isMute: false,
    cannotVote: null,
    awaitedPeers: [],
    colocated: [],
    waitingMs: 0,
    isCaughtUp: true,
    isDateUnset: false,
    term: 3,
    leader: own[1]!,
    supervisor: own[2]!,
    peers: groups.flat().flatMap((name) => (name === key ? [] : [peerOf(name)])),
    strangers: { refused: 0, fault: null },
    nowMs,
    ...change,
  };
}

/** Runs a survey. An entry in `changes` overrides a validator's status. A null entry means that the validator does not answer. */
function survey(changes: Readonly<Record<Hex, Partial<ValidatorStatus> | null>> = {}) {
  const asked = groups.flat().map((key): AskedValidator => {
    const change = changes[key];
    return { key, url: `http://${key}`, answer: change === null ? { fault: gone } : { status: statusOf(key, change) } };
  });
  const found = surveyOf(groups, asked, nowMs);
  return { ...found, of: (group: number, member: number) => found.groups[group]?.[member] };
}

describe('a survey', () => {
  test('shows the leaders, supervisors and fault tolerance of a healthy network', () => {
    const { epoch, view, height, primary, of, resilience, groups: found } = survey();
    expect({ epoch, view, height, primary }).toEqual({ epoch: 0, view: 1, height: 100, primary: 1 });
    expect(found.map((group) => group.map(({ role }) => role))).toEqual(groups.map(() => ['follower', 'leader', 'supervisor']));
    expect(of(2, 0)).toMatchObject({ key: keyOf(2, 0), state: 'running', height: 100, lag: 0, term: 3, fault: null });
    expect(of(2, 0)?.peers.filter(({ isConnected }) => isConnected)).toHaveLength(11);
    expect(of(2, 0)?.connections).toEqual({ connected: 11, others: 11 });
    expect(resilience).toMatchObject({ makesBlocks: true, groupsToSpare: 1, membersToSpare: 3 });
  });

  test("takes roles, blocks and connections from a node's endpoint, but only for that node's validators", () => {
    const connections = { connected: 10, others: 11 };
    const colocated = groups
      .flat()
      .map((key) => ({ key, cannotVote: null, awaitedPeers: [], progress: statusOf(key, { height: 99 }), connections }));
    const asked = [{ key: null, url: 'http://node', answer: { status: statusOf(keyOf(0, 0), { colocated }) } }];
    const found = surveyOf(groups, asked, nowMs, { nodes: [{ name: 'Dogwood', validators: groups[3] as Hex[] }] }).groups;
    expect(found[2]).toMatchObject(
      ['follower', 'leader', 'supervisor'].map((role) => ({ role, height: 99, lag: 1, term: 3, connections })),
    );
    expect(found[3]?.[1]).toMatchObject({ role: null, height: null, connections: null });
  });

  test('names the groups that a recovering validator waits for, if they belong to no node, and ignores unknown keys', () => {
    const awaitedPeers = [keyOf(1, 0), keyOf(1, 1), keyOf(3, 2), keyOf(9, 9)];
    const { of } = survey({ [keyOf(0, 0)]: { isMute: true, cannotVote: 'recovering', awaitedPeers } });
    expect(english(of(0, 0)?.blocker?.what ?? '')).toMatch(/waits for group 2, group 4\.$/);
  });

  test('shows that blocks are still produced when one group is down, and why each member of that group is unreachable', () => {
    const { of, resilience } = survey({ [keyOf(1, 0)]: null, [keyOf(1, 1)]: null, [keyOf(1, 2)]: null });
    expect(of(1, 0)).toMatchObject({ state: 'unreachable', role: null, height: null, url: `http://${keyOf(1, 0)}`, fault: gone });
    expect(resilience).toMatchObject({ makesBlocks: true, groupsToSpare: 0, membersToSpare: 1 });
  });

  test('names no proposing group if it is the turn of a group that is down, or if too few groups can vote', () => {
    const without = (...stopped: number[]) =>
      survey(Object.fromEntries(stopped.flatMap((group) => groups[group]!.map((key) => [key, null]))));
    expect([without(0), without(1), without(2, 3)].map(({ primary }) => primary)).toEqual([1, null, null]);
  });

  test('does not count a member towards the fault tolerance if it lags, is isolated or cannot sign', () => {
    const cut = statusOf(keyOf(2, 0)).peers.map((peer) => ({ ...peer, state: 'waiting' as const }));
    const { of, resilience } = survey({
      [keyOf(0, 0)]: { height: 100 - lagMax - 1 },
      [keyOf(1, 0)]: { height: 100 - lagMax },
      [keyOf(2, 0)]: { peers: cut },
      [keyOf(3, 0)]: { isMute: true },
    });
    expect([of(0, 0), of(1, 0), of(2, 0), of(3, 0)].map((member) => member?.state)).toEqual(['behind', 'running', 'alone', 'mute']);
    expect(of(0, 0)?.lag).toBe(lagMax + 1);
    expect(resilience).toMatchObject({ makesBlocks: true, groupsToSpare: 1, membersToSpare: 1 });
    expect(resilience.groups.map(({ membersToSpare }) => membersToSpare)).toEqual([0, 1, 0, 0]);
  });

  test('does not report a member as isolated if its peers have stopped', () => {
    const stopped = groups.slice(1).flat();
    const changes = Object.fromEntries(stopped.map((key) => [key, null]));
    for (const key of groups[0]!)
      changes[key] = {
        peers: statusOf(key).peers.map((peer) => ({ ...peer, state: stopped.includes(peer.name) ? 'waiting' : 'connected' })),
      } as never;
    const { of, resilience } = survey(changes);
    expect(of(0, 0)?.state).toBe('running');
    expect(resilience).toMatchObject({ makesBlocks: false, groupsThatVote: 1 });
  });

  test('uses the newest term, the newest epoch and the most common view', () => {
    const others = [...groups.slice(0, 3), [keyOf(3, 0), keyOf(3, 1), keyOf(4, 0)]];
    const { of, view, epoch } = survey({
      [keyOf(0, 0)]: { term: 9, leader: keyOf(0, 0), supervisor: keyOf(0, 1), view: 7 },
      [keyOf(1, 1)]: { epoch: 1, groups: others, view: 2 },
    });
    expect([of(0, 0)?.role, of(0, 1)?.role, of(0, 2)?.role]).toEqual(['leader', 'supervisor', 'follower']);
    expect({ view, epoch }).toEqual({ view: 2, epoch: 1 });
    // This member of the new epoch has no known address.
    expect(of(3, 2)).toMatchObject({ key: keyOf(4, 0), state: 'unreachable', url: null, fault: null });
  });

  test('counts a new member with no known address as running if a majority of the members are connected to it', () => {
    const newcomer = keyOf(4, 0);
    const present = [...groups.slice(0, 3), [keyOf(3, 0), keyOf(3, 1), newcomer]];
    const seenBy = (count: number) => {
      const change = (key: Hex, position: number): Partial<ValidatorStatus> => ({
        epoch: 1,
        groups: present,
        peers: [...statusOf(key).peers, peerOf(newcomer, { state: position < count ? 'connected' : 'waiting' })],
      });
      return survey(Object.fromEntries(groups.flat().map((key, position) => [key, change(key, position)]))).of(3, 2);
    };
    expect(seenBy(7)).toMatchObject({ key: newcomer, state: 'running', role: 'follower', url: null, height: null });
    expect(seenBy(6)).toMatchObject({ key: newcomer, state: 'unreachable', role: null });
  });

  test('reports clock skew, and connection problems between running members', () => {
    const wrong = {
      code: 'PEER_OTHER_NETWORK' as const,
      sentences: { what: 'Another genesis.', consequence: 'None.', remedy: 'Compare.' },
      data: {},
    };
    const lost = { ...wrong, code: 'PEER_LOST' as const };
    const peers = statusOf(keyOf(0, 0)).peers.map((peer) =>
      peer.name === keyOf(1, 0) ? { ...peer, fault: lost } : peer.name === keyOf(3, 2) ? { ...peer, fault: wrong } : peer,
    );
    const { of } = survey({
      [keyOf(0, 0)]: { peers, nowMs: nowMs - 60_000 },
      [keyOf(1, 0)]: null,
      [keyOf(2, 0)]: { nowMs: nowMs + 5_000 },
    });
    expect(of(0, 0)).toMatchObject({ clockAheadSeconds: -60, fault: { code: 'PEER_OTHER_NETWORK', what: 'Another genesis.' } });
    expect(of(2, 0)?.clockAheadSeconds).toBeNull();
  });

  test('shows the genesis members if no validator answers', () => {
    const { epoch, height, groups: found, resilience } = survey(Object.fromEntries(groups.flat().map((key) => [key, null])));
    expect({ epoch, height }).toEqual({ epoch: 0, height: 0 });
    expect(found.map((group) => group.map(({ key }) => key))).toEqual(groups);
    expect(resilience.makesBlocks).toBe(false);
  });
});

test('identifies an unreachable validator by its position in the list of nodes, but only if that list has never changed', () => {
  const keyOfSilent = (responding: Hex, url: string) => {
    const first = { key: null, url: 'https://alder.example:1', answer: { status: statusOf(responding) } };
    return withGenesisKeys([first, { key: null, url, answer: { fault: gone } }], [keyOf(0, 0), keyOf(0, 1)])[1]?.key;
  };
  expect(keyOfSilent(keyOf(0, 0), 'https://alder.example:2')).toBe(keyOf(0, 1));
  expect(keyOfSilent(keyOf(0, 1), 'https://alder.example:3')).toBeNull();
  expect(keyOfSilent(keyOf(0, 0), 'https://birch.example:2')).toBeNull();
});

test('uses the answer of a validator on this computer only if it has the expected key and is a member', () => {
  const newcomer = keyOf(4, 0);
  const grown = [...groups.slice(0, 3), [...groups[3]!, newcomer]];
  const local = (key: Hex): AskedValidator => ({
    key: newcomer,
    url: '',
    answer: { status: { ...statusOf(keyOf(3, 0)), key, groups: grown } },
  });
  const listing = (present: Hex[][]) => [{ key: null, url: '', answer: { status: statusOf(keyOf(0, 0), { groups: present }) } }];
  expect(localMembers([local(newcomer)], listing(grown))).toHaveLength(1);
  expect(localMembers([local(newcomer)], [])).toHaveLength(1);
  expect(localMembers([local(newcomer)], listing(groups))).toEqual([]);
  expect(localMembers([local(keyOf(3, 1)), { key: newcomer, url: '', answer: { fault: gone } }], listing(grown))).toEqual([]);
});

test('a connected validator is behind unless most witnesses have seen it catch up', () => {
  const stuck = keyOf(3, 2);
  const asked = [true, false, false].map((isCaughtUp, member) => {
    const status = statusOf(keyOf(0, member), { peers: [peerOf(stuck, { isCaughtUp })] });
    return { key: null, url: `http://${member}`, answer: { status } };
  });
  expect(surveyOf(groups, asked, nowMs).groups[3]?.[2]?.state).toBe('behind');
});
