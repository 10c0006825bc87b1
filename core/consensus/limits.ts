/** The limits of every queue, message and loop in core/consensus. Times are in milliseconds. */

/**
 * Minimum number of groups, and of members per group, in a real network.
 * Benchmarks use smaller committees to compare RBFT with protocols that have no groups.
 */
export const groupsMin = 4;
export const groupMembersMin = 3;
/** Maximum number of groups, and of members per group. These limits also bound the size of a certificate. */
export const groupsMax = 64;
export const groupMembersMax = 64;
/** The length of an Ed25519 public key (RFC 8032). */
export const publicKeyBytes = 32;

/** Interval between two ticks of the state machine. */
export const tickMs = 25;
/** The initial view timeout at each height. It doubles with each view change since the last final block. */
export const viewTimeoutMs = 1_500;
export const viewTimeoutMaxMs = 30_000;
/** Minimum time left on the view timer after a vote. */
export const voteGraceMs = 500;
/** How long followers wait for their leader to replicate an expected entry. After this time, they suspect that the leader is faulty. */
export const replicationTimeoutMs = 500;
/** How often a member that makes no progress polls another group. */
export const pollMs = 250;
/** Minimum time between two replies to polls from the same member. */
export const pollAnswerMs = 50;
export const heartbeatMs = 100;
/** Minimum election timeout. Each follower picks a random timeout between this value and twice this value. */
export const electionMs = 500;
/** The length of a cooldown, as a multiple of the longest election timeout. During its cooldown, a recent candidate gets no votes. */
export const cooldownTimeouts = 3;
/** How often votes and VIEW-CHANGEs are resent while there is no progress. */
export const resendMs = 1_000;
/** A transaction that is still pending after this time is broadcast to every member. */
export const transactionSpreadMs = 500;
/** How long another group's leader counts as active after the last message from that leader. */
export const leaderHintMs = 1_000;

/** A view change starts if this many final blocks omit an executable transaction of a funded account but include a newer transaction. */
export const blocksLeftOutMax = 5;

/**
 * The highest height, view, term or log index that is accepted. Honest members never reach this limit.
 * It is so far below 2^53 that counting up from it cannot overflow.
 */
export const counterMax = 2 ** 48;
/** Maximum count and total size of the Raft entries kept for slow followers. A follower that is further behind fetches blocks instead. */
export const logEntriesMax = 256;
export const logBytesMax = 33_554_432;
/** Maximum count and total size of the entries in one append. The first entry is sent even if it exceeds the size. */
export const appendEntriesMax = 32;
export const appendBytesMax = 4_194_304;
/**
 * How far the term of a pre-vote may exceed the term of the last leader.
 * While the group has no leader, the allowed distance grows by this amount with each tick.
 */
export const termLeapMax = 1_000;
/**
 * Maximum number of slots for which the votes of one member, or of one group, are kept. A slot is a combination of phase, height and view.
 * The lowest slots are evicted first.
 */
export const voteSlotsMax = 16;
/** Maximum number of votes and proposals in one reply to a member that is recovering its lost votes. */
export const knownVotesMax = 32;
/** Maximum number of conflicting votes kept per member and slot. Two are enough to prove misbehaviour. */
export const conflictingVotesMax = 2;
/** A member keeps this many of its own votes and proposals for resending. Only those from earlier views can be evicted. */
export const ownVotesMax = 64;
/**
 * Votes and PRE-PREPAREs are kept for this many heights above the last final block.
 * Peers may be one block ahead, and are then already voting on the second of these heights.
 */
export const heightsAheadMax = 2;
/** Maximum number of PRE-PREPAREs kept per proposer for upcoming heights and views. */
export const prePreparesPerProposerMax = 2;
/** Maximum count and total size of the cached bodies of blocks that are not final. Bodies needed for progress are never evicted. */
export const bodiesMax = 256;
export const bodiesBytesMax = 67_108_864;
/** Maximum number of execution results cached for one height. */
export const verdictsMax = 64;
/** Maximum number of outstanding requests for block bodies. */
export const wantedBodiesMax = 8;
/**
 * Maximum number of entries that a follower expects from its leader.
 * The limit also applies to the entries that the follower remembers as already replicated.
 */
export const expectedEntriesMax = 256;
/** Maximum number of proofs of misbehaviour that a member tracks. It tracks one proof per signer and kind of misbehaviour. */
export const proofsMax = 256;
/** Maximum count and total size of the blocks in one catch-up reply. The first block is sent even if it exceeds the size. */
export const catchUpBlocksMax = 16;
export const catchUpBytesMax = 4_194_304;
/** Catch-up replies are rate-limited per node. This is the maximum number of tracked nodes, enough for all members and observers. */
export const servedNodesMax = 8_192;
/** Maximum number of transactions that a node tracks, so that it can broadcast them again until they are final. */
export const spreadTransactionsMax = 10_000;
/** Maximum count and total size of the transactions in one message. The first transaction is sent even if it exceeds the size. */
export const messageTransactionsMax = 200;
export const messageTransactionBytesMax = 1_048_576;

/** A node that is this many blocks behind is offered a snapshot. */
export const farBehindBlocks = 4_096;
/** Maximum number of blocks with their receipts in one snapshot reply. */
export const pastBlocksMax = 128;
/** Maximum number of state entries in one snapshot reply, and maximum size of one value. The largest value is a contract's code. */
export const stateEntriesMax = 1_024;
export const stateValueBytesMax = 24_576;
/** Maximum total size of a snapshot reply, not counting its last entry. */
export const snapshotBytesMax = 1_048_576;
