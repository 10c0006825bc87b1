/**
 * Lets an operator's program propose a contract call, such as a payment from the treasury, that a majority of the companies which run the
 * network must approve. The proposal goes to the operator's own authority service, which collects the other companies' signatures.
 * A call's *effect* is the call without its deadline.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { type CallEffect, isSameEffect } from '../../platform/chain/contracts/call-effects.ts';
import { createAuthoritiesReader } from '../../platform/chain/readers/ethers-authorities.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { approvalsMissing, deadlineAfter } from '../../platform/rules/authorities/approvals.ts';
import { type AuthoritiesCall, callDigest, type callSchema } from '../../platform/rules/authorities/calls.ts';
import type { AuthoritiesReader } from '../../platform/rules/authorities/reader.ts';
import type { Documents, StoredDocument } from '../../platform/rules/documents/documents.ts';
import type { Network } from '../../platform/rules/network/network-file.ts';
import { systemClock } from '../../platform/system/system-clock.ts';

/**
 * Returns a {@link Majority}, through which the operator asks the authorities for approvals.
 * Returns null until the network's creator has handed control over to the authorities, because no approvals are needed before that.
 * @throws AppError `CHAIN_UNREACHABLE`
 */
export async function openMajority(provider: ChainProvider, network: Network, own: AuthorityOperatorClient): Promise<Majority | null> {
  if (network.authorities === undefined) return null;
  const majority = new Majority(provider, network, own);
  return (await majority.reader.state()).networkFile === null ? null : majority;
}

/** Returns the network's authorities and their contract. @throws AppError `CHANGE_NEEDS_SPLIT` if the network file lists none */
export function authoritiesOf({ authorities }: Network): NonNullable<Network['authorities']> {
  if (authorities !== undefined) return authorities;
  throw new AppError('CHANGE_NEEDS_SPLIT', {
    what: 'This network still has a single key service (PKG), which has not been split among several authorities.',
    consequence: 'Nothing was changed.',
    remedy: 'First split the key service (PKG) among several authorities, in the app or with `vouchsafe authorities split`.',
  });
}

export class Majority {
  readonly contract: Hex;
  readonly reader: AuthoritiesReader;
  readonly #chainId: bigint;
  readonly #own: AuthorityOperatorClient;

  constructor(provider: ChainProvider, network: Network, own: AuthorityOperatorClient) {
    const authorities = authoritiesOf(network);
    const { chain } = network;
    this.contract = authorities.contract;
    this.reader = createAuthoritiesReader(provider, authorities.contract, chain.confirmations);
    this.#chainId = BigInt(chain.chainId);
    this.#own = own;
  }

  /**
   * Proposes a call, or approves an open proposal with the same effect. Returns once the call is final.
   * `support` is the text that the other companies need to check the call, such as a new network file.
   * @throws AppError `AUTHORITIES_WAITING`, `CALL_REFUSED`, `CHAIN_*`, `SERVICE_*`
   */
  async make(effect: CallEffect, support?: string, signal?: AbortSignal): Promise<void> {
    await this.#propose(await this.#openCallFor(effect), support, signal);
  }

  /**
   * Like {@link make}, but for an effect that a retry could duplicate, such as a payment.
   * The authority continues with a proposal even if this program is interrupted.
   * So the call is stored in `document` until there is a result, and a retry resumes that call and sets `isResumed`.
   */
  async makeOnce(
    effect: CallEffect,
    documents: Documents,
    document: StoredDocument<typeof callSchema>,
  ): Promise<{ readonly isResumed: boolean }> {
    const stored = await documents.load(document);
    const isResumed = stored !== undefined && (stored.until > (await this.#nowSeconds()) || (await this.reader.isMade(stored)));
    const call = isResumed ? stored : await this.#openCallFor(effect);
    await documents.save(document, call);
    try {
      await this.#propose(call);
    } catch (error) {
      if (isAppError(error, 'AUTHORITIES_WAITING') || isAppError(error, 'CALL_REFUSED')) await documents.remove(document);
      throw error;
    }
    await documents.remove(document);
    return { isResumed };
  }

  async #openCallFor(effect: CallEffect): Promise<AuthoritiesCall> {
    const now = await this.#nowSeconds();
    const calls = (await this.#own.approvals()).flatMap(({ call }) => call ?? []);
    // The latest proposed call with this effect may already have been executed.
    const call = calls.findLast((each) => isSameEffect(each, effect) && each.until > now) ?? { ...effect, until: deadlineAfter(now) };
    // The contract never executes an identical call twice. To repeat an effect, such as a payment, the call needs a different deadline.
    if (await this.reader.isMade(call)) call.until = deadlineAfter(await this.#nowSeconds());
    while (await this.reader.isMade(call)) call.until--;
    return call;
  }

  async #propose(call: AuthoritiesCall, support?: string, signal?: AbortSignal): Promise<void> {
    const { isMade, missing } = await this.#own.propose(call, support, signal);
    if (!isMade) throw approvalsMissing(missing, callDigest({ chainId: this.#chainId, contract: this.contract }, call));
  }

  /** Approves a call unless it has expired. Returns whether the call is final. */
  async approve(call: AuthoritiesCall, signal: AbortSignal): Promise<boolean> {
    if (call.until < (await this.#nowSeconds())) return this.reader.isMade(call);
    return (await this.#own.propose(call, undefined, signal)).isMade;
  }

  /**
   * Returns the local time or the time of the last block, whichever is later.
   * The last block of an idle chain can be old, and a test chain can be ahead of the local clock.
   */
  async #nowSeconds(): Promise<number> {
    return Math.max(systemClock.nowMs() / 1000, (await this.reader.state()).blockSeconds);
  }
}
