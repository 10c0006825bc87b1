/**
 * Handles the operations that show a member how one of its trades was protected.
 * `protection.get` explains each step from the request to the payment, `protection.check` verifies the proof and the data again, and
 * `protection.block` verifies a block's signatures. While offline, the first two answer from the stored index of the chain.
 */

import { type AppError, isAppError } from '../../../base/app-error.ts';
import { findMessage } from '../../../features/subscriptions/purchases/stored-messages.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import { type Handlers, type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import { blockUnknown, describeFinality, verifyBlock } from '../../../platform/network-file/block-verification.ts';
import type { BlockProofView } from '../../../platform/operations/network.ts';
import { refuseFirstTrade } from '../../first-market/views.ts';
import type { TradeRef } from '../../operations/protection.ts';
import { requireOfferView } from '../trades/offer-views.ts';
import { checkTrade } from './check.ts';
import { collectFacts } from './facts.ts';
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

/**
 * Verifies that the validators have signed the block at `height`, as the network's operator does, and tries further nodes if one fails.
 * Returns null on an external chain, whose blocks Vouchsafe cannot verify.
 * @throws AppError `BLOCK_UNKNOWN`, `BLOCK_NOT_VERIFIED`, `CHAIN_UNREACHABLE`
 */
async function verifyFinalBlock({ index, network }: ReadingHome, height: number): Promise<BlockProofView | null> {
  const { follower } = index.provider;
  if (follower === null) return null;
  const verifier = await follower.verifier();
  const knownHash = await follower.hashAt(height);
  const failures: AppError[] = [];
  const verified = await follower.search(async ({ client }) => {
    const genesis = await client.genesis();
    verifier.genesis(genesis); // throws unless the network file names this document
    try {
      const block = await verifyBlock(genesis, client, height, network.checkpoint);
      // A node from before a restore of the network can have another certified block at this height.
      return block?.hash === knownHash ? block : null;
    } catch (error) {
      if (!isAppError(error)) throw error;
      // Keep the error instead of throwing it. Throwing would end the search, although another node may have the block.
      failures.push(error);
      return null;
    }
  });
  if (verified === null) throw failures[0] ?? blockUnknown(height);
  return describeFinality(verified);
}
