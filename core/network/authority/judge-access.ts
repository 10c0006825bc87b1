/**
 * Connects an authority's judge to its network. This module finds the sales that the judge decides, asks the other judges for complaints,
 * and enrols a sole key service (PKG).
 */

import { Wallet } from 'ethers';
import { type Hex, toHex } from '../../base/bytes.ts';
import { soleJudgeOf } from '../../platform/rules/authorities/judges.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import type { TradeOffer } from '../../platform/rules/market/market.ts';
import { ANSWER_BYTES_MAX, type BoxedComplaint, complaintAnswerSchema } from '../../platform/rules/market/messages.ts';
import { contractDomain, enrolmentTypes } from '../../platform/rules/membership/enrolment.ts';
import type { AuthorityContext } from './context.ts';
import { enrolmentTimeMs } from './enrolment-time.ts';
import { publicKeysOf } from './keys.ts';
import { askPeers, peersOf } from './peers.ts';

/**
 * How long the enrolment of the PKG's own account, its entry in the chain's registry of members, is valid. A network can later split its
 * single PKG among several companies, which shortens longer enrolments to two years. So this value must be less than two years.
 */
const ENROLMENT_SECONDS = 365 * 24 * 3600;

export class JudgeAccess {
  readonly #context: AuthorityContext;

  constructor(context: AuthorityContext) {
    this.#context = context;
  }

  /** Keeps the offers that are sold, have not timed out, and have this authority among their judges. */
  async toJudge(offers: readonly TradeOffer[]): Promise<TradeOffer[]> {
    const { authorities, followed, keys, trade } = this.#context;
    const sold = offers.filter(({ state }) => state === 'sold');
    if (sold.length === 0) return [];
    const { address } = keys.account;
    const isListed = (await authorities?.state())?.accounts.includes(address) ?? false;
    const now = await trade.timeSeconds();
    return sold.filter(({ market, dueAt }) => {
      const sole = soleJudgeOf(followed.network, market);
      return now <= dueAt && (sole === null ? isListed : sole === address);
    });
  }

  /**
   * Returns the complaints of each other authority that answers, and how many answers show that a buyer could have complained.
   * The sole judge of an earlier market needs a majority too, because a buyer gets no key without one.
   */
  async askOthers(offerIds: readonly bigint[]): Promise<{ needed: number; answers: BoxedComplaint[][] }> {
    const { authorities, chain, keys } = this.#context;
    // Without its enrolment, no buyer finds the key of a sole PKG.
    if (authorities === null) return { needed: (await chain.entity(keys.account.address)) === null ? 1 : 0, answers: [] };
    const { accounts, threshold } = await authorities.state();
    const judges = peersOf(this.#context).filter(({ account }) => accounts.includes(account));
    const value = { version: 3, offerIds: offerIds.map(String) };
    const request = { method: 'POST', path: '/v3/complaint-questions', value, responseBytesMax: ANSWER_BYTES_MAX };
    const { responses } = await askPeers(this.#context, request, complaintAnswerSchema, judges);
    return { needed: threshold - 1, answers: responses.map(({ response }) => response.complaints) };
  }

  /**
   * Enrols the PKG's account like a member's, if its enrolment is missing or expires soon. If the network file lists no authorities,
   * buyers and storage nodes find the judge's keys only in that enrolment.
   */
  async enrol(): Promise<void> {
    const { chain, followed, keys, outbox, stopped } = this.#context;
    const { account: pseudonym, ...publicKeys } = publicKeysOf(keys);
    const nowSeconds = Math.floor((await enrolmentTimeMs(this.#context)) / 1000);
    if (((await chain.entity(pseudonym))?.expiry ?? 0n) >= BigInt(nowSeconds + ENROLMENT_SECONDS / 10)) return;
    const expiry = nowSeconds + ENROLMENT_SECONDS;
    const enrolment = { pseudonym, ...publicKeys, roles: entityRoles.arbiter, expiry, secretCommitment: '0' };
    const domain = contractDomain(BigInt(followed.network.chain.chainId), followed.network.contracts.entityRegistry);
    const signature = await new Wallet(toHex(keys.account.privateKey)).signTypedData(domain, enrolmentTypes, enrolment);
    const call = { contract: 'entityRegistry', method: 'enrol', arguments: [enrolment, signature as Hex] } as const;
    await outbox.perform(`enrol-judge-${expiry}`, keys.account, call, stopped);
  }
}
