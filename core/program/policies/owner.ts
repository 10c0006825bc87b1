/**
 * Chooses the rules of the owner's policy (core/trade/owner/policy.ts) from each stored record, never from what the chain shows.
 * This is the one list of the features that guard an owner's trade. Each is loaded on first use, so that commands start quickly.
 */
import { AppError } from '../../base/app-error.ts';
import { once } from '../../base/once.ts';
import type { OwnerPolicy } from '../../trade/owner/policy.ts';

const listedOffers = once(() => import('../../features/listings/selling/listed-offers.ts'));
const ownListings = once(() => import('../../features/listings/selling/own-listings.ts'));
const orders = once(() => import('../../features/listings/rules/order.ts'));
const partners = once(() => import('../../features/listings/selling/partners.ts'));
const suspension = once(() => import('../../features/listings/selling/suspension.ts'));
const periods = once(() => import('../../features/feeds/selling/closed-periods.ts'));

export const ownerPolicy: OwnerPolicy = {
  async ofSale(sale) {
    const { listed } = sale;
    if (listed === undefined) return (await listedOffers()).unlistedSale(sale);
    if (listed.seal === undefined) return (await listedOffers()).listedSale(listed);
    return (await listedOffers()).sealedSale({ ...listed, seal: listed.seal });
  },
  refusalOfDraft: async (openHome, sale) => ((await (await partners()).breaksShare(openHome, sale)) ? offerForShare() : null),
  suspendCorrected: async (member, version) => (await suspension()).suspendCorrectedListings(member, version),
  deletion: {
    async dropCaches(openHome, { ofFeed }) {
      if (ofFeed) (await periods()).deletePeriodSummaries(openHome);
    },
    async endLocally({ openHome, changed }, datasetId) {
      await (await ownListings()).storeEndsOf(openHome, datasetId);
      changed('listings', 'shares');
    },
    wasOnSale: async (openHome, datasetId) => (await (await ownListings()).listingsOf(openHome, datasetId)).length > 0,
    endAtNodes: async (openHome, datasetId) => (await ownListings()).endListingOf(openHome, datasetId),
  },
  async openToAll(requests) {
    const { orderIn } = await orders();
    return requests.filter(({ words }) => orderIn(words) === null);
  },
};

function offerForShare(): AppError {
  return new AppError('OFFER_FOR_SHARE', {
    what: 'You cannot answer this request with an offer, because it belongs to one of your shares. Only the partner whom you confirm for that share gets the data.',
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Confirm or end the share instead.',
  });
}
