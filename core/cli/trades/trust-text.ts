/**
 * Builds the command line's texts about the parties that owners and buyers must trust. These are the judges, who check a sale if the buyer's
 * program complains, and the contributors to the proving keys, with which proofs are made and checked.
 */

import type { Call } from '../../platform/member/work/member-context.ts';
import { SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import type { TradeTrustView } from '../../trade/operations/offers.ts';
import { printMessage } from '../output/output.ts';

/** Returns part of a sentence that says who checks the data after a complaint. */
export function checkClause({ judges: { names, needed }, earlierJudge }: TradeTrustView, isEarlierMarket = false): string {
  if (names.length === 1) return 'the operator of this network checks the data and decides';
  if (!isEarlierMarket) return `${needed} of these companies check the data and decide: ${names.join(', ')}`;
  return earlierJudge === null
    ? 'the sale times out, because the company that checks it has left the network'
    : `${earlierJudge} checks the data and decides`;
}

/** Says how a sale ends that the buyer neither confirms nor complains about. */
export function silenceSentence(trust: TradeTrustView, isEarlierMarket = false): string {
  if (isEarlierMarket && trust.judges.names.length > 1 && trust.earlierJudge === null)
    return `Without a confirmation, ${checkClause(trust, true)}.`;
  return `Without a confirmation or a complaint, the owner is paid ${trust.judges.days} days after the purchase.`;
}

export const unjudged = 'The data is sealed, so the operator cannot check it. If the buyer does nothing, the trade ends by itself.';

/**
 * Returns lines that describe the judges and the proving keys.
 * The list is empty if the network has only one authority and has held no ceremony.
 */
export function trustLines(trust: TradeTrustView): string[] {
  const { names, needed } = trust.judges;
  const { contributors, qualityContributors } = trust;
  if (names.length === 1 && contributors.length === 0) return [];
  const judges = [
    `If bought data fails its check, the buyer's program complains by itself, and ${checkClause(trust)}.`,
    silenceSentence(trust),
    `${names.length === 1 ? 'The operator' : `Any ${needed} of these companies together`} can read data only by getting an offer, or if a buyer helps or complains.`,
  ];
  if (contributors.length === 0)
    return [
      ...judges,
      "The network uses development keys. The party that made them could forge proofs that data meets a buyer's conditions. This matters if you pay for data. It does not affect the encryption.",
    ];
  return [
    ...judges,
    'The network file lists these contributors to the proving keys. The contributors chose their own names.',
    ...contributors.map(contributorLine),
    ...(qualityContributors ? ['The key for quality tests has its own contributions:', ...qualityContributors.map(contributorLine)] : []),
    'Vouchsafe checks the contributions before you offer or buy. To check them now, run `vouchsafe ceremony check`.',
  ];
}

function contributorLine({ phase, code, name }: TradeTrustView['contributors'][number]): string {
  return `  phase ${phase}  ${code}  "${name}"`;
}

/** Prints {@link trustLines} unless the home already has an offer or a purchase. */
export async function printBeforeFirstTrade(call: Call): Promise<void> {
  const trust = await call('offer.trust', {});
  if (!trust.hasTraded) printMessage(...trustLines(trust));
}

/** Says whether proofs cover every reading before payment, or only the statistics. `columns` is the number of requested columns. */
export function describeReadingCheck(checkOnDelivery: boolean, columns = 1): string {
  if (!checkOnDelivery && columns > SLOTS_MAX) return `Every reading of the first ${SLOTS_MAX} columns is proved before payment.`;
  return checkOnDelivery
    ? 'Check on delivery: only the recorded statistics are proved before payment. If the readings differ, the buyer is refunded.'
    : 'Every reading is proved before payment.';
}
