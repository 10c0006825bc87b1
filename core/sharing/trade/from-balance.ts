/** Pays the market from an account's balance there, and sends only the rest as coins. */
import { isAppError } from '../../base/app-error.ts';

const RETRIES_MAX = 8;

/**
 * Calls `send` with the coins that the balance lacks. A withdrawal can use the balance while the transaction waits for its turn.
 * The market then refuses the transaction, so nothing is paid, and it is made again from the new balance.
 */
export async function fromBalance<Sent>(
  wei: bigint,
  balance: () => Promise<bigint>,
  send: (value: bigint) => Promise<Sent>,
): Promise<Sent> {
  for (let retries = 0; ; retries++) {
    const held = await balance();
    try {
      return await send(held < wei ? wei - held : 0n);
    } catch (error) {
      const isShort = isAppError(error, 'CHAIN_TRANSACTION_REJECTED') && String(error.data.reason).includes('BalanceTooSmall');
      if (!isShort || held === 0n || retries === RETRIES_MAX) throw error;
    }
  }
}
