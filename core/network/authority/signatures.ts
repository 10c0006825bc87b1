/**
 * The contract `Authorities` executes a call, such as a payment, once a majority of the authorities (the services of the companies that run
 * the network) have signed it (docs/spec/authorities.md).
 * This module signs calls when other authorities ask, and collects their signatures for this authority's own calls.
 * Invariant: another authority gets a signature only if a policy (`CallPolicy`) accepts the call.
 * The operator sees only that policy's description of the call, never a description by the proposer.
 */

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { argumentsOf } from '../../platform/chain/contracts/call-effects.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import type { ServiceConnection } from '../../platform/http/connection/service-connection.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import {
  type Approval,
  type CallProgress,
  outlivesProposal,
  paysStartingCoins,
  signatureRequestSchema,
  signatureResponseSchema,
} from '../../platform/rules/authorities/approvals.ts';
import {
  type AuthoritiesCall,
  type CallDomain,
  callDigest,
  orderedSignatures,
  signCall,
  signerOf,
} from '../../platform/rules/authorities/calls.ts';
import type { AuthoritiesReader, AuthoritiesState } from '../../platform/rules/authorities/reader.ts';
import { type AuthorityCard, NETWORK_FILE_BYTES_MAX } from '../../platform/rules/network/network-file.ts';
import { poll } from '../../platform/system/polling.ts';
import { type Approvals, otherApproverNames } from './approvals.ts';
import type { AuthorityContext } from './context.ts';
import { addLargeRoute } from './signed-routes.ts';

/** The size limit of a request that contains a call and its `support`: data needed to check the call, such as a network file. */
export const CALL_BODY_BYTES_MAX = 2 * NETWORK_FILE_BYTES_MAX;

const CONFIRMATION_POLL_MS = 1000;

/** A policy's decision about a call. */
export type Ruling =
  | { readonly kind: 'sign' }
  /** A check is still running. The proposer asks again later. */
  | { readonly kind: 'wait' }
  /**
   * The operator must decide.
   * `words` is the description that the operator reads, and must state every effect of the call in whole sentences.
   */
  | {
      readonly kind: 'ask';
      readonly words: Sentence;
      /** The member whom the call concerns. */
      readonly member?: string | undefined;
      /**
       * Whether an earlier decision of the operator already covers the call.
       * The call then appears in the list of proposals only if this company proposes it.
       */
      readonly isApproved?: boolean;
      readonly isStartingCoins?: boolean;
    }
  /**
   * The call is refused. `reason` is a clause without a full stop.
   * If `words` describes the call, the operator sees it as a dropped proposal.
   */
  | { readonly kind: 'refuse'; readonly reason: Sentence; readonly words?: Sentence };

/** Decides whether the authority signs calls of one kind, such as payments. */
export interface CallPolicy {
  /**
   * Decides about a call. Returns null if this policy does not handle that kind of call.
   * The method must check the call's target, value and data. It must return within a few seconds.
   */
  rule(call: AuthoritiesCall, support: string | undefined, state: AuthoritiesState): Promise<Ruling | null>;
  /** Runs before the authority signs any call, including the calls that other policies handle. */
  beforeSigning?(call: AuthoritiesCall, support: string | undefined): Promise<void>;
  /** Runs after any approved call is final, including the calls that other policies handle. The method must be safe to repeat. */
  afterMade?(call: AuthoritiesCall): Promise<void>;
}

type SignaturesContext = Pick<AuthorityContext, 'authorities' | 'keys' | 'authentication' | 'outbox' | 'clock' | 'log' | 'stopped'> & {
  readonly followed: Pick<AuthorityContext['followed'], 'network'>;
};

export class Signatures {
  readonly #context: SignaturesContext;
  readonly #approvals: Approvals;
  readonly #policies: CallPolicy[] = [];

  constructor(context: SignaturesContext, approvals: Approvals) {
    this.#context = context;
    this.#approvals = approvals;
  }

  addPolicy(policy: CallPolicy): void {
    this.#policies.push(policy);
  }

  addRoutes(app: FastifyInstance): void {
    const route = { schema: signatureRequestSchema, bodyLimit: CALL_BODY_BYTES_MAX, senderOf: this.senderOf.bind(this) };
    addLargeRoute(app, '/v3/signatures', route, async ({ call, support, signatures }, sender) => {
      const state = await this.consider(call, support, sender, signatures);
      if (state === 'refused') throw callRefused(say`the operator refused the proposal`);
      const isApproved = state === 'approved';
      return { version: 3, signature: isApproved ? await this.#sign(call, support) : null, isApproved };
    });
  }

  idOf(call: AuthoritiesCall): Hex {
    return callDigest(this.#domain, call);
  }

  /**
   * Checks a call with the policies. If a policy requires the operator's approval, stores the call for the operator to decide.
   * @throws AppError `CALL_REFUSED`
   */
  async consider(
    call: AuthoritiesCall,
    support: string | undefined,
    proposer: Pick<AuthorityCard, 'name' | 'account'>,
    signatures: readonly Hex[],
  ): Promise<Approval['state'] | 'checking'> {
    const state = await this.#reader.state();
    const ruling = await this.#rule(call, support, state);
    const id = this.idOf(call);
    const terms = { id, call, proposer: proposer.name, needed: state.threshold, untilMs: call.until * 1000 };
    if (ruling.kind === 'refuse') {
      const refusal = callRefused(ruling.reason);
      if (ruling.words) await this.#approvals.addDropped({ ...terms, words: ruling.words, signed: [], outcome: refusal.sentences.what });
      throw refusal;
    }
    if (ruling.kind !== 'ask') return ruling.kind === 'sign' ? 'approved' : 'checking';
    const isOwn = proposer.account === this.#context.keys.account.address;
    if (!isOwn) {
      if (outlivesProposal(call, this.#nowSeconds(state))) throw callRefused(say`its deadline is more than 7 days away`);
      if (ruling.isApproved) return 'approved';
    }
    const signers = signatures.map((signature) => signerOf(id, signature));
    // When a call pays a new member's starting coins, the proposer withholds its signature at first (see `#awaitsMajority`).
    // Count the proposer as an approver anyway, because an authority asks only about calls that it has approved.
    if (!isOwn && ruling.isStartingCoins) signers.push(proposer.account);
    const signed = this.#namesOf(signers, state);
    // Store `support` only if it is a network file, because no other text has been checked.
    // We would otherwise forward that text in our company's name, and use up our storage quota at the other authorities.
    const recordsNetworkFile = argumentsOf(call, 'authorities', this.#domain.contract, 'name') !== null;
    return this.#approvals.ask({
      ...terms,
      words: ruling.words,
      member: ruling.member,
      signed,
      awaited: otherApproverNames(this.#members(state), this.#context),
      isStartingCoins: ruling.isStartingCoins,
      support: recordsNetworkFile ? support : undefined,
    });
  }

  /**
   * Signs a call without checking it with the policies, and asks the other authorities to sign too.
   * If a majority signs, sends the call to the chain.
   * Safe to repeat. @throws AppError `CHAIN_*`
   */
  async collect(call: AuthoritiesCall, support?: string): Promise<CallProgress> {
    if (await this.isMade(call)) return { isMade: true, missing: [] };
    const state = await this.#reader.state();
    const id = this.idOf(call);
    const own = await this.#sign(call, support);
    const { address } = this.#context.keys.account;
    const signed = new Map(own === null ? [] : [[address, own]]);
    const approvers = new Set([address]);
    const valid = () => orderedSignatures(id, [...signed.values()], state.accounts);
    const undecided = () => this.#members(state).filter(({ account }) => !approvers.has(account));
    const majority = Promise.withResolvers<void>();
    const ended = new AbortController();
    const waiting = new Set<ServiceConnection>();
    const signatureRequests = undecided().map(async (member) => {
      const connection = authorityConnection(member, this.#context.followed.network);
      waiting.add(connection);
      const { signature, isApproved } = await this.#ask(member, connection, { call, support, signatures: own === null ? [] : [own] });
      waiting.delete(connection);
      // Stop waiting for an unresponsive minority, because the operator is waiting for the result.
      // The next round asks those authorities again.
      if (waiting.size === state.accounts.length - state.threshold) for (const other of waiting) other.giveUpIfSilent(ended.signal);
      const isSigned = signature !== null && signerOf(id, signature) === member.account;
      if (isSigned || (signature === null && isApproved)) approvers.add(member.account);
      if (signature === null) return;
      if (isSigned) signed.set(member.account, signature);
      else this.#context.log({ event: 'signature-invalid', data: { authority: member.account, call: id } });
      if (signed.size >= state.threshold && valid().length >= state.threshold) majority.resolve();
    });
    await Promise.race([majority.promise, Promise.all(signatureRequests)]).finally(() => ended.abort());
    const signatures = valid();
    const approval = await this.#approvals.find(id);
    if (approval !== undefined) await this.#approvals.ask({ ...approval, signed: this.#namesOf([...approvers], state) });
    if (signatures.length < state.threshold) {
      if (own === null && !(await this.#awaitsMajority(call))) return this.collect(call, support);
      // Another authority may have sent the call to the chain in the meantime.
      const isMade = await this.isMade(call);
      return { isMade, missing: isMade ? [] : undecided().map(({ name }) => name) };
    }
    await this.make(call, signatures.slice(0, state.threshold));
    return { isMade: true, missing: [] };
  }

  /**
   * Sends a call to the chain and waits until it is final. Also succeeds if another authority sends the call first.
   * `signatures` must be sorted by `orderedSignatures`.
   * @throws AppError `CHAIN_*`
   */
  async make(call: AuthoritiesCall, signatures: readonly Hex[]): Promise<void> {
    const { outbox, keys, stopped } = this.#context;
    const made = { contract: 'authorities', address: this.#domain.contract, method: 'make', arguments: [call, signatures] } as const;
    const send = async () => {
      try {
        await outbox.perform(`make-${this.idOf(call).slice(2, 34)}`, keys.account, made, stopped);
        return 'made';
      } catch (error) {
        if (!isAppError(error, 'CHAIN_TRANSACTION_REJECTED') && !isAppError(error, 'CHAIN_OUTCOME_UNKNOWN')) throw error;
        if (await this.isMade(call)) return 'made';
        if (!String(error.data.reason).startsWith('AlreadyMade')) throw error;
        // Another authority has already sent the call. That transaction is in a block, but does not have enough confirmations yet.
        return undefined;
      }
    };
    await poll(send, { everyMs: CONFIRMATION_POLL_MS, signal: stopped });
  }

  isMade(call: AuthoritiesCall): Promise<boolean> {
    return this.#reader.isMade(call);
  }

  /** Runs each policy's `afterMade` step. `call` must already be final on the chain. */
  async complete(call: AuthoritiesCall): Promise<void> {
    for (const policy of this.#policies) await policy.afterMade?.(call);
  }

  get #reader(): AuthoritiesReader {
    if (this.#context.authorities === null) throw callRefused(say`this network has a single PKG`);
    return this.#context.authorities;
  }

  get #domain(): CallDomain {
    const { chain, authorities } = this.#context.followed.network;
    assert(authorities !== undefined, 'a network with calls must have authorities');
    return { chainId: BigInt(chain.chainId), contract: authorities.contract };
  }

  #members({ accounts }: AuthoritiesState): AuthorityCard[] {
    return (this.#context.followed.network.authorities?.members ?? []).filter(({ account }) => accounts.includes(account));
  }

  #namesOf(signers: readonly (Hex | null)[], state: AuthoritiesState): string[] {
    return this.#members(state).flatMap(({ account, name }) => (signers.includes(account) ? name : []));
  }

  /** Returns the current authority that signed the request. The route must check a body with `requireSignedBody`. */
  async senderOf(request: FastifyRequest): Promise<AuthorityCard> {
    const { authentication, followed } = this.#context;
    const among = (members: readonly AuthorityCard[], keyId: Hex): AuthorityCard => {
      const member = members.find(({ requestKey }) => requestKey === keyId);
      if (member === undefined) throw callRefused(say`the sender is not an authority of this network`);
      return member;
    };
    const listed = followed.network.authorities?.members ?? [];
    const keyId = await authentication.signer(request, (claimed) => among(listed, claimed).requestKey, true);
    return among(this.#members(await this.#reader.state()), keyId);
  }

  #nowSeconds({ blockSeconds }: AuthoritiesState): number {
    return Math.max(blockSeconds, this.#context.clock.nowMs() / 1000);
  }

  async #rule(call: AuthoritiesCall, support: string | undefined, state: AuthoritiesState): Promise<Ruling> {
    if (call.until <= this.#nowSeconds(state)) return { kind: 'refuse', reason: say`the proposal has expired` };
    for (const policy of this.#policies) {
      const ruling = await policy.rule(call, support, state);
      if (ruling !== null) return ruling;
    }
    return { kind: 'refuse', reason: say`this version of Vouchsafe does not know what the proposal would do` };
  }

  /**
   * Returns whether this call pays a new member's starting coins, and still lacks the approval of a majority.
   * An authority signs those coins only once for each member, so it withholds its signature until a majority agrees on the amount.
   */
  async #awaitsMajority(call: AuthoritiesCall): Promise<boolean> {
    if (call.data !== '0x') return false;
    const approval = await this.#approvals.find(this.idOf(call));
    if (!paysStartingCoins(call) && !approval?.isStartingCoins) return false;
    const state = await this.#reader.state();
    const others = otherApproverNames(this.#members(state), this.#context).filter((name) => approval?.signed.includes(name));
    return others.length + 1 < state.threshold;
  }

  /** Signs an approved call. Returns null while the signature is held back. */
  async #sign(call: AuthoritiesCall, support: string | undefined): Promise<Hex | null> {
    if (await this.#awaitsMajority(call)) return null;
    for (const policy of this.#policies) await policy.beforeSigning?.(call, support);
    return signCall(this.#context.keys.account, this.#domain, call);
  }

  /**
   * Asks another authority for its signature.
   * The returned signature is null if that authority has not decided yet, refuses, or does not respond.
   */
  async #ask(member: AuthorityCard, connection: ServiceConnection, body: object) {
    const { keys, log, stopped: signal } = this.#context;
    const request = { method: 'POST', path: '/v3/signatures', value: { version: 3, ...body }, signer: keySigner(keys.requestKey), signal };
    try {
      return await connection.requestJson(request, signatureResponseSchema);
    } catch (error) {
      if (!isAppError(error)) throw error;
      log({ event: 'signature-missing', data: { authority: member.account, reason: error.text.what } });
      return { signature: null, isApproved: false };
    }
  }
}

export function callRefused(reason: Sentence): AppError {
  return new AppError('CALL_REFUSED', {
    what: say`The authority service does not sign this proposal: ${reason}.`,
    consequence: 'Nothing was changed.',
    remedy: 'Correct the cause given above, then repeat the step.',
  });
}
