/** The vault's handlers for requests, offers and received data. They leave trades of version 1 to the vault-first-* modules. */

import type { Hex } from '../../core/base/bytes.ts';
import { agreeToTerms } from '../../core/services/member/catalogue/terms-of-use.ts';
import { askFor, exportReceived } from '../../core/services/member/trade/buying.ts';
import { noteOfferRead } from '../../core/services/member/trade/offers-read.ts';
import { type SavedFile, writeOriginNote } from '../../core/services/member/trade/origin.ts';
import { requireUpgraded, tradesByVersion2 } from '../../core/services/member/trade/tools.ts';
import { offerDocument } from '../../core/version-1/offer-workflow.ts';
import { purchaseDocument } from '../../core/version-1/purchase-workflow.ts';
import { requirementOfDocument } from '../../core/version-1/requirement-words.ts';
import { requirementDocumentName } from '../../core/version-1/requirement-workflow.ts';
import type { RequestOf } from '../ipc-contract.ts';
import { inLanguage } from '../language.ts';
import type { CallContext } from '../link.ts';
import type { OfferView, RequirementView } from '../views.ts';
import { progressOf, type Vault } from './vault-context.ts';
import { ownRequirements, ownWork, requirementGet, requirementReclaim } from './vault-first-requirements.ts';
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
} from './vault-first-trades.ts';
import { paymentList } from './vault-payments.ts';
import {
  openRequests,
  ownRequests,
  requestCheck,
  requestClose,
  requestContinue,
  requestDiscard,
  requestGet,
  requestPublish,
} from './vault-requests.ts';
import {
  boughtCheck,
  boughtGoOn,
  boughtReceived,
  boughtSave,
  requestOffers,
  saleDryRun,
  saleGet,
  saleList,
  saleMake,
  saleTakeBack,
} from './vault-sales.ts';
import type { Answers } from './vault-service.ts';

type TradeAnswers = Pick<Answers, Extract<keyof Answers, `${'requirement' | 'offer' | 'purchase' | 'received'}.${string}`>>;

/** Returns the handlers for all IPC channels that concern trades. */
export function tradeAnswers(vault: Vault): TradeAnswers {
  const { participant } = vault;
  const { documents } = participant;
  const isNew = tradesByVersion2(participant);
  const isFirst = async (offerId: string): Promise<boolean> =>
    !isNew || (await documents.list(offerDocument(offerId))).length + (await documents.list(purchaseDocument(offerId))).length > 0;
  const isFirstRequirement = async (requestId: string): Promise<boolean> =>
    !isNew || (await documents.list(requirementDocumentName(requestId as Hex))).length > 0;
  const goOn = async (offerId: string, decided: { accept?: boolean; confirm?: boolean }, context: CallContext): Promise<OfferView> =>
    (await isFirst(offerId)) ? purchaseGoOn(vault, offerId, decided, context) : boughtGoOn(vault, offerId, decided, context);

  return {
    'requirement.open': async () => (isNew ? openRequests(vault) : []),
    'requirement.mine': async () => [...(isNew ? await ownRequests(vault) : []), ...(await ownRequirements(vault))],
    'requirement.get': async ({ requestId }) =>
      ((await isFirstRequirement(requestId)) ? undefined : await requestGet(vault, requestId as Hex)) ??
      requirementGet(vault, requestId as Hex),
    'requirement.check': ({ words }) => requestCheck(vault, words),
    'requirement.publish': async (request, context) => {
      requireUpgraded(participant);
      return requestPublish(vault, request, context);
    },
    'requirement.continue': async ({ requestId }, context) => {
      requireUpgraded(participant);
      if (await isFirstRequirement(requestId)) return publishFirstDraft(vault, requestId as Hex, context);
      return requestContinue(vault, requestId as Hex, context);
    },
    'requirement.discard': async ({ requestId }) => {
      const id = requestId as Hex;
      await ((await isFirstRequirement(id)) ? requestDiscard(vault, id, requirementDocumentName(id)) : requestDiscard(vault, id));
      return {};
    },
    'requirement.close': ({ requestId }) => requestClose(vault, requestId as Hex),
    'requirement.reclaim': async ({ requestId }) => {
      // Only a version 1 request has locked money to reclaim. `requirementGet` throws if the id is not the id of a version 1 request.
      await requirementGet(vault, requestId as Hex);
      return requirementReclaim(vault, requestId as Hex);
    },
    'requirement.offers': async ({ requestId }) =>
      (await isFirstRequirement(requestId)) ? requirementOffers(vault, requestId as Hex) : requestOffers(vault, requestId as Hex),
    'offer.dryRun': async ({ requestId, datasetId, columns }, context) => {
      requireUpgraded(participant);
      return saleDryRun(vault, requestId as Hex, datasetId as Hex, columns, context);
    },
    'offer.make': async ({ requestId, datasetId, ...choice }, context) => {
      requireUpgraded(participant);
      return saleMake(vault, { requestId: requestId as Hex, datasetId: datasetId as Hex, ...choice }, context);
    },
    'offer.continue': async ({ offerId }, context) => {
      if (await isFirst(offerId)) return offerContinue(vault, offerId, context);
      await vault.agenda.attend({ kind: 'offer', id: offerId }, context);
      return (await saleGet(vault, offerId)) ?? offerGet(vault, offerId);
    },
    'offer.list': async () => [...(isNew ? await saleList(vault) : []), ...(await offerList(vault))],
    'offer.payments': () => paymentList(vault),
    'offer.get': async ({ offerId }) => ((await isFirst(offerId)) ? undefined : await saleGet(vault, offerId)) ?? offerGet(vault, offerId),
    'offer.step': async ({ offerId, step }) => ((await isFirst(offerId)) ? offerStep(vault, offerId, step) : saleTakeBack(vault, offerId)),
    'purchase.fetch': ({ offerId }, context) => goOn(offerId, {}, context),
    // In version 2, a purchase is confirmed automatically once the data passes its checks. In version 1 the user confirms separately.
    'purchase.accept': async ({ offerId, terms, described }, context) => {
      if (described !== undefined) await noteOfferRead(participant, offerId, described as Hex);
      if (terms !== undefined) await agreeToTerms(participant, offerId, terms as Hex);
      return goOn(offerId, { accept: true, confirm: !(await isFirst(offerId)) }, context);
    },
    'purchase.receive': ({ offerId }, context) => goOn(offerId, {}, context),
    'purchase.confirm': ({ offerId }, context) => goOn(offerId, { confirm: true }, context),
    'received.list': async () => [...(isNew ? await boughtReceived(vault) : []), ...(await receivedList(vault))],
    'received.check': async ({ offerId }, context) =>
      (await isFirst(offerId)) ? receivedCheck(vault, offerId, context) : boughtCheck(vault, offerId, context),
    'received.export': async ({ offerId, format, asRequested = false, path, note }, { signal, onProgress }) => {
      const target = { path, format, replaces: true, forPeople: true, asRequested };
      const { notes } = await exportReceived(vault.participant, offerId, target, { signal, onTransfer: progressOf('copy', onProgress) });
      return withNote(vault, { offerId, note }, { path, notes: [...notes] });
    },
    'received.save': async ({ offerId, path, note }, context) =>
      withNote(vault, { offerId, note }, await ((await isFirst(offerId)) ? receivedSave : boughtSave)(vault, offerId, path, context)),
  };
}

/** Writes a note next to the saved file. The note says where the data comes from. */
async function withNote<Saved extends SavedFile>(
  { participant }: Vault,
  { offerId, note }: { readonly offerId: string; readonly note: RequestOf<'received.save'>['note'] },
  saved: Saved,
): Promise<Saved> {
  if (note !== undefined)
    await writeOriginNote(participant, offerId, saved, {
      spoken: (said) => inLanguage(said, note.language),
      conditions: () => note.conditions,
    });
  return saved;
}

/** Converts a version 1 draft to an equivalent version 2 request, and publishes that request. */
async function publishFirstDraft(vault: Vault, requestId: Hex, context: CallContext): Promise<RequirementView> {
  const draft = await ownWork(vault, requestId);
  const requirement = draft === undefined || draft.state === 'published' ? null : requirementOfDocument(draft.document);
  if (draft === undefined || requirement === null) return requirementGet(vault, requestId);
  const { price, deadline } = draft.terms;
  const made = await askFor(
    vault.participant,
    requirement,
    { price, deadline, exclusiveUntil: 0, everyReading: true },
    draft.pseudonymIndex,
  );
  await requestDiscard(vault, requestId, requirementDocumentName(requestId));
  return requestContinue(vault, made.requestId, context);
}
