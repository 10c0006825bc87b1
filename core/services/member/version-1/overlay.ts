/**
 * Lays version 1 over the answers of version 2. It answers for its own requests and offers, and adds its entries to the lists.
 * A trade that began before the network's upgrade stays on version 1.
 */

import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { MarketOfferView } from '../../../operations/version-1.ts';
import { noContract } from '../../../sharing/chain.ts';
import { offersFor, purchases, requirements, saveReceivedFile } from '../../../version-1/buying.ts';
import type { MarketOffer } from '../../../version-1/market.ts';
import { offerDocument } from '../../../version-1/offer-workflow.ts';
import { offers } from '../../../version-1/offers.ts';
import { purchaseDocument } from '../../../version-1/purchase-workflow.ts';
import { requirementSentence } from '../../../version-1/requirement-words.ts';
import { requirementDocumentName } from '../../../version-1/requirement-workflow.ts';
import { withNote } from '../answers/offer-answers.ts';
import { unknownRequirement } from '../answers/request-answers.ts';
import { requestDiscard } from '../answers/requests.ts';
import { type Answers, isOwn, type Member, secondsView } from '../member.ts';
import { requireUpgraded, tradesByVersion2 } from '../trade/tools.ts';
import { ownRequirements, publishFirstDraft, requirementGet, requirementReclaim } from './requests.ts';
import {
  offerContinue,
  offerGet,
  offerList,
  offerStep,
  paymentList,
  purchaseGoOn,
  receivedCheck,
  receivedList,
  receivedSave,
  requirementOffers,
} from './trades.ts';

type TradeAnswers = Answers<'requirement.' | 'offer.' | 'purchase.' | 'received.'>;
type Newer = Omit<TradeAnswers, 'requirement.reclaim'>;

export function withVersion1(member: Member, newer: Newer): TradeAnswers & Answers<'version1.'> {
  const hadVersion1 = member.participant.network.contracts.sharingMarket !== noContract;
  return { ...newer, ...(hadVersion1 && { ...ownTrades(member, newer), ...longerLists(member, newer) }), ...ownAnswers(member) };
}

/** The lists of version 2, followed by the entries of version 1. */
function longerLists(member: Member, newer: Newer): Partial<Newer> {
  return {
    'requirement.mine': async (asked, context) => [
      ...(await newer['requirement.mine'](asked, context)),
      ...(await ownRequirements(member)),
    ],
    'offer.list': async (asked, context) => [...(await newer['offer.list'](asked, context)), ...(await offerList(member))],
    'offer.payments': async (asked, context) =>
      [...(await newer['offer.payments'](asked, context)), ...(await paymentList(member))].sort(
        (left, right) => right.atSeconds - left.atSeconds,
      ),
    'received.list': async (asked, context) => [...(await newer['received.list'](asked, context)), ...(await receivedList(member))],
  };
}

/** The operations on one request or offer. */
function ownTrades(member: Member, newer: Newer): Partial<Newer> {
  /** Uses `answer` for a trade of version 1, and for any other trade that version 2 refuses with the code `unknown`. */
  const own = <Name extends keyof Newer>(name: Name, answer: Newer[Name], unknown?: string) => ({
    [name]: async (asked: never, context: never) => {
      if (!(await owns(member, asked)))
        try {
          return await newer[name](asked, context);
        } catch (error) {
          if (unknown === undefined || !isAppError(error, unknown)) throw error;
        }
      return answer(asked, context);
    },
  });
  return {
    ...own('requirement.get', ({ requestId }) => requirementGet(member, requestId as Hex), 'REQUIREMENT_UNKNOWN'),
    ...own('requirement.continue', ({ requestId }, context) => {
      requireUpgraded(member.participant);
      return publishFirstDraft(member, requestId as Hex, context);
    }),
    ...own('requirement.discard', async ({ requestId }) => {
      await requestDiscard(member, requestId as Hex, requirementDocumentName(requestId as Hex));
      return {};
    }),
    ...own('requirement.offers', ({ requestId }) => requirementOffers(member, requestId as Hex)),
    ...own('offer.get', ({ offerId }) => offerGet(member, offerId), 'OFFER_UNKNOWN'),
    ...own('offer.continue', ({ offerId }, context) => offerContinue(member, offerId, context)),
    ...own('offer.step', ({ offerId, step }) => offerStep(member, offerId, step)),
    ...own('purchase.fetch', ({ offerId }, context) => purchaseGoOn(member, offerId, {}, context)),
    // Unlike in version 2, the user confirms in a separate step.
    ...own('purchase.accept', ({ offerId }, context) => purchaseGoOn(member, offerId, { accept: true }, context)),
    ...own('purchase.receive', ({ offerId }, context) => purchaseGoOn(member, offerId, {}, context)),
    ...own('purchase.confirm', ({ offerId }, context) => purchaseGoOn(member, offerId, { confirm: true }, context)),
    ...own('received.check', ({ offerId }, context) => receivedCheck(member, offerId, context)),
    ...own('received.save', async ({ offerId, path, note }, context) =>
      withNote(member, { offerId, note }, await receivedSave(member, offerId, path, context)),
    ),
  };
}

/** The operations that only version 1 has. */
function ownAnswers(member: Member): Answers<'version1.' | 'requirement.reclaim'> {
  const { participant } = member;
  const { market } = participant;
  return {
    'requirement.reclaim': async (asked) => {
      if (!(await owns(member, asked))) throw unknownRequirement(asked.requestId as Hex);
      return requirementReclaim(member, asked.requestId as Hex);
    },
    'version1.owns': (asked) => owns(member, asked),
    'version1.listed': async () => {
      if (!tradesByVersion2(participant)) return { version1: true, version2: false };
      const version1 = await hasAny(member, offerDocument(''), purchaseDocument(''), requirementDocumentName('0x'));
      return { version1, version2: !version1 || (await hasAny(member, 'sale-', 'bought-', 'request-')) };
    },
    'version1.offers': async () => (await offers(participant)).map(({ offerId, datasetId, state }) => ({ offerId, datasetId, state })),
    'version1.purchases': async () =>
      (await purchases(participant)).map((work) => ({
        offerId: work.offerId,
        state: work.state,
        requestId: work.requestId,
        datasetId: work.datasetId,
        outcome: 'outcome' in work ? work.outcome : null,
        faultyProxies: 'faultyProxies' in work ? work.faultyProxies : [],
      })),
    'version1.requirements': async () =>
      (await requirements(participant)).map((work) => ({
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
    'version1.offersFor': async ({ requestId }) => (await offersFor(participant, requestId as Hex)).map(marketOfferView),
    'version1.events': async ({ offerId }) => {
      const offer = await market.marketOffer(BigInt(offerId));
      if (offer === null) return null;
      return {
        offer: marketOfferView(offer),
        side: isOwn(member, offer.owner) ? 'owner' : isOwn(member, offer.consumer) ? 'consumer' : null,
        events: (await market.timeline(offer)).map(({ event, blockNumber, transactionHash }) => ({ event, blockNumber, transactionHash })),
      };
    },
    'version1.save': ({ offerId, path }, { signal }) => saveReceivedFile(participant, offerId, path, { signal }),
  };
}

async function owns(
  member: Member,
  { offerId, requestId }: { offerId?: string | undefined; requestId?: string | undefined },
): Promise<boolean> {
  if (!tradesByVersion2(member.participant)) return true;
  if (offerId !== undefined) return hasAny(member, offerDocument(offerId), purchaseDocument(offerId));
  return requestId !== undefined && hasAny(member, requirementDocumentName(requestId as Hex));
}

/** Returns whether the home has a document whose name starts with one of these prefixes. */
async function hasAny({ participant }: Member, ...prefixes: string[]): Promise<boolean> {
  for (const prefix of prefixes) if ((await participant.documents.list(prefix)).length > 0) return true;
  return false;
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
