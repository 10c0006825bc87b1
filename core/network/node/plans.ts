/**
 * Lets an operator propose a *plan*, and watch its progress. A plan adds, updates or removes nodes in a network, where a *node* is the set
 * of services that one company runs from its folder `home`. The proposal goes to the node's own authority (its key service). The companies'
 * authorities then carry it out together (core/network/authority/plans).
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { withoutJoiners } from '../../base/names.ts';
import { say } from '../../base/sentence.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { companyNetwork } from '../../platform/network-file/renewal.ts';
import { poll, retry } from '../../platform/system/polling.ts';
import { beginWait } from '../../platform/system/waits.ts';
import { hasJoined } from '../authority/home.ts';
import { nodeCardAt } from '../company/node-cards.ts';
import { isFounded, ownNodeCard } from '../company/node-folder.ts';
import { readOperatorKeys } from '../company/operator-keys.ts';
import { ownAuthority } from '../company/own-authority.ts';
import { handOver } from '../founding/hand-over.ts';
import { nodeAddress } from '../rules/nodes/card.ts';
import { type PlanRequest, planInvalid, planListSchema, planResponseSchema } from '../rules/nodes/plan.ts';
import { sharedContentOf } from '../rules/nodes/plan-effects.ts';
import type { PlanProgress } from '../rules/nodes/plan-progress.ts';
import { prepareMove } from './creation.ts';
import type { OwnNode } from './founding.ts';
import { checkPlanRequest } from './plan-check.ts';

const POLL_MS = 500;
/** How long to retry while a node's services restart. */
const RESTART_MS = 60_000;
/** How long to retry a proposal. An authority restarts soon after its node's first start, to read the chain from its own validator. */
const START_MS = 15_000;

interface NodeChange extends OwnNode {
  /** The addresses of joining nodes, and of nodes with new keys or a new address. */
  readonly add?: readonly string[] | undefined;
  /**
   * Confirms the hand-over, in which a network's only operator permanently passes control to the authorities. The first plan requires it.
   */
  readonly handsOver?: boolean | undefined;
  /** The names of leaving companies. */
  readonly remove?: readonly string[] | undefined;
}

/**
 * Proposes a plan, a change that adds, updates or removes companies' nodes, and approves it for our company.
 * The companies' authority services carry it out once it has enough approvals. Returns null if there is nothing to change. Safe to repeat.
 * @throws AppError `HAND_OVER_NEEDS_CONFIRMATION`, `PLAN_*`, `CHANGE_*`, `NODE_*`, `CHAIN_*`, `SERVICE_*`
 */
export async function proposePlan(change: NodeChange): Promise<PlanProgress | null> {
  const { home, lock, add = [], remove = [], signal } = change;
  const { own, content } = await joinedNode(home);
  const keys = await readOperatorKeys(home, lock);
  const cards = await Promise.all([...new Set(add)].map((address) => nodeCardAt(address, signal)));
  const hasOthers = cards.some(({ authority }) => authority.account !== own.authority.account);
  if (content.authorities.members.length === 1 && !hasOthers && !isFounded(home)) throw notFounded();
  const { connection, signer } = await ownAuthority(home, keys.decisionKey);
  const value: PlanRequest = { version: 3, cards, remove: remove.map(withoutJoiners) };
  const request = { method: 'POST', path: '/v3/plans', value, signer, signal, isSlow: true };
  const send = async () => {
    if (content.authorities.members.length === 1 || content.nodes === undefined) await checkPlanRequest(home, value, change.handsOver);
    // The authorities carry out the plan, so they must first get control of the validators and the treasury from the network's creator.
    if (content.nodes === undefined) await handOver(home, keys, signal);
    return (await connection.requestJson(request, planResponseSchema)).progress;
  };
  return retry(send, isRestarting, { everyMs: POLL_MS, forMs: START_MS, signal, awaited: 'your node to take the proposal' });
}

/**
 * Gives the running node a new address, and proposes it to the network. A failure leaves the node as it was. Safe to repeat.
 * If an open network would begin to serve other computers, `closeChain` is called first. A later failure does not open the network again.
 * @throws AppError as {@link proposePlan}, and the errors of `closeChain`
 */
export async function proposeMove(
  move: OwnNode & Parameters<typeof prepareMove>[0],
  closeChain: () => Promise<void>,
): Promise<PlanProgress | null> {
  const { home, signal } = move;
  await joinedNode(home);
  const { card, mustClose, apply, undo } = await prepareMove(move);
  const retryOptions = { everyMs: 2 * POLL_MS, forMs: RESTART_MS, signal, awaited: 'your node to restart' };
  await retry(() => checkPlanRequest(home, { version: 3, cards: [card], remove: [] }), isRestarting, retryOptions);
  if (mustClose) await closeChain();
  try {
    // Apply the move before proposing it, because only trying shows whether the node responds at the new address.
    const add = [nodeAddress(await apply())];
    return await retry(() => proposePlan({ ...move, add }), isRestarting, retryOptions);
  } catch (error) {
    await undo();
    throw error;
  }
}

/** Returns the plans that the operator's authority knows, oldest first. @throws AppError `SERVICE_*` */
export async function plansAt({ connection, signer }: AuthorityOperatorClient, signal?: AbortSignal): Promise<PlanProgress[]> {
  return (await connection.requestJson({ method: 'GET', path: '/v3/plans', signer, signal }, planListSchema)).plans;
}

/** Waits until a plan is done. @throws AppError `PLAN_ENDED`, `SERVICE_*` */
export async function waitForPlan(
  own: AuthorityOperatorClient,
  id: Hex,
  { onProgress, signal }: { onProgress?(progress: PlanProgress): void; signal?: AbortSignal | undefined } = {},
): Promise<PlanProgress> {
  const retryOptions = { everyMs: POLL_MS, signal };
  using _wait = beginWait('the companies to approve the change, and for their nodes to make it');
  return await poll(async () => {
    const plans = await retry(() => plansAt(own, signal), isRestarting, {
      ...retryOptions,
      forMs: RESTART_MS,
      awaited: 'your node to restart',
    });
    const progress = plans.find((plan) => plan.id === id);
    if (progress === undefined || progress.state === 'dropped')
      throw new AppError('PLAN_ENDED', {
        what: progress?.error ?? say`Your authority service has no proposal with the id ${id}.`,
        consequence: 'The change has stopped. The steps that are complete stay in effect.',
        remedy: 'Propose the change again. It needs new approvals, and continues from the present state.',
      });
    onProgress?.(progress);
    return progress.state === 'done' ? progress : undefined;
  }, retryOptions);
}

async function joinedNode(home: string) {
  const own = await ownNodeCard(home);
  if (!hasJoined(home))
    throw planInvalid(say`This node belongs to no network yet. To join a network, ask one of the companies that run it to add this node.`);
  return { own, content: sharedContentOf((await companyNetwork(home)).text) };
}

function notFounded(): AppError {
  return new AppError('PLAN_INVALID', {
    what: say`This change is not possible: ${say`a network of nodes needs at least two companies`}.`,
    consequence: 'Nothing was changed.',
    remedy:
      'Include at least one other company in the change. If you want to run the network alone instead, with its services on one port, stop the node and start it with `vouchsafe node up --found`.',
  });
}

function isRestarting(error: unknown): boolean {
  return (
    isAppError(error) &&
    (/^(SERVICE|REQUEST)_/.test(error.code) || error.code === 'CHAIN_UNREACHABLE' || error.code === 'NODE_ADDRESS_INVALID')
  );
}
