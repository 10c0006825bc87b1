/**
 * Chooses gas limits for transactions on a chain that the provider verifies with its light client (`follower`).
 * A node's gas estimate cannot be verified.
 * So if a node claims that a call fails, we run the call locally or ask all nodes (docs/spec/verified-reads.md, rule R13).
 * Invariant: the validators accept every limit that we choose, because a stored transaction that they refuse would stay pending for ever.
 */

import { Transaction } from 'ethers';
import { say } from '../../../base/sentence.ts';
import { callError } from '../../../ledger/ethereum-calls.ts';
import { amount, call } from '../../../ledger/ethereum-params.ts';
import type { CallOutcome } from '../../../ledger/evm.ts';
import { fundedWeiMin, transactionGasMax, unfundedTransactionGasMax } from '../../../ledger/limits.ts';
import type { SignedTransaction } from '../../rules/chain/chain.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { least, most } from '../transactions/fees.ts';
import { limitReached } from '../transactions/transaction-broadcast.ts';
import { askAll, commonRefusal, isOneNodesFailure } from './all-nodes.ts';
import type { MethodContext } from './method-table.ts';

/** Runs the call locally on state that a node has proved, with our clock (`latest`) or the block's time (`finalized`). */
type ProvedCall = (tag: 'latest' | 'finalized') => Promise<CallOutcome>;

/**
 * Returns the current node's estimate. If the node refuses, runs the call locally.
 * If neither gives an amount within the sender's gas limit, asks all nodes.
 */
export async function estimateGas({ provider, hint }: MethodContext, fields: unknown, provedCall: ProvedCall): Promise<bigint> {
  const { from, to, value = 0n, data = new Uint8Array(0) } = call.parse(fields);
  const hinted = hint('eth_estimateGas', [fields]);
  // Both requests travel together. A missing balance is reported first.
  await Promise.all([Promise.allSettled([hinted]), from !== undefined && value > 0n && requireBalance(provider, from, value)]);
  let gas: bigint | undefined;
  try {
    gas = await highestAllowed(provider, from, estimatesIn([await hinted]));
  } catch (error) {
    if (!isOneNodesFailure(error)) throw error;
    gas = await highestAllowed(provider, from, await provedEstimates(provedCall));
  }
  return most(gas ?? (await estimateOfAll(provider, from, fields)), intrinsicGas(data, !to));
}

/**
 * Throws if a payment exceeds the balance.
 * Such a payment must not be signed, because it would be refused now, but could take effect when coins arrive.
 * @throws RpcError
 */
async function requireBalance(provider: ChainProvider, from: string, value: bigint): Promise<void> {
  if ((await provider.getBalance(from)) >= value) return;
  // The current node may hide the block that brought the coins, so fetch the newest block of all nodes, and check again.
  await provider.follower?.compare();
  const balance = await provider.getBalance(from);
  if (balance < value)
    throw callError({ kind: 'failed', reason: `insufficient funds for transfer: balance ${balance}, transfer ${value}` });
}

/**
 * Estimates the gas by running the call locally. Returns a list with one estimate, or an empty list if the local run is inconclusive.
 * @throws RpcError if the call reverts
 */
async function provedEstimates(provedCall: ProvedCall): Promise<bigint[]> {
  const outcome = await provedCall('latest');
  if (outcome.kind === 'reverted') throw callError(outcome);
  // The call must also succeed at the block's time.
  // If it succeeds only at our clock's time, our clock may be wrong, and the node may have been right to refuse.
  if (outcome.kind !== 'returned' || (await provedCall('finalized')).kind !== 'returned') return [];
  return [(outcome.gasUsed * 5n) / 4n];
}

async function estimateOfAll(provider: ChainProvider, from: string | undefined, fields: unknown): Promise<bigint> {
  const { results, refusals } = await askAll(provider, 'eth_estimateGas', [fields]);
  const estimates = estimatesIn(results);
  const gas = await highestAllowed(provider, from, estimates);
  if (gas !== undefined) return gas;
  if (estimates.length <= refusals.length) throw commonRefusal(refusals);
  throw limitReached(
    `account ${from} holds less than 0.01 coin, so its transactions may have at most ${unfundedTransactionGasMax} gas`,
    say`Nothing was sent.`,
  );
}

/** For a transaction that has failed, returns a higher gas limit with which some node expects it to succeed. */
export async function higherGasLimit(provider: ChainProvider, { raw, from }: SignedTransaction): Promise<bigint | undefined> {
  if (provider.follower === null) return undefined;
  const { to, data, value, gasLimit } = Transaction.from(raw);
  const { results } = await askAll(provider, 'eth_estimateGas', [provider.getRpcTransaction({ from, to, data, value })]);
  return highestAllowed(
    provider,
    from,
    estimatesIn(results).filter((gas) => gas > gasLimit),
  );
}

/** Lowers `gas` to the most that our validators accept from this account. An account with almost no coins has a lower limit. */
export async function allowedGas(provider: ChainProvider, from: string | undefined, gas: bigint): Promise<bigint> {
  if (provider.follower === null || from === undefined || gas <= unfundedTransactionGasMax) return gas;
  return (await provider.getBalance(from)) < fundedWeiMin ? unfundedTransactionGasMax : least(gas, transactionGasMax);
}

async function highestAllowed(provider: ChainProvider, from: string | undefined, estimates: bigint[]): Promise<bigint | undefined> {
  const gasMax = await allowedGas(provider, from, estimates.reduce(most, 0n));
  const allowed = estimates.filter((gas) => gas <= gasMax);
  return allowed.length === 0 ? undefined : allowed.reduce(most);
}

function estimatesIn(results: readonly unknown[]): bigint[] {
  return results.flatMap((result) => amount.safeParse(result).data ?? []).filter((gas) => gas <= transactionGasMax);
}

/** The gas that a transaction needs before any code runs (EIP-2028, EIP-3860). */
function intrinsicGas(data: Uint8Array, isCreation: boolean): bigint {
  const forData = data.reduce((gas, byte) => gas + (byte === 0 ? 4 : 16), 0);
  const forCreation = isCreation ? 32_000 + 2 * Math.ceil(data.length / 32) : 0;
  return BigInt(21_000 + forData + forCreation);
}
