/**
 * Handles the operations that list, show and end a member's trades, as owner or as buyer. A trade is identified by the id of its offer.
 * Every step that changes a trade runs as a job of the agenda, the member's queue of background jobs.
 */

import type { Hex } from '../../../base/bytes.ts';
import { archiveOf } from '../../../platform/home/archive.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import { pastTrades } from '../../../platform/member/membership/names/past-trades.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { contributorsIn } from '../../../platform/network-file/trust-view.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { judgesOf } from '../../../platform/rules/authorities/judges.ts';
import type { DescribedOffer } from '../../../trade/buyer/described-offer.ts';
import { termsView } from '../../../trade/datasets/terms-of-use.ts';
import { requirePublishedRequest } from '../../../trade/market/requests/published-requests.ts';
import type { StatedView, TradeTrustView } from '../../../trade/operations/offers.ts';
import { boughtDocument } from '../../../trade/rules/purchase-workflow.ts';
import { saleDocument } from '../../../trade/rules/sale-record.ts';
import { refuseFirstTrade } from '../../first-market/views.ts';
import { endingBlock, endTrade, requireDone } from './ending.ts';
import { listOffers } from './offer-list.ts';
import { columnsView, findTrade, requireOfferView } from './offer-views.ts';
import { listEarnings, listPayments } from './payments.ts';

export function tradeHandlers(member: MemberContext) {
  const { openHome } = member;
  return {
    'requirement.offers': (request, caller) => offersForRequest(member, request, caller),
    'offer.list': (request, caller) => listOffers(member, request, caller),
    'offer.payments': (request) => listPayments(member, request),
    'offer.earnings': (request) => listEarnings(member, request),
    'offer.get': ({ offerId, ...lookup }, caller) => requireOfferView(member, offerId, lookup, caller),
    'offer.trust': () => trustIn(openHome),
    'offer.step': (request, caller) => takeStep(member, request, caller),
    // Returns what an offer states about its data, such as its columns and terms of use.
    // `throwsEveryError` makes this fail while the chain is unreachable. Otherwise the app would show the offer as having no terms of use.
    'market.stated': async ({ offerId }) =>
      statedView((await findTrade(member, offerId, { everybody: true }, { throwsEveryError: true }))?.seen ?? null),
  } satisfies Partial<Handlers>;
}

/** Ends a trade with the step that the user chose, such as a refund. */
async function takeStep(
  member: MemberContext,
  { offerId, step }: RequestOf<'offer.step'>,
  caller: Caller,
): Promise<ResponseOf<'offer.step'>> {
  const { openHome, agenda } = member;
  await refuseFirstTrade(openHome, offerId);
  const [kind, side] = step === 'refund' ? (['purchase', 'consumer'] as const) : (['offer', 'owner'] as const);
  const offer = await endTrade(openHome, step, offerId, () => agenda.attend({ kind, id: offerId }, caller));
  // Report the trade before `requireDone` can throw, so that a command prints it even if it has not ended as asked.
  caller.onProgress({ step, fraction: null, note: { trade: await requireOfferView(member, offerId, { side }, caller) } });
  requireDone(step, offer);
  return { blockNumber: await endingBlock(openHome, offer) };
}

async function offersForRequest(
  member: MemberContext,
  { requestId, everybody }: RequestOf<'requirement.offers'>,
  caller: Caller,
): Promise<ResponseOf<'requirement.offers'>> {
  const { trade } = member.openHome;
  // A command fails for a request that is unknown, or whose text contradicts its recorded conditions.
  if (caller.checksStrictly) await requirePublishedRequest(member.openHome, requestId as Hex);
  const offers: ResponseOf<'requirement.offers'> = [];
  for (const offerId of await trade.offerIds({ requestId: requestId as Hex })) {
    const found = await findTrade(member, String(offerId), { side: 'consumer', everybody }, caller);
    if (found === undefined) continue;
    const { paid, atFault } = await pastTrades(member.openHome, found.view.owner as Hex);
    offers.push({ ...found.view, stated: statedView(found.seen), sales: { paid, atFault } });
  }
  return offers;
}

function statedView(seen: DescribedOffer | null): StatedView {
  if (seen === null) return { columns: null, terms: null, extent: null, notes: null };
  const { terms, extent, described, notes, preview, tests } = seen;
  return {
    columns: columnsView(seen),
    terms: termsView(terms),
    extent,
    ...(seen.isSealed && { sealed: true }),
    described,
    notes,
    ...(preview && { preview: preview === 'unknown' ? preview : preview.level }),
    ...(tests && { tests: tests.state }),
  };
}

/** Returns whom a member must trust in this network: the judges of disputed sales, and the contributors to the proving keys. */
export async function trustIn({ home, network, documents }: Pick<OpenHome, 'home' | 'network' | 'documents'>): Promise<TradeTrustView> {
  const earlier = network.authorities?.members.find(({ account }) => account === network.earlier?.enrolmentAddress);
  const records = [await documents.list(saleDocument.prefix), await documents.list(boughtDocument.prefix)];
  return {
    judges: judgesOf(network),
    isSplit: network.earlier !== undefined,
    earlierJudge: earlier?.name ?? null,
    ...contributorsIn(network),
    hasTraded: records.some((names) => names.length > 0) || archiveOf(home).exists,
  };
}
