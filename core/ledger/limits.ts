/**
 * The limits of the ledger, which is a validator's copy of the blockchain, and of its JSON-RPC server.
 * The limits on size, gas and timestamp decide whether a block is valid, so all validators must use the same values.
 */

export const blockTransactionsMax = 200;
/** Maximum gas that the transactions of one block may use together. */
export const blockGasMax = 30_000_000n;
/** Maximum gas of one transaction (EIP-7825). The limit ensures that no single transaction delays a block for long. */
export const transactionGasMax = 16_777_216n;
/** Maximum number of logs that one transaction can emit, given that each log costs at least 375 gas. */
export const transactionLogsMax = Number(transactionGasMax / 375n);
export const transactionBytesMax = 131_072;
/** Maximum total size of a block's encoded transactions. */
export const blockBytesMax = 4_194_304;
/** How far a proposal's timestamp may be ahead of the local clock. A proposal may always reuse the parent block's timestamp. */
export const clockDriftSecondsMax = 5;
/**
 * How far a proposal's timestamp may be behind the local clock. A sale's deadline counts from its block's timestamp.
 * Without this limit, a backdated sale could expire before the network's judges, who settle unconfirmed sales, have checked it.
 */
export const clockLagSecondsMax = 600;

/** A proposer spends about this long filling a block, and then adds no more transactions. */
export const proposalMsMax = 250;

/** Maximum number of pending transactions across all accounts. */
export const mempoolTransactionsMax = 16_384;
/** Maximum total size of the pending transactions. */
export const mempoolBytesMax = 67_108_864;
/** Maximum count and total size of the decoded transactions that a process caches. */
export const readTransactionsMax = 8_192;
export const readTransactionBytesMax = 16_777_216;
/** Maximum number of pending transactions per account. */
export const accountTransactionsMax = 1_024;
/** Maximum sum of the gas limits of one funded account's pending transactions. {@link fundedWeiMin} defines "funded". */
export const accountWaitingGasMax = 200_000_000n;
/**
 * An account counts as *funded* if it has at least this balance (0.01 coin).
 * All other accounts are *unfunded*. They get much smaller quotas, because anyone can create any number of empty accounts.
 */
export const fundedWeiMin = 10n ** 16n;
/**
 * Maximum gas of a transaction from an unfunded account. The limit is several times the gas that a member needs to enrol.
 * A transaction that reaches the limit takes under a second to execute.
 */
export const unfundedTransactionGasMax = 2_000_000n;
/** Maximum gas per block for all accounts that the pool does not prefer (mempool.ts). Only proposers apply this limit. */
export const unfundedBlockGasMax = unfundedTransactionGasMax;
/**
 * While a proposer fills a block, each preferred account first gets at most this much gas.
 * An account may use more gas in the block only after all other accounts have had a turn.
 * Only proposers apply this limit.
 */
export const accountBlockGasMax = transactionGasMax;
/** How far a transaction's nonce may exceed the account's next nonce. */
export const nonceGapMax = 64;

/** Maximum size of one JSON-RPC request over HTTP, or of one WebSocket message. */
export const requestBytesMax = 2_097_152;
/** Maximum number of calls in one JSON-RPC batch. */
export const batchCallsMax = 500;
/** The server runs at most this many calls of a batch, and then lets other clients have a turn. */
export const batchCallsAtOnceMax = 16;
/** Maximum total length of the results of one JSON-RPC request, in characters. */
export const responseLengthMax = 33_554_432;
/** Maximum gas of one eth_call from a local client. */
export const callGasMax = blockGasMax;
/**
 * Maximum gas of one eth_call from a remote client. The limit is high enough for every step of the protocol.
 * If a call reaches the limit, it blocks the process for about a third of a second.
 */
export const guestCallGasMax = 6_000_000n;
/** Maximum number of calls that wait for the EVM, across all clients. */
export const callsWaitingMax = 256;
/** Maximum number of blocks that one log query may read. */
export const logQueryBlocksMax = 10_000;
/** Maximum number of logs that one query returns. */
export const logResultsMax = 10_000;
/** Maximum total size of the log data that one query returns. */
export const logResultBytesMax = 8_388_608;
/** Maximum number of addresses in a log query. The same limit applies to the alternative values for one topic. */
export const logAlternativesMax = 256;
/** Maximum number of filters across all clients. */
export const filtersMax = 1_024;
/** A filter is removed if it is not polled for this long. */
export const filterIdleMsMax = 300_000;
/** Maximum number of subscriptions of one WebSocket connection. */
export const subscriptionsMax = 64;
/** Maximum number of open WebSocket connections. */
export const webSocketsMax = 256;
/** A slow WebSocket client is disconnected when its send buffer exceeds this size. */
export const webSocketBufferedBytesMax = 8_388_608;
/**
 * Maximum count and total size of the blocks and receipts that a client can fetch in one call. A response always has room for one block.
 */
export const batchBlocksMax = 1_000;
export const batchBytesMax = 4_000_000;
/** Maximum number of blocks in one eth_feeHistory response. */
export const feeHistoryBlocksMax = 1_024;

/** The number of recent blocks whose hashes the BLOCKHASH instruction can read (EVM rule). */
export const blockHashesMax = 256;
/**
 * The ledger has one cache for trie nodes, and one for accounts and storage slots.
 * A cache is cleared when it has more than this number of entries.
 */
export const cachedEntriesMax = 400_000;
/** Maximum total size of the cached contract code. Above this size, the caches are cleared. */
export const cachedCodeBytesMax = 67_108_864;
/** The number of recent blocks whose parent hashes are checked when a store is opened. */
export const checkedBlocksMax = 1_024;
/** The number of recent blocks kept for throughput statistics. The history is trimmed when it reaches twice this size. */
export const paceBlocksMax = 2_048;
/** An upper bound for the size of one stored account: its key, nonce, balance and two hashes. */
export const accountBytesMax = 256;
/** A transaction needs at least this much gas for each byte that it adds to the state. */
export const stateByteGasMin = 100n;

/** A validator that is at most this many blocks behind counts as caught up. A small lag is normal while the chain grows. */
export const lagMax = 5;
