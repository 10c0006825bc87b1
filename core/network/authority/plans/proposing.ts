/**
 * Turns an operator's request to add, update or remove companies into a plan, a change with several steps that the network's companies
 * approve once. The request names joining companies by their cards, which hold a node's URL and public keys.
 * This module checks that the plan can succeed, stores it, and records our own company's approval.
 */

import type { Hex } from '../../../base/bytes.ts';
import { loopbackHosts } from '../../../base/hosts.ts';
import { say } from '../../../base/sentence.ts';
import { withChainErrors } from '../../../platform/chain/contracts/contract-events.ts';
import { deadlineAfter } from '../../../platform/rules/authorities/approvals.ts';
import { requireJudgeStays } from '../../../platform/rules/authorities/split.ts';
import { authorityNodeCard } from '../../company/node-cards.ts';
import { JUDGE_WEI } from '../../founding/deployment.ts';
import { nodeFingerprint } from '../../rules/nodes/card.ts';
import { type Plan, type PlanRequest, planInvalid } from '../../rules/nodes/plan.ts';
import { companiesIn, effectsOf, type PlanEffects, sharedContentOf } from '../../rules/nodes/plan-effects.ts';
import type { AuthorityContext } from '../context.ts';
import { readStep, verifiedState } from './state.ts';
import { isAgreed, type PlanStore, type StoredPlan } from './store.ts';

/**
 * Creates and approves the plan for `request`. Returns null if there is nothing to change. A repeated request returns the same plan.
 * @throws AppError `PLAN_*`, `CHANGE_*`, `CHAIN_*`
 */
export async function propose(context: AuthorityContext, store: PlanStore, request: PlanRequest): Promise<StoredPlan | null> {
  const { keys, keeper, authorities, clock } = context;
  const start = await verifiedState(context);
  const own = await authorityNodeCard(context.home);
  const requested = (file: string) => resolveChange(request, own, file);
  const matchingPlans = store
    .all()
    .filter(
      ({ effects: { plan } }) =>
        plan.ceremony === undefined && changeComparisonKey(plan) === changeComparisonKey(requested(plan.start.file)),
    );
  // Reuse a plan that still waits for approvals only if the network file is unchanged.
  // Otherwise an authority that missed the plan could no longer accept it.
  const open = matchingPlans.findLast(
    (stored) => store.unfinished().includes(stored) && (isAgreed(stored) || stored.effects.plan.start.file === start.file),
  );
  if (open !== undefined && store.isApproved(open)) return open;
  const { cards, leaving, unknown } = requested(start.file);
  if (unknown !== undefined && matchingPlans.some(({ record }) => record.ending === 'done')) return null;
  if (unknown !== undefined) throw companyUnknown(unknown);
  const renewsShares = (await keeper.currentTwins((await authorities?.state()) ?? null)) === null;
  const until = deadlineAfter(clock.nowMs() / 1000);
  const effects = open?.effects ?? effectsOf({ version: 1, start, proposer: keys.account.address, cards, leaving, renewsShares, until });
  if ((await readStep(context, effects)).step.kind === 'done') return null;
  await requirePossible(context, effects);
  requireReachableNetwork(effects);
  const stored = await store.add(effects);
  await store.approve(stored);
  return stored;
}

type Change = Pick<Plan, 'cards' | 'leaving'> & { readonly unknown?: string | undefined };

/**
 * Resolves a request against a network file, and returns the cards to apply and the accounts that leave.
 * `unknown` is a company to be removed that the file does not list.
 */
export function resolveChange({ cards: given, remove }: PlanRequest, own: Plan['cards'][number] | undefined, file: string): Change {
  const content = sharedContentOf(file);
  const companies = companiesIn(content);
  const isGiven = (account: Hex) => given.some(({ authority }) => authority.account === account);
  // A company whose card is in the request does not leave, because a successor may have the same name as the leaving company.
  const leaving = companies.filter(({ name, account }) => remove.includes(name) && !isGiven(account)).map(({ account }) => account);
  const unknown = remove.find((name) => companies.every((company) => company.name !== name));
  // Add our own card in two cases. If the network file lists no nodes yet, the plan needs every company's card.
  // If our company runs the network alone, the validators on its card are not yet in the validator list.
  const needsOwn = content.nodes === undefined || content.authorities.members.length === 1;
  const addsOwn = own && needsOwn && !isGiven(own.authority.account) && !leaving.includes(own.authority.account);
  return { cards: addsOwn ? [own, ...given] : given, leaving, unknown };
}

function changeComparisonKey({ cards, leaving, unknown = '' }: Change): string {
  return [...cards.map(nodeFingerprint), ...leaving, unknown].sort().join();
}

export function companyUnknown(name: string): Error {
  return planInvalid(say`No company of this network has the name "${name}".`);
}

/** Throws if other companies could not reach one of the plan's authorities. */
export function requireReachableNetwork({ authorities }: PlanEffects): void {
  const local = authorities.filter(({ url }) => loopbackHosts.includes(new URL(url).hostname));
  if (local[0] && local.length < authorities.length)
    throw planInvalid(say`Other machines cannot reach the authority service at ${local[0].url}.`);
}

/** Refuses a plan that would stop halfway. */
async function requirePossible({ followed, trade, chain, provider }: AuthorityContext, effects: PlanEffects): Promise<void> {
  const { start, authorities, payees } = effects;
  await requireJudgeStays(followed.network, authorities, trade, chain);
  const treasuryWei = await withChainErrors(() => provider.getBalance(start.authorities.contract))();
  if (treasuryWei < BigInt(payees.length) * JUDGE_WEI)
    throw planInvalid(say`This change is not possible: ${say`the treasury does not hold enough coins`}.`);
}
