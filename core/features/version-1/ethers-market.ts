/**
 * Reads the market contract of the legacy trade protocol (version 1), and so implements {@link MarketReader}.
 * Past events come from the member's local index of the chain, and current states come from calls to the contract.
 */

import type { Hex } from '../../base/bytes.ts';
import { contractReader } from '../../platform/chain/contracts/contract-calls.ts';
import { withChainErrors } from '../../platform/chain/contracts/contract-events.ts';
import type { ChainIndex } from '../../platform/chain/index/chain-index.ts';
import { subjectOf } from '../../platform/chain/index/row-codec.ts';
import { timelineEntry } from '../../platform/chain/index/timeline-entry.ts';
import { finalStateTag } from '../../platform/chain/readers/finality.ts';
import { firstRecords } from '../../platform/rules/chain/chain.ts';
import { offerStates } from '../../platform/rules/chain/chain-reader.ts';
import type { MarketOffer, MarketReader } from './market.ts';
import { readRequirementJson } from './requirement-document.ts';

export function createEthersMarket(index: ChainIndex): MarketReader {
  const { provider } = index;
  const { contracts, chain } = index.network;
  const market = contractReader(provider, 'sharingMarket', contracts.sharingMarket);
  const records = contractReader(provider, 'dataRecords', firstRecords(contracts));
  const stateTag = () => finalStateTag(provider, chain.confirmations);
  const requirementOf = withChainErrors(async (requestId: Hex) => market('requirementOf', [requestId], await stateTag()));

  const offerOf = withChainErrors(async (offerId: bigint): Promise<MarketOffer | null> => {
    const consumer = await index.read((tables) => tables.item('firstOffer', subjectOf(offerId))?.buyer);
    if (consumer === undefined) return null;
    const held = await market('offerOf', [offerId], await stateTag());
    const { requestId, datasetId, owner, deadline, dueAt, provedRows, datasetRoot, price, ownerBond, consumerBond } = held;
    const state = offerStates[Number(held.state)];
    if (state === undefined || state === 'none') return null;
    return {
      offerId,
      state,
      consumer,
      requestId,
      datasetId,
      owner,
      deadline,
      dueAt,
      provedRows,
      datasetRoot,
      price,
      ownerBond,
      consumerBond,
    };
  });

  return {
    async requirement(requestId) {
      const [published] = await index.read((tables) => tables.named('RequirementPublished', requestId));
      if (published?.args.requestId !== subjectOf(requestId)) return null;
      const { state, publisher, escrow, requirementHash, terms } = await index.remembered(requestId, 'requirement', () =>
        requirementOf(requestId),
      );
      const asked = published.args.fields;
      const fields = { ...asked, slotCount: Number(asked.slotCount), width: Number(asked.width) };
      const document = readRequirementJson(published.args.words, fields);
      return { requestId, state: state === 1n ? 'open' : 'closed', publisher, escrow, requirementHash, fields, document, terms };
    },
    marketOffer: (offerId) => index.remembered(offerId, 'market offer', () => offerOf(offerId)),
    offerIds: ({ requestId, owner }) =>
      index.read((tables) => {
        const subject = requestId ?? owner;
        if (subject === undefined) return tables.firstIds('firstOffer').map(BigInt);
        const made = tables.named('OfferMade', subject).filter(({ args }) => owner === undefined || args.owner === owner);
        return made.map(({ args }) => args.offerId);
      }),
    recordHash: withChainErrors(async (datasetId) => records('recordHash', [datasetId], await stateTag())),
    postedDeliveries: (offerId) => index.read((tables) => tables.named('DeliveryPosted', offerId).map(({ args }) => args.delivery)),
    timeSeconds: () => index.timeSeconds(),
    timeline: async (offer) =>
      (await index.withTransactions(await index.read((tables) => tables.timeline('sharingMarket', offer)))).map(timelineEntry),
  };
}
