/** The vault's handlers for the catalogue, terms of use and past trades. */

import type { Hex } from '../../core/base/bytes.ts';
import { listDataset, ownListing, proposedListing, readCatalogue, unlistDataset } from '../../core/services/member/catalogue/catalogue.ts';
import { attachTerms, termsOfDataset, termsText } from '../../core/services/member/catalogue/terms-of-use.ts';
import { offerSeen } from '../../core/services/member/trade/buying.ts';
import { columnNotes, originOf } from '../../core/services/member/trade/origin.ts';
import { pastTrades } from '../../core/services/member/trade/past-trades.ts';
import { tradesByVersion2 } from '../../core/services/member/trade/tools.ts';
import { renamedColumns } from '../../core/sharing/trade/as-requested.ts';
import { licenceOf } from '../../core/sharing/trade/terms-of-use.ts';
import type { ResponseOf } from '../ipc-contract.ts';
import type { TermsOfUseView } from '../views.ts';
import type { Vault } from './vault-context.ts';
import { knownRequest } from './vault-requests.ts';
import type { Answers } from './vault-service.ts';

/** The maximum number of recent requests to list. Buyers use these requests as templates and to compare prices. */
const PAST_REQUESTS_MAX = 200;

export function catalogueAnswers(vault: Vault): Pick<Answers, Extract<keyof Answers, `${'catalogue' | 'terms' | 'market'}.${string}`>> {
  const { participant } = vault;
  const { trade } = participant;
  const isNew = tradesByVersion2(participant);
  const changing = async (work: Promise<unknown>) => {
    // Tell the windows to reload the catalogue even after a failure, because the change may have reached some storage nodes.
    await work.finally(() => vault.changed('catalogue'));
    return {};
  };
  return {
    'catalogue.list': async () => (await readCatalogue(participant)).map(withTerms),
    'catalogue.own': async ({ datasetId }) => {
      const listing = await ownListing(participant, datasetId as Hex);
      return listing && withTerms(listing);
    },
    'catalogue.proposal': async ({ datasetId }) => withTerms(await proposedListing(participant, datasetId as Hex)),
    'catalogue.add': ({ datasetId, title, keywords }) => changing(listDataset(participant, datasetId as Hex, { title, keywords })),
    'catalogue.remove': ({ datasetId }) => changing(unlistDataset(participant, datasetId as Hex)),
    'terms.attached': async ({ datasetId }) => termsView(await termsOfDataset(participant, datasetId as Hex)),
    'terms.attach': ({ datasetId, text }) => changing(attachTerms(participant, datasetId as Hex, text)),
    'terms.text': async ({ hash }) => ({ text: await termsText(participant, hash as Hex) }),
    'market.requests': () => (isNew ? pastRequests(vault) : []),
    'market.pastTrades': ({ owner }) => (isNew ? pastTrades(trade, { owner: owner as Hex }) : { paid: 0, buyers: 0, atFault: 0 }),
    'market.stated': async ({ offerId }) => {
      const offer = isNew ? await trade.offer(BigInt(offerId)) : null;
      const known = offer && (await knownRequest(vault, offer.requestId));
      if (!offer || !known) return { terms: null, extent: null, notes: null };
      const { terms, extent, described, notes } = await offerSeen(participant, offer, known.requirement);
      return withTerms({ terms, extent, described, notes });
    },
    'market.origin': async ({ offerId }) => {
      const origin = await originOf(participant, offerId);
      if (origin === null) return null;
      const { requirement, request, extent, isAsStated, stated, positions, columns } = origin;
      const renamed = positions === null ? [] : renamedColumns({ requirement, positions }, columns);
      return withTerms({
        words: requirement,
        price: String(request.price),
        extent,
        isAsStated,
        terms: stated.terms,
        ...columnNotes(origin),
        renamed,
      });
    },
  };
}

async function pastRequests(vault: Vault): Promise<ResponseOf<'market.requests'>> {
  const { trade } = vault.participant;
  const found: ResponseOf<'market.requests'> = [];
  for (const requestId of (await trade.requestIds()).slice(-PAST_REQUESTS_MAX).reverse()) {
    const known = await knownRequest(vault, requestId);
    if (known === undefined) continue;
    const { paid } = await pastTrades(trade, { requestId });
    found.push({ requestId, words: known.requirement, price: String(known.request.price), paid });
  }
  return found;
}

function termsView(hash: Hex | null): TermsOfUseView {
  return hash === null ? null : { hash, licence: licenceOf(hash) };
}

function withTerms<Value extends { readonly terms: Hex | null }>({ terms, ...rest }: Value) {
  return { ...rest, terms: termsView(terms) };
}
