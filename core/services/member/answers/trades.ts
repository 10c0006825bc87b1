/** Answers the operations on requests, offers and received data. They leave trades of version 1 to the program-first-* modules. */

import type { Hex } from '../../../base/bytes.ts';
import type { OfferView } from '../../../operations/offers.ts';
import type { RequirementView } from '../../../operations/requests.ts';
import type { RequestOf } from '../../../operations/table.ts';
import { offerDocument } from '../../../version-1/offer-workflow.ts';
import { purchaseDocument } from '../../../version-1/purchase-workflow.ts';
import { requirementOfDocument } from '../../../version-1/requirement-words.ts';
import { requirementDocumentName } from '../../../version-1/requirement-workflow.ts';
import type { CallContext } from '../../hosting/link.ts';
import { agreeToTerms } from '../catalogue/terms-of-use.ts';
import type { Answers } from '../member.ts';
import { type Member, progressOf } from '../member.ts';
import { askFor, exportReceived } from '../trade/buying.ts';
import { noteOfferRead } from '../trade/offers-read.ts';
import { type SavedFile, writeOriginNote } from '../trade/origin.ts';
import { requireUpgraded, tradesByVersion2 } from '../trade/tools.ts';
import { ownRequirements, ownWork, requirementGet, requirementReclaim } from '../version-1/requests.ts';
import {
  offerContinue,
  offerGet,
  offerList,
  offerStep,
  purchaseGoOn,
  receivedCheck,
  receivedList,
  receivedSave,
  requirementOffers,
} from '../version-1/trades.ts';
import { boughtGoOn, requestOffers, saleDryRun, saleGet, saleList, saleMake, saleTakeBack } from './offers.ts';
import { paymentList } from './payments.ts';
import { boughtCheck, boughtReceived, boughtSave } from './received.ts';
import {
  openRequests,
  ownRequests,
  requestCheck,
  requestClose,
  requestContinue,
  requestDiscard,
  requestGet,
  requestPublish,
} from './requests.ts';

/** Returns the handlers for all IPC channels that concern trades. */
export function tradeAnswers(member: Member): Answers<'requirement.' | 'offer.' | 'purchase.' | 'received.'> {
  const { participant } = member;
  const { documents } = participant;
  const isNew = tradesByVersion2(participant);
  const isFirst = async (offerId: string): Promise<boolean> =>
    !isNew || (await documents.list(offerDocument(offerId))).length + (await documents.list(purchaseDocument(offerId))).length > 0;
  const isFirstRequirement = async (requestId: string): Promise<boolean> =>
    !isNew || (await documents.list(requirementDocumentName(requestId as Hex))).length > 0;
  const goOn = async (offerId: string, decided: { accept?: boolean; confirm?: boolean }, context: CallContext): Promise<OfferView> =>
    (await isFirst(offerId)) ? purchaseGoOn(member, offerId, decided, context) : boughtGoOn(member, offerId, decided, context);

  return {
    'requirement.open': async () => (isNew ? openRequests(member) : []),
    'requirement.mine': async () => [...(isNew ? await ownRequests(member) : []), ...(await ownRequirements(member))],
    'requirement.get': async ({ requestId }) =>
      ((await isFirstRequirement(requestId)) ? undefined : await requestGet(member, requestId as Hex)) ??
      requirementGet(member, requestId as Hex),
    'requirement.check': ({ words }) => requestCheck(member, words),
    'requirement.publish': async (request, context) => {
      requireUpgraded(participant);
      return requestPublish(member, request, context);
    },
    'requirement.continue': async ({ requestId }, context) => {
      requireUpgraded(participant);
      if (await isFirstRequirement(requestId)) return publishFirstDraft(member, requestId as Hex, context);
      return requestContinue(member, requestId as Hex, context);
    },
    'requirement.discard': async ({ requestId }) => {
      const id = requestId as Hex;
      await ((await isFirstRequirement(id)) ? requestDiscard(member, id, requirementDocumentName(id)) : requestDiscard(member, id));
      return {};
    },
    'requirement.close': ({ requestId }) => requestClose(member, requestId as Hex),
    'requirement.reclaim': async ({ requestId }) => {
      // Only a version 1 request has locked money to reclaim. `requirementGet` throws if the id is not the id of a version 1 request.
      await requirementGet(member, requestId as Hex);
      return requirementReclaim(member, requestId as Hex);
    },
    'requirement.offers': async ({ requestId }) =>
      (await isFirstRequirement(requestId)) ? requirementOffers(member, requestId as Hex) : requestOffers(member, requestId as Hex),
    'offer.dryRun': async ({ requestId, datasetId, columns }, context) => {
      requireUpgraded(participant);
      return saleDryRun(member, requestId as Hex, datasetId as Hex, columns, context);
    },
    'offer.make': async ({ requestId, datasetId, ...choice }, context) => {
      requireUpgraded(participant);
      return saleMake(member, { requestId: requestId as Hex, datasetId: datasetId as Hex, ...choice }, context);
    },
    'offer.continue': async ({ offerId }, context) => {
      if (await isFirst(offerId)) return offerContinue(member, offerId, context);
      await member.agenda.attend({ kind: 'offer', id: offerId }, context);
      return (await saleGet(member, offerId)) ?? offerGet(member, offerId);
    },
    'offer.list': async () => [...(isNew ? await saleList(member) : []), ...(await offerList(member))],
    'offer.payments': () => paymentList(member),
    'offer.get': async ({ offerId }) =>
      ((await isFirst(offerId)) ? undefined : await saleGet(member, offerId)) ?? offerGet(member, offerId),
    'offer.step': async ({ offerId, step }) =>
      (await isFirst(offerId)) ? offerStep(member, offerId, step) : saleTakeBack(member, offerId),
    'purchase.fetch': ({ offerId }, context) => goOn(offerId, {}, context),
    // In version 2, a purchase is confirmed automatically once the data passes its checks. In version 1 the user confirms separately.
    'purchase.accept': async ({ offerId, terms, described }, context) => {
      if (described !== undefined) await noteOfferRead(participant, offerId, described as Hex);
      if (terms !== undefined) await agreeToTerms(participant, offerId, terms as Hex);
      return goOn(offerId, { accept: true, confirm: !(await isFirst(offerId)) }, context);
    },
    'purchase.receive': ({ offerId }, context) => goOn(offerId, {}, context),
    'purchase.confirm': ({ offerId }, context) => goOn(offerId, { confirm: true }, context),
    'received.list': async () => [...(isNew ? await boughtReceived(member) : []), ...(await receivedList(member))],
    'received.check': async ({ offerId }, context) =>
      (await isFirst(offerId)) ? receivedCheck(member, offerId, context) : boughtCheck(member, offerId, context),
    'received.export': async ({ offerId, format, asRequested = false, path, note }, { signal, onProgress }) => {
      const target = { path, format, replaces: true, forPeople: true, asRequested };
      const { notes } = await exportReceived(member.participant, offerId, target, { signal, onTransfer: progressOf('copy', onProgress) });
      return withNote(member, { offerId, note }, { path, notes: [...notes] });
    },
    'received.save': async ({ offerId, path, note }, context) =>
      withNote(member, { offerId, note }, await ((await isFirst(offerId)) ? receivedSave : boughtSave)(member, offerId, path, context)),
  };
}

/** Writes a note next to the saved file. The note says where the data comes from. */
async function withNote<Saved extends SavedFile>(
  { participant, host }: Member,
  { offerId, note }: { readonly offerId: string; readonly note: RequestOf<'received.save'>['note'] },
  saved: Saved,
): Promise<Saved> {
  if (note !== undefined)
    await writeOriginNote(participant, offerId, saved, {
      spoken: (said) => host.translate(said, note.language),
      conditions: () => note.conditions,
    });
  return saved;
}

/** Converts a version 1 draft to an equivalent version 2 request, and publishes that request. */
async function publishFirstDraft(member: Member, requestId: Hex, context: CallContext): Promise<RequirementView> {
  const draft = await ownWork(member, requestId);
  const requirement = draft === undefined || draft.state === 'published' ? null : requirementOfDocument(draft.document);
  if (draft === undefined || requirement === null) return requirementGet(member, requestId);
  const { price, deadline } = draft.terms;
  const made = await askFor(
    member.participant,
    requirement,
    { price, deadline, exclusiveUntil: 0, everyReading: true },
    draft.pseudonymIndex,
  );
  await requestDiscard(member, requestId, requirementDocumentName(requestId));
  return requestContinue(member, made.requestId, context);
}
