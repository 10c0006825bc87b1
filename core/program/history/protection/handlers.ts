/**
 * Handles the operations that show a member how one of its trades was protected.
 * `protection.get` explains each step from the request to the payment, `protection.check` verifies the proof and the data again, and
 * `protection.block` verifies a block's signatures. While offline, the first two answer from the stored index of the chain.
 */

import { findMessage } from '../../../features/subscriptions/purchases/stored-messages.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { type Handlers, type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { refuseFirstTrade } from '../../first-market/views.ts';
import type { TradeRef } from '../../operations/protection.ts';
import { requireOfferView } from '../trades/offer-views.ts';
import { checkTrade } from './check.ts';
import { collectFacts } from './facts.ts';
import { verifyFinalBlock } from './final-block.ts';
import { checkMessageAgain, describeMessageProtection } from './message-view.ts';
import { describeProtection } from './view.ts';

/** The chain index is not updated again if its last update is this recent. */
const FRESH_MS = 2000;

export function protectionHandlers(member: MemberContext, checkReceived: Handlers['received.check']): Handlers<'protection.'> {
  const { openHome } = member;
  const reading = <Result>(work: () => Promise<Result>) => openHome.index.reading(work, { orOld: true, freshMs: FRESH_MS });
  const factsOf = async ({ offerId, side }: TradeRef) => {
    await refuseFirstTrade(openHome, offerId);
    return collectFacts(member, await requireOfferView(member, offerId, { side }, {}));
  };
  const check = async (trade: TradeRef, context: CallContext) => {
    const compareReceived = async () => (await checkReceived({ offerId: trade.offerId }, context)).checks;
    return checkTrade(member, await factsOf(trade), compareReceived, context);
  };
  /**
   * `reading` falls back to old data after a short wait.
   * Commands and checks first wait for a full update, so that a slow network does not make them skip anything.
   */
  const catchUp = () => whileOnline(() => openHome.index.catchUp(), null);
  return {
    'protection.get': async (trade, { waitsWithoutLimit }) => {
      const message = findMessage(openHome, trade.offerId);
      if (message !== undefined) return describeMessageProtection(openHome, message);
      if (waitsWithoutLimit) await catchUp();
      return describeProtection(await reading(() => factsOf(trade)));
    },
    'protection.check': async (trade, context) => {
      const message = findMessage(openHome, trade.offerId);
      if (message !== undefined) return checkMessageAgain(openHome, message, context.signal);
      await catchUp();
      return reading(() => check(trade, context));
    },
    'protection.block': ({ number }) => whileOnline(() => verifyFinalBlock(openHome, number), null),
  };
}
