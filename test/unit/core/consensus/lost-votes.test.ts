/** Tests the recovery of a validator whose vote log was truncated. */
import { describe, expect, test } from 'vitest';
import { resendMs, tickMs, viewTimeoutMaxMs } from '../../../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../../../core/consensus/proposal.ts';
import type { Action } from '../../../../core/consensus/rbft/effects.ts';
import { RbftMachine } from '../../../../core/consensus/rbft/machine.ts';
import { isAuthentic, type Message } from '../../../../core/consensus/rbft/message.ts';
import type { DurableRecord } from '../../../../core/consensus/record.ts';
import { neededRecords } from '../../../../core/consensus/record-compaction.ts';
import {
  blockOf,
  certificate,
  committeeOf,
  genesisHash,
  groupVote,
  memberVote,
  newViewOf,
  proposal,
  quorumOf,
  signerOf,
  verify,
  viewChange,
} from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const self = 11;
const epochStart = { height: 0, blockHash: genesisHash };
const trust = { committee, verify, epochStart, isWellFormed: () => true };
type Known = Extract<Message, { kind: 'votes-known' }>;
const slotOf = (block: ProposedBlock, view: number) => ({ height: block.height, view, blockHash: block.hash });
const block = blockOf(1, 1);

/** The member that recovers its votes. It starts from the records that remain in its vote log. */
class Forgetful {
  readonly machine: RbftMachine;
  readonly records: DurableRecord[];
  readonly sent: { readonly to: number; readonly message: Message }[] = [];
  readonly actions: Action['kind'][] = [];
  nonce = -1;

  constructor(left: readonly DurableRecord[] = [], needsRecovery = true) {
    this.records = [...left];
    this.machine = new RbftMachine({ committee, self, epochStart, sign: signerOf(self), random: () => 7, restored: left, needsRecovery });
    this.wait(tickMs);
  }

  wait(milliseconds: number): this {
    for (let passed = 0; passed < milliseconds; passed += tickMs) {
      this.machine.tick();
      this.#pump();
    }
    return this;
  }

  hear(from: number, ...messages: Message[]): this {
    const authentic = messages.filter((message) => isAuthentic(trust, from, self, message));
    if (authentic.length > 0) this.machine.step({ kind: 'messages', from, messages: authentic });
    return this.#pump();
  }

  /** Returns a peer's reply. By default, the reply contains no signatures that the recovering member made. */
  known(of: Partial<Known> = {}): Known {
    return {
      kind: 'votes-known',
      nonce: this.nonce,
      view: 0,
      finalCertificate: null,
      lockCertificate: null,
      votes: [],
      viewChange: null,
      proposals: [],
      ...of,
    };
  }

  answered(by: readonly number[], of: Partial<Known> = {}): this {
    for (const member of by) this.hear(member, this.known(of));
    return this.wait(tickMs);
  }

  polled(by: readonly number[], view: number): this {
    for (const member of by) this.hear(member, { kind: 'poll', finalHeight: 0, view, isEntered: true });
    return this;
  }

  prePrepare(offered: ProposedBlock, view: number): this {
    const primary = committee.primaryOf(view);
    const vote = groupVote(committee, primary, { phase: 'prepare', ...slotOf(offered, view) });
    const signed = proposal(committee, committee.members(primary)[0] ?? 0, offered.height, view, offered.hash);
    return this.hear(0, { kind: 'pre-prepare', prePrepare: { proposal: signed, block: offered, groupVote: vote } });
  }

  enter(view: number): this {
    return this.hear(0, {
      kind: 'new-view',
      newView: newViewOf(
        view,
        quorumOf(committee).map((member) => viewChange(committee, member, view, null, null)),
      ),
    });
  }

  get signed(): string[] {
    return this.records.flatMap((record) => {
      if (record.kind === 'vote') return [`${record.vote.phase} ${record.vote.view}`];
      return record.kind === 'view-change' ? [`VIEW-CHANGE ${record.proven.viewChange.newView}`] : [];
    });
  }

  #pump(): this {
    for (let ready = this.machine.ready(); ready !== null; ready = this.machine.ready()) {
      this.machine.advance();
      this.records.push(...ready.persist);
      for (const { to, messages } of ready.send)
        for (const message of messages) {
          this.sent.push({ to, message });
          if (message.kind === 'votes-wanted') this.nonce = message.nonce;
        }
      for (const action of ready.apply) {
        this.actions.push(action.kind);
        if (action.kind === 'execute')
          this.machine.step({ kind: 'executed', blockHash: action.block.hash, isFresh: action.isFresh, isValid: true });
      }
    }
    return this;
  }
}

/** The members of a quorum: a majority from each of the first three groups. */
const quorum = quorumOf(committee);

describe('a member with a truncated log', () => {
  test('keeps asking all peers for its lost votes, and signs nothing', () => {
    const member = new Forgetful();
    const asked = () => member.sent.filter(({ message }) => message.kind === 'votes-wanted').map(({ to }) => to);
    expect(asked()).toEqual(Array.from({ length: 11 }, (_, to) => to));
    member.wait(resendMs);
    expect(asked()).toHaveLength(22);
    member.machine.step({ kind: 'executable', waits: true });
    member.prePrepare(block, 0).wait(20_000);
    expect(member.signed).toEqual([]);
    expect(member.machine.status.isMute).toBe(true);
  });

  test('waits for replies from a quorum of other groups, and ignores a reply that has the wrong nonce', () => {
    const member = new Forgetful().answered([...quorum.slice(1), 9, 10]).answered([0], { nonce: 8 });
    expect(member.machine.status.isMute).toBe(true);
    expect(member.answered([2]).machine.status.isMute).toBe(false);
  });

  test('resumes in a view that is higher than every view in which it may have voted', () => {
    const member = new Forgetful().answered(quorum, { view: 4 });
    expect(member.machine.status).toMatchObject({ isMute: false, view: 5, isEntered: false });
    expect(member.records.at(-1)).not.toMatchObject({ kind: 'view-change' });
    member.enter(4).prePrepare(blockOf(2, 1, 4), 4);
    expect(member.signed).toEqual([]);
    member.enter(8).prePrepare(blockOf(3, 1, 8), 8);
    expect(member.signed).toEqual(['prepare 8']);
  });

  test('requests its new view only if work is pending, and a quorum has left the views in doubt', () => {
    const member = new Forgetful().answered(quorum, { view: 4 }).polled(quorum, 4);
    member.machine.step({ kind: 'executable', waits: true });
    expect(member.wait(60_000).answered(quorum.slice(1), { view: 5 }).signed).toEqual([]);
    expect(member.machine.recovery.awaitedPeers).toEqual([0, 2]);
    member.machine.step({ kind: 'executable', waits: false });
    expect(member.answered([0], { view: 5 }).wait(60_000).signed).toEqual([]);
    member.machine.step({ kind: 'executable', waits: true });
    expect(member.wait(60_000).signed).toEqual(['VIEW-CHANGE 5']);
  });

  test('keeps its new view after a restart, and requests it only once a quorum has reached the view before', () => {
    const member = new Forgetful().answered(quorum, { view: 4 });
    for (const left of [member.records, neededRecords(member.records, 0)]) {
      const again = new Forgetful(left, false);
      expect(again.machine.status).toMatchObject({ isMute: false, view: 5, isEntered: false });
      again.machine.step({ kind: 'executable', waits: true });
      expect(again.polled(quorum, 3).wait(60_000).signed).toEqual([]);
      expect(again.polled(quorum, 4).wait(60_000).signed).toEqual(['VIEW-CHANGE 5']);
    }
  });

  test('ignores a high view that only one peer claims, once the other peers have replied', () => {
    const member = new Forgetful().answered([0], { view: 2 ** 40 }).answered([1, 3, 4, 6, 7]);
    expect(member.machine.status.isMute).toBe(true);
    expect(member.answered([2]).machine.status).toMatchObject({ isMute: false, view: 1 });
  });

  test('goes on when a group takes back a false view', () => {
    const member = new Forgetful().answered([0, 1], { view: 2 ** 40 }).answered([3, 4, 6, 7]);
    expect(member.answered([0, 1, 2]).machine.status).toMatchObject({ isMute: false, view: 1 });
  });

  test.each([
    [16, { isMute: false, view: 17 }],
    [17, { isMute: true, view: 0 }],
  ])('after a timeout, believes one group only up to 16 views ahead (%i)', (view, status) => {
    const member = new Forgetful().answered([0, 1], { view }).answered([3, 4, 6, 7]);
    expect(member.machine.status.isMute).toBe(true);
    expect(member.wait(viewTimeoutMaxMs).machine.status).toMatchObject(status);
  });

  test('signs again only after fetching and adopting the highest lock reported by a peer', () => {
    const lockCertificate = certificate(committee, 'prepare', slotOf(block, 2));
    const member = new Forgetful().answered([0], { view: 2, lockCertificate }).answered(quorum, { view: 2 });
    expect(member.machine.status).toMatchObject({ isMute: true, lock: null });
    expect(member.sent).toContainEqual({ to: 0, message: { kind: 'body-wanted', height: 1, blockHash: block.hash } });
    member.hear(0, { kind: 'body', block }).wait(tickMs).answered(quorum, { view: 3 }).polled(quorum, 2).wait(60_000);
    expect(member.records.findLast(({ kind }) => kind === 'view-change')).toMatchObject({
      proven: { viewChange: { newView: 3, lock: { view: 2, blockHash: block.hash } } },
    });
  });

  test('signs again only after catching up to the highest final block reported by a peer', () => {
    const final = certificate(committee, 'commit', slotOf(block, 0));
    const member = new Forgetful().answered(quorum, { finalCertificate: final });
    expect(member.machine.recovery.awaitedPeers).toEqual(quorum);
    member.hear(0, { kind: 'blocks', blocks: [{ block, certificate: final }] }).wait(tickMs);
    expect(member.machine.status).toMatchObject({ isMute: false, final: { height: 1 } });
  });

  test('finishes recovery once two more blocks are final', () => {
    const member = new Forgetful().answered(quorum);
    let parent = genesisHash;
    for (let height = 1; height <= 3; height++) {
      expect(member.actions.includes('recovered')).toBe(height > 2);
      const next = blockOf(height, height, 0, parent);
      member.hear(0, { kind: 'blocks', blocks: [{ block: next, certificate: certificate(committee, 'commit', slotOf(next, 0)) }] });
      parent = next.hash;
    }
  });

  test('answers other members during its own recovery', () => {
    const member = new Forgetful().hear(3, { kind: 'votes-wanted', nonce: 5 });
    expect(member.sent.findLast(({ to }) => to === 3)?.message).toMatchObject({ kind: 'votes-known', nonce: 5, view: 0 });
  });
});

describe("when a peer sends back one of the member's own signatures", () => {
  const vote = memberVote(committee, self, { phase: 'prepare', ...slotOf(block, 0) });
  const left = viewChange(committee, self, 3, null, null);

  test.each<[string, Partial<Known>]>([
    ['a vote', { votes: [vote] }],
    ['a proposal', { proposals: [proposal(committee, self, 1, 3, block.hash)] }],
    ['a VIEW-CHANGE', { viewChange: left.viewChange }],
  ])('the member waits until every peer has restarted that holds %s which its log lacks', (_, known) => {
    const member = new Forgetful().answered([2, 4], known).answered(quorum);
    expect(member.machine.recovery.isWaiting).toBe(true);
    expect(member.machine.status).toMatchObject({ isMute: true, view: 0 });
    member
      .enter(8)
      .prePrepare(blockOf(3, 1, 8), 8)
      .wait(60_000);
    expect(member.signed).toEqual([]);
    expect(member.machine.recovery.awaitedPeers).toEqual([2]);
    // The original has gone on to view 9 meanwhile.
    expect(member.answered([2, ...quorum], { view: 9 }).machine.status).toMatchObject({ isMute: false, view: 10 });
  });

  test('the member keeps waiting if a final block has cleared the vote, because its original may still run', () => {
    const final = certificate(committee, 'commit', slotOf(block, 0));
    const member = new Forgetful().answered([4], { votes: [vote] });
    member.hear(0, { kind: 'blocks', blocks: [{ block, certificate: final }] }).answered(quorum, { finalCertificate: final });
    expect(member.machine.status).toMatchObject({ isMute: true, final: { height: 1 } });
    expect(new Forgetful(member.records).answered(quorum, { finalCertificate: final }).machine.status.isMute).toBe(false);
  });

  test('the member may sign again if its log has that signature', () => {
    const log: DurableRecord[] = [
      { kind: 'vote', vote },
      { kind: 'view-change', proven: left },
    ];
    const older = viewChange(committee, self, 2, null, null).viewChange;
    const member = new Forgetful(log).answered([4], { votes: [vote], viewChange: older }).answered(quorum, { viewChange: left.viewChange });
    expect(member.machine.status.isMute).toBe(false);
    expect(member.machine.recovery.isWaiting).toBe(false);
  });

  test('the member ignores the reply if the signature is invalid', () => {
    const forged = { ...vote, signature: signerOf(4)(new Uint8Array(1)) };
    const others = memberVote(committee, 4, { phase: 'prepare', ...slotOf(block, 0) });
    for (const invalidVote of [forged, others]) {
      const member = new Forgetful().answered([4], { votes: [invalidVote] });
      expect(member.machine.recovery.isWaiting).toBe(false);
      expect(member.answered(quorum.filter((from) => from !== 4)).machine.status.isMute).toBe(true);
    }
  });
});
