/** The ledger's limits. The first group defines which blocks are valid, so all validators of a network must share it. */

/** Transactions in one block. */
export const blockTransactionsMax = 200;
/** Gas that the transactions of one block may use together. */
export const blockGasMax = 30_000_000n;
/** Gas limit of one transaction (EIP-7825). It stops a single transaction from delaying a block for long. */
export const transactionGasMax = 16_777_216n;
/** Encoded bytes of one transaction. */
export const transactionBytesMax = 131_072;
/** Encoded bytes of all transactions of one block. */
export const blockBytesMax = 4_194_304;
/** How far a proposal's timestamp may be ahead of the local clock. The parent's timestamp is always allowed. */
export const clockDriftSecondsMax = 5;

/** Milliseconds after which a proposer puts no further transaction into a block. */
export const proposalMsMax = 250;

/** Transactions that wait for a block, of all accounts. */
export const mempoolTransactionsMax = 16_384;
/** Encoded bytes of the transactions that wait for a block. */
export const mempoolBytesMax = 67_108_864;
/** Count and total size of the decoded transactions that a process caches. */
export const readTransactionsMax = 8_192;
export const readTransactionBytesMax = 16_777_216;
/** Transactions of one account that wait for a block. */
export const accountTransactionsMax = 1_024;
/** Gas limits of the waiting transactions of one funded account, all together. */
export const accountWaitingGasMax = 200_000_000n;
/** The minimum balance of a funded account (0.01 coin). Quotas depend on coins, because anyone can create accounts. */
export const fundedWeiMin = 10n ** 16n;
/** Gas limit of an unfunded account's transaction. It is several times the cost of an enrolment, and runs in under a second. */
export const unfundedTransactionGasMax = 2_000_000n;
/** Gas per block for all unfunded accounts together. Only proposers apply this limit. */
export const unfundedBlockGasMax = unfundedTransactionGasMax;
/** Gas per block for one funded account, until all others have had a turn. Only proposers apply this limit. */
export const accountBlockGasMax = transactionGasMax;
/** The largest nonce gap before a pending transaction. */
export const nonceGapMax = 64;

/** Bytes of one JSON-RPC request over HTTP or one WebSocket message. */
export const requestBytesMax = 2_097_152;
/** Calls in one JSON-RPC batch. */
export const batchCallsMax = 500;
/** Calls of a batch that run before the server yields to other clients. */
export const batchCallsAtOnceMax = 16;
/** Characters of all results of one JSON-RPC request. */
export const answerLengthMax = 33_554_432;
/** Gas of one eth_call; no more than a block may use. */
export const callGasMax = blockGasMax;
/** Gas of one eth_call from a remote client. It covers every protocol step, and blocks the process for about a third of a second. */
export const guestCallGasMax = 6_000_000n;
/** Calls of all clients that wait for the EVM. */
export const callsWaitingMax = 256;
/** Blocks that one log query without an address may span. */
export const logQueryBlocksMax = 10_000;
/** Logs that one query returns. */
export const logResultsMax = 10_000;
/** Bytes of data in the logs that one query returns. */
export const logResultBytesMax = 8_388_608;
/** Addresses, or alternatives of one topic, in a log query. */
export const logAlternativesMax = 256;
/** Filters that eth_newFilter and eth_newBlockFilter keep, of all clients. */
export const filtersMax = 1_024;
/** Milliseconds after which a filter that nobody polls is forgotten. */
export const filterIdleMsMax = 300_000;
/** Subscriptions of one WebSocket connection. */
export const subscriptionsMax = 64;
/** Open WebSocket connections. */
export const webSocketsMax = 256;
/** Bytes that wait for a slow WebSocket reader before it is disconnected. */
export const webSocketBufferedBytesMax = 8_388_608;
/** Blocks of one eth_feeHistory answer. */
export const feeHistoryBlocksMax = 1_024;

/** Block hashes that the BLOCKHASH instruction reaches back (EVM rule). */
export const blockHashesMax = 256;
/** Trie nodes, accounts and storage slots that are kept in memory before the caches are dropped. */
export const cachedEntriesMax = 400_000;
/** Bytes of contract code that are kept in memory before the caches are dropped. */
export const cachedCodeBytesMax = 67_108_864;
/** Latest blocks whose chain of hashes is checked when a store is opened. */
export const checkedBlocksMax = 1_024;
/** Recent blocks kept for throughput statistics. The history is trimmed when it reaches twice this size. */
export const paceBlocksMax = 2_048;
/** An upper bound for one stored account: its key, nonce, balance and two hashes. */
export const accountBytesMax = 256;
/** The minimum gas cost of one byte of state. */
export const stateByteGasMin = 100n;
