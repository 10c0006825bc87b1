/**
 * The chain's validators are arranged in groups, and their list can change only one step at a time, for example by replacing one validator.
 * This file finds the steps from the present list to a target list (docs/spec/nodes.md).
 * Each step depends only on the two lists, so all companies derive the same step, even after a crash. Only validators of the target are
 * ever added, and the list shrinks last. So as long as the target's validators run, no group loses its ability to vote.
 */
import { changedList, type ValidatorChange } from '../../../ledger/validator-changes.ts';
import {
  isSameValidator,
  type ListedValidator,
  type ValidatorList,
  validatorChangeFault,
  validatorListFault,
} from '../../../ledger/validators.ts';

type Group = readonly ListedValidator[];

/** A present group (with the index `group`), compared with the target group that it becomes (`wanted`). */
interface Difference {
  readonly group: number;
  readonly wanted: Group;
  /** The wanted validators that are in no group yet. */
  readonly free: Group;
  /** The validators that belong in another group. A key cannot be listed twice, so they must leave this one first. */
  readonly misplaced: Group;
  /** The validators that the target lacks. */
  readonly leaving: Group;
}

/**
 * Returns the list after each step. The order of the groups and validators in `target` does not matter. Returns null if the target cannot
 * be reached, for example if two validators must swap groups and no new one can replace one of them temporarily.
 */
export function validatorSteps(present: ValidatorList, target: ValidatorList): ValidatorList[] | null {
  if (validatorListFault(target) !== null) return null;
  const steps: ValidatorList[] = [];
  for (let list = present; ;) {
    const change = addressChange(list, target) ?? seatChange(list, target);
    if (change === null) return steps;
    const next = changedList(list, change);
    if (next === null || validatorChangeFault(list, next) !== null) return null;
    steps.push(next);
    list = next;
  }
}

/**
 * Returns a step that updates a validator which is in both lists, but with different details such as its address.
 * Returns null if there is none.
 */
function addressChange(present: ValidatorList, target: ValidatorList): ValidatorChange | null {
  const listed = new Map(present.flat().map((validator) => [validator.key, validator]));
  const by = target.flat().find((validator) => listed.has(validator.key) && !isSameValidator(validator, listed.get(validator.key)));
  return by === undefined ? null : { kind: 'replace', key: by.key, by };
}

/** Returns the next step that changes which validators belong to which group. Returns null if the groups match the target. */
function seatChange(present: ValidatorList, target: ValidatorList): ValidatorChange | null {
  const differences = differencesOf(present, target);
  const [standIn] = without(target.flat(), present.flat());
  for (const { free, misplaced } of differences) {
    if (free[0] && misplaced[0]) return { kind: 'replace', key: misplaced[0].key, by: free[0] };
  }
  // Misplaced validators can block each other, if each needs the other's seat.
  // Break the cycle by replacing one of them temporarily with a validator that has no seat yet.
  const allMisplaced = differences.flatMap(({ misplaced }) => misplaced);
  for (const { wanted, misplaced } of differences) {
    const [waiting] = among(wanted, allMisplaced);
    if (standIn && waiting && misplaced[0]) return { kind: 'replace', key: waiting.key, by: standIn };
  }
  for (const { group, free, leaving } of differences) {
    if (free[0] && leaving[0]) return { kind: 'replace', key: leaving[0].key, by: free[0] };
    if (free[0]) return { kind: 'add', group, validator: free[0] };
  }
  return sizeChange(differences, target);
}

/**
 * Returns a step that removes a surplus validator, or removes or adds a group.
 * Changes of a whole group come last, because they need every validator of the next list.
 */
function sizeChange(differences: readonly Difference[], target: ValidatorList): ValidatorChange | null {
  const [surplus] = differences.flatMap(({ wanted, leaving, misplaced }) => (wanted.length === 0 ? [] : [...leaving, ...misplaced]));
  if (surplus) return { kind: 'remove', key: surplus.key };
  const unwanted = differences.find(({ wanted }) => wanted.length === 0);
  if (unwanted) return { kind: 'remove-group', group: unwanted.group };
  const validators = target.find((group) => !differences.some(({ wanted }) => wanted === group));
  return validators ? { kind: 'add-group', validators } : null;
}

/** Pairs the present groups with the target's groups, beginning with those that share the most validators. */
function differencesOf(present: ValidatorList, target: ValidatorList): Difference[] {
  const candidates = present.flatMap((own) => target.map((wanted) => ({ own, wanted, shared: among(own, wanted).length })));
  const paired = new Map<Group, Group>();
  for (const { own, wanted } of candidates.sort((left, right) => right.shared - left.shared)) {
    if (!paired.has(own) && ![...paired.values()].includes(wanted)) paired.set(own, wanted);
  }
  return present.map((own, group) => {
    const wanted = paired.get(own) ?? [];
    return {
      group,
      wanted,
      free: without(wanted, present.flat()),
      misplaced: among(without(own, wanted), target.flat()),
      leaving: without(own, target.flat()),
    };
  });
}

function among(validators: Group, others: Group): Group {
  return validators.filter(({ key }) => others.some((other) => other.key === key));
}

function without(validators: Group, others: Group): Group {
  return validators.filter(({ key }) => others.every((other) => other.key !== key));
}
