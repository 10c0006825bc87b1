/**
 * Tells members from strangers, so that the pool can prefer members and give each sender a budget (budgets.ts).
 * It reads only the public registry of pseudonyms, so a validator does not learn which pseudonyms belong together.
 */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { concatBytes, equalBytes, type Hex, toBigEndian, toHex, utf8 } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import type { Evm } from './evm.ts';
import { fundedWeiMin } from './limits.ts';
import type { Keccak256 } from './merkle-patricia-trie.ts';
import { isSystemTransaction } from './system-transactions.ts';
import type { SignedTransaction } from './transaction.ts';

/** The addresses that a validator knows from the network file. */
export interface KnownAccounts {
  readonly registry: Hex;
  /** The accounts of the authorities. */
  readonly services: readonly Hex[];
}

export interface SenderOptions {
  readonly clock: Clock;
  readonly keccak256: Keccak256;
  /** Only a node's validators have a network file. Without it, the pool prefers no member and applies no budgets. */
  readonly knownAccounts?: () => KnownAccounts | undefined;
}

/**
 * `former` is a revoked or expired pseudonym.
 * The last four kinds are not enrolled. `nonceFiller` is an account that uses up its nonces after a restore has lost its enrolment.
 */
export type SenderKind = 'service' | 'member' | 'former' | 'system' | 'nonceFiller' | 'funded' | 'stranger';

const enrolSelector = keccak_256(utf8('enrol((address,bytes32,bytes32,uint32,uint64,uint256),bytes)')).subarray(0, 4);
/** The storage slot of `_entities` in contracts/EntityRegistry.sol. */
const entitiesSlot = 2n;
export const transferGas = 21_000n;

export class Senders {
  readonly #options: SenderOptions;
  readonly #evm: Evm;

  constructor(options: SenderOptions, evm: Evm) {
    this.#options = options;
    this.#evm = evm;
  }

  /** Returns the kind of the transaction's sender, or undefined if this validator has no network file. */
  kindOf(transaction: SignedTransaction): SenderKind | undefined {
    const known = this.#options.knownAccounts?.();
    if (known === undefined) return undefined;
    const { sender, to, gasLimit } = transaction;
    if (known.services.includes(sender)) return 'service';
    const { expirySeconds, isRevoked } = this.#entity(known.registry, sender);
    if (expirySeconds > 0) return isRevoked || this.#options.clock.nowMs() / 1000 > expirySeconds ? 'former' : 'member';
    if (isSystemTransaction(transaction)) return 'system';
    if (to === sender && gasLimit === transferGas) return 'nonceFiller';
    return this.#evm.account(sender).balance >= fundedWeiMin ? 'funded' : 'stranger';
  }

  /** Returns whether the transaction asks the registry to enrol its own sender. It does not check the authorities' signature. */
  isOwnEnrolment({ sender, to, data }: SignedTransaction): boolean {
    if (to !== this.#options.knownAccounts?.()?.registry) return false;
    return equalBytes(data.subarray(0, 36), concatBytes(enrolSelector, word(sender)));
  }

  /** Returns whether the pool prefers the transaction even without coins. The strangers' budget keeps forged enrolments rare. */
  isPreferred(transaction: SignedTransaction): boolean {
    if (isSystemTransaction(transaction) || this.isOwnEnrolment(transaction)) return true;
    const kind = this.kindOf(transaction);
    return kind === 'member' || kind === 'service';
  }

  /** Reads the third slot of the pseudonym's `Entity`. From its lowest bit, it holds `uint32 roles, uint64 expiry, bool revoked`. */
  #entity(registry: Hex, pseudonym: Hex): { expirySeconds: number; isRevoked: boolean } {
    const firstSlot = BigInt(toHex(this.#options.keccak256(concatBytes(word(pseudonym), word(entitiesSlot)))));
    const packed = BigInt(toHex(this.#evm.storage(registry, word(firstSlot + 2n))));
    return { expirySeconds: Number(BigInt.asUintN(64, packed >> 32n)), isRevoked: packed >> 96n !== 0n };
  }
}

function word(value: Hex | bigint): Uint8Array {
  return toBigEndian(BigInt(value), 32);
}
