/**
 * Sends a signed transaction to the chain nodes, and classifies the response: accepted (`taken`), fee too low (`underpriced`), or nonce
 * used by another pending transaction (`rival`). transaction-delivery.ts then waits until the transaction is final.
 */
import { isError } from 'ethers';
import { AppError, fallBackTo, isAppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { SignedTransaction } from '../../rules/chain/chain.ts';
import type { ChainProvider } from '../connection/ethers-provider.ts';
import { askAll, commonRefusal, isOneNodesFailure, rpcErrorIn } from '../verified/all-nodes.ts';

/** The EIP-1474 error code for a request that exceeds a limit of the node. Our validators return it when a quota is used up. */
const LIMIT_EXCEEDED = -32_005;

/** The consequence of a refusal after sending. A node can refuse a transaction, and still keep it or pass it on. */
export const mayBeRecorded = say`The transaction was refused for now. Because it is already signed, the chain may still record it later.`;

/** A node's response to a transaction. `rival` means that another transaction with the same nonce is pending. */
export type Reception = { readonly kind: 'taken' | 'rival' } | { readonly kind: 'underpriced'; readonly error: unknown };

/**
 * Which nodes get the transaction, if the provider verifies the chain with a light client (its `follower`).
 * One node may not be enough, because any node can refuse the transaction falsely, or accept it and drop it.
 * `current`: the current node, and all others only if it refuses.
 * `any`: all nodes, and one acceptance is enough.
 * `majority`: all nodes, and most of those that respond must accept.
 */
export type Reach = 'current' | 'any' | 'majority';

export async function broadcast(provider: ChainProvider, transaction: SignedTransaction, reach: Reach = 'current'): Promise<Reception> {
  try {
    await submit(provider, transaction, reach);
    return { kind: 'taken' };
  } catch (error) {
    if (isError(error, 'REPLACEMENT_UNDERPRICED')) return { kind: 'rival' };
    const response = (error as { error?: { code?: unknown; message?: unknown } }).error;
    const message = String(response?.message ?? (error as Error).message);
    if (response?.code === LIMIT_EXCEEDED) throw limitReached(message, mayBeRecorded, error);
    // The node has this transaction, or the nonce is used. The next attempt finds out which transaction used it.
    if (/already ?known|already imported|nonce too low|oldnonce|known transaction|nonce has already been used/i.test(message))
      return { kind: 'taken' };
    if (/replacement ?not ?allowed|could not replace/i.test(message)) return { kind: 'rival' };
    if (/underpriced|base ?fee|fee ?too ?low|(?:gas price|tip cap).*(?:low|minimum)/i.test(message)) return { kind: 'underpriced', error };
    throw error;
  }
}

/** Sends a stored transaction. Returns false if the nodes refuse it, and its nonce is therefore still free. */
export async function occupiesNonce(provider: ChainProvider, transaction: SignedTransaction): Promise<boolean> {
  return broadcast(provider, transaction).then(({ kind }) => kind !== 'underpriced', fallBackTo(false, isRefusedTransaction));
}

/** Returns whether {@link broadcast} failed because a node refused the transaction, and not because no node was reachable. */
export function isRefusedTransaction(error: unknown): boolean {
  return isAppError(error, 'CHAIN_LIMIT_REACHED') || rpcErrorIn(error) !== undefined;
}

async function submit(provider: ChainProvider, { raw }: SignedTransaction, reach: Reach): Promise<void> {
  const isVerified = provider.follower !== null;
  try {
    if (!isVerified || reach === 'current') return await provider.send('eth_sendRawTransaction', [raw]);
  } catch (error) {
    if (!isVerified || !isOneNodesFailure(error)) throw error;
  }
  const enough = reach === 'majority' ? provider.nodeCount / 2 : 0;
  const { results, refusals } = await askAll(provider, 'eth_sendRawTransaction', [raw], ({ results }) => results.length > enough);
  if (results.length <= (reach === 'majority' ? refusals.length : 0)) throw commonRefusal(refusals);
}

export function limitReached(reason: string, consequence: Sentence, cause?: unknown): AppError {
  return new AppError(
    'CHAIN_LIMIT_REACHED',
    {
      what: say`The node accepts no more transactions from this account now: ${reason.replace(/\.$/, '')}.`,
      consequence,
      remedy: 'Wait until your earlier transactions are recorded, or ask the network operator for coins. Then repeat the step.',
    },
    { data: { reason }, cause },
  );
}
