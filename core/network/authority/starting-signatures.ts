/**
 * Starting coins are the initial balance that a new member receives from the network's treasury.
 * This module ensures that an authority (one company's service) signs only one such payment for each member, even if companies propose
 * different amounts or accounts (docs/spec/authorities.md).
 * Invariant: the chosen contract call is on disk before it is signed. It is never deleted, because the signature never expires.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { paymentEffect } from '../../platform/chain/contracts/call-effects.ts';
import { type Approval, paysStartingCoins, STARTING_COINS_UNTIL } from '../../platform/rules/authorities/approvals.ts';
import { type AuthoritiesCall, callSchema } from '../../platform/rules/authorities/calls.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { Approvals } from './approvals.ts';
import type { AuthorityContext } from './context.ts';
import { callRefused } from './signatures.ts';

const signedDocument = documentFamily('signed-starting-coins-', callSchema);

export function startingCoinsCall(account: Hex, wei: string): AuthoritiesCall {
  return { ...paymentEffect(account, BigInt(wei)), until: STARTING_COINS_UNTIL };
}

export class StartingSignatures {
  readonly #context: AuthorityContext;
  readonly #approvals: Approvals;
  readonly #mutex = createQueue();

  constructor(context: AuthorityContext, approvals: Approvals) {
    this.#context = context;
    this.#approvals = approvals;
  }

  /** Returns whether a payment counts as starting coins. A stored proposal can mark an ordinary payment as such. */
  async covers(call: AuthoritiesCall): Promise<boolean> {
    if (paysStartingCoins(call)) return true;
    return (await this.#approvals.list()).some((approval) => approval.isStartingCoins && isDeepStrictEqual(approval.call, call));
  }

  /** Returns why the authority cannot sign these starting coins, or null if it can. */
  async refusal(call: AuthoritiesCall): Promise<Sentence | null> {
    const { authorities } = this.#context;
    const others = (calls: (AuthoritiesCall | undefined)[]) => calls.flatMap((one) => (isDeepStrictEqual(one, call) ? [] : (one ?? [])));
    const signed = others(await this.#signedBeside(call));
    const proposed = others((await this.#proposalsBeside(call)).map((approval) => approval.call));
    for (const other of [...signed, ...proposed, ...others([this.#grantedBeside(call)])])
      if (await authorities?.isMade(other)) return say`the member has already received starting coins`;
    return signed.length > 0 ? say`it has already signed other starting coins for this member` : null;
  }

  /**
   * Runs before any call is signed. If the call pays starting coins, records it as the member's only such payment.
   * @throws AppError `CALL_REFUSED`
   */
  async reserve(call: AuthoritiesCall): Promise<void> {
    if (call.data !== '0x') return;
    await this.#mutex(async () => {
      const isProposed = (await this.#proposalsBeside(call)).some((approval) => isDeepStrictEqual(approval.call, call));
      if (!isProposed && !paysStartingCoins(call)) return;
      const refusal = await this.refusal(call);
      if (refusal !== null) throw callRefused(refusal);
      await this.#context.documents.save(signedDocument(call.target), call);
    });
  }

  /** Returns the starting coins that this authority has signed for the member whom `payment` pays. */
  async #signedBeside(payment: AuthoritiesCall): Promise<(AuthoritiesCall | undefined)[]> {
    const { documents, followed, keys } = this.#context;
    const stored = await Promise.all(this.#accountsOf(payment).map((account) => documents.load(signedDocument(account))));
    // A stored proposal without the field `isStartingCoins` is itself the only record of its signature, so count those too.
    const own = followed.network.authorities?.members.find(({ account }) => account === keys.account.address);
    const older = (await this.#proposalsBeside(payment)).filter(({ isStartingCoins }) => isStartingCoins === undefined);
    return [...stored, ...older.filter(({ signed }) => own && signed.includes(own.name)).map(({ call }) => call)];
  }

  /**
   * Returns the call that pays the starting coins which our own operator granted to this member.
   * The grant is stored for longer than the proposals are.
   */
  #grantedBeside({ target }: AuthoritiesCall): AuthoritiesCall | undefined {
    const member = this.#context.applications.byPseudonym(target);
    const account = member?.enrolments[0]?.enrolment.pseudonym;
    return account && member?.startingCoins && startingCoinsCall(account, member.startingCoins.wei);
  }

  /** Returns the stored proposals of starting coins for the member whom `payment` pays. */
  async #proposalsBeside(payment: AuthoritiesCall): Promise<Approval[]> {
    const accounts = this.#accountsOf(payment);
    return (await this.#approvals.history()).filter(
      ({ call, isStartingCoins }) => call !== undefined && (isStartingCoins || paysStartingCoins(call)) && accounts.includes(call.target),
    );
  }

  #accountsOf({ target }: AuthoritiesCall): Hex[] {
    return this.#context.applications.byPseudonym(target)?.enrolments.map(({ enrolment }) => enrolment.pseudonym) ?? [target];
  }
}
