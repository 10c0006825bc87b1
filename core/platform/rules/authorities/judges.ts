/**
 * Says who judges a sale that the buyer has not confirmed, and how long the buyer has to complain (docs/spec/authorities.md, "Judges").
 * The judges are the authorities, the key services of the companies that run the network.
 */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import { type ChainReader, entityRoles } from '../chain/chain-reader.ts';
import type { TradeOffer } from '../market/market.ts';
import type { Network } from '../network/network-file.ts';
import { panelOf } from './panel.ts';
import { isEarlierMarket } from './split.ts';

/** The time from a purchase until the sale times out. */
const WINDOW_SECONDS = 7 * DAY_SECONDS;
/** The days that a buyer has to complain. The judges have the rest of the window. */
const COMPLAINT_DAYS = 3;

/**
 * Describes who judges new sales. `names` lists the companies that can judge, and `needed` says how many of them must agree.
 * They pay the owner if the buyer has neither confirmed nor complained after `days` days.
 */
export function judgesOf(network: Network): { readonly names: string[]; readonly needed: number; readonly days: number } {
  const { members, threshold } = panelOf(network, null);
  return { names: members.map(({ name }) => name), needed: threshold, days: COMPLAINT_DAYS };
}

/**
 * Older networks have a single key service (the PKG) instead of several authorities. Returns that service's account if it is the only judge
 * of `market`. Returns null if the authorities judge that market together, through the contract `Authorities`.
 */
export function soleJudgeOf(network: Network, market: Hex): Hex | null {
  const { authorities, earlier, pkg } = network;
  if (authorities === undefined) return pkg.enrolmentAddress;
  return earlier !== undefined && isEarlierMarket(network, market) ? earlier.enrolmentAddress : null;
}

/** Returns the Unix time after which the judges may pay the owner of a sold offer without a check. */
export function complaintDeadline({ dueAt }: Pick<TradeOffer, 'dueAt'>): bigint {
  return dueAt + BigInt(COMPLAINT_DAYS * DAY_SECONDS - WINDOW_SECONDS);
}

export function notJudged(): AppError {
  return new AppError('JUDGE_NOT_IN_TURN', {
    what: "Your authority service cannot decide this offer. Either the offer is not a sale that awaits the buyer's confirmation, or other companies are responsible for checking it.",
    consequence: 'Nothing was judged.',
    remedy: "Keep your company's authority service running. It decides the sales for which it is responsible automatically.",
  });
}

/**
 * Returns a chain reader that treats each authority in the network file as a registered account (a pseudonym) with the judge's role,
 * `arbiter`. Services that use this reader therefore accept HTTP requests that an authority has signed.
 */
export function withJudges(chain: ChainReader, held: { readonly network: Network }): ChainReader {
  return {
    ...chain,
    async entity(pseudonym) {
      const card = held.network.authorities?.members.find(({ account }) => account === pseudonym);
      if (card === undefined) return chain.entity(pseudonym);
      const { requestKey, messageKey } = card;
      return { pseudonym, requestKey, messageKey, roles: entityRoles.arbiter, expiry: 2n ** 64n - 1n, revoked: false };
    },
  };
}
