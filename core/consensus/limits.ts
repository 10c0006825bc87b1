/**
 * The limits of every queue, message and loop in core/consensus. Validators, called members here, form groups that use Raft inside each
 * group and PBFT among the groups. docs/spec/consensus.md, "Terms", explains the vocabulary. Times are in milliseconds.
 */

export { groupMembersMin, groupsMin } from '../base/limits.ts';

/** Maximum number of groups, and of members per group. These limits also bound the size of a certificate. */
export const groupsMax = 64;
export const groupMembersMax = 64;
/** The length of an Ed25519 public key (RFC 8032). */
export const publicKeyBytes = 32;

/** Interval between two ticks of the state machine. */
export const tickMs = 25;
/**
 * The initial view timeout: how long a member waits for a block before it asks for another group to propose (a view change).
 * The timeout doubles with each view change, and returns to this value when a block becomes final.
 */
export const viewTimeoutMs = 1_500;
export const viewTimeoutMaxMs = 30_000;
/** When a member votes, it extends its view timer so that at least this much time remains. */
export const voteGraceMs = 500;
/**
 * If a follower receives a Raft entry from a peer other than its leader, it expects the leader to replicate that entry within this time.
 * After this time, the follower suspects that the leader is faulty.
 */
export const replicationTimeoutMs = 500;
/** The interval at which a member asks a peer in another group for newer data, as long as the member makes no progress. */
export const pollMs = 250;
/** After this many polls without pending work or a sign of a new block, a member is at rest, and polls less often. */
export const pollsBeforeRest = 20;
export const restingPollMs = 2_000;
/** Minimum time between two replies to polls from the same member. */
export const pollResponseMs = 50;
export const heartbeatMs = 100;
/**
 * After this many heartbeats without a new entry, a group is at rest. The leader then sends them less often,
 * and the followers acknowledge every second one. The election timeout stays the same.
 */
export const heartbeatsBeforeRest = 50;
export const restingHeartbeatMs = 200;
/** Minimum election timeout. Each follower picks a random timeout between this value and twice this value. */
export const electionMs = 500;
/**
 * A cooldown is a period in which a member refuses to vote for a recent candidate or leader.
 * A cooldown normally ends after as many elections as the group has members.
 * It ends sooner if the group stays without a leader for `cooldownMs` (raft/raft.ts).
 * `cooldownMs` is this constant times the longest election timeout.
 */
export const cooldownTimeouts = 3;
/** How often votes and VIEW-CHANGEs are resent while there is no progress. */
export const resendMs = 1_000;
/** A transaction that is still pending after this time is broadcast to every member. */
export const transactionSpreadMs = 500;
/** A member treats another group's leader as active for this long after it last received a message from that leader. */
export const leaderHintMs = 1_000;

/**
 * A member starts a view change once this many final blocks have skipped the same executable transaction.
 * A block *skips* a transaction if it omits that transaction but includes a newer one.
 * The rule applies only to transactions of funded accounts (docs/spec/consensus.md, "Quotas instead of fees").
 */
export const blocksLeftOutMax = 5;

/**
 * The highest height, view, term or log index that a member accepts. Honest members never reach this limit.
 * The limit is far below 2^53, so a counter cannot overflow even if it starts at the limit and keeps counting up.
 */
export const counterMax = 2 ** 48;
/**
 * Maximum count and total size of the Raft entries that a leader keeps for slow followers.
 * If a follower needs older entries, it fetches final blocks instead.
 */
export const logEntriesMax = 256;
export const logBytesMax = 33_554_432;
/** Maximum count and total size of the entries in one Raft append. The first entry is sent even if it alone exceeds the size limit. */
export const appendEntriesMax = 32;
export const appendBytesMax = 4_194_304;
/**
 * A member grants a pre-vote only if the requested term exceeds the last leader's term by at most this number.
 * For each tick in which the member hears from no leader, the allowed difference grows by the same number.
 */
export const termLeapMax = 1_000;
/**
 * The tally (pbft/tally.ts) counts votes by slot. A slot is a combination of phase, height and view.
 * For each member and each group, the tally keeps the votes of at most this many slots.
 * The tally evicts the slots with the lowest views first.
 */
export const voteSlotsMax = 16;
/**
 * A member that has lost the record of its own votes asks its peers to send them back.
 * This is the maximum number of votes, and of proposals, in one such reply.
 */
export const knownVotesMax = 32;
/**
 * A member that has lost its votes never skips more views than this on the word of F groups, because they may lie.
 * A lower limit can stall honest groups that recover in turn. But if the chain needs that member, each skipped view must time out first.
 */
export const viewsSkippedMax = 16;
/** Maximum number of conflicting votes that are kept for one member in one slot. Two such votes are enough to prove misbehaviour. */
export const conflictingVotesMax = 2;
/**
 * A member keeps this many of its own votes, and this many of its own proposals, so that it can resend them.
 * The member never evicts a vote or proposal of the current view, even if it then exceeds this limit.
 */
export const ownVotesMax = 64;
/**
 * A member keeps votes and PRE-PREPAREs for this many heights above its last final block.
 * One height is not enough. If a peer is one block ahead, it already votes at the second height.
 */
export const heightsAheadMax = 2;
/** Maximum number of PRE-PREPAREs kept per proposer for upcoming heights and views. */
export const prePreparesPerProposerMax = 2;
/**
 * Maximum count and total size of the block bodies that a member caches until their height is final.
 * The member never evicts a body that it needs in order to make progress.
 */
export const bodiesMax = 256;
export const bodiesBytesMax = 67_108_864;
/** Maximum number of execution results cached for one height. */
export const verdictsMax = 64;
/** Maximum number of outstanding requests for block bodies. */
export const wantedBodiesMax = 8;
/**
 * Maximum number of entries that a follower expects from its leader at one time (rbft/expected-entries.ts).
 * The follower also keeps a list of the entries that the leader has already replicated. That list has the same limit.
 */
export const expectedEntriesMax = 256;
/** Maximum number of proofs of misbehaviour that a member tracks. It tracks one proof per signer and kind of misbehaviour. */
export const proofsMax = 256;
/** Maximum count and total size of the blocks in one catch-up reply. The first block is sent even if it alone exceeds the size limit. */
export const catchUpBlocksMax = 16;
export const catchUpBytesMax = 4_194_304;
/**
 * To limit the rate of catch-up replies, a node remembers when it last sent blocks to each peer.
 * It remembers at most this many peers, which is enough for all members and observers.
 */
export const servedNodesMax = 8_192;
/** Maximum number of pending transactions that a node tracks. The node broadcasts a tracked transaction repeatedly until it is final. */
export const spreadTransactionsMax = 10_000;
/**
 * Maximum count and total size of the transactions in one message.
 * The first transaction is sent even if it alone exceeds the size limit.
 */
export const messageTransactionsMax = 200;
export const messageTransactionBytesMax = 1_048_576;

/** If a node is at least this many blocks behind, its peers offer it a snapshot of the ledger. */
export const farBehindBlocks = 4_096;
/** Maximum number of blocks in one snapshot reply. Each block comes with its receipts. */
export const pastBlocksMax = 128;
/** Maximum number of state entries in one snapshot reply, and maximum size of one value. The largest value is a contract's code. */
export const stateEntriesMax = 1_024;
export const stateValueBytesMax = 24_576;
/** Maximum total size of a snapshot reply. A reply may exceed this limit by one block or one state entry. */
export const snapshotBytesMax = 1_048_576;
