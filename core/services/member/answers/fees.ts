/** Answers the operations on the fee limit. */
import { feeLimitOf, saveFeeLimit } from '../home/fee-limit.ts';
import type { Answers, Member } from '../member.ts';

export function feeAnswers({ participant: { documents, network } }: Member): Answers<'fees.'> {
  const view = async () => ({ limit: String(await feeLimitOf(documents)), chargesFees: network.chain.genesisHash === null });
  return {
    'fees.get': view,
    'fees.setLimit': async ({ limit }) => {
      await saveFeeLimit(documents, limit);
      return view();
    },
  };
}
