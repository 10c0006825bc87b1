/**
 * Canaries are variants of the consensus that each break one rule. The simulator must catch each canary within a set number of seeds.
 * Each canary patches a copy of the sources, so the product needs no test hooks. If a patch does not apply, canaries.test.ts fails.
 * docs/spec/consensus.md explains the rules V1 and V2, and the invariants S1 to S15.
 */

/** A text replacement. `find` must occur exactly once in the file. */
export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface Canary {
  /** Describes the fault. */
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The simulator must report a violation whose message matches this pattern. */
  readonly caughtAs: RegExp;
  /** The number of seeds to try, starting at 1. */
  readonly seedsMax: number;
  /** If set, the simulator runs only the seeds with this network size. For example, `5x3` means five groups of three. */
  readonly network?: string;
  /** The simulator's flag for the way in which vote logs are lost: by whole groups, or by one of three companies. */
  readonly loss?: '--lost-groups' | '--three-companies';
}

const viewChange = 'core/consensus/view-change.ts';
const vote = 'core/consensus/vote.ts';
const voteBook = 'core/consensus/vote-book.ts';
const replica = 'core/consensus/pbft/replica.ts';
const tally = 'core/consensus/pbft/tally.ts';
const raft = 'core/consensus/raft/raft.ts';
const catchUp = 'core/consensus/rbft/catch-up.ts';
const machine = 'core/consensus/rbft/machine.ts';
const message = 'core/consensus/rbft/message.ts';
const committee = 'core/consensus/committee.ts';
const lostVotes = 'core/consensus/rbft/lost-votes.ts';
const runtime = 'core/consensus/runtime.ts';

export const canaries: readonly Canary[] = [
  {
    name: 'the primary builds empty blocks throughout a view',
    edits: [{ file: 'core/consensus/rbft/proposer.ts', find: ' && final.certificate?.view !== slot.view', replace: '' }],
    caughtAs: /^S12/,
    seedsMax: 10,
  },
  {
    name: 'rule V1 is missing: the locks and heights in a NEW-VIEW are not checked',
    edits: [
      {
        file: viewChange,
        find: '  const summary = summarizeViewChanges(viewChanges);\n  if (summary === null) return false;',
        replace:
          '  const summary = summarizeViewChanges(viewChanges);\n  if (summary !== null) return true;\n  if (summary === null) return false;',
      },
    ],
    caughtAs: /^S[127]/,
    seedsMax: 100,
  },
  {
    name: 'rule V1 is broken: an unproven lock is ignored, but the rest of its VIEW-CHANGE is accepted',
    edits: [
      {
        file: viewChange,
        find: '  if (lock === null) return lockCertificate === null;\n  if (\n',
        replace: '  if (lockCertificate === null) return true;\n  if (\n',
      },
    ],
    caughtAs: /^S[127]/,
    seedsMax: 100,
  },
  {
    name: 'rule V1 is broken: VIEW-CHANGEs omit the final height',
    edits: [
      {
        file: replica,
        find: 'const { height, blockHash, certificate } = this.#final;',
        replace: 'const { height, blockHash } = this.#epochStart;\n    const certificate = null;',
      },
      {
        file: replica,
        find: '    const lock = this.#lock;\n    const signed = this.#book.signViewChange',
        replace: '    const lock = this.#lock?.height === height + 1 ? this.#lock : null;\n    const signed = this.#book.signViewChange',
      },
    ],
    caughtAs: /^(S1|S7|S10)/,
    seedsMax: 50,
  },
  {
    name: 'rule V2 is broken: a NEW-VIEW clears the lock of a member',
    edits: [
      {
        file: replica,
        find: '    this.#newView = newView;\n    this.#out.persist',
        replace: '    this.#newView = newView;\n    this.#lock = null;\n    this.#out.persist',
      },
    ],
    caughtAs: /^(S10|S7|S1)/,
    seedsMax: 100,
  },
  {
    name: 'rule V2 is missing: a member that has sent a VIEW-CHANGE still votes in lower views',
    edits: [
      {
        file: voteBook,
        find: "    if (known !== undefined) return known.blockHash === blockHash ? { outcome: 'known', value: known } : refused;\n    if (view < this.#view || height < this.#height) return refused;\n    const signature",
        replace:
          "    if (known !== undefined) return known.blockHash === blockHash ? { outcome: 'known', value: known } : refused;\n    if (height < this.#height) return refused;\n    const signature",
      },
      { file: replica, find: '    if (view < this.view) return;\n    if (this.#lock', replace: '    if (this.#lock' },
    ],
    caughtAs: /^S(1|7|10)/,
    seedsMax: 100,
  },
  {
    name: 'a member that votes COMMIT does not lock on the block',
    edits: [{ file: replica, find: '    this.#lock = certificate;\n', replace: '' }],
    caughtAs: /^S(1|7|10)/,
    seedsMax: 50,
  },
  {
    name: 'the lock is forgotten in a restart',
    edits: [{ file: replica, find: '        this.#lock = record.certificate;\n', replace: '' }],
    caughtAs: /^S(1|7|10)/,
    seedsMax: 300,
  },
  {
    name: 'a vote is sent before it is durable',
    edits: [
      {
        file: runtime,
        find: '      this.#options.log.append(persist, () => {',
        replace: '      this.#options.log.append(persist, () => undefined);\n      ((effects: () => void) => effects())(() => {',
      },
    ],
    caughtAs: /^S6/,
    seedsMax: 5,
  },
  {
    name: 'votes are forgotten in a restart',
    edits: [
      { file: machine, find: "if (record.kind === 'vote' || record.kind === 'view-change'", replace: "if (record.kind === 'view-change'" },
    ],
    caughtAs: /^S(6|9)/,
    seedsMax: 100,
  },
  {
    name: 'a member whose log was truncated votes without recovering its lost votes',
    edits: [
      {
        file: runtime,
        find: 'restored, needsRecovery: this.#needsRecovery, isOwnCompany });',
        replace: 'restored, needsRecovery: false });',
      },
    ],
    caughtAs: /^S(1|6|7|9)/,
    seedsMax: 100,
  },
  {
    name: 'a member whose log was truncated rejoins in a view that it may have voted in',
    edits: [{ file: lostVotes, find: '    replica.rejoin(view + 1);', replace: '    replica.rejoin(0);' }],
    caughtAs: /^S(1|6|7|9)/,
    seedsMax: 300,
    network: '1x5',
  },
  {
    name: 'a recovering member signs VIEW-CHANGEs without a second round of replies',
    edits: [{ file: lostVotes, find: '    raft.unmute();\n', replace: '    raft.unmute();\n    this.#endSecondRound();\n' }],
    caughtAs: /^S(1|7|13):/,
    seedsMax: 200,
    network: '4x3',
    loss: '--lost-groups',
  },
  {
    name: 'the members of a group that has lost its logs vouch for each other',
    edits: [{ file: lostVotes, find: 'return group !== this.#parts.group ||', replace: 'return group >= 0 ||' }],
    caughtAs: /^S(1|6|7|9|13):/,
    seedsMax: 400,
    network: '4x3',
    loss: '--lost-groups',
  },
  {
    name: 'one of three companies recovers without waiting for both others',
    edits: [{ file: lostVotes, find: 'return shared.length > 1 ? shared : [];', replace: 'return shared.slice(0, 0);' }],
    caughtAs: /^S(1|2|7|13):/,
    seedsMax: 3,
    loss: '--three-companies',
  },
  {
    name: 'a recovering member believes any view after a timeout',
    edits: [{ file: lostVotes, find: '(hasTimedOut ? viewsSkippedMax : 1)', replace: '(hasTimedOut ? Number.MAX_VALUE : 1)' }],
    caughtAs: /^S15/,
    seedsMax: 200,
    network: '4x3',
    loss: '--lost-groups',
  },
  {
    name: 'a member locks on a block that it does not hold',
    edits: [{ file: replica, find: 'this.#bodies.has(blockHash) ? null : certificate;', replace: 'null;' }],
    caughtAs: /^S14/,
    seedsMax: 50,
  },
  {
    name: 'a restarted member restores its view only from its VIEW-CHANGEs, and forgets other views that it has entered',
    edits: [
      { file: voteBook, find: '        this.#advanceTo(record.vote.height, record.vote.view);\n', replace: '' },
      { file: replica, find: '        this.#book.enter(record.view);\n', replace: '' },
      {
        file: replica,
        find: '        this.#lock = record.certificate;\n        this.#advanceTo(record.certificate.view);\n',
        replace: '        this.#lock = record.certificate;\n',
      },
    ],
    caughtAs: /^S9/,
    seedsMax: 300,
  },
  {
    name: 'the quorum is 2F + 1 groups, which is too small for five groups',
    edits: [{ file: committee, find: 'Math.floor((groups + unsafeGroupsOf(groups)) / 2) + 1', replace: '2 * unsafeGroupsOf(groups) + 1' }],
    caughtAs: /^S[15]/,
    seedsMax: 5,
    network: '5x3',
  },
  {
    name: 'a member remembers its votes per Raft term, so it can vote again for the same slot under a new leader',
    edits: [
      {
        file: voteBook,
        find: '  #viewChange: ViewChange | null = null;',
        replace: '  #viewChange: ViewChange | null = null;\n  term = 0;',
      },
      {
        file: voteBook,
        find: '    const known = this.#votes.get(ballotKey(ballot));',
        replace: '    const known = this.#votes.get([this.term, ballotKey(ballot)].join());',
      },
      {
        file: voteBook,
        find: '    this.#votes.set(ballotKey(ballot), value);',
        replace: '    this.#votes.set([this.term, ballotKey(ballot)].join(), value);',
      },
      {
        file: voteBook,
        find: '    return this.#votes.get(ballotKey({ phase, height, view }));',
        replace: '    return this.#votes.get([this.term, ballotKey({ phase, height, view })].join());',
      },
      { file: machine, find: '    this.#syncedTerm = term;\n', replace: '    this.#syncedTerm = term;\n    this.#book.term = term;\n' },
    ],
    caughtAs: /^(S6|S10)/,
    seedsMax: 300,
  },
  {
    name: 'one signature counts as a group vote',
    edits: [
      {
        file: vote,
        find: '  if (signatures.length !== committee.majority(group)) return false;',
        replace: '  if (signatures.length < 1) return false;',
      },
      {
        file: tally,
        find: '    if (signatures.length < this.#committee.majority(group)) return null;',
        replace: '    if (signatures.length < 1) return null;',
      },
    ],
    caughtAs: /^S[1257]/,
    seedsMax: 5,
  },
  {
    name: 'members accept a NEW-VIEW without verifying it',
    edits: [
      {
        file: message,
        find: '      return isNewView(committee, verify, epochStart, message.newView);',
        replace: '      return isNewView(committee, verify, epochStart, message.newView) || true;',
      },
    ],
    caughtAs: /^S[127]/,
    seedsMax: 100,
  },
  {
    name: 'one signer counts twice in a group',
    edits: [
      {
        file: vote,
        find: '  if (new Set(signatures.map(({ member }) => member)).size !== signatures.length) return false;\n',
        replace: '',
      },
    ],
    caughtAs: /^S[1257]/,
    seedsMax: 50,
  },
  {
    name: 'one group counts twice in a certificate',
    edits: [{ file: vote, find: '  if (new Set(groups.map(({ group }) => group)).size !== groups.length) return false;\n', replace: '' }],
    caughtAs: /^S[1257]/,
    seedsMax: 50,
  },
  {
    name: 'a member drops the contents of proposed blocks before a block at that height is final',
    edits: [
      {
        file: replica,
        find: '    this.#proposal = null;\n    this.#proposedBy.clear();',
        replace: '    this.#proposal = null;\n    this.#bodies.clear();\n    this.#proposedBy.clear();',
      },
    ],
    caughtAs: /^not live/,
    seedsMax: 100,
  },
  {
    name: 'the old members decide on one more block after the block that ends their epoch',
    edits: [
      { file: replica, find: '    this.#isEpochOver = endsEpoch;', replace: '' },
      {
        file: runtime,
        find: '    if (block.nextMembers !== null) this.#beginEpoch(block.nextMembers, { height: block.height, blockHash: block.hash });',
        replace:
          '    const late = this.#late;\n    this.#late = block.nextMembers;\n    if (late !== null) this.#beginEpoch(late, { height: block.height, blockHash: block.hash });',
      },
      { file: runtime, find: '  #isPumping = false;', replace: '  #isPumping = false;\n  #late: Members | null = null;' },
    ],
    caughtAs: /^S[1245]/,
    seedsMax: 100,
  },
  {
    name: "VIEW-CHANGEs go to the next primary's group only",
    edits: [
      {
        file: machine,
        find: "    this.#expected.keep((entry) => this.#isRelevant(entry));\n    this.#sendToAll({ kind: 'view-change', proven });",
        replace:
          "    this.#expected.keep((entry) => this.#isRelevant(entry));\n    for (const to of this.#committee.members(this.#committee.primaryOf(proven.viewChange.newView))) this.#out.send(to, { kind: 'view-change', proven });",
      },
      {
        file: machine,
        find: "this.#sendToAll({ kind: 'view-change', proven: ownViewChange });",
        replace:
          "for (const to of this.#committee.members(this.#committee.primaryOf(view))) this.#out.send(to, { kind: 'view-change', proven: ownViewChange });",
      },
      {
        file: catchUp,
        find: "          this.#parts.out.send(to, { kind: 'view-change', proven });\n",
        replace: '          void proven;\n',
      },
    ],
    caughtAs: /^(not live|a leader that only sends heartbeats was not replaced)/,
    seedsMax: 100,
  },
  {
    name: 'followers keep a leader that sends only heartbeats',
    edits: [
      {
        file: machine,
        find: '    this.#raft.setLeaderSuspected((isLate || isIdle || hasFailedViews) && !this.#raft.isLeader);',
        replace: '    this.#raft.setLeaderSuspected(isLate && isIdle && hasFailedViews && this.#raft.isLeader);',
      },
    ],
    caughtAs: /^(a leader that only sends heartbeats|not live)/,
    seedsMax: 50,
    network: '4x4',
  },
  {
    name: 'a leader is not suspected after failed views',
    edits: [{ file: machine, find: '(isLate || isIdle || hasFailedViews)', replace: '(isLate || isIdle || (hasFailedViews && isLate))' }],
    caughtAs: /^not live/,
    seedsMax: 100,
    network: '4x4',
  },
  {
    name: 'Raft: a member votes for two candidates in a term',
    edits: [{ file: raft, find: '    if (this.#vote !== null && this.#vote !== from) return;\n', replace: '' }],
    caughtAs: /^S8/,
    seedsMax: 200,
  },
  {
    name: 'members that fall behind get no blocks from their peers',
    edits: [
      { file: catchUp, find: "    this.#parts.out.apply({ kind: 'serve', to, fromHeight });", replace: '    void [to, fromHeight];' },
    ],
    caughtAs: /^not live/,
    seedsMax: 20,
  },
];
