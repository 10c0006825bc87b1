/**
 * Reads the nonce for a transaction that may be sent only after a check against the local chain index (see `Guard` in
 * core/platform/rules/workflows/outbox.ts). That check must see all earlier transactions of the account, so this code also waits for the index to catch up.
 */
import type { Hex } from '../../../base/bytes.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import type { ChainIndex } from '../../../platform/chain/index/chain-index.ts';
import { finalStateTag } from '../../../platform/chain/readers/finality.ts';
import { receiptPace } from '../../../platform/chain/transactions/transaction-delivery.ts';
import { poll } from '../../../platform/system/polling.ts';
import { beginWait } from '../../../platform/system/waits.ts';

/**
 * Returns the account's next nonce, once the index holds every transaction with a lower one.
 * The index may hold later transactions of the account too. One of them has then used the nonce, so nothing signed with it takes effect.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function finalNonce(index: ChainIndex, account: Hex, signal?: AbortSignal): Promise<number> {
  const { provider, network } = index;
  const read = withChainErrors(async () => {
    const tag = await finalStateTag(provider, network.chain.confirmations);
    if (tag !== 'latest') return { nonce: await provider.getTransactionCount(account, tag), block: tag };
    // Our validators serve only the latest state, so read the nonce before and after the block number.
    // If both reads agree, the nonce belongs to that block.
    const nonce = await provider.getTransactionCount(account, tag);
    const block = await provider.getBlockNumber();
    return nonce === (await provider.getTransactionCount(account, tag)) ? { nonce, block } : undefined;
  });
  using _wait = beginWait('the chain to confirm your latest transactions');
  const { nonce, block } = await poll(read, { ...receiptPace, signal });
  return await poll(async () => ((await index.catchUp()).number >= block ? nonce : undefined), { ...receiptPace, signal });
}
