/** Handles the owner's operations on shares (docs/spec/shares.md). The listings' background work delivers them. */
import { say } from '../../../../base/sentence.ts';
import { createQueue, mapConcurrently } from '../../../../base/task-queue.ts';
import type { ShareChoice } from '../../../../operations/shares.ts';
import type { RequestOf } from '../../../../operations/table.ts';
import { hasShareEnded } from '../../../../sharing/listings/share-rules.ts';
import { requireUpgraded } from '../../../network/upgraded.ts';
import type { Sources } from '../../data/sources/sources.ts';
import { keptListings, newestOf } from '../../home/listing-records.ts';
import type { LocalHome } from '../../home/ports.ts';
import { findShare, shareError } from '../../market/shares/lookup.ts';
import { renewFirst } from '../../membership/identity/renewal.ts';
import type { Feature } from '../../work/feature.ts';
import type { Member } from '../../work/member.ts';
import type { OpenFeeds } from '../feeds/feeds.ts';
import type { Selling } from '../listings/listings.ts';
import { currentListing, isSent, sendListing, storeShare } from '../listings/own-listings.ts';
import { ensureEpoch, sharesOf } from '../listings/partners.ts';
import type { OwnShare, SharePlan } from './choice.ts';
import { identifyPartner } from './confirm-partner.ts';
import { planDatasetShare } from './dataset-share.ts';
import { planFeedShare } from './feed-share.ts';
import { type InvitationFile, requireAdmissionFits, writeInvitation } from './invitation-file.ts';
import { shareViewOf } from './views.ts';

interface LazyParts {
  feeds(): Promise<OpenFeeds>;
  sources(): Promise<Sources>;
}

export function openShares(member: Member, selling: Selling, parts: LazyParts): Feature<'share.'> {
  const { participant } = member;
  // Recording a large dataset must not hold up a confirmation or an end.
  const adding = createQueue();
  const confirming = createQueue();
  const viewOf = async (shareId: string) => shareViewOf(member, selling, await shareNamed(participant, shareId));
  const plan = async (choice: ShareChoice): Promise<SharePlan> => {
    requireUpgraded(participant);
    requireConsistent(choice);
    if (choice.datasetId !== undefined) return planDatasetShare(member, selling, choice);
    return planFeedShare(member, await parts.feeds(), await parts.sources(), choice);
  };
  const save = async (shareId: string, file: InvitationFile) => {
    const own = await runningShare(participant, shareId);
    // An invitation is useless while the storage nodes lack its listing.
    if (!isSent(participant, own.kept)) await sendListing(participant, newestOf(own.kept).listingId);
    return { ...(await writeInvitation(participant, own, file)), ...(await viewOf(own.share.shareId)) };
  };
  const confirm = async (asked: RequestOf<'share.confirm'>) => {
    // A home from a backup learns here that the share has ended since.
    const { listingId } = await currentListing(participant, newestOf((await shareNamed(participant, asked.shareId)).kept).listingId);
    const own = await runningShare(participant, asked.shareId);
    const { shareId, confirmed } = own.share;
    const partner = await participant.index.reading(async () => identifyPartner(participant, own, await selling.pages(), asked));
    if (confirmed !== null && confirmed.partner !== partner)
      throw shareError('SHARE_CONFIRMED', say`This share has another partner already.`, say`End the share, and share the data again.`);
    await storeShare(participant, listingId, { ...own.share, confirmed: { partner, epoch: await ensureEpoch(participant) } });
    member.changed('feeds');
    await selling.announcePartners(listingId);
    return viewOf(shareId);
  };
  return {
    handlers: {
      'share.plan': async (choice) => (await plan(choice)).view,
      'share.add': async (asked, caller) => {
        requireAdmissionFits(participant, asked);
        await renewFirst(member, caller.signal);
        const shareId = await adding(async () => (await plan(asked)).add(asked.with, caller));
        member.changed('shares');
        return save(shareId, asked);
      },
      'share.save': async (asked) => {
        requireAdmissionFits(participant, asked);
        return save(asked.shareId, asked);
      },
      'share.list': async () => mapConcurrently(await ownShares(participant), 1, (own) => shareViewOf(member, selling, own)),
      'share.confirm': (asked) => confirming(() => confirm(asked)),
      'share.end': async ({ shareId }) => {
        const { kept, share } = await shareNamed(participant, shareId);
        await selling.endShare(newestOf(kept).listingId, share.shareId);
        return viewOf(share.shareId);
      },
    },
    begin: () => undefined,
  };
}

/** An option that had no effect could share more than the owner means. */
function requireConsistent(choice: ShareChoice): void {
  const count = (...values: unknown[]) => values.filter((value) => value !== undefined && value !== false).length;
  if (count(choice.datasetId, choice.feed, choice.source) !== 1)
    throw shareError('SHARE_INVALID', say`A share needs one dataset, feed or source.`);
  if (choice.datasetId === undefined && count(choice.columns, choice.original, choice.ranges) > 0)
    throw shareError('SHARE_INVALID', say`Only the share of a dataset has a choice of columns, original file and ranges.`);
  if (choice.source === undefined && count(choice.series, choice.periodSeconds, choice.every) > 0)
    throw shareError('SHARE_INVALID', say`Only the share of a source has a choice of series, period and rows.`);
}

async function ownShares(participant: LocalHome): Promise<OwnShare[]> {
  const all = (await keptListings(participant)).flatMap((kept) => sharesOf(kept).map((share) => ({ kept, share })));
  return all.sort((left, right) => right.share.createdAtMs - left.share.createdAtMs);
}

const isEnded = ({ kept, share }: OwnShare) => hasShareEnded(newestOf(kept), share.shareId);

async function shareNamed(participant: LocalHome, typed: string): Promise<OwnShare> {
  return findShare(await ownShares(participant), typed, (own) => ({
    shareId: own.share.shareId,
    label: own.share.with,
    isEnded: isEnded(own),
  }));
}

async function runningShare(participant: LocalHome, typed: string): Promise<OwnShare> {
  const own = await shareNamed(participant, typed);
  if (isEnded(own)) throw shareError('SHARE_ENDED', say`This share has ended.`, say`Share the data again.`);
  return own;
}
