/**
 * Signed Ethereum transactions of type 0 (EIP-155), 1 (EIP-2930) and 2 (EIP-1559). Types 3 and 4 are refused.
 * The ledger never charges fees. It still accepts the fee fields, so standard clients work unchanged.
 */
import { type Common, createCustomCommon, Hardfork, Mainnet } from '@ethereumjs/common';
import { createTxFromRLP, paramsTx, type TypedTransaction } from '@ethereumjs/tx';
import { type Hex, toHex } from '../base/bytes.ts';
import { readTransactionBytesMax, readTransactionsMax, transactionBytesMax, transactionGasMax } from './limits.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';

/** The cryptographic primitives that an adapter provides. */
export interface TransactionCrypto {
  readonly keccak256: Keccak256;
  /** Recovers the 64-byte public key from a secp256k1 signature. Throws if the signature is invalid. */
  recoverPublicKey(messageHash: Uint8Array, signature: Uint8Array, recoveryId: number): Uint8Array;
}

/** An address and the storage slots that a transaction plans to access (EIP-2930). */
export interface AccessListEntry {
  readonly address: Hex;
  readonly storageKeys: readonly Hex[];
}

/** A transaction whose signature was verified. */
export interface SignedTransaction {
  /** Keccak-256 of the transaction's canonical encoding. That encoding equals `raw`, unless the sender padded a number. */
  readonly hash: Hex;
  /** The encoded transaction, including its signature. */
  readonly raw: Uint8Array;
  readonly type: 0 | 1 | 2;
  readonly chainId: number;
  readonly sender: Hex;
  readonly nonce: number;
  readonly gasLimit: bigint;
  /** The recipient, or null if the transaction creates a contract. */
  readonly to: Hex | null;
  /** The amount to transfer, in wei. */
  readonly value: bigint;
  readonly data: Uint8Array;
  readonly accessList: readonly AccessListEntry[];
  /** The offered fees in wei per gas. They are never charged. Types 0 and 1 have `gasPrice`, and type 2 has two maximum fees. */
  readonly fees: { readonly gasPrice: bigint } | { readonly maxFeePerGas: bigint; readonly maxPriorityFeePerGas: bigint };
  readonly signature: { readonly r: bigint; readonly s: bigint; readonly v: bigint };
}

export type TransactionVerdict =
  { readonly ok: true; readonly transaction: SignedTransaction } | { readonly ok: false; readonly reason: string };

/** Decodes a transaction and checks its signature. Refuses a transaction that was signed for another chain. */
export type TransactionDecoder = (raw: Uint8Array) => TransactionVerdict;

/**
 * Returns the ledger's EVM rules.
 * These are the rules of the Cancun fork, plus the Osaka fork's limits and prices for modular exponentiation.
 * Without the Osaka limits, one transaction could delay a block by 15 seconds.
 */
export function ledgerCommon(chainId: number, crypto: TransactionCrypto): Common {
  return createCustomCommon({ chainId, name: 'vouchsafe' }, Mainnet, {
    hardfork: Hardfork.Cancun,
    eips: [...ledgerEips],
    customCrypto: {
      keccak256: crypto.keccak256,
      ecrecover: (messageHash, v, r, s, signedChainId) => {
        const signature = new Uint8Array(64);
        signature.set(r, 32 - r.length);
        signature.set(s, 64 - s.length);
        const recoveryId = signedChainId === undefined ? (v > 1n ? v - 27n : v) : v - (2n * signedChainId + 35n);
        if (recoveryId !== 0n && recoveryId !== 1n) throw new Error('recovery identifier is not 0 or 1');
        return crypto.recoverPublicKey(messageHash, signature, Number(recoveryId));
      },
      kzg: blobsUnavailable,
    },
  });
}

/** EIP-7823 and EIP-7883: bounds and prices of modular exponentiation. */
export const ledgerEips: readonly number[] = [7823, 7883];

/** This network has no blob commitments, so the precompiled contract for point evaluation always reports failure. */
const blobsUnavailable = {
  blobToKzgCommitment: refuseBlob,
  computeBlobProof: refuseBlob,
  verifyProof: () => false,
  verifyBlobProofBatch: () => false,
  computeCells: refuseBlob,
  computeCellsAndProofs: refuseBlob,
  recoverCellsAndProofs: refuseBlob,
  verifyCellKzgProofBatch: () => false,
};

function refuseBlob(): never {
  throw new Error('this network has no blobs');
}

/**
 * Loads the ethereumjs library's constants for transactions, such as gas costs, into `common` once. Then disables further updates.
 * Otherwise the library would reload the constants for each transaction. Reloading takes longer than all other work for a coin transfer.
 */
export function fixParameters(common: Common): void {
  common.updateParams(paramsTx);
  common.updateParams = () => undefined;
}

/** Creates a transaction decoder. `rules` must come from {@link ledgerCommon}. */
export function transactionDecoder(rules: Common): TransactionDecoder {
  const common = rules.copy();
  fixParameters(common);
  const chainId = common.chainId();
  return (raw) => {
    if (raw.length > transactionBytesMax) return refused(`transaction is longer than ${transactionBytesMax} bytes`);
    const kind = raw[0] as number;
    if (raw.length === 0 || (kind < 0xc0 && kind !== 1 && kind !== 2)) return refused('transaction type not supported: use type 0, 1 or 2');
    let decoded: TypedTransaction;
    let sender: Hex;
    try {
      decoded = createTxFromRLP(raw, { common, freeze: false });
      if (decoded.v === undefined || decoded.r === undefined || decoded.s === undefined) return refused('transaction is not signed');
      if (kind >= 0xc0 && decoded.v < 35n) return refused('transaction has no chain id (EIP-155)');
      sender = decoded.getSenderAddress().toString() as Hex;
    } catch (error) {
      return refused(`malformed transaction: ${error instanceof Error ? error.message.split(' (')[0] : 'unreadable'}`);
    }
    if (kind < 0xc0 && 'chainId' in decoded && decoded.chainId !== chainId) return refused('transaction is for another chain');
    if (decoded.gasLimit < decoded.getIntrinsicGas())
      return refused(`intrinsic gas too low: this transaction needs at least ${decoded.getIntrinsicGas()}`);
    if (decoded.gasLimit > transactionGasMax) return refused(`gas limit is above ${transactionGasMax}`);
    if (decoded.nonce >= BigInt(Number.MAX_SAFE_INTEGER)) return refused('nonce is too large');
    return {
      ok: true,
      transaction: {
        hash: toHex(decoded.hash()),
        raw,
        type: kind >= 0xc0 ? 0 : (kind as 1 | 2),
        chainId: Number(chainId),
        sender,
        nonce: Number(decoded.nonce),
        gasLimit: decoded.gasLimit,
        to: decoded.to === undefined ? null : (decoded.to.toString() as Hex),
        value: decoded.value,
        data: decoded.data,
        accessList:
          'accessList' in decoded
            ? decoded.accessList.map(([address, keys]) => ({ address: toHex(address), storageKeys: keys.map(toHex) }))
            : [],
        fees:
          'maxFeePerGas' in decoded
            ? { maxFeePerGas: decoded.maxFeePerGas, maxPriorityFeePerGas: decoded.maxPriorityFeePerGas }
            : { gasPrice: (decoded as { gasPrice: bigint }).gasPrice },
        signature: { r: decoded.r, s: decoded.s, v: decoded.v },
      },
    };
  };
}

/** Caches recently decoded transactions, because all ledgers in a process receive the same transactions. */
export function cachingDecoder(decode: TransactionDecoder, keccak256: Keccak256): TransactionDecoder {
  const cache = new Map<Hex, Extract<TransactionVerdict, { readonly ok: true }>>();
  let bytes = 0;
  return (raw) => {
    if (raw.length > transactionBytesMax) return decode(raw);
    const hash = toHex(keccak256(raw));
    const known = cache.get(hash);
    // Return the caller's `raw` array instead of the cached array.
    // TransactionSpread, which forwards transactions to peers, recognises a transaction by the object identity of its array.
    // With the cached array, TransactionSpread would treat a resubmitted transaction as already handled, and ignore it.
    if (known !== undefined) return { ok: true, transaction: { ...known.transaction, raw } };
    const verdict = decode(raw);
    if (!verdict.ok) return verdict;
    cache.set(hash, verdict);
    bytes += raw.length;
    for (const [oldest, { transaction }] of cache) {
      if (cache.size <= readTransactionsMax && bytes <= readTransactionBytesMax) break;
      cache.delete(oldest);
      bytes -= transaction.raw.length;
    }
    return verdict;
  };
}

function refused(reason: string): TransactionVerdict {
  return { ok: false, reason };
}
