/**
 * Checks that the network is new enough for sealed (end-to-end encrypted) shares.
 * If a buyer does not confirm a sale, the network's judges normally decrypt the data and check it.
 * They cannot read sealed data, so they must support a special rule for such sales (docs/spec/shares.md, "The judges").
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { TradingHome } from '../../../platform/member/home/ports.ts';
import { judgesKnowing } from '../../../trade/market/rule-support.ts';
import { SEALED_RULE } from '../rules/service-rules.ts';

/**
 * Throws unless a majority of the judges supports sealed sales. An offer needs that majority `now`.
 * A new share needs it only `eventually`, so judges that do not answer do not prevent it.
 * @throws AppError `SHARE_NEEDS_UPDATE`, `JUDGES_CANNOT_CHECK`
 */
export async function requireSealingJudges(openHome: TradingHome, market: Hex, when: 'now' | 'eventually'): Promise<void> {
  const { isMajority, needsUpdate, outdated } = await judgesKnowing(await openHome.pkg.current(), [SEALED_RULE], market);
  if (needsUpdate)
    throw new AppError('SHARE_NEEDS_UPDATE', {
      what: say`The network needs an update for sealed shares. These authorities do not support them: ${outdated.join(', ')}.`,
      consequence: 'Nothing was offered.',
      remedy: 'Ask the operator to update the network. Or choose an unsealed share (--unsealed), which the operator can read.',
    });
  if (when === 'now' && !isMajority)
    throw new AppError('JUDGES_CANNOT_CHECK', {
      what: 'Vouchsafe cannot tell whether this network supports sealed shares, because too few of its authority services answer.',
      consequence: 'Nothing was offered.',
      remedy: 'The share goes on by itself when they answer. If this lasts, tell the operator of the network.',
    });
}
