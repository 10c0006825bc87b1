/**
 * Some contract calls, such as payments from the treasury, need the signatures of a majority of the authorities, the services of the
 * companies that run the network. If our operator proposes or approves such a call, this module collects the signatures and sends the call
 * to the chain. It retries each call until the call is final or expires. A call is therefore executed ("made") once the last approval
 * arrives, even after a crash or while the proposing operator is away. A call's `support` is the text that the others need to check it,
 * such as a new network file.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { type CallProgress, proposalSchema } from '../../platform/rules/authorities/approvals.ts';
import type { AuthoritiesCall } from '../../platform/rules/authorities/calls.ts';
import type { AuthorityCard } from '../../platform/rules/network/network-file.ts';
import { type Approvals, isOpen, type StoredApproval } from './approvals.ts';
import { addCommentRoute, sendComments } from './comments.ts';
import type { AuthorityContext } from './context.ts';
import { CALL_BODY_BYTES_MAX, callRefused, type Signatures } from './signatures.ts';
import { addLargeRoute } from './signed-routes.ts';

const RETRY_MS = 15_000;
/** The authority answers the operator's request within this time. If the answer has no result yet, the operator's program asks again. */
const RESPONSE_TIMEOUT_MS = 3000;

export class Proposals {
  readonly #context: AuthorityContext;
  readonly #approvals: Approvals;
  readonly #signatures: Signatures;
  readonly #attempts = new Map<Hex, Promise<CallProgress | null>>();
  /** Attempts to get a call signed and executed. An attempt stays in this map until its result is reported to the operator. */
  readonly #unreported = new Map<Hex, Promise<CallProgress | null>>();
  /** The expired proposals that the chain has not executed. */
  readonly #lapsed = new Set<Hex>();

  constructor(context: AuthorityContext, approvals: Approvals, signatures: Signatures) {
    this.#context = context;
    this.#approvals = approvals;
    this.#signatures = signatures;
    approvals.onApproved((approval) => void this.#retry(approval));
    approvals.onDecided(() => this.#sendComments());
  }

  addRoutes(app: FastifyInstance): void {
    addCommentRoute(app, this.#approvals, this.#signatures);
    const senderOf = (request: FastifyRequest) => this.#context.requireOperator(request, true);
    addLargeRoute(app, '/v3/proposals', { schema: proposalSchema, bodyLimit: CALL_BODY_BYTES_MAX, senderOf }, async ({ call, support }) => {
      const proposer = this.#ownCard();
      const id = this.#signatures.idOf(call);
      const attempt = this.#unreported.get(id) ?? this.#propose(id, call, support, proposer);
      this.#unreported.delete(id);
      const progress = await Promise.race([attempt, delay(RESPONSE_TIMEOUT_MS, undefined, { ref: false })]);
      if (progress === undefined) this.#unreported.set(id, attempt);
      return { version: 3, progress: progress ?? null };
    });
  }

  /** Proposes a call that the operator has approved in advance. @throws AppError `CALL_REFUSED`, `APPROVALS_FULL`, `CHAIN_*` */
  async propose(call: AuthoritiesCall): Promise<void> {
    await this.#propose(this.#signatures.idOf(call), call, undefined, this.#ownCard());
  }

  start(): void {
    this.#context.scheduler.repeat('approvals-unreadable', RETRY_MS, async () => {
      for (const approval of (await this.#approvals.list()).filter(isOpen)) await this.#retry(approval);
      this.#sendComments();
      await this.#followClosed();
    });
  }

  async stop(): Promise<void> {
    await Promise.allSettled([...this.#attempts.values(), ...this.#unreported.values()]);
  }

  /**
   * Sends our operator's comments on proposals in the background, because a company may be unreachable. The next round sends them again.
   */
  #sendComments(): void {
    const { stopped, log } = this.#context;
    sendComments(this.#context, this.#approvals).catch((error: unknown) => {
      if (!stopped.aborted) log({ event: 'comments-not-sent', data: { reason: String(error) } });
    });
  }

  /**
   * Marks closed proposals as done if the chain has executed them after all.
   * The other companies may execute a call that was refused or dropped here, or that expired while this authority was offline.
   */
  async #followClosed(): Promise<void> {
    const { clock, stopped } = this.#context;
    for (const approval of await this.#approvals.history()) {
      const { id, call, state, untilMs } = approval;
      if (call === undefined || isOpen(approval) || state === 'done' || this.#lapsed.has(id) || stopped.aborted) continue;
      if (await this.#signatures.isMade(call)) await this.#approvals.finish(id);
      else if (untilMs < clock.nowMs()) this.#lapsed.add(id);
    }
  }

  #ownCard(): AuthorityCard {
    const { followed, keys } = this.#context;
    const card = followed.network.authorities?.members.find(({ account }) => account === keys.account.address);
    if (card === undefined) throw callRefused(say`the sender is not an authority of this network`);
    return card;
  }

  async #propose(id: Hex, call: AuthoritiesCall, given: string | undefined, proposer: AuthorityCard): Promise<CallProgress | null> {
    const support = given ?? (await this.#approvals.find(id))?.support;
    const state = await this.#stateOf(call, support, proposer);
    if (state === 'checking') return null;
    if (state === 'waiting' || state === 'refused') await this.#approvals.decide(id, 'approved');
    const progress = await this.#attempt(id, call, support);
    // Send the comments only now, because the other authorities accept a comment only once they have its proposal.
    this.#sendComments();
    return progress;
  }

  async #retry({ id, call, support }: StoredApproval): Promise<void> {
    const { stopped, log } = this.#context;
    if (call === undefined || stopped.aborted) return;
    try {
      await this.#attempt(id, call, support);
    } catch (error) {
      if (!stopped.aborted) log({ event: 'call-not-made', data: { call: id, reason: String(error) } });
    }
  }

  /**
   * Starts an attempt to get the call signed and executed. If an attempt is already running, returns that attempt.
   * The result is null if this authority cannot sign the call yet.
   */
  #attempt(id: Hex, call: AuthoritiesCall, support: string | undefined): Promise<CallProgress | null> {
    return this.#attempts.getOrInsertComputed(id, () => this.#advance(id, call, support).finally(() => this.#attempts.delete(id)));
  }

  async #advance(id: Hex, call: AuthoritiesCall, support: string | undefined): Promise<CallProgress | null> {
    const own = this.#ownCard();
    // Keep the original proposer's name.
    // A proposal that has just expired is created again here, and must not appear to be this company's own.
    const name = (await this.#approvals.history()).find((approval) => approval.id === id)?.proposer ?? own.name;
    const state = await this.#stateOf(call, support, { ...own, name }).catch(async (error: unknown) => {
      if (isAppError(error, 'CALL_REFUSED')) await this.#approvals.drop(id, error.sentences.what);
      throw error;
    });
    // Trust the stored state `done` only if the chain confirms it.
    // That state is not an approval, and `collect` would sign any call that the chain has not executed.
    if (state !== 'approved' && !(state === 'done' && (await this.#signatures.isMade(call)))) return null;
    const { isMade, missing } = await this.#signatures.collect(call, support);
    if (isMade) {
      await this.#signatures.complete(call);
      await this.#approvals.finish(id);
    }
    return { isMade, missing };
  }

  async #stateOf(call: AuthoritiesCall, support: string | undefined, proposer: AuthorityCard): ReturnType<Signatures['consider']> {
    if (await this.#signatures.isMade(call)) return 'done';
    try {
      return await this.#signatures.consider(call, support, proposer, []);
    } catch (error) {
      // Another authority may have sent the call to the chain just now. A policy can then refuse the call, although it has succeeded.
      if (isAppError(error, 'CALL_REFUSED') && (await this.#signatures.isMade(call))) return 'done';
      throw error;
    }
  }
}
