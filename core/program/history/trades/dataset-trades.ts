/**
 * Finds out where the readings of an owner's dataset are: which offers are open, and who has the data. The answer covers the parts that the
 * program has cut for offers, and the copies that a delegate sells. While the chain is unreachable, it comes from what the home has stored.
 */

import type { Hex } from '../../../base/bytes.ts';
import { orStoredIndex } from '../../../platform/member/home/stored-index.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { IndexedOffer } from '../../../platform/rules/chain/chain-index.ts';
import { sourceOfCopy } from '../../../trade/datasets/copy-records.ts';
import { offerPartsOf, tradedIdsOf } from '../../../trade/datasets/offer-parts.ts';
import { loadPublishedRequest } from '../../../trade/market/requests/views.ts';
import type { DatasetTrades } from '../../../trade/operations/datasets.ts';
import { sales } from '../../../trade/owner/offers.ts';
import { isDraft } from '../../../trade/owner/withdrawal.ts';
import { firstSalesOf } from '../../first-market/views.ts';

export async function datasetTrades(member: MemberContext, datasetIds: readonly Hex[]): Promise<DatasetTrades[]> {
  const { openHome } = member;
  const readOr = <Value>(read: () => Promise<Value>, otherwise: Value) => whileOnline(() => orStoredIndex(openHome, read), otherwise);
  const unended = (await sales(openHome)).filter(({ state }) => state !== 'ended');
  const tradedIds = await Array.fromAsync(datasetIds, (datasetId) => tradedIdsOf(openHome, datasetId));
  // One read serves all datasets, because each read may first try to reach the chain.
  const readOffers = () =>
    openHome.index.read((tables) => tradedIds.map((ids) => ids.flatMap((id) => tables.offers({ datasetId: id }).items)));
  const allRecorded = await readOr<IndexedOffer[][]>(readOffers, []);

  const tradesOf = async (datasetId: Hex, ids: readonly Hex[], recorded: readonly IndexedOffer[]): Promise<DatasetTrades> => {
    const states = new Map(recorded.map(({ offerId, state }) => [String(offerId), state]));
    // The index lacks a queued offer, and may lack a new one. A draft can also repeat an offer that has ended unsold.
    const unrecorded = unended.filter((sale) => {
      const state = states.get(sale.offerId);
      return ids.includes(sale.datasetId) && (state === undefined || (state === 'unsold' && isDraft(sale)));
    });

    const openOffers: DatasetTrades['openOffers'] = [];
    for (const offer of [...recorded.filter(({ state }) => state === 'open'), ...unrecorded]) {
      const known = await readOr(() => loadPublishedRequest(member, offer.requestId), undefined);
      openOffers.push({
        offerId: String(offer.offerId),
        datasetId: await sourceOfCopy(openHome, offer.datasetId),
        isSent: offer.state === 'open' || offer.state === 'offered',
        buyer: known?.request.buyer ?? null,
        title: known?.requirement?.title ?? null,
      });
    }
    // The storage nodes release the key once the price is locked, so a refunded buyer may have the data too.
    const delivered = recorded.filter(({ state }) => state !== 'open' && state !== 'unsold');
    const earlier = await firstSalesOf(openHome, datasetId);
    const recipients = new Set([...delivered.map(({ buyer }) => buyer), ...earlier.map(({ consumer }) => consumer)]);
    return { offerParts: await offerPartsOf(openHome, datasetId), openOffers, recipients: [...recipients] };
  };

  return Array.fromAsync(datasetIds, (datasetId, at) => tradesOf(datasetId, tradedIds[at] ?? [], allRecorded[at] ?? []));
}
