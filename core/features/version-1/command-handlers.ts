/**
 * Handles the `version1.*` operations, which list the requests, offers and purchases of the legacy trade protocol (version 1).
 * trade-handlers.ts has the operations that version 1 has in common with the current protocol.
 */
import type { Hex } from '../../base/bytes.ts';
import { secondsView } from '../../platform/operations/shapes.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import type { MarketOfferView, version1Operations } from '../../trade/operations/version-1.ts';
import { offersFor, purchases, requirements } from './buying.ts';
import { type FirstHome, isOwn } from './home.ts';
import type { MarketOffer } from './market.ts';
import { offers } from './offers.ts';
import { requirementSentence } from './requirement-words.ts';

export type CommandHandlers = {
  readonly [Name in Exclude<keyof typeof version1Operations, 'version1.owns' | 'version1.listed'>]: (
    request: RequestOf<Name>,
  ) => Promise<ResponseOf<Name>>;
};

export function commandHandlers(home: FirstHome): CommandHandlers {
  const { market } = home;
  return {
    'version1.offers': async () => (await offers(home)).map(({ offerId, datasetId, state }) => ({ offerId, datasetId, state })),
    'version1.purchases': async () =>
      (await purchases(home)).map((work) => ({
        offerId: work.offerId,
        state: work.state,
        requestId: work.requestId,
        datasetId: work.datasetId,
        outcome: 'outcome' in work ? work.outcome : null,
        faultyProxies: 'faultyProxies' in work ? work.faultyProxies : [],
      })),
    'version1.requirements': async () =>
      (await requirements(home)).map((work) => ({
        requestId: work.requestId,
        state: work.state,
        block: work.state === 'published' ? work.publishedInBlock : null,
        document: work.document,
        sentence: requirementSentence(work.document),
      })),
    'version1.offer': async ({ offerId }) => {
      const offer = await market.marketOffer(BigInt(offerId));
      return offer && marketOfferView(offer);
    },
    'version1.offersFor': async ({ requestId }) => (await offersFor(home, requestId as Hex)).map(marketOfferView),
    'version1.events': async ({ offerId }) => {
      const offer = await market.marketOffer(BigInt(offerId));
      if (offer === null) return null;
      return {
        offer: marketOfferView(offer),
        side: isOwn(home, offer.owner) ? 'owner' : isOwn(home, offer.consumer) ? 'consumer' : null,
        events: (await market.timeline(offer)).map(({ event, blockNumber, transactionHash }) => ({ event, blockNumber, transactionHash })),
      };
    },
  };
}

function marketOfferView({ offerId, state, requestId, datasetId, owner, consumer, dueAt, provedRows }: MarketOffer): MarketOfferView {
  return {
    offerId: String(offerId),
    state,
    requestId,
    datasetId,
    owner,
    buyer: consumer,
    dueAt: secondsView(dueAt),
    provedRows: String(provedRows),
  };
}
