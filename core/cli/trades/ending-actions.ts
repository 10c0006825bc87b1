/**
 * Implements the commands that end a trade or settle its money: `vouchsafe offer revoke|claim|expire` for the owner, and `purchase refund`
 * for the buyer.
 */

import type { Progress } from '../../platform/member/work/progress.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { offerIdArgument } from '../input/arguments.ts';
import { addResult, print } from '../output/output.ts';
import { offerFields, purchaseFields } from './trade-fields.ts';

export function takeStep(step: RequestOf<'offer.step'>['step'], offer: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const onProgress = ({ note }: Progress) => {
      const trade = note?.trade as OfferView | undefined;
      if (trade === undefined) return;
      if (step === 'refund') addResult('purchase refund', purchaseFields(trade));
      else addResult('offer claim', offerFields(trade));
    };
    const { blockNumber } = await call('offer.step', { offerId: String(offerIdArgument(offer)), step }, { onProgress });
    addResult('offer revoke', { block: blockNumber, ...(step === 'revoke' && { revoked: true }) });
    print(`${step}: final in block ${blockNumber}`);
  });
}
