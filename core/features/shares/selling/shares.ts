/**
 * Handles the operations with which an owner shares data with one partner (docs/spec/shares.md). The owner adds a share, sends its
 * invitation file, and confirms the partner who has accepted it. Every share belongs to a hidden listing (a signed description of the data
 * and its price), so the background work in listings/selling delivers the data like a sale.
 */

import { assert } from '../../../base/assert.ts';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue, mapConcurrently } from '../../../base/task-queue.ts';
import { networkTextOf } from '../../../platform/member/home/person-home.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { renewFirst } from '../../../platform/member/membership/identity/renewal.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { Caller } from '../../../platform/member/work/progress.ts';
import { requireUpgraded } from '../../../platform/network-file/upgraded.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import type { InvitationExtras } from '../../../platform/rules/membership/admission.ts';
import { readNetworkFile } from '../../../platform/rules/network/network-file.ts';
import { signerCode } from '../../../platform/rules/network/signer-code.ts';
import { writeFileAtomically } from '../../../platform/system/atomic-file.ts';
import type { OpenFeeds } from '../../feeds/selling/feeds.ts';
import { newestListing, storedListings } from '../../listings/listing-records.ts';
import { invitationText } from '../../listings/rules/invitation.ts';
import { isSealedShare } from '../../listings/rules/seals/audience.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import type { Selling } from '../../listings/selling/listings.ts';
import { currentListing, isSent, knownListing, sendListing, storeConfirmation } from '../../listings/selling/own-listings.ts';
import { ensureEpoch, keyOfShare, type OwnShare, sharesOf, undecidedBackupMs } from '../../listings/selling/partners.ts';
import type { Sources } from '../../sources/sources.ts';
import { requireAdmissionFits } from '../common/invitation-checks.ts';
import type { ShareChoice, SharePlanView, ShareView } from '../operations/shares.ts';
import { requireAgreedPlan } from '../queue/agreement.ts';
import { findShare, shareError } from '../rules/lookup.ts';
import { identifyPartner } from './confirm-partner.ts';
import { planDatasetShare } from './dataset-share.ts';
import { type FeedShareChoice, planFeedShare } from './feed-share.ts';
import { footprintsOfListing, otherReadersFinder } from './other-readers.ts';
import type { SharePlan } from './own-share.ts';
import { shareView } from './views.ts';

interface LazyFeatures {
  feeds(): Promise<OpenFeeds>;
  sources(): Promise<Sources>;
}

export interface Shares extends Feature<'share.'> {
  /**
   * Creates a share whose partner is confirmed from the start, because the user has already checked the partner's code.
   * It writes no invitation.
   */
  addConfirmed(choice: FeedShareChoice, name: string, partner: Hex, caller: Caller): Promise<{ listingId: Hex; shareId: Hex }>;
}

export function openShares(member: MemberContext, selling: Selling, features: LazyFeatures): Shares {
  const { openHome } = member;
  // Adding and confirming have separate queues, because recording a large dataset must not delay the confirmation or the end of another
  // share.
  const adding = createQueue();
  const confirming = createQueue();

  const viewsOf = async (shares: readonly OwnShare[]) => {
    const otherReaders = await otherReadersFinder(openHome);
    return mapConcurrently(shares, 1, async (own) => {
      const view = await shareView(member, selling, own);
      const [footprint] = view.sealed ? await footprintsOfListing(openHome, own.stored, view.shareId) : [];
      const warning = footprint && otherReaders(footprint);
      return warning ? { ...view, readers: { ...view.readers, text: say`${view.readers.text} But note: ${warning}` } } : view;
    });
  };
  const currentView = async (shareId: string) => (await viewsOf([await requireShare(openHome, shareId)]))[0] as ShareView;
  const plan = async (choice: FeedShareChoice, signal: AbortSignal): Promise<SharePlan> => {
    requireUpgraded(openHome);
    requireConsistent(choice);
    return choice.datasetId === undefined
      ? planFeedShare(member, await features.feeds(), await features.sources(), choice)
      : planDatasetShare(member, selling, choice, signal);
  };

  const save = async (shareId: string, file: InvitationFile) => {
    const own = await requireActiveShare(openHome, shareId);
    // An invitation is useless while the storage nodes lack its listing.
    if (!isSent(openHome, own.stored)) await sendListing(openHome, newestListing(own.stored).listingId);
    return { ...(await writeInvitation(openHome, own, file)), ...(await currentView(own.share.shareId)) };
  };

  const add = async (choice: FeedShareChoice, name: string, caller: Caller, agreed?: SharePlanView) => {
    await renewFirst(member, caller.signal);
    const shareId = await adding(async () => {
      const planned = await plan(choice, caller.signal);
      if (agreed !== undefined) requireAgreedPlan(agreed, planned.view);
      caller.signal.throwIfAborted();
      return planned.add(name, caller);
    });
    member.changed('shares');
    return shareId;
  };

  const storePartner = async ({ stored, share }: OwnShare, partner: Hex, { isVouched = false, sinceBackup = false } = {}) => {
    const { listingId } = newestListing(stored);
    if (share.confirmed !== null && share.confirmed.partner !== partner)
      throw shareError('SHARE_CONFIRMED', say`This share has another partner already.`, say`End the share, and share the data again.`);
    const epoch = await ensureEpoch(openHome);
    // The storage nodes could hide a pause that came after the backup, so the periods since then need the owner's consent.
    const skipFromMs = sinceBackup ? null : undecidedBackupMs(stored, epoch);
    const confirmed = { partner, epoch, ...(isVouched && { isVouched }) };
    await storeConfirmation(openHome, listingId, { ...share, confirmed }, skipFromMs);
    member.changed('feeds');
    await selling.announcePartners(listingId);
  };

  const confirm = async (request: RequestOf<'share.confirm'>) => {
    // Fetch the newest listing first. If the owner has restored a backup, the share may have ended since that backup was made.
    await currentListing(openHome, newestListing((await requireShare(openHome, request.shareId)).stored).listingId);
    const own = await requireActiveShare(openHome, request.shareId);
    const { shareId, confirmed } = own.share;
    const partner = await openHome.index.reading(async () => identifyPartner(openHome, own, await selling.readBook(), request));
    // The owner identifies the partner either by a code that they compare by phone, or by a company name that the network's authorities
    // have confirmed. The name is reliable only if the authorities are honest, so such a partner is marked as vouched for.
    const hasCode = Boolean(request.code) || (confirmed !== null && !confirmed.isVouched);
    const isVouched = isSealedShare(newestListing(own.stored)) && !hasCode;
    await storePartner(own, partner, { isVouched, sinceBackup: request.sinceBackup === true });
    return currentView(shareId);
  };

  return {
    async addConfirmed(choice, name, partner, caller) {
      const shareId = await add(choice, name, caller);
      const own = await requireActiveShare(openHome, shareId);
      await confirming(() => storePartner(own, partner));
      return { listingId: newestListing(own.stored).listingId, shareId };
    },
    handlers: {
      'share.plan': async (choice, { signal }) => (await plan(choice, signal)).view,
      'share.add': async (request, caller) => {
        requireAdmissionFits(openHome, request);
        return save(await add(request, request.with, caller), request);
      },
      'share.make': async (request, caller) => ({ shareId: await add(request, request.with, caller, request.agreed) }),
      'share.save': async (request) => {
        requireAdmissionFits(openHome, request);
        return save(request.shareId, request);
      },
      'share.list': async () => viewsOf(await ownShares(openHome)),
      'share.confirm': (request) => confirming(() => confirm(request)),
      'share.end': async ({ shareId }) => {
        const { stored, share } = await requireShare(openHome, shareId);
        await selling.endShare(newestListing(stored).listingId, share.shareId);
        return currentView(share.shareId);
      },
    },
  };
}

/** Refuses options that do not fit the kind of share. Silently ignoring an option could share more than the owner intends. */
function requireConsistent(choice: ShareChoice): void {
  const count = (...values: unknown[]) => values.filter((value) => value !== undefined && value !== false).length;
  if (count(choice.datasetId, choice.feed, choice.source) !== 1)
    throw shareError('SHARE_INVALID', say`A share needs one dataset, feed or source.`);
  if (choice.datasetId === undefined && count(choice.columns, choice.original, choice.ranges) > 0)
    throw shareError('SHARE_INVALID', say`You can choose columns, the original file and ranges only when you share a dataset.`);
  if (choice.datasetId === undefined && choice.title !== undefined)
    throw shareError('SHARE_INVALID', say`You can choose a title only when you share a dataset.`);
  if (choice.source === undefined && count(choice.series, choice.periodSeconds, choice.every) > 0)
    throw shareError('SHARE_INVALID', say`You can choose series, a period and rows only when you share a source.`);
}

async function ownShares(openHome: LocalHome): Promise<OwnShare[]> {
  const all = (await storedListings(openHome)).flatMap((stored) => sharesOf(stored).map((share) => ({ stored, share })));
  return all.sort((left, right) => right.share.createdAtMs - left.share.createdAtMs);
}

const isEnded = ({ stored, share }: OwnShare) => hasShareEnded(newestListing(stored), share.shareId);

async function requireShare(openHome: LocalHome, idOrName: string): Promise<OwnShare> {
  const describe = (own: OwnShare) => ({ shareId: own.share.shareId, label: own.share.with, isEnded: isEnded(own) });
  return findShare(await ownShares(openHome), idOrName, describe);
}

async function requireActiveShare(openHome: LocalHome, idOrName: string): Promise<OwnShare> {
  const own = await requireShare(openHome, idOrName);
  if (isEnded(own)) throw shareError('SHARE_ENDED', say`This share has ended.`, say`Share the data again.`);
  return own;
}

/** The path of the file to write, and what the invitation carries in addition to the share. */
type InvitationFile = InvitationExtras & { readonly path: string };

/**
 * Writes the invitation file that an owner sends to the partner with whom it shares data. The file holds the share's key and the network
 * file, so even a newcomer can join and accept it. The function also returns the text of an email to send with the file.
 */
async function writeInvitation(openHome: LocalHome, { stored, share }: OwnShare, { path, ...extras }: InvitationFile) {
  const { listing, owner, secret } = knownListing(openHome, stored);
  assert(secret !== null, 'the listing of a share is unlisted');
  const { listingId, title, price, terms } = listing;
  const { shareId, fromMs, untilMs } = share;
  const key = keyOfShare(openHome, stored, shareId);
  const kind = listing.feed === null ? 'dataset' : 'feed';
  const periodSeconds = listing.feed?.cadence.periodSeconds ?? null;
  const invitation = { shareId, key, listingId, secret, owner, kind, title, price, periodSeconds, terms, fromMs, untilMs } as const;
  const network = await networkTextOf(openHome);
  await writeFileAtomically(
    path,
    utf8(invitationText(isSealedShare(listing) ? { ...invitation, sealed: true } : invitation, network, extras)),
  );

  // The mail leaves out the network's code, because somebody who can replace the file can also edit the mail.
  const body = [
    say`We would like to share "${title}" with you. Please open the attached file with the app Vouchsafe.`,
    say`You get the app's installer from the operator of the network "${openHome.network.name}". Reply to this mail, and we will pass it on.`,
    say`If you are new to this network, call us before you join, so we can check that Vouchsafe shows you the right code for the network.`,
    say`Vouchsafe then shows a code for this share. Tell it to us by phone. We send data only to the partner whom we confirm.`,
  ];
  return { path, networkCode: signerCode(readNetworkFile(network).signer), mail: { subject: say`Data for you: ${title}`, body } };
}
