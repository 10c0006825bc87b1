/**
 * A plan is a change to the network, such as adding or removing a company, that each company's operator approves once for all its steps.
 * This policy decides which contract calls the company's authority service may then sign without asking its operator again.
 * Invariant: the authority signs only the plan's next step, only with its own operator's approval, and only once the plan has all
 * approvals.
 */
import canonicalize from 'canonicalize';
import { say } from '../../../base/sentence.ts';
import { isSameEffect, nameEffect } from '../../../platform/chain/contracts/call-effects.ts';
import { requireServingNodes } from '../../../platform/network-file/chain-nodes.ts';
import { requireReachable } from '../../../platform/network-file/proxy-clients.ts';
import type { AuthoritiesCall } from '../../../platform/rules/authorities/calls.ts';
import { isPadded, networkFileHash, readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { nodeUrls } from '../../../platform/rules/nodes/urls.ts';
import { nodeCardAt } from '../../company/node-cards.ts';
import { rawContent } from '../../rules/changes/list.ts';
import { nodeAddress } from '../../rules/nodes/card.ts';
import { readStepSupport } from '../../rules/nodes/plan.ts';
import type { PlanEffects } from '../../rules/nodes/plan-effects.ts';
import { type FileStep, isFinalFile, maySignFinalFile, withMarketAt } from '../../rules/nodes/plan-steps.ts';
import type { PlanDecision } from '../changes/handler.ts';
import { ATTEMPT_SECONDS } from '../changes/pieces.ts';
import type { AuthorityContext } from '../context.ts';
import { hasGenuineMarket } from '../network-file-policy.ts';
import type { CallPolicy } from '../signatures.ts';
import { orderIn, requireStepReady } from '../validator-orders.ts';
import { paymentCall, readStep, validatorChangeEffect } from './state.ts';
import type { PlanStore } from './store.ts';

/**
 * Creates the signing policy for the steps of plans. A call's `support` is the text that comes with it, and holds the plan's id and any new
 * network file. Register this policy before the general policies, because they would show each step to the operator as a separate proposal.
 */
export function planPolicy(context: AuthorityContext, store: PlanStore): CallPolicy {
  return {
    async rule(call, support, { blockSeconds }) {
      const stepReference = readStepSupport(support);
      if (stepReference === null) return null;
      const stored = store.running().find(({ id }) => id === stepReference.id);
      if (stored === undefined || !store.isApproved(stored)) return { kind: 'wait' };
      // A step may be safe only while enough validators are running.
      // So accept only a call with a short deadline, and nobody can save our signature to use it at a worse time.
      const latest = Math.max(blockSeconds, context.clock.nowMs() / 1000) + 2 * ATTEMPT_SECONDS;
      if (await isNextStep(context, stored.effects, { call, text: stepReference.file, latest })) return { kind: 'sign' };
      return { kind: 'refuse', reason: say`it is not the next step of the approved change` };
    },
    async beforeSigning(call, support) {
      const validatorChange = readStepSupport(support) && orderIn(context, call);
      if (validatorChange !== null) await requireStepReady(context, validatorChange);
    },
  };
}

/**
 * Lets the operator's approval of a plan also cover its last step, the change of the list of authorities.
 * `context` is absent for an authority that is only joining, because it does not yet hold a share of the network's secret key.
 */
export function planDecision(store: PlanStore, context?: AuthorityContext): PlanDecision {
  return async (proposal) => {
    if (proposal.kind !== 'change') return undefined;
    let decision: 'waiting' | undefined;
    for (const stored of store.running()) {
      const { effects } = stored;
      if (proposal.number !== effects.plan.start.changes + 1 || !isFinalFile(effects, proposal.file)) continue;
      if (!maySignFinalFile(effects, readNetworkFile(proposal.file).signer)) continue;
      if (context !== undefined && (await readStep(context, effects)).step.kind !== 'authorities') continue;
      if (store.isApproved(stored)) return 'approved';
      decision = 'waiting';
    }
    return decision;
  };
}

/** Checks that the services which a new network file brings into use are reachable and have the expected keys. @throws AppError */
export async function requireFileReady({ stopped }: AuthorityContext, { plan }: PlanEffects, step: FileStep, text: string): Promise<void> {
  const { network } = readNetworkFile(text);
  const checks = plan.cards.map(async (card) => {
    if (step.addsMarket) {
      const own = network.markets.at(-1)?.proxies.filter(({ url }) => new URL(url).origin === card.url);
      await requireReachable(network, own ?? []);
    }
    if (step.kind !== 'list') return;
    await nodeCardAt(nodeAddress(card), stopped);
    await requireServingNodes(network, [nodeUrls(card.url).chain]);
  });
  await Promise.all(checks);
}

interface ProposedStep {
  readonly call: AuthoritiesCall;
  /** The network file that came with the call. */
  readonly text: string;
  /** The latest acceptable deadline. */
  readonly latest: number;
}

/**
 * Returns whether a proposed call does exactly what the plan needs next. `effects` holds the results that the operator has approved.
 * A step either pays an account (`pay`), changes the validators (`order`), or publishes a new network file (`list` and `settle`).
 * In the last case, the call must replace the current `file` with the proposed `text`, whose content must be what the plan prescribes.
 */
async function isNextStep(context: AuthorityContext, effects: PlanEffects, { call, text, latest }: ProposedStep): Promise<boolean> {
  const { step, file } = await readStep(context, effects);
  if (step.kind === 'pay') return canonicalize(call) === canonicalize(paymentCall(effects, step.account));
  if (call.until > latest) return false;
  if (step.kind === 'order') return isSameEffect(call, validatorChangeEffect(effects, step));
  if (step.kind !== 'list' && step.kind !== 'settle') return false;
  if (!isSameEffect(call, nameEffect(effects.start.authorities.contract, networkFileHash(file), networkFileHash(text)))) return false;
  const { network } = readNetworkFile(text);
  const market = network.markets.at(-1)?.address;
  const expected = step.addsMarket && market !== undefined ? withMarketAt(step.content, market) : step.content;
  if (isPadded(text) || canonicalize(rawContent(text)) !== canonicalize(expected)) return false;
  if (step.addsMarket && !(await hasGenuineMarket(context.provider, network))) return false;
  await requireFileReady(context, effects, step, text);
  return true;
}
