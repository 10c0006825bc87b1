/**
 * Prepares a change to a network's validators, such as adding or replacing one.
 * Computes the next list of validators, and wraps it in an *order*, the transaction data that tells the chain to switch to this list.
 * `orderFault` in system-transactions.ts decides whether the order is valid.
 */
import type { Hex } from '../base/bytes.ts';
import type { LedgerEpoch, MembershipOrder } from './system-transactions.ts';
import type { ListedValidator, ValidatorList } from './validators.ts';

export type ValidatorChange =
  | { readonly kind: 'add'; readonly group: number; readonly validator: ListedValidator }
  | { readonly kind: 'remove'; readonly key: string }
  /** `by` is the new validator. If it has the same key as the old one, only the connection details change. */
  | { readonly kind: 'replace'; readonly key: string; readonly by: ListedValidator }
  | { readonly kind: 'add-group'; readonly validators: readonly ListedValidator[] }
  | { readonly kind: 'remove-group'; readonly group: number };

/** Returns the list of validators after `change`, or null if the change names a group or a key that does not exist. */
export function changedList(present: ValidatorList, change: ValidatorChange): ValidatorList | null {
  if ('group' in change && present[change.group] === undefined) return null;
  if ('key' in change && !present.flat().some(({ key }) => key === change.key)) return null;
  switch (change.kind) {
    case 'add':
      return present.map((group, index) => (index === change.group ? [...group, change.validator] : group));
    case 'remove':
      return present.map((group) => group.filter(({ key }) => key !== change.key));
    case 'replace':
      return present.map((group) => group.map((validator) => (validator.key === change.key ? change.by : validator)));
    case 'add-group':
      return [...present, change.validators];
    case 'remove-group':
      return present.toSpliced(change.group, 1);
  }
}

/**
 * Returns the order that replaces the validators of `epoch` with `validators`. Uses the oldest format version that can express the change.
 */
export function orderFor(genesisHash: Hex, epoch: Omit<LedgerEpoch, 'startHeight'>, validators: ValidatorList): MembershipOrder {
  const { number, authorities } = epoch;
  const order = { genesisHash, epoch: number, validators, ...(authorities && { authorities }) };
  return validators.length === epoch.validators.length ? order : { ...order, changesGroups: true };
}
