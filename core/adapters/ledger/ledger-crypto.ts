/**
 * Loads native libsecp256k1 for signature recovery, and a WebAssembly implementation of Keccak-256.
 * Both give the same results as the default implementations of ethereumjs, and are about ten times faster.
 */
import { createKeccak } from 'hash-wasm';
import secp256k1 from 'secp256k1';
import type { TransactionCrypto } from '../../ledger/transaction.ts';

export async function loadLedgerCrypto(): Promise<TransactionCrypto> {
  const hasher = await createKeccak(256);
  return {
    keccak256: (bytes) => hasher.init().update(bytes).digest('binary'),
    recoverPublicKey: (messageHash, signature, recoveryId) => secp256k1.ecdsaRecover(signature, recoveryId, messageHash, false).subarray(1),
  };
}
