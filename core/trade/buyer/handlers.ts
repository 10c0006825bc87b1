/**
 * Handles the operations with which a buyer takes an offer through a purchase by hand: fetch the encrypted data, buy, receive and confirm.
 * Each of these passes the user's decision to the purchase's job in the agenda (the member's queue of background jobs), and returns the
 * offer's new state.
 */

import type { Hex } from '../../base/bytes.ts';
import type { Handlers, MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import { ifWritable } from '../../platform/system/atomic-file.ts';
import { agreeToTerms } from '../datasets/terms-of-use.ts';
import type { OfferView } from '../operations/offers.ts';
import { demandName } from './origin.ts';
import { noteOfferRead } from './purchases.ts';

/** What the program knows beyond the trade. */
interface PurchasePorts {
  /** Throws if the offer is on the first market, where nothing can be bought any more. */
  refuseFirstTrade(offerId: string): Promise<void>;
  offerView(offerId: string, caller: Caller): Promise<OfferView>;
}

export function purchaseHandlers(member: MemberContext, { refuseFirstTrade, offerView }: PurchasePorts): Handlers<'purchase.'> {
  const { openHome } = member;
  /** Buying and confirming each need the user's decision. The purchase stops before a step that the user has not decided on. */
  const resume = async (offerId: string, decided: { readonly accept?: boolean; readonly confirm?: boolean }, caller: Caller) => {
    await refuseFirstTrade(offerId);
    if (decided.accept || decided.confirm) openHome.prepareToSign();
    await member.agenda.attend({ kind: 'purchase', id: offerId }, caller, decided);
    member.changed('received');
    // A command's job has just read the chain.
    // The app can queue a purchase while it is offline, so its view may come from an outdated chain index.
    return openHome.index.reading(() => offerView(offerId, caller), caller.readsFresh ? { freshMs: Infinity } : { orOld: true });
  };
  return {
    'purchase.read': async ({ offers }) => {
      for (const { offerId, described } of offers) {
        // If a decision to buy is already queued, keep the description that the user saw when deciding.
        if (member.agenda.view({ kind: 'purchase', id: offerId })?.entry.decided.accept) continue;
        await ifWritable(() => noteOfferRead(openHome, offerId, described as Hex));
      }
      return {};
    },
    'purchase.fetch': ({ offerId }, caller) => resume(offerId, {}, caller),
    'purchase.accept': async ({ offerId, terms, described, ownerName, confirms = true }, caller) => {
      await demandName(openHome, offerId, ownerName);
      if (described !== undefined) await noteOfferRead(openHome, offerId, described as Hex);
      if (terms !== undefined) await agreeToTerms(openHome, offerId, terms as Hex);
      return resume(offerId, { accept: true, confirm: confirms }, caller);
    },
    'purchase.receive': ({ offerId }, caller) => resume(offerId, {}, caller),
    'purchase.confirm': ({ offerId }, caller) => resume(offerId, { confirm: true }, caller),
  };
}
