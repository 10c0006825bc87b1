/** The sender behind a home's outbox. It signs nothing on a wrong or restored chain, and tells the home how each transaction ended. */
import type { ChainIndex } from '../../../adapters/chain/index/chain-index.ts';
import { markOfAnchor } from '../../../adapters/chain/index/verified-events.ts';
import type { TransactionSender } from '../../../sharing/chain.ts';
import { type ChainMemory, networkRestored } from './chain-memory.ts';

export function checkedSender(
  sender: TransactionSender,
  index: ChainIndex,
  memory: ChainMemory,
  checkNetwork: () => Promise<void>,
): TransactionSender {
  const { follower } = index.provider;
  /** Catches up, because a transaction can be the first contact with the chain since a start or an outage. */
  const requireNoLoss = async () => {
    memory.requireNoLoss();
    if (follower !== null && !index.status().isCurrent && !(await index.isJoining())) await index.catchUp();
  };

  return {
    async nextNonce(account, stored) {
      await requireNoLoss();
      await checkNetwork();
      const nonce = await sender.nextNonce(account, stored);
      if (nonce < (memory.nonces[account] ?? 0)) await index.catchUp();
      return nonce;
    },
    prepare: (...values) => sender.prepare(...values),
    carries: (transaction, call) => sender.carries(transaction, call),
    async deliver(transaction, signal, replacing) {
      // After a loss, the transaction could wait for ever behind the nonces that are free again.
      const lost = new AbortController();
      const stopListening = memory.onLoss(() => lost.abort(networkRestored()));
      try {
        await requireNoLoss();
        const fate = await sender.deliver(transaction, signal ? AbortSignal.any([signal, lost.signal]) : lost.signal, replacing);
        if (follower !== null) await memory.relyOn(markOfAnchor(follower.anchor ?? (await follower.head())), transaction);
        if (fate.kind === 'final') index.expect(fate.transaction.blockNumber);
        return fate;
      } catch (error) {
        memory.requireNoLoss();
        throw error;
      } finally {
        stopListening();
      }
    },
  };
}
