/**
 * Helps a validator to finish the recovery of its lost votes (docs/spec/consensus.md, "Vote recovery").
 * The recovery ends only with new blocks, and an idle chain makes none. So the validator sends itself a transaction that changes nothing.
 */
import { computeAddress, Transaction } from 'ethers';
import { fromHex, type Hex } from '../../../base/bytes.ts';
import { tickMs } from '../../../consensus/limits.ts';
import type { Runtime } from '../../../consensus/runtime.ts';
import type { OrderedLedger } from '../../../ledger/ordering.ts';
import { transferGas } from '../../../ledger/senders.ts';
import { AccountKey } from '../../../platform/rules/chain/signatures.ts';
import type { ValidatorClock } from './validator-clock.ts';

const CHECK_MS = 250;

interface RecoveryOptions {
  readonly ledger: OrderedLedger;
  readonly runtime: Pick<Runtime, 'needsTransaction'>;
  readonly time: Pick<ValidatorClock, 'isInDoubt'>;
  /** The secp256k1 key of the validator's account. The account needs no coins. */
  readonly key: Uint8Array;
  /** Called on a ledger error. */
  readonly onFailure: (error: unknown) => void;
}

/** Returns the function to call at each timer tick. If the pool refuses the transaction, the next check submits it again. */
export function createRecoverySender({ ledger, runtime, time, key, onFailure }: RecoveryOptions): () => void {
  let ticks = 0;
  return () => {
    if (++ticks % (CHECK_MS / tickMs) !== 0 || !runtime.needsTransaction) return;
    // A block's time can never be corrected, so a validator that doubts its clock must not cause a block.
    if (time.isInDoubt()) return;
    // The transaction enters the pool within this call, so the other validators of a shared ledger see it and send none.
    ledger.submit(emptyTransaction(ledger, new AccountKey(key))).catch(onFailure);
  };
}

function emptyTransaction(ledger: OrderedLedger, key: AccountKey): Uint8Array {
  const to = computeAddress(key.publicKey).toLowerCase() as Hex;
  const { nonce } = ledger.account(to);
  const transaction = Transaction.from({ type: 0, chainId: ledger.chainId, nonce, gasPrice: 0n, gasLimit: transferGas, to, value: 0n });
  transaction.signature = key.sign(transaction.unsignedHash);
  return fromHex(transaction.serialized as Hex);
}
