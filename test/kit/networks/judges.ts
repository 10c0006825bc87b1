/** The two ways in which a test lets the judges end a sale of good data. */
import { isAppError } from '../../../core/base/app-error.ts';
import { type Hex, toHex } from '../../../core/base/bytes.ts';
import { encodeIdentityKey } from '../../../core/crypto/scheme-encodings.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { withJudges } from '../../../core/platform/rules/authorities/judges.ts';
import type { TradeOffer } from '../../../core/platform/rules/market/market.ts';
import type { NetworkOperator } from '../../../core/program/operator/operator.ts';
import { boxComplaint, signComplaint } from '../../../core/trade/rules/seals/complaint.ts';
import { openInnerKey } from '../../../core/trade/rules/seals/inner-key.ts';
import { readSaleFacts } from '../../../core/trade/rules/seals/sale-facts.ts';

interface JudgedNetwork<Company> {
  readonly companies?: readonly Company[];
  wait(seconds: number): unknown;
  withOperator(work: (operator: NetworkOperator) => Promise<unknown>, company?: Company): Promise<unknown>;
}

/** Makes the judges pay a sale without a complaint. It moves the network's time forward by three days and an hour. */
export async function paySilentSale<Company>(net: JudgedNetwork<Company>, offerId: bigint): Promise<void> {
  for (const seconds of [3 * 24 * 3600 + 60, 3600 + 60]) {
    await net.wait(seconds);
    for (const company of net.companies ?? [undefined]) {
      const outcome = await net
        .withOperator((operator) => operator.judge(offerId, true), company)
        .catch((error: unknown) => (isAppError(error, 'AUTHORITIES_WAITING') ? 'waiting' : Promise.reject(error)));
      if (outcome !== 'waiting') return;
    }
  }
  throw new Error('the judges have not paid the sale');
}

/** Sends one judge a complaint with the true keys, whatever the data is like. The buyer's program complains only about bad data. */
export async function complain(buyer: OpenHome, offerId: bigint, judgeIndex = 0): Promise<void> {
  const keys = buyer.keysOf(0);
  const { identity, offerText } = await readSaleFacts(buyer, (await buyer.trade.offer(offerId)) as TradeOffer);
  const datasetKey = toHex(encodeIdentityKey(buyer.engine, await buyer.pkg.datasetKey(keys, identity, offerId)));
  const innerKey = await openInnerKey(keys.messageKey, offerId, offerText);
  const complaint = signComplaint(keys.account, offerId, { datasetKey, innerKey: innerKey && toHex(innerKey) });
  const authorities = await buyer.pkg.current();
  const judge = authorities.panel.members[judgeIndex];
  if (judge === undefined) throw new RangeError('the network has no such judge');
  const judgeKey = (await withJudges(buyer.chain, authorities).entity(judge.account))?.messageKey as Hex;
  await authorities.clientOf(judge).complain(offerId, await boxComplaint(buyer.random, judgeKey, offerId, complaint));
}
