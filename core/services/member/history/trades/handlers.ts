/** Handles the operations on offers. Every step that changes a trade runs as a job of the agenda. */

import { archiveOf } from '../../../../adapters/home/archive.ts';
import { AppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { OfferView, StatedView, TradeTrustView } from '../../../../operations/offers.ts';
import type { RequestOf, ResponseOf } from '../../../../operations/table.ts';
import { tradeOfferId } from '../../../../proofs/conditions/identifiers.ts';
import { judgesOf } from '../../../../sharing/authorities/judges.ts';
import { contributorsOf } from '../../../../sharing/ceremony.ts';
import { depositOf } from '../../../../sharing/trade/market.ts';
import { saleDocument } from '../../../../sharing/trade/offer-workflow.ts';
import { boughtDocument } from '../../../../sharing/trade/purchase-workflow.ts';
import { trialView } from '../../../data/trial-view.ts';
import { requireUpgraded } from '../../../network/upgraded.ts';
import type { OfferSeen } from '../../buying/purchases/purchases.ts';
import { tableOfDataset } from '../../data/datasets/tables.ts';
import type { Participant } from '../../home/participant.ts';
import { termsView } from '../../market/catalogue/handlers.ts';
import { pastTrades } from '../../market/past-trades.ts';
import { previewHandlers } from '../../market/previews/handlers.ts';
import { otherPreview } from '../../market/previews/previews.ts';
import { requestNamed } from '../../market/requests/published-requests.ts';
import { offerContents } from '../../selling/offers/contents.ts';
import { partForOffer } from '../../selling/offers/offered-data.ts';
import { draftSale, saleNamed, standingSale, tryRequest } from '../../selling/offers/offers.ts';
import type { Handlers, Member } from '../../work/member.ts';
import { type Caller, watchFor } from '../../work/progress.ts';
import { endingBlock, endTrade, requireDone } from './ending.ts';
import { listOffers } from './offer-list.ts';
import { columnsView, findTrade, offerGet } from './offer-views.ts';
import { listEarnings, listPayments } from './payments.ts';

export function offerHandlers(member: Member): Handlers<'requirement.offers' | 'offer.' | 'market.stated'> {
  const { participant } = member;
  return {
    ...previewHandlers(member),
    'requirement.offers': (asked, caller) => offersForRequest(member, asked, caller),
    'offer.dryRun': async ({ requestId, datasetId, columns, part }, caller) => {
      requireUpgraded(participant);
      const { requirement } = await requestNamed(participant, requestId as Hex);
      const table = await tableOfDataset(participant, datasetId as Hex, watchFor(caller, 'check'));
      const trial = await tryRequest(participant, requestId as Hex, table.datasetId, columns ?? undefined, part);
      return { ...trialView(trial.slots, trial.columns), words: requirement };
    },
    'offer.contents': (asked) => {
      requireUpgraded(participant);
      return offerContents(participant, asked);
    },
    'offer.make': (asked, caller) => makeOffer(member, asked, caller),
    'offer.continue': async ({ offerId }, caller) => {
      await saleNamed(participant, offerId);
      return continueOffer(member, offerId, caller);
    },
    'offer.list': (asked, caller) => listOffers(member, asked, caller),
    'offer.payments': (asked) => listPayments(member, asked),
    'offer.earnings': (asked) => listEarnings(member, asked),
    'offer.get': ({ offerId, ...sought }, caller) => offerGet(member, offerId, sought, caller),
    'offer.trust': () => trustIn(participant),
    'offer.step': (asked, caller) => takeStep(member, asked, caller),
    // A window must not take an unreachable chain for an offer without terms, so this handler fails as it does for a command.
    'market.stated': async ({ offerId }) =>
      statedView((await findTrade(member, offerId, { everybody: true }, { isCommand: true }))?.seen ?? null),
  };
}

async function makeOffer(member: Member, asked: RequestOf<'offer.make'>, caller: Caller): Promise<OfferView> {
  const { participant } = member;
  const { requestId, datasetId, columns, part, ...accepted } = asked;
  requireUpgraded(participant);
  // The prover's process starts on another core while the offer is checked.
  if (caller.isCommand) participant.prover.engine().catch(() => undefined); // the proof reports a prover that does not start
  const source = await tableOfDataset(participant, datasetId as Hex, { signal: caller.signal });
  const choices = { ...accepted, columns: columns ?? undefined };
  const { work, positions } =
    part === undefined
      ? { work: source, positions: choices.columns }
      : await partForOffer(participant, requestId as Hex, source, { ...choices, part }, watchFor(caller, 'cut'));
  if (work !== source) member.changed('datasets');
  // A running job would overwrite a new draft, and send the preview that the owner no longer wants.
  const known = await standingSale(participant, tradeOfferId(requestId as Hex, work.datasetId).toString());
  if (known && known.preview !== asked.preview && member.agenda.view({ kind: 'offer', id: known.offerId })?.state === 'running')
    throw otherPreview(known);
  // The window has told the user that the offer records the dataset. A script asks for that with `dataset publish` or `--only-asked`.
  const records = !caller.isCommand || part !== undefined;
  const { offerId } = await draftSale(participant, requestId as Hex, work.datasetId, { ...choices, columns: positions, records });
  member.changed('offers', 'datasets');
  const deposit = String(depositOf((await requestNamed(participant, requestId as Hex)).request));
  caller.onProgress({ step: 'drafted', fraction: null, note: { drafted: { offerId, deposit } } });
  return continueOffer(member, offerId, caller);
}

async function continueOffer(member: Member, offerId: string, caller: Caller): Promise<OfferView> {
  const attending = member.agenda.attend({ kind: 'offer', id: offerId }, caller);
  // The offer is in progress from now on, but its first proof can take long.
  member.changed('offers');
  await attending;
  return offerGet(member, offerId, { side: 'owner' }, caller);
}

async function takeStep(member: Member, { offerId, step }: RequestOf<'offer.step'>, caller: Caller): Promise<ResponseOf<'offer.step'>> {
  const { participant, agenda } = member;
  if (step === 'post' || step === 'acknowledge' || step === 'notDelivered')
    throw new AppError('OFFER_WRONG_STATE', {
      what: 'This step exists only for trades of version 1.',
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    });
  const [kind, side] = step === 'refund' ? (['purchase', 'consumer'] as const) : (['offer', 'owner'] as const);
  const offer = await endTrade(participant, step, offerId, () => agenda.attend({ kind, id: offerId }, caller));
  // A command prints the trade even if it has not ended as asked.
  caller.onProgress({ step, fraction: null, note: { trade: await offerGet(member, offerId, { side }, caller) } });
  requireDone(step, offer);
  return { blockNumber: await endingBlock(participant, offer) };
}

async function offersForRequest(
  member: Member,
  { requestId, everybody }: RequestOf<'requirement.offers'>,
  caller: Caller,
): Promise<ResponseOf<'requirement.offers'>> {
  const { trade } = member.participant;
  // A command fails for a request that is unknown, or whose text contradicts its recorded conditions.
  if (caller.isCommand) await requestNamed(member.participant, requestId as Hex);
  const offers: ResponseOf<'requirement.offers'> = [];
  for (const offerId of await trade.offerIds({ requestId: requestId as Hex })) {
    const found = await findTrade(member, String(offerId), { side: 'consumer', everybody }, caller);
    if (found === undefined) continue;
    const { paid, atFault } = await pastTrades(member.participant, found.view.owner as Hex);
    offers.push({ ...found.view, stated: statedView(found.seen), sales: { paid, atFault } });
  }
  return offers;
}

function statedView(seen: OfferSeen | null): StatedView {
  if (seen === null) return { columns: null, terms: null, extent: null, notes: null };
  const { terms, extent, described, notes, preview } = seen;
  return {
    columns: columnsView(seen),
    terms: termsView(terms),
    extent,
    described,
    notes,
    ...(preview && { preview: preview === 'unknown' ? preview : preview.level }),
  };
}

export async function trustIn({ home, network, documents }: Pick<Participant, 'home' | 'network' | 'documents'>): Promise<TradeTrustView> {
  const earlier = network.authorities?.members.find(({ account }) => account === network.earlier?.enrolmentAddress);
  const records = [await documents.list(saleDocument('')), await documents.list(boughtDocument(''))];
  return {
    judges: judgesOf(network),
    isSplit: network.earlier !== undefined,
    earlierJudge: earlier?.name ?? null,
    contributors: contributorsOf(network.markets.at(-1)?.ceremony),
    hasTraded: records.some((names) => names.length > 0) || archiveOf(home).exists,
  };
}
