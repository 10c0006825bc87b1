/** Finds the plans that hold a ceremony. */
import { keysId } from '../../../sharing/ceremony.ts';
import { newestKeysId } from '../../../sharing/nodes/plan-steps.ts';
import type { AuthorityContext } from '../context.ts';
import { isAgreed, type PlanStore, type StoredPlan } from '../plans/store.ts';

export function openCeremonies(store: PlanStore): StoredPlan[] {
  return store.unfinished().filter(({ effects }) => effects.plan.ceremony !== undefined);
}

/** Returns the plan that all companies have approved, until the network has new keys. Among several, all nodes choose the same. */
export function runningCeremony({ followed }: AuthorityContext, store: PlanStore): StoredPlan | undefined {
  return openCeremonies(store)
    .filter((stored) => isAgreed(stored) && newestKeysId(stored.effects.start) === keysId(followed.network))
    .sort((left, right) => (left.id < right.id ? -1 : 1))[0];
}
