/**
 * Handles operations such as `purchase.accept` if their request or trade belongs to the legacy protocol (version 1).
 * The operations have the same inputs and outputs as in the current protocol, version 2.
 */

import type { Hex } from '../../base/bytes.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { replacing } from '../../platform/system/atomic-file.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import { beginPurchase, saveReceivedFile } from './buying.ts';
import type { FirstHome } from './home.ts';
import type { Decided, TradeJob } from './jobs.ts';
import { offerNamed } from './offers.ts';
import { discardDraft } from './request-views.ts';
import { performTradeStep, reclaimEscrow } from './trade-steps.ts';
import { receivedCheck, requirementOffers, tradeView } from './trade-views.ts';

/** The services that the member's program gives a handler for one call of an operation. */
export interface FirstCall {
  /** Runs a trade's job in the program's background scheduler (the agenda). Resolves when the job ends or has to wait. */
  attend(job: TradeJob, decided?: Partial<Decided>): Promise<void>;
  /** Returns a watch that reports the progress of `step` to the caller. */
  watch(step: string): Watch;
  /** Returns the view together with the error that currently blocks the trade's job, if there is one. */
  withBlockingError(view: OfferView): OfferView;
}

type TradeOperation =
  | 'requirement.discard'
  | 'requirement.offers'
  | 'requirement.reclaim'
  | 'offer.continue'
  | 'offer.step'
  | 'purchase.fetch'
  | 'purchase.accept'
  | 'purchase.receive'
  | 'purchase.confirm'
  | 'received.check'
  | 'received.save';

export type TradeHandlers = { readonly [Name in TradeOperation]: (request: RequestOf<Name>, call: FirstCall) => Promise<ResponseOf<Name>> };

export function tradeHandlers(home: FirstHome): TradeHandlers {
  /**
   * Creates a handler that advances a purchase, and stops before any step that `decided` does not allow.
   * Unlike in version 2, accepting an offer does not also confirm the purchase.
   */
  const purchaseHandler =
    (decided: Partial<Decided>): TradeHandlers['purchase.fetch'] =>
    async ({ offerId }, call) => {
      await beginPurchase(home, BigInt(offerId));
      await call.attend({ kind: 'purchase', id: offerId }, decided);
      return call.withBlockingError((await tradeView(home, offerId)) as OfferView);
    };
  return {
    'requirement.discard': async ({ requestId }) => {
      await discardDraft(home, requestId as Hex);
      return {};
    },
    'requirement.offers': async ({ requestId }, call) => (await requirementOffers(home, requestId as Hex)).map(call.withBlockingError),
    'requirement.reclaim': async ({ requestId }) => ({ blockNumber: (await reclaimEscrow(home, requestId as Hex)).blockNumber }),
    'offer.continue': async ({ offerId }, call) => {
      await offerNamed(home, offerId);
      await call.attend({ kind: 'offer', id: offerId });
      return call.withBlockingError((await tradeView(home, offerId)) as OfferView);
    },
    'offer.step': async ({ offerId, step }) => ({ blockNumber: (await performTradeStep(home, step, offerId)).blockNumber }),
    'purchase.fetch': purchaseHandler({}),
    'purchase.accept': purchaseHandler({ accept: true }),
    'purchase.receive': purchaseHandler({}),
    'purchase.confirm': purchaseHandler({ confirm: true }),
    'received.check': ({ offerId }, call) => receivedCheck(home, offerId, transferOf(home, call.watch('check'))),
    'received.save': async ({ offerId, path, keepsExisting }, call) => {
      const save = (target: string) => saveReceivedFile(home, offerId, target, call.watch('copy'));
      return { path, ...(await (keepsExisting ? save(path) : replacing(path, save))) };
    },
  };
}
