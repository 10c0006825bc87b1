/** Tests the consensus `Runtime` with an in-memory ledger and vote log: epoch changes, restarts, rate limits and log lines. */

import { describe, expect, test } from 'vitest';
import type { Hex } from '../../../../core/base/bytes.ts';
import { firstFitting } from '../../../../core/consensus/fitting.ts';
import {
  messageTransactionBytesMax,
  messageTransactionsMax,
  pollMs,
  tickMs,
  transactionSpreadMs,
} from '../../../../core/consensus/limits.ts';
import type { ProposedBlock } from '../../../../core/consensus/proposal.ts';
import { termVoteBytes } from '../../../../core/consensus/raft/raft.ts';
import { isAuthentic, type Message } from '../../../../core/consensus/rbft/message.ts';
import type { DurableRecord } from '../../../../core/consensus/record.ts';
import { neededRecords } from '../../../../core/consensus/record-compaction.ts';
import { type ConsensusLedger, type Envelope, Runtime } from '../../../../core/consensus/runtime.ts';
import {
  blockOf,
  certificate,
  committeeOf,
  genesisHash,
  groupVote,
  memberVote,
  proposal,
  signerOf,
  verify,
} from '../../../kit/consensus/consensus-scene.ts';

const committee = committeeOf(4, 3);
const self = 11;
const own = committee.nameOf(self);

/** A node whose ledger accepts everything. To simulate a restart, create a new `Node` from this node's `log`. */
class Node {
  readonly runtime: Runtime;
  readonly sent: { readonly to: Hex; readonly envelope: Envelope }[] = [];
  readonly log: DurableRecord[];
  readonly reads: number[] = [];
  /** If null, each read from the ledger ends at once. Otherwise a read stays pending until the test calls the function in this field. */
  endRead: (() => void) | null = null;
  readonly lines: string[] = [];
  readonly refused: Hex[] = [];
  /** The kinds of the messages that were verified. */
  readonly checked: Message['kind'][] = [];
  executable: readonly Uint8Array[] = [];
  height = 0;

  constructor(log: DurableRecord[], key = own) {
    this.log = log;
    const node = this;
    const ledger: ConsensusLedger = {
      get height() {
        return node.height;
      },
      get hasExecutable() {
        return node.executable.length > 0;
      },
      execute: (_block, _isFresh, done) => done(true),
      build: (_place, done) => done(null),
      commit: (block, _certificate, done) => {
        node.height = block.height;
        done();
      },
      read: (from, done) => {
        this.reads.push(from);
        if (this.endRead === null) done([], 0);
        else this.endRead = () => done([], 0);
      },
      accept: () => true,
      isPending: () => true,
      executable: () => this.executable,
    };
    this.runtime = new Runtime({
      genesisHash,
      members: committee.keys,
      key,
      onTransition: (line) => this.lines.push(line),
      sign: signerOf(self),
      verify,
      isWellFormed: () => true,
      isAuthentic: (...asked) => {
        this.checked.push(asked[3].kind);
        return isAuthentic(...asked);
      },
      random: () => 0,
      restored: [...log],
      log: {
        append: (records, done) => {
          log.push(...records);
          done();
        },
      },
      ledger,
      send: (to, envelope) => this.sent.push({ to, envelope }),
      onRefused: (from) => this.refused.push(from),
      onEvidence: () => undefined,
      needsRecovery: false,
      onRecovered: () => undefined,
    });
  }
}

const last: ProposedBlock = { ...blockOf(1, 1), nextMembers: committee.keys };
const final: DurableRecord = { kind: 'final', certificate: certificate(committee, 'commit', { height: 1, view: 0, blockHash: last.hash }) };
const nextCommittee = committeeOf(4, 3, 1);

/** Gives a node the proposal of a block in view 0. */
function prePrepare(node: Node, of: typeof committee, block: ProposedBlock): void {
  const place = { height: block.height, view: 0, blockHash: block.hash };
  const vote = groupVote(of, 0, { phase: 'prepare', ...place });
  const signed = proposal(of, 0, block.height, 0, block.hash);
  node.runtime.receive(of.nameOf(0), {
    epoch: of.epoch,
    messages: [{ kind: 'pre-prepare', prePrepare: { proposal: signed, block, groupVote: vote } }],
  });
}

const votesIn = (log: readonly DurableRecord[]) => log.flatMap((record) => (record.kind === 'vote' ? [record.vote.blockHash] : []));

describe('a node that crashed after the last block of an epoch, before logging the next epoch', () => {
  test('writes the missing record before any record of the new epoch', () => {
    const node = new Node([{ kind: 'body', block: last }, final]);
    expect(node.runtime.committee.epoch).toBe(1);
    expect(node.log.at(-1)).toEqual({ kind: 'epoch', epoch: 1, start: { height: 1, blockHash: last.hash }, members: committee.keys });
    expect(node.height).toBe(1);
  });

  test("restores the new epoch's votes, even after compaction", () => {
    const { log, runtime } = new Node([{ kind: 'body', block: last }, final]);
    const next = blockOf(2, 2, 0, last.hash);
    const rival = blockOf(3, 2, 0, last.hash);
    expect(runtime.machine?.status.final.height).toBe(1);
    const node = new Node(log);
    prePrepare(node, nextCommittee, next);
    expect(votesIn(log)).toEqual([next.hash]);
    for (const written of [log, [...neededRecords(log, 1)], [...neededRecords(log, 0)]]) {
      const again = new Node([...written]);
      expect(again.runtime.committee.epoch).toBe(1);
      expect(again.log.filter(({ kind }) => kind === 'epoch')).toHaveLength(1);
      prePrepare(again, nextCommittee, rival);
      expect(votesIn(again.log)).toEqual([next.hash]);
    }
  });

  test('keeps the body of a later block when an earlier block becomes final', () => {
    const first = blockOf(7, 1);
    const ends = { ...blockOf(8, 2, 0, first.hash), nextMembers: committee.keys };
    const commit = (block: ProposedBlock): DurableRecord => ({
      kind: 'final',
      certificate: certificate(committee, 'commit', { height: block.height, view: 0, blockHash: block.hash }),
    });
    const log: DurableRecord[] = [{ kind: 'body', block: first }, { kind: 'body', block: ends }, commit(first), commit(ends)];
    const node = new Node([...log]);
    expect(node.height).toBe(2);
    expect(node.runtime.committee.epoch).toBe(1);
    expect(new Node([...neededRecords(log, 2)]).runtime.committee.epoch).toBe(1);
  });
});

describe('a submitted transaction', () => {
  const transactionsTo = (node: Node, to: Hex) =>
    node.sent
      .filter((packet) => packet.to === to)
      .map(({ envelope }) => envelope.messages.flatMap((message) => (message.kind === 'transactions' ? message.transactions : [])))
      .filter(({ length }) => length > 0);
  const target = committee.nameOf(0);

  test('is sent in a batch at the next tick', () => {
    const node = new Node([]);
    for (let number = 0; number < 5; number++) node.runtime.submit(new Uint8Array([number]));
    expect(node.sent).toEqual([]);
    node.runtime.tick();
    expect(transactionsTo(node, target).map((transactions) => transactions.map(([byte]) => byte))).toEqual([[0, 1, 2, 3, 4]]);
    node.runtime.tick();
    expect(transactionsTo(node, target)).toHaveLength(1);
  });

  test('is sent at once if the batch reaches its limit for the number of transactions or for bytes', () => {
    const node = new Node([]);
    for (let number = 0; number < messageTransactionsMax; number++) node.runtime.submit(new Uint8Array(2));
    expect(transactionsTo(node, target).map(({ length }) => length)).toEqual([messageTransactionsMax]);
    for (let number = 0; number < 9; number++) node.runtime.submit(new Uint8Array(131_072));
    node.runtime.tick();
    const sizes = transactionsTo(node, target).map((transactions) => transactions.reduce((bytes, { length }) => bytes + length, 0));
    expect(sizes).toEqual([2 * messageTransactionsMax, messageTransactionBytesMax, 131_072]);
  });
});

describe('a transaction from a peer', () => {
  const waiting = [new Uint8Array([1]), new Uint8Array([2])];
  const everybody = Array.from({ length: committee.size }, (_, member) => committee.nameOf(member)).filter((name) => name !== own);
  const recipients = (node: Node): Set<Hex> =>
    new Set(node.sent.filter(({ envelope }) => envelope.messages.some((message) => message.kind === 'transactions')).map(({ to }) => to));
  const wait = (node: Node, milliseconds: number): void => {
    for (let passed = 0; passed < milliseconds; passed += tickMs) node.runtime.tick();
  };

  test('is forwarded first to the leaders and then to all members, before the node starts a view change', () => {
    const node = new Node([]);
    node.runtime.receive(committee.nameOf(3), { epoch: 0, messages: [{ kind: 'transactions', transactions: waiting }] });
    node.executable = waiting;
    wait(node, transactionSpreadMs);
    expect(recipients(node)).toEqual(new Set());
    wait(node, 2 * tickMs);
    expect([...recipients(node)]).toEqual(expect.arrayContaining(committee.members(0).map((member) => committee.nameOf(member))));
    wait(node, transactionSpreadMs);
    expect(recipients(node)).toEqual(new Set(everybody));
    expect(node.runtime.machine?.status.view).toBe(0);
  });

  test('is forwarded if final blocks keep leaving it out', () => {
    const node = new Node([]);
    node.executable = waiting;
    node.runtime.notifyLeftOut();
    node.runtime.tick();
    expect(recipients(node).size).toBeGreaterThan(0);
  });
});

describe('an observer', () => {
  const outsider: Hex = `0x${'99'.repeat(32)}`;
  const poll = (finalHeight: number): Message => ({ kind: 'poll', finalHeight, view: 0, isEntered: true });
  const blocks = (block: ProposedBlock): Message => ({
    kind: 'blocks',
    blocks: [{ block, certificate: { phase: 'commit', height: block.height, view: 0, blockHash: block.hash, groups: [] } }],
  });

  test('gets blocks at a limited rate', () => {
    const node = new Node([{ kind: 'body', block: last }, final]);
    const ask = (...heights: number[]) => node.runtime.receive(outsider, { epoch: 0, messages: heights.map(poll) });
    ask(...Array.from({ length: 100 }, () => 0));
    expect(node.reads).toEqual([1]);
    for (let tick = 0; tick < pollMs / tickMs; tick++) node.runtime.tick();
    ask(1, 2, Number.MAX_SAFE_INTEGER);
    expect(node.reads).toEqual([1]);
    ask(0);
    expect(node.reads).toEqual([1, 1]);
  });

  test("shares one limit with all other observers: their reads may take at most half of the ledger's time", () => {
    const node = new Node([{ kind: 'body', block: last }, final]);
    let asked = 0;
    const askFor = (ticks: number) => {
      for (let tick = 0; tick < ticks; tick++) {
        node.runtime.receive(`0x${(++asked).toString(16).padStart(64, '0')}`, { epoch: 0, messages: [poll(0)] });
        node.runtime.receive(committee.nameOf(3), { epoch: 0, messages: [poll(0)] });
        node.runtime.tick();
      }
    };
    node.endRead = () => undefined;
    askFor(40);
    expect(node.reads).toEqual([1]);
    node.endRead();
    askFor(40);
    expect(node.reads).toEqual([1]);
    askFor(1);
    expect(node.reads).toEqual([1, 1]);
  });

  test('cannot affect voting, and is reported if it sends an invalid block', () => {
    const node = new Node([]);
    const place = { height: 1, view: 0, blockHash: last.hash };
    const offered = {
      proposal: proposal(committee, 0, 1, 0, last.hash),
      block: last,
      groupVote: groupVote(committee, 0, { phase: 'prepare', ...place }),
    };
    const certified: Message = { kind: 'certificate', certificate: certificate(committee, 'prepare', place) };
    node.runtime.receive(outsider, { epoch: 0, messages: [{ kind: 'pre-prepare', prePrepare: offered }, certified] });
    expect(node.log).toEqual([]);
    // The node ignores a block that is far ahead, without verifying it. The node does verify a block at the next height.
    // If that block is invalid, the node reports the sender.
    node.runtime.receive(outsider, { epoch: 0, messages: [blocks(blockOf(5, 9))] });
    expect(node.refused).toEqual([]);
    node.runtime.receive(outsider, { epoch: 0, messages: [blocks(blockOf(5, 1))] });
    expect(node.refused).toEqual([outsider]);
  });
});

test('spends no time on verifying outdated messages or unrequested replies', () => {
  const node = new Node([{ kind: 'body', block: blockOf(1, 1) }, final]);
  const place = { phase: 'commit' as const, height: 1, view: 0, blockHash: last.hash };
  const say = (...messages: Message[]) => node.runtime.receive(committee.nameOf(0), { epoch: 0, messages });
  say(
    { kind: 'vote', vote: memberVote(committee, 0, place) },
    { kind: 'group-vote', vote: groupVote(committee, 0, place) },
    { kind: 'certificate', certificate: certificate(committee, 'commit', place) },
    { kind: 'votes-known', nonce: 0, view: 0, finalCertificate: null, lockCertificate: null, votes: [], viewChange: null, proposals: [] },
  );
  expect(node.checked).toEqual([]);
  say({ kind: 'vote', vote: memberVote(committee, 0, { ...place, height: 2 }) });
  expect(node.checked).toEqual(['vote']);
});

describe('a validator whose votes are lost', () => {
  test('follows the chain without voting, even after a restart', () => {
    const node = new Node([{ kind: 'lost' }, { kind: 'body', block: last }, final]);
    expect(node.runtime.muteReason).toBe('votes-lost');
    expect(node.runtime.isMute).toBe(true);
    expect(node.runtime.machine).toBeNull();
    expect(node.runtime.final.height).toBe(1);
    const next = blockOf(2, 2, 0, last.hash);
    prePrepare(node, nextCommittee, next);
    expect(votesIn(node.log)).toEqual([]);
    const committed = certificate(nextCommittee, 'commit', { height: 2, view: 0, blockHash: next.hash });
    node.runtime.receive(committee.nameOf(0), {
      epoch: 1,
      messages: [{ kind: 'blocks', blocks: [{ block: next, certificate: committed }] }],
    });
    expect(node.height).toBe(2);
    expect(new Node([...neededRecords(node.log, 2)]).runtime.isMute).toBe(true);
  });
});

test('firstFitting limits count and size, but always includes the first value', () => {
  const fitting = (values: readonly number[], count: number, bytes: number) => firstFitting(values, { count, bytes }, (value) => value);
  expect(fitting([], 3, 10)).toEqual([]);
  expect(fitting([50, 1], 3, 10)).toEqual([50]);
  expect(fitting([1, 2, 3, 4], 3, 10)).toEqual([1, 2, 3]);
  expect(fitting([5, 5, 1], 3, 10)).toEqual([5, 5]);
  expect(fitting([1, 2], 3, 10)).toEqual([1, 2]);
});

const termVote = (kind: 'pre-vote' | 'vote', member: number, term: number, candidate: number) => ({
  member,
  signature: signerOf(member)(termVoteBytes(committee, kind, 3, term, candidate)),
});
const heartbeat: Message = {
  kind: 'raft',
  message: {
    kind: 'append',
    term: 2,
    votes: [9, 10].map((member) => termVote('vote', member, 2, 9)),
    previous: 0,
    fresh: false,
    entries: [],
    commitIndex: 0,
  },
};

test('logs each change of role, view and epoch once', () => {
  const { runtime, lines } = new Node([]);
  const receive = (message: Message) => runtime.receive(committee.nameOf(9), { epoch: 0, messages: [message] });
  const wait = () => {
    for (let tick = 0; tick < 50; tick++) runtime.tick();
  };
  wait();
  for (const kind of ['pre-vote', 'vote'] as const) receive({ kind: 'raft', message: { kind, term: 1, ...termVote(kind, 9, 1, self) } });
  wait();
  receive(heartbeat);
  receive(heartbeat);
  runtime.notifyLeftOut();
  receive({
    kind: 'blocks',
    blocks: [{ block: last, certificate: certificate(committee, 'commit', { height: 1, view: 1, blockHash: last.hash }) }],
  });
  expect(lines).toEqual([
    'member 11 started in epoch 0 at height 0, view 0, term 0',
    'member 11 became pre-candidate at term 0',
    'member 11 became candidate at term 1',
    'member 11 became leader at term 1',
    'member 11 lost contact with the majority of its group at term 1',
    'member 11 became follower at term 1',
    'member 11 became follower of member 9 at term 2',
    'member 11 started a view change to view 1: the primary keeps leaving out a transaction',
    'member 11 entered view 1 with a COMMIT certificate',
    'member 11 started in epoch 1 at height 1, view 0, term 0',
  ]);
});

test("while a validator downloads its lost ledger as an observer, it does not report its leader's heartbeats as invalid", () => {
  const node = new Node([], '0x');
  node.runtime.receive(committee.nameOf(9), { epoch: 0, messages: [heartbeat] });
  expect(node.refused).toEqual([]);
});
