/** Sends a buyer's complaint to the judges of a sale, in one box for each judge (docs/spec/trade.md#complaints). */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { PkgClient } from '../../platform/clients/pkg.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { soleJudgeOf } from '../../platform/rules/authorities/judges.ts';
import { noMajority } from '../../platform/rules/authorities/panel.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import { boxComplaint, type Complaint } from '../rules/seals/complaint.ts';

/** Succeeds once a majority of the market's judges has stored the complaint. Safe to repeat. @throws AppError */
export async function sendComplaint(
  { pkg, chain, random }: TradingHome,
  market: Hex,
  offerId: bigint,
  complaint: Complaint,
  signal: AbortSignal | undefined,
): Promise<void> {
  const authorities = await whileOnline(() => pkg.current(), pkg.listed());
  const { network, panel } = authorities;
  const send = async (judge: PkgClient, ended: AbortSignal | undefined) => {
    // A sole PKG has no card in the network file, so its key comes from its enrolment.
    const known = network.authorities?.members.find(({ account }) => account === judge.account) ?? (await chain.entity(judge.account));
    if (known === null) throw judgeUnknown();
    await judge.complain(offerId, await boxComplaint(random, known.messageKey, offerId, complaint), ended);
  };

  const sole = soleJudgeOf(network, market);
  if (sole !== null) {
    const judge = panel.members.find(({ account }) => account === sole);
    if (judge === undefined) throw judgeUnknown();
    return send(authorities.clientOf(judge), signal);
  }
  const responses = await authorities.ask((judge, _, ended) => send(judge, signal ? AbortSignal.any([ended, signal]) : ended));
  if (responses.values.size < panel.threshold) throw noMajority(panel, responses);
}

function judgeUnknown(): AppError {
  return new AppError('SERVICE_UNREACHABLE', {
    what: 'The network does not list the judge of this sale.',
    consequence: 'Nothing was sent.',
    remedy: 'Try again later. If the problem continues, tell the operator of the network.',
  });
}
