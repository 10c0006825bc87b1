/**
 * Exchanges plans and consents between the authority services of the companies that run a network.
 * A plan is a change with several steps, such as adding or removing a company, and a consent is one company's signed approval of it.
 * Each of the network's authorities that has approved a plan keeps calling the others until they have all necessary consents.
 * Invariant: an authority that belongs to the network stores a plan only if the plan starts from the state that this authority has verified
 * itself.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { isAppError } from '../../../base/app-error.ts';
import { say, sentenceOf } from '../../../base/sentence.ts';
import { authorityConnection } from '../../../platform/clients/authority.ts';
import { keySigner } from '../../../platform/http/request-signature.ts';
import { APPROVAL_SECONDS } from '../../../platform/rules/authorities/approvals.ts';
import type { AuthorityCard } from '../../../platform/rules/network/network-file.ts';
import { authorityNodeCard } from '../../company/node-cards.ts';
import { isSignedPiece } from '../../rules/changes/document.ts';
import { nodeFingerprint } from '../../rules/nodes/card.ts';
import {
  type Consents,
  consentRequestSchema,
  consentResponseSchema,
  type NetworkState,
  type Plan,
  planId,
  planInvalid,
} from '../../rules/nodes/plan.ts';
import { effectsOf, type PlanEffects } from '../../rules/nodes/plan-effects.ts';
import { approversOf, missingApprovals } from '../../rules/nodes/plan-steps.ts';
import { ATTEMPT_SECONDS } from '../changes/pieces.ts';
import type { AuthorityBase } from '../context.ts';
import { CALL_BODY_BYTES_MAX } from '../signatures.ts';
import { addLargeRoute } from '../signed-routes.ts';
import { isAgreed, type PlanStore, type StoredPlan } from './store.ts';

interface Receiver {
  senderOf(request: FastifyRequest): Promise<unknown>;
  /**
   * Reads the network's current state.
   * Absent for an authority that has no network yet, because it contacts no chain before its operator has approved the plan.
   */
  verifiedState?(): Promise<NetworkState>;
}

export function addConsentRoute(app: FastifyInstance, base: AuthorityBase, store: PlanStore, receiver: Receiver): void {
  const route = { schema: consentRequestSchema, bodyLimit: CALL_BODY_BYTES_MAX, senderOf: receiver.senderOf };
  addLargeRoute(app, '/v3/plan-consents', route, async ({ id, consents, plan }) => {
    let stored = store.find(id);
    if (stored === undefined && plan !== undefined)
      stored = await store.add(await checkPlan(base, await receiver.verifiedState?.(), plan, consents));
    if (stored === undefined) return { version: 3, consents: null, isRefused: false };
    await store.addConsents(stored, consents);
    return { version: 3, consents: stored.record.consents, isRefused: await store.isRefused(stored) };
  });
}

/**
 * Checks another company's plan before the operator sees it.
 * If the plan holds this company's card (its signed addresses and keys), that card must be current.
 * @throws AppError `PLAN_INVALID`
 */
export async function checkPlan(
  { keys, clock, home }: AuthorityBase,
  state: NetworkState | undefined,
  plan: Plan,
  consents: Consents,
): Promise<PlanEffects> {
  const proposerConsent = consents.find(({ author }) => author === plan.proposer);
  if (proposerConsent === undefined || !isSignedPiece(proposerConsent, planId(plan)))
    throw planInvalid(say`The proposed change lacks its proposer's signature.`);
  const secondsLeft = plan.until - clock.nowMs() / 1000;
  if (secondsLeft <= 0 || secondsLeft > APPROVAL_SECONDS + ATTEMPT_SECONDS)
    throw planInvalid(say`The change has expired, or the clock of an authority is wrong.`);
  if (state !== undefined && !isDeepStrictEqual(state, plan.start))
    throw planInvalid(
      say`The change was planned for another state of the network than this node sees now. For example, another change may have taken effect first.`,
    );
  const cardInPlan = plan.cards.find(({ authority }) => authority.account === keys.account.address);
  if (cardInPlan !== undefined || state === undefined) {
    const own = await authorityNodeCard(home);
    if (cardInPlan === undefined || own === undefined || nodeFingerprint(cardInPlan) !== nodeFingerprint(own))
      throw planInvalid(say`The proposed change does not list this node's current address.`);
  }
  return effectsOf(plan);
}

export class ConsentExchange {
  readonly #base: AuthorityBase;
  readonly #store: PlanStore;
  /** The exchanges, keyed by plan and company. A complete exchange keeps its entry, so that it is not started again. */
  readonly #exchanges = new Map<string, Promise<void>>();

  constructor(base: AuthorityBase, store: PlanStore) {
    this.#base = base;
    this.#store = store;
  }

  /** Starts the exchanges that are due. It does not wait for them, so an unreachable company does not delay the others. */
  start(): void {
    for (const stored of this.#store.unfinished().filter((plan) => this.#store.isApproved(plan))) {
      for (const peer of approversOf(stored.effects)) {
        const key = `${stored.id} ${peer.account}`;
        if (peer.account === this.#base.keys.account.address || this.#exchanges.has(key)) continue;
        const exchange = this.#attempt(stored, peer).then((isComplete) => {
          if (!isComplete) this.#exchanges.delete(key);
        });
        this.#exchanges.set(key, exchange);
      }
    }
  }

  async idle(): Promise<void> {
    await Promise.all(this.#exchanges.values());
  }

  async #attempt(stored: StoredPlan, peer: AuthorityCard): Promise<boolean> {
    try {
      return await this.#exchange(stored, peer);
    } catch (error) {
      if (isAppError(error)) stored.peerFailures.set(peer.account, say`${peer.name}: ${sentenceOf(error.sentences.what)}`);
      else if (!this.#base.stopped.aborted) this.#base.log({ event: 'plan-not-sent', data: { id: stored.id, reason: String(error) } });
      return false;
    }
  }

  /**
   * Sends our consents to a peer, with the plan if the peer lacks it, and stores the peer's consents.
   * Returns true if the peer needs nothing more.
   */
  async #exchange(stored: StoredPlan, peer: AuthorityCard): Promise<boolean> {
    const { id, effects } = stored;
    const { keys, stopped: signal } = this.#base;
    const send = (plan?: Plan) => {
      const value = { version: 3, id, consents: stored.record.consents, plan };
      const request = { method: 'POST', path: '/v3/plan-consents', value, signer: keySigner(keys.requestKey), signal };
      return authorityConnection(peer, effects.listed).requestJson(request, consentResponseSchema);
    };
    let response = await send();
    // Do not send a running plan to a company that missed it.
    // The network has moved on from the plan's starting state, so that company could not check it.
    if (response.consents === null && isAgreed(stored)) return true;
    if (response.consents === null) response = await send(effects.plan);
    const consents = response.consents ?? [];
    await this.#store.addConsents(stored, consents);
    if (response.isRefused) stored.peerFailures.set(peer.account, say`${peer.name} refused the change.`);
    else stored.peerFailures.delete(peer.account);
    return isAgreed(stored) && missingApprovals(effects, consents).count === 0;
  }
}
