/**
 * If a buyer does not confirm a sale, the judge in each company's authority service reaches a verdict: whether the
 * owner is at fault. This module stores our judge's verdicts, signs one when another judge asks, and sends it to the chain once a majority
 * has signed. Verdicts are stored by offer id, which identifies the sale because an offer is sold only once.
 * Invariant: the judge saves a verdict to disk before signing it, and never changes a saved verdict.
 */

import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { loadContractArtifact } from '../../platform/chain/contracts/contract-artifacts.ts';
import { encodeCall } from '../../platform/chain/contracts/contract-calls.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import { authorityConnection } from '../../platform/clients/authority.ts';
import { PanelClient } from '../../platform/clients/panel.ts';
import { keySigner } from '../../platform/http/request-signature.ts';
import { signatureResponseSchema } from '../../platform/rules/authorities/approvals.ts';
import { type AuthoritiesCall, signerOf } from '../../platform/rules/authorities/calls.ts';
import { notJudged, soleJudgeOf } from '../../platform/rules/authorities/judges.ts';
import { panelOf } from '../../platform/rules/authorities/panel.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import type { TradeOffer } from '../../platform/rules/market/market.ts';
import { type Judgement, judgementSchema, REASON_LENGTH_MAX } from '../../platform/rules/market/messages.ts';
import type { AuthorityContext } from './context.ts';
import type { CallPolicy, Ruling, Signatures } from './signatures.ts';

/**
 * The judge logs a warning if its balance is below this amount, half a coin. On an external chain, the judge pays a fee for each verdict.
 */
const LOW_WEI = 5n * 10n ** 17n;

/**
 * Before sending a verdict, this judge asks the other judges for their signatures of the opposite verdict, to detect disagreement.
 * The judge waits this long for their answers. The time is short, so that one unresponsive judge cannot delay every sale by a minute.
 */
const DISSENT_MS = 3000;

export const verdictDocument = documentFamily('verdict-', judgementSchema);

/** Returns the contract call that records a verdict. All judges build the same call, so their signatures can be combined. */
export function verdictCall({ market, offerId, dueAt }: TradeOffer, atFault: boolean): AuthoritiesCall {
  const data = encodeCall('tradeMarket', 'decide', [offerId, atFault]);
  return { target: market, value: '0', data, until: Number(dueAt) };
}

export class Verdicts implements CallPolicy {
  readonly #context: AuthorityContext;
  readonly #signatures: Signatures;
  readonly #mutex = createQueue();

  constructor(context: AuthorityContext, signatures: Signatures) {
    this.#context = context;
    this.#signatures = signatures;
  }

  stored(offerId: bigint): Promise<Judgement | undefined> {
    return this.#context.documents.load(verdictDocument(offerId.toString(16)));
  }

  /** Allows the authority to sign a proposed verdict only if this judge has reached the same verdict. */
  async rule(call: AuthoritiesCall): Promise<Ruling | null> {
    const [, selector, id] = /^(0x.{8})(.{64}).{64}$/.exec(call.data) ?? [];
    if (selector !== loadContractArtifact('tradeMarket').abi.getFunction('decide')?.selector) return null;
    const offerId = BigInt(`0x${id}`);
    const offer = await this.#context.trade.offer(offerId);
    const verdict = await this.stored(offerId);
    if (offer === null || verdict === undefined) return { kind: 'wait' };
    const isOwn = this.#signatures.idOf(call) === this.#signatures.idOf(verdictCall(offer, !verdict.ok));
    return isOwn ? { kind: 'sign' } : { kind: 'refuse', reason: say`the judge of this authority reached a different verdict` };
  }

  /**
   * Stores the given verdict, unless a verdict is already stored. Then sends the stored verdict to the chain. Safe to repeat.
   * @throws AppError `AUTHORITIES_WAITING`
   */
  async send(offerId: bigint, found: Judgement): Promise<Judgement> {
    const { trade, provider, followed, keys, outbox, stopped, log } = this.#context;
    const offer = await trade.offer(offerId);
    assert(offer !== null, 'a judged offer must be on the chain');
    if (offer.state === (found.ok ? 'paid' : 'at-fault')) return found;
    if (offer.state !== 'sold') throw notJudged();
    const verdict = await this.store(offerId, found);
    const account = keys.account.address;
    if ((await withChainErrors(() => provider.getBalance(account))()) < LOW_WEI) log({ event: 'judge-needs-coins', data: { account } });
    if (soleJudgeOf(followed.network, offer.market) === null) await this.#sendByMajority(offer, verdict);
    else {
      const call = { contract: 'tradeMarket', address: offer.market, method: 'decide', arguments: [offerId, !verdict.ok] } as const;
      await outbox.perform(`decide-${offerId}`, keys.account, call, stopped);
    }
    const data = verdict.ok ? {} : { step: verdict.step, reason: verdict.reason };
    log({ event: verdict.ok ? 'sale-paid' : 'sale-at-fault', data: { offerId: offerId.toString(), ...data } });
    return verdict;
  }

  /** Stores the given verdict, unless one is already stored. Returns the stored verdict. */
  store(offerId: bigint, found: Judgement): Promise<Judgement> {
    return this.#mutex(async () => {
      const stored = await this.stored(offerId);
      if (stored !== undefined) return stored;
      // The reason can be long, because it may quote the owner's data. Shorten the reason to the length that the schema allows.
      const verdict = found.ok ? found : { ...found, reason: found.reason.slice(0, REASON_LENGTH_MAX) };
      await this.#context.documents.save(verdictDocument(offerId.toString(16)), verdict);
      return verdict;
    });
  }

  async #sendByMajority(offer: TradeOffer, verdict: Judgement): Promise<void> {
    await this.#logDissent(offer, verdictCall(offer, verdict.ok));
    const { isMade, missing } = await this.#signatures.collect(verdictCall(offer, !verdict.ok));
    if (isMade) return;
    throw new AppError('AUTHORITIES_WAITING', {
      what: say`The verdict has no majority yet. These companies have not signed it: ${missing.join(', ')}.`,
      consequence: "Your company's verdict on this sale is saved. The buyer's money is still locked.",
      remedy:
        "Keep your company's authority service running. Once enough companies have signed the same verdict, the service sends that verdict to the network automatically.",
    });
  }

  /** Logs each company whose judge signs the opposite verdict. The log entry includes that judge's signature as evidence. */
  async #logDissent({ offerId }: TradeOffer, opposite: AuthoritiesCall): Promise<void> {
    const { followed, keys, log } = this.#context;
    const value = { version: 3, call: opposite, signatures: [] };
    const request = { method: 'POST', path: '/v3/signatures', value, signer: keySigner(keys.requestKey) };
    await new PanelClient(followed.network, panelOf(followed.network, null)).ask(
      async (_, member, signal) => {
        if (member.account === keys.account.address) return;
        const { signature } = await authorityConnection(member).requestJson({ ...request, signal }, signatureResponseSchema);
        if (signature !== null && signerOf(this.#signatures.idOf(opposite), signature) === member.account)
          log({ event: 'judge-disagrees', data: { offerId: offerId.toString(), company: member.name, signature } });
      },
      () => true,
      DISSENT_MS,
    );
  }
}
