/**
 * Tracks the validators of the current and past epochs, and their recorded misbehaviour.
 * An epoch is a run of blocks with the same validators.
 * The checks of system transactions (system-transactions.ts) use the state in this module.
 */
import { decodeAs } from '../base/binary-format.ts';
import type { Hex } from '../base/bytes.ts';
import { say } from '../base/sentence.ts';
import { Committee } from '../consensus/committee.ts';
import { isProof } from '../consensus/evidence.ts';
import type { Verify } from '../consensus/signing.ts';
import type { Evm } from './evm.ts';
import { corruptStore } from './head-record.ts';
import { epochKey, type StoreView } from './ledger-store.ts';
import { encodeRecordCall, type Misbehaviour, misbehaviourAddress, recordIdOf, recordSlotOf } from './misbehaviour.ts';
import { type LedgerEpoch, ledgerEpochFormat, type SystemState } from './system-transactions.ts';
import { membersOf } from './validators.ts';

const committeesMax = 16;

interface EpochsOptions {
  readonly genesisHash: Hex;
  readonly operator: Hex | null;
  readonly store: StoreView;
  readonly evm: Evm;
  readonly verify: Verify;
}

export class Epochs implements SystemState {
  readonly genesisHash: Hex;
  readonly operator: Hex | null;
  readonly verify: Verify;
  readonly evm: Evm;
  readonly #store: StoreView;
  /** A cache of recently used committees. */
  readonly #committees = new Map<number, Committee>();
  #epoch: LedgerEpoch;

  /** `headEpoch` is the epoch of the last final block. */
  constructor({ genesisHash, operator, store, evm, verify }: EpochsOptions, headEpoch: number) {
    this.genesisHash = genesisHash;
    this.operator = operator;
    this.verify = verify;
    this.#store = store;
    this.evm = evm;
    // If the last block changed the validators, the store already has the epoch after that block. That epoch is then the current one.
    const epoch = this.at(headEpoch + 1) ?? this.at(headEpoch);
    if (epoch === undefined) throw corruptStore(say`The members of epoch ${headEpoch} are missing.`);
    this.#epoch = epoch;
  }

  /** The epoch of the next block. */
  get epoch(): LedgerEpoch {
    return this.#epoch;
  }

  begin(epoch: LedgerEpoch): void {
    this.#epoch = epoch;
  }

  /** Returns the epoch with this number, or undefined if it has not begun. */
  at(number: number): LedgerEpoch | undefined {
    const bytes = this.#store.get(epochKey(number));
    return bytes === undefined ? undefined : decodeAs(ledgerEpochFormat, bytes);
  }

  readonly committeeOf = (number: number): Committee | undefined => {
    const known = this.#committees.get(number);
    if (known !== undefined) return known;
    const epoch = this.at(number);
    if (epoch === undefined || epoch.validators.length === 0) return undefined;
    const committee = new Committee(this.genesisHash, number, membersOf(epoch.validators));
    this.#committees.set(number, committee);
    for (const oldest of [...this.#committees.keys()].slice(0, -committeesMax)) this.#committees.delete(oldest);
    return committee;
  };

  readonly isRecorded = (id: Hex): boolean => this.evm.storage(misbehaviourAddress, recordSlotOf(id)).some((byte) => byte !== 0);

  /**
   * Returns the call data for a transaction that records a proof of misbehaviour on the chain.
   * Returns null if the proof is invalid or already recorded.
   */
  recordCall(misbehaviour: Misbehaviour): Uint8Array | null {
    const committee = this.committeeOf(misbehaviour.epoch);
    if (committee === undefined || !isProof(committee, this.verify, misbehaviour.evidence)) return null;
    return this.isRecorded(recordIdOf(committee, misbehaviour)) ? null : encodeRecordCall(committee, misbehaviour);
  }
}
