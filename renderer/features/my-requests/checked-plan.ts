/** Decides which conditions of the request form are proved, and asks the backend whether the request can be published in that way. */
import { PROVING_BUDGET_SECONDS, type ProofPlan, planProofs } from '../../../core/proofs/conditions/proof-plan.ts';
import type { RequirementDescriptionView } from '../../../core/trade/operations/requests.ts';
import type { LocalizedText } from '../../../electron/language.ts';
import { useCall } from '../../api/client.ts';
import { useSettled } from '../../ui/index.ts';
import type { DraftReading, RequestDraft } from './request-draft.ts';

interface CheckedPlan {
  readonly plan: ProofPlan;
  /** Why tests that fit the budget are checked on delivery nevertheless. */
  readonly reason: LocalizedText | null;
  /** Why publishing would be refused. */
  readonly problem: LocalizedText | null;
  readonly error: Error | null;
  readonly isPending: boolean;
  /** The request's description, once it is complete and has passed the check. */
  readonly checked: RequirementDescriptionView | null;
}

/** A question about this request shows whether the network can prove tests at all, even while the form is incomplete. */
const anyTest: RequirementDescriptionView = {
  version: 2,
  slots: [{ asks: '', kind: 'number', unit: '', claims: [], tests: [{ test: 'flat', readings: 1 }] }],
  keywords: [],
};

/** The hook waits for a pause in the user's typing before it asks. */
export function useCheckedPlan(draft: RequestDraft, { sketch, words }: DraftReading): CheckedPlan {
  const budgetSeconds = draft.provesAll ? Infinity : PROVING_BUDGET_SECONDS;
  const options = { checkOnDelivery: draft.checkOnDelivery, exampleRows: draft.exampleRows, budgetSeconds };
  const wanted = planProofs(sketch, options);
  const wantsProofs = wanted.checks.tests === 'proved' || wanted.checks.tests === 'mixed';
  const ofNetwork = useCall('requirement.check', { words: anyTest, checkOnDelivery: false }, { enabled: wantsProofs });

  const request = words && { words: wanted.requirement, checkOnDelivery: wanted.checks.checkOnDelivery };
  const isSettled = JSON.stringify(useSettled(request)) === JSON.stringify(request) && request !== null;
  const check = useCall('requirement.check', request ?? { words: anyTest }, { enabled: isSettled });
  const verdict = isSettled ? check.data : undefined;
  const error = isSettled ? check.error : null;

  const tests = wantsProofs ? (verdict?.tests ?? ofNetwork.data?.tests) : undefined;
  const plan = tests?.check === 'on-delivery' ? planProofs(sketch, { ...options, provesTests: false }) : wanted;
  return {
    plan: wantsProofs && tests === undefined ? { ...plan, checks: { ...plan.checks, tests: null } } : plan,
    reason: tests?.reason ?? null,
    problem: verdict?.problem ?? null,
    error,
    isPending: verdict === undefined && error === null,
    checked: verdict?.problem === null ? words : null,
  };
}
