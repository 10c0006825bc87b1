/** Opens the owner's feeds, and connects them to channels, fleets and recovery. */
import { lastAcknowledgement } from '../../features/channels/selling/acknowledged.ts';
import { examineChannel, unacknowledgedPeriods } from '../../features/channels/selling/backlog.ts';
import { loadFeeds, type OpenFeeds } from '../../features/feeds/selling/feeds.ts';
import { suppliedMachines } from '../../features/fleets/supplies/record.ts';
import type { Selling } from '../../features/listings/selling/listings.ts';
import type { Sources } from '../../features/sources/sources.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';

export function openFeeds(member: MemberContext, sources: Sources, selling: Selling): Promise<OpenFeeds> {
  const { openHome, closing } = member;
  return loadFeeds({
    member,
    sources,
    selling,
    suppliedMachines,
    takesRevisions: async ({ listingId, shareId }) => (await lastAcknowledgement(openHome, listingId, shareId))?.takesRevisions === true,
    examineChannel: (feed, nowMs) => examineChannel({ member, selling }, feed, nowMs),
    unacknowledgedPeriods: (feed) => unacknowledgedPeriods({ member, selling }, feed),
    async fetchDataset(recorded) {
      const { DatasetFetcher } = await import('../recovery/restore/dataset-fetcher.ts');
      return new DatasetFetcher(openHome, { signal: closing }).fetch(recorded);
    },
  });
}
