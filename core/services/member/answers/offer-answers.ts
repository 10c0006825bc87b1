/** Answers the operations on offers, purchases and received data. */

import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { OfferView } from '../../../operations/offers.ts';
import type { RequestOf } from '../../../operations/table.ts';
import { agreeToTerms } from '../catalogue/terms-of-use.ts';
import { type Answers, type Member, progressOf } from '../member.ts';
import { exportReceived } from '../trade/buying.ts';
import { noteOfferRead } from '../trade/offers-read.ts';
import { type SavedFile, writeOriginNote } from '../trade/origin.ts';
import { requireUpgraded } from '../trade/tools.ts';
import { boughtGoOn, requestOffers, saleDryRun, saleGet, saleList, saleMake, saleTakeBack } from './offers.ts';
import { paymentList } from './payments.ts';
import { boughtCheck, boughtReceived, boughtSave } from './received.ts';

export function offerAnswers(member: Member): Answers<'requirement.offers' | 'offer.' | 'purchase.' | 'received.'> {
  const { participant } = member;
  return {
    'requirement.offers': ({ requestId }) => requestOffers(member, requestId as Hex),
    'offer.dryRun': async ({ requestId, datasetId, columns }, context) => {
      requireUpgraded(participant);
      return saleDryRun(member, requestId as Hex, datasetId as Hex, columns, context);
    },
    'offer.make': async ({ requestId, datasetId, ...choice }, context) => {
      requireUpgraded(participant);
      return saleMake(member, { requestId: requestId as Hex, datasetId: datasetId as Hex, ...choice }, context);
    },
    'offer.continue': async ({ offerId }, context) => {
      await member.agenda.attend({ kind: 'offer', id: offerId }, context);
      return offerGet(member, offerId);
    },
    'offer.list': () => saleList(member),
    'offer.payments': () => paymentList(member),
    'offer.get': ({ offerId }) => offerGet(member, offerId),
    'offer.step': ({ offerId }) => saleTakeBack(member, offerId),
    'purchase.fetch': ({ offerId }, context) => boughtGoOn(member, offerId, {}, context),
    // A purchase is confirmed automatically once the data passes its checks.
    'purchase.accept': async ({ offerId, terms, described }, context) => {
      if (described !== undefined) await noteOfferRead(participant, offerId, described as Hex);
      if (terms !== undefined) await agreeToTerms(participant, offerId, terms as Hex);
      return boughtGoOn(member, offerId, { accept: true, confirm: true }, context);
    },
    'purchase.receive': ({ offerId }, context) => boughtGoOn(member, offerId, {}, context),
    'purchase.confirm': ({ offerId }, context) => boughtGoOn(member, offerId, { confirm: true }, context),
    'received.list': () => boughtReceived(member),
    'received.check': ({ offerId }, context) => boughtCheck(member, offerId, context),
    'received.export': async ({ offerId, format, asRequested = false, path, note }, { signal, onProgress }) => {
      const target = { path, format, replaces: true, forPeople: true, asRequested };
      const { notes } = await exportReceived(member.participant, offerId, target, { signal, onTransfer: progressOf('copy', onProgress) });
      return withNote(member, { offerId, note }, { path, notes: [...notes] });
    },
    'received.save': async ({ offerId, path, note }, context) =>
      withNote(member, { offerId, note }, await boughtSave(member, offerId, path, context)),
  };
}

async function offerGet(member: Member, offerId: string): Promise<OfferView> {
  const view = await saleGet(member, offerId);
  if (view === undefined) throw unknownOffer(offerId);
  return view;
}

export function unknownOffer(offerId: string): AppError {
  return new AppError(
    'OFFER_UNKNOWN',
    {
      what: 'This offer is not known here.',
      consequence: 'Nothing was changed.',
      remedy:
        'If you followed a link, check that this profile is in the network that the link belongs to, and that the network is reachable.',
    },
    { data: { offerId } },
  );
}

/** Writes a note next to the saved file. The note says where the data comes from. */
export async function withNote<Saved extends SavedFile>(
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
