/** Plays the schedules in which a lost vote log could fork or stop the chain (docs/spec/consensus.md, "Vote recovery"). */
import { describe, expect, test } from 'vitest';
import { tickMs } from '../../../../core/consensus/limits.ts';
import type { Message } from '../../../../core/consensus/rbft/message.ts';
import type { Certificate } from '../../../../core/consensus/vote.ts';
import { committee, everyone, groups, ScriptedNetwork } from '../../../kit/consensus/scripted-network.ts';

const hasCertificate = (message: Message) =>
  message.kind === 'raft' && message.message.kind === 'append' && message.message.entries.some(({ kind }) => kind === 'certificate');
const isRecovery = ({ kind }: Message) => kind === 'votes-wanted' || kind === 'votes-known';
const without = (...absent: readonly (readonly number[])[]) => everyone.filter((member) => !absent.flat().includes(member));

function electedNetwork(): ScriptedNetwork {
  const network = new ScriptedNetwork();
  network.run(everyone, 200);
  return network;
}

describe.each(['corrupt', 'restore'] as const)('beside the fault "%s" in a second group', (fault) => {
  test('a forgotten COMMIT vote that is completed after the first replies does not fork the chain', () => {
    const network = electedNetwork();
    // Groups 0, 1 and 3 vote PREPARE in view 0. Only members 0, 2, 9 and 11 get the certificate, and their COMMIT votes stay in transit.
    network.step(0, { kind: 'executable', waits: true });
    const isToGroup1FromGroup3 = (from: number, to: number) => committee.groupOf(from) === 3 && committee.groupOf(to) === 1;
    network.deliver(without(groups[2]), (message, from, to) => !hasCertificate(message) && !isToGroup1FromGroup3(from, to));
    network.deliver([0, 2]);
    network.deliver([9, 11]);
    expect(everyone.filter((member) => network.machine(member).status.lock !== null)).toEqual([0, 2, 9, 11]);

    // The leaders 0 and 9 hold the forgotten votes, but the replies of the others are enough for the first round.
    network.restore([2]);
    network[fault]([11]);
    network.run(without([0, 9]), 2 * tickMs, isRecovery);
    expect(network.machine(2).status).toMatchObject({ isMute: false, view: 1 });

    // Group 1 gets the votes that were in transit, and finalizes the block of view 0. The others hear nothing of that.
    network.deliver([...groups[1], 0, 9]);
    network.work(without(groups[1], [0, 9]), 30);
    expect(network.finalViews([3, 6])).toEqual([0, null]);
    expect(network.machine(2).recovery.awaitedPeers).toEqual([...groups[1]]);
    network.work(everyone, 30);
    expect(network.finalViews(everyone)).toEqual([0]);
  });

  test('a restored group waits for the only group that has the final block', () => {
    const network = new ScriptedNetwork();
    network.work(without(groups[2]), 10);
    network.restore(groups[0]);
    network[fault](groups[3]);
    network.work(without(groups[1]), 40);
    expect(network.finalViews([3, 6])).toEqual([0, null]);
    expect(network.machine(0).recovery.awaitedPeers).toEqual([...groups[1]]);
    network.work(everyone, 30);
    expect(network.finalViews(everyone)).toEqual([0]);
  });
});

test('a recovering member names a group that claims a far view, and its operator can go on without that group', () => {
  const network = electedNetwork();
  network.tamper = (message, from) => (message.kind === 'votes-known' && from >= 9 ? { ...message, view: 2 ** 40 } : message);
  network.restore([2]);
  network.run(everyone, 31_000);
  expect(network.machine(2).status).toMatchObject({ isMute: true, view: 0 });
  expect(network.machine(2).recovery.awaitedPeers).toEqual([...groups[3]]);
  network.step(2, { kind: 'stop-waiting' });
  network.run(everyone, 100);
  expect(network.machine(2).status).toMatchObject({ isMute: false, view: 1 });
});

test('a false view is not believed while another group is offline, even if the operator stops waiting', () => {
  const network = electedNetwork();
  network.tamper = (message, from) => (message.kind === 'votes-known' && from >= 9 ? { ...message, view: 2 ** 40 } : message);
  network.restore([2]);
  network.step(2, { kind: 'stop-waiting' });
  network.run(without(groups[1]), 31_000);
  expect(network.machine(2).status).toMatchObject({ isMute: true, view: 0 });
  expect(network.machine(2).recovery.awaitedPeers).toEqual([...groups[1], ...groups[3]]);
});

describe('if one group gets a PREPARE certificate without its block, and the three others are restored', () => {
  const lost = without(groups[2]);

  function prepareWithoutGroup2(): { network: ScriptedNetwork; certificate: Certificate } {
    const network = electedNetwork();
    network.step(0, { kind: 'executable', waits: true });
    network.deliver(lost, (message) => !(message.kind === 'group-vote' && message.vote.phase === 'commit'));
    network.drop();
    return { network, certificate: network.machine(0).status.lock as Certificate };
  }

  test('nobody locks on that block, and the chain goes on', () => {
    const { network, certificate } = prepareWithoutGroup2();
    network.step(6, { kind: 'messages', from: 0, messages: [{ kind: 'certificate', certificate }] });
    network.drop();
    network.restart(groups[2]);
    network.restore(lost);
    network.work(everyone, 60);
    expect(network.finalViews(everyone)).toEqual([expect.any(Number)]);
  });

  test('a lock that an older release has stored is given up only by the operators', () => {
    const { network, certificate } = prepareWithoutGroup2();
    network.restart(groups[2], [{ kind: 'lock', certificate }]);
    network.restore(lost);
    network.work(everyone, 35);
    expect(network.machine(0).recovery.awaitedPeers).toEqual([...groups[2]]);
    for (const member of lost) network.step(member, { kind: 'stop-waiting' });
    // Group 2 stays off for one block, because its VIEW-CHANGEs would bring the lock back.
    network.work(lost, 60);
    network.work(everyone, 10);
    expect(network.finalViews(everyone)).toEqual([expect.any(Number)]);
  });
});

test.each([1, 2, 3, 4])('a chain that stopped in a view change goes on after %i groups are restored', (count) => {
  const network = electedNetwork();
  const lost = groups.slice(0, count).flat();
  const survivors = without(lost, groups[1]);
  network.work(survivors, 10);
  network.restore(lost);
  network.work(everyone, 60);
  expect(network.finalViews(everyone)).toEqual([expect.any(Number)]);
});

test('if a group is gone for good, the chain waits until the operator of the restored group resumes', () => {
  const network = electedNetwork();
  const running = without(groups[3]);
  network.restore(groups[0]);
  network.work(running, 60);
  expect(network.finalViews(running)).toEqual([null]);
  expect(network.machine(0).recovery.awaitedPeers).toEqual([...groups[3]]);
  for (const member of groups[0]) network.step(member, { kind: 'stop-waiting' });
  network.work(running, 60);
  expect(network.finalViews(running)).toEqual([expect.any(Number)]);
});
