/** Answers the operations on the catalogue, terms of use and past trades. */

import type { Hex } from '../../../base/bytes.ts';
import type { TermsOfUseView } from '../../../operations/catalogue.ts';
import type { ResponseOf } from '../../../operations/table.ts';
import { licenceOf } from '../../../sharing/trade/terms-of-use.ts';
import { listDataset, ownListing, proposedListing, readCatalogue, unlistDataset } from '../catalogue/catalogue.ts';
import { attachTerms, termsOfDataset, termsText } from '../catalogue/terms-of-use.ts';
import type { Answers, Member } from '../member.ts';
import { pastTrades } from '../trade/past-trades.ts';
import { tradesByVersion2 } from '../trade/tools.ts';
import { knownRequest } from './requests.ts';

/** The maximum number of recent requests to list. Buyers use these requests as templates and to compare prices. */
const PAST_REQUESTS_MAX = 200;

export function catalogueAnswers(member: Member): Answers<'catalogue.' | 'terms.' | 'market.requests' | 'market.pastTrades'> {
  const { participant } = member;
  const { trade } = participant;
  const isNew = tradesByVersion2(participant);
  const changing = async (work: Promise<unknown>) => {
    // Tell the windows to reload the catalogue even after a failure, because the change may have reached some storage nodes.
    await work.finally(() => member.changed('catalogue'));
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
    'market.requests': () => (isNew ? pastRequests(member) : []),
    'market.pastTrades': ({ owner }) => (isNew ? pastTrades(trade, { owner: owner as Hex }) : { paid: 0, buyers: 0, atFault: 0 }),
  };
}

async function pastRequests(member: Member): Promise<ResponseOf<'market.requests'>> {
  const { trade } = member.participant;
  const found: ResponseOf<'market.requests'> = [];
  for (const requestId of (await trade.requestIds()).slice(-PAST_REQUESTS_MAX).reverse()) {
    const known = await knownRequest(member, requestId);
    if (known === undefined) continue;
    const { paid } = await pastTrades(trade, { requestId });
    found.push({ requestId, words: known.requirement, price: String(known.request.price), paid });
  }
  return found;
}

export function termsView(hash: Hex | null): TermsOfUseView {
  return hash === null ? null : { hash, licence: licenceOf(hash) };
}

function withTerms<Value extends { readonly terms: Hex | null }>({ terms, ...rest }: Value) {
  return { ...rest, terms: termsView(terms) };
}
