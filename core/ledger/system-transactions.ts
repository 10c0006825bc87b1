/**
 * Defines and checks *system transactions*, which are sent to one of two reserved addresses. One address receives proofs that a validator
 * has misbehaved. The other receives *membership changes*, which carry the complete new list of validators. Such a change ends the *epoch*,
 * a run of blocks with the same validators (docs/spec/formats-ledger.md, "Changes of the members"). The ledger checks system transactions
 * when it builds or verifies a block. A call from a contract is never a system transaction.
 */

import { RLP } from '@ethereumjs/rlp';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { decodeAs, encodeAs, type Format, fields, hash, uint } from '../base/binary-format.ts';
import { equalBytes, fromHex, type Hex, toHex, utf8 } from '../base/bytes.ts';
import { decodedOrNothing } from '../base/codec.ts';
import { english, type Sentence, say } from '../base/sentence.ts';
import type { Committee } from '../consensus/committee.ts';
import type { Verify } from '../consensus/signing.ts';
import type { Block } from './block.ts';
import type { Evm } from './evm.ts';
import { decodeRecordCall, misbehaviourAddress, recordGasMin, recordIdOf } from './misbehaviour.ts';
import type { SignedTransaction } from './transaction.ts';
import { type ValidatorList, validatorChangeFault, validatorListFormat } from './validators.ts';

/** The address for membership changes. To the EVM it is an account without code. */
export const membershipAddress: Hex = '0x0000000000000000000000000000766f75636801';

export interface LedgerEpoch {
  readonly number: number;
  /** The height of the last block before the epoch. */
  readonly startHeight: number;
  readonly validators: ValidatorList;
  /**
   * The contract that approves membership changes.
   * If this field is absent, only the operator's account in the genesis document can change the validators.
   */
  readonly authorities?: Hex;
}

/** Extends `format` with an optional last field, `authorities`. A value without this field has exactly the same encoding as in `format`. */
function withAuthorities<T extends object>(format: Format<T>): Format<T & { readonly authorities?: Hex }> {
  return {
    write: (encoder, value) => {
      format.write(encoder, value);
      if (value.authorities !== undefined) encoder.fixed(fromHex(value.authorities), 20);
    },
    read: (decoder) => {
      const value = format.read(decoder);
      return decoder.isAtEnd ? value : { ...value, authorities: toHex(decoder.fixed(20)) };
    },
  };
}

export const ledgerEpochFormat: Format<LedgerEpoch> = withAuthorities(
  fields<Omit<LedgerEpoch, 'authorities'>>({ number: uint(8), startHeight: uint(8), validators: validatorListFormat }),
);

/** A membership change. Its name in the code is *order*, in the sense of a command. */
export interface MembershipOrder {
  readonly genesisHash: Hex;
  /** The change ends this epoch, and is invalid in any other epoch. */
  readonly epoch: number;
  readonly validators: ValidatorList;
  /**
   * The contract that approves all later membership changes. The first change that sets this field is the *hand-over*, in which the
   * network's creator passes control to the companies that run the network (the authorities).
   */
  readonly authorities?: Hex;
  /** Set if the change adds or removes a whole group. */
  readonly changesGroups?: true;
}

/** The format versions that introduced `authorities` and `changesGroups`. */
const handOverOrderVersion = 2;
const groupOrderVersion = 3;

function versionOf({ authorities, changesGroups }: MembershipOrder): number {
  if (changesGroups) return groupOrderVersion;
  return authorities === undefined ? 1 : handOverOrderVersion;
}

const membershipOrderFormat = withAuthorities(
  fields<Omit<MembershipOrder, 'authorities' | 'changesGroups'> & { readonly version: number }>({
    version: uint(2, groupOrderVersion),
    genesisHash: hash,
    epoch: uint(8),
    validators: validatorListFormat,
  }),
);

/** The storage slot in which contracts/Authorities.sol holds the hash of the latest approved membership change. */
const approvedOrderSlot = keccak_256(utf8('vouchsafe.validators.order'));

export function encodeMembershipOrder(order: MembershipOrder): Uint8Array {
  return encodeAs(membershipOrderFormat, { version: versionOf(order), ...order });
}

/** Decodes a membership change. Returns null if the data is malformed or has another format version. */
export function decodeMembershipOrder(data: Uint8Array): MembershipOrder | null {
  const decoded = decodedOrNothing(() => decodeAs(membershipOrderFormat, data)) ?? null;
  if (decoded === null) return null;
  const { version, ...order } = decoded;
  if (version === groupOrderVersion) return { ...order, changesGroups: true };
  return version === versionOf(order) ? order : null;
}

/** Returns the membership change in a block, or null. Only the block's last transaction can contain a change. */
export function membershipOrderIn(transactions: readonly Uint8Array[]): MembershipOrder | null {
  const last = transactions.at(-1);
  const called = last === undefined ? null : callOf(last);
  return called === null || toHex(called.to) !== membershipAddress ? null : decodeMembershipOrder(called.data);
}

/** Returns the epoch that starts after a final block, or null if the epoch continues. */
export function epochAfter({ header, transactions }: Block): LedgerEpoch | null {
  const order = membershipOrderIn(transactions);
  if (order === null) return null;
  const { validators, authorities } = order;
  return { number: header.epoch + 1, startHeight: header.height, validators, ...(authorities && { authorities }) };
}

export function isSystemTransaction({ to }: SignedTransaction): boolean {
  return to === membershipAddress || to === misbehaviourAddress;
}

/** Returns whether a transaction must be the last in its block. */
export function endsEpoch({ to }: SignedTransaction): boolean {
  return to === membershipAddress;
}

/** The parts of the ledger's state that are needed to check a system transaction. */
export interface SystemState {
  readonly genesisHash: Hex;
  /** The account that may change the validators until the hand-over. Null if the validators cannot be changed. */
  readonly operator: Hex | null;
  /** The epoch of the next block. */
  readonly epoch: LedgerEpoch;
  readonly verify: Verify;
  /** Returns the validators of an epoch, or undefined if the epoch has not begun. */
  readonly committeeOf: (epoch: number) => Committee | undefined;
  /** Whether the committed state has a misbehaviour record with this id. */
  readonly isRecorded: (id: Hex) => boolean;
  /** The contracts' state after the last block. */
  readonly evm: Pick<Evm, 'code' | 'storage'>;
}

/** The result of checking a transaction. `recordId` identifies the misbehaviour that a valid transaction records, if any. */
export type SystemVerdict =
  | { readonly ok: true; readonly recordId: Hex | null }
  /** `membershipFault` explains a refused membership change to the operator. */
  | { readonly ok: false; readonly reason: string; readonly membershipFault?: Sentence };

/** Checks whether the rules for system transactions allow `transaction` in the next block. An ordinary transaction always passes. */
export function checkSystem(transaction: SignedTransaction, state: SystemState): SystemVerdict {
  if (transaction.to === membershipAddress) {
    const fault = membershipFaultOf(transaction, state);
    return fault === null
      ? validWithoutRecord
      : { ok: false, reason: `the change of validators is refused: ${english(fault)}`, membershipFault: fault };
  }
  return transaction.to === misbehaviourAddress ? checkRecord(transaction, state) : validWithoutRecord;
}

const validWithoutRecord: SystemVerdict = { ok: true, recordId: null };

function checkRecord({ value, data, gasLimit }: SignedTransaction, { verify, committeeOf, isRecorded }: SystemState): SystemVerdict {
  const refused = (fault: string): SystemVerdict => ({ ok: false, reason: `this report of misbehaviour is refused: ${fault}` });
  if (value !== 0n) return refused('it sends coins, which nobody could get back');
  if (gasLimit < recordGasMin) return refused(`it has less than ${recordGasMin} gas`);
  const decoded = decodeRecordCall(data, verify, committeeOf);
  if (decoded === null) return refused('its data is not a valid proof');
  const recordId = recordIdOf(decoded.committee, decoded.misbehaviour);
  return isRecorded(recordId) ? refused('the misbehaviour is recorded already') : { ok: true, recordId };
}

function membershipFaultOf(
  { sender, value, data }: SignedTransaction,
  { genesisHash, operator, epoch, evm }: SystemState,
): Sentence | null {
  if (epoch.authorities === undefined && sender !== operator)
    return say`account ${sender} is not the operator account of the genesis document`;
  if (value !== 0n) return say`it sends coins, which nobody could get back`;
  const order = decodeMembershipOrder(data);
  if (order === null) return say`its data is not a list of validators`;
  if (epoch.authorities !== undefined && !equalBytes(evm.storage(epoch.authorities, approvedOrderSlot), keccak_256(data)))
    return say`a majority of the authorities has not approved it`;
  if (order.authorities !== undefined && evm.code(order.authorities).length === 0) return say`there is no contract at ${order.authorities}`;
  return orderFault(order, genesisHash, epoch);
}

/**
 * Checks that a membership change is valid in `epoch`. Returns the reason if it is invalid, and null otherwise.
 * The caller must check who approved the change.
 */
export function orderFault(order: MembershipOrder, genesisHash: Hex, epoch: LedgerEpoch): Sentence | null {
  if (order.genesisHash !== genesisHash) return say`it is for another network`;
  if (order.epoch !== epoch.number) return say`it is for epoch ${order.epoch}, but the current epoch is ${epoch.number}`;
  if (order.authorities === epoch.authorities)
    return validatorChangeFault(epoch.validators, order.validators) ?? versionFault(order, epoch);
  if (epoch.authorities !== undefined) return say`it does not contain the address of the current Authorities contract`;
  const isSameList = equalBytes(encodeAs(validatorListFormat, order.validators), encodeAs(validatorListFormat, epoch.validators));
  return isSameList ? versionFault(order, epoch) : say`a hand-over must not change the list of validators`;
}

/**
 * Checks that a membership change uses format version 3 if, and only if, it adds or removes a group of validators.
 * A signer who has not asked for a change of the groups therefore cannot be tricked into one by a forged list.
 */
function versionFault({ changesGroups, validators }: MembershipOrder, epoch: LedgerEpoch): Sentence | null {
  const keepsGroups = validators.length === epoch.validators.length;
  if (changesGroups) return keepsGroups ? say`an order of version 3 must add or remove a group` : null;
  return keepsGroups ? null : say`only an order of version 3 can add or remove a group`;
}

/** Extracts the recipient and data of a transaction of type 0, 1 or 2, without checking its signature. Returns null for other input. */
function callOf(raw: Uint8Array): { readonly to: Uint8Array; readonly data: Uint8Array } | null {
  const kind = raw[0] ?? 0;
  const isTyped = kind === 1 || kind === 2;
  let decoded: unknown;
  try {
    decoded = RLP.decode(isTyped ? raw.subarray(1) : raw);
  } catch {
    return null; // the ledger refuses an undecodable transaction later, when it executes the block
  }
  if (!Array.isArray(decoded)) return null;
  const recipientIndex = kind === 2 ? 5 : kind === 1 ? 4 : 3;
  const [to, , data]: unknown[] = decoded.slice(recipientIndex, recipientIndex + 3);
  return to instanceof Uint8Array && data instanceof Uint8Array ? { to, data } : null;
}
