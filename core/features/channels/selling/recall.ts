/** Deletes the data messages that still wait at the storage nodes after their share has ended. */
import { isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { newestListing, type StoredListing } from '../../listings/listing-records.ts';
import { hasShareEnded } from '../../listings/rules/share-rules.ts';
import { keyOfShare } from '../../listings/selling/partners.ts';
import { dataSlotName } from '../rules/channel.ts';
import { WAITING_MESSAGES_MAX } from '../rules/slots.ts';
import { deleteSlot, type ListedSlot, listSlots } from '../slots.ts';
import { loadSenderState } from './acknowledged.ts';
import { ownChannel } from './keys.ts';

export const channelShareIds = ({ channels = {} }: StoredListing) => Object.keys(channels) as Hex[];

/** Deletes the share's data messages among `listed`. Throws if a node fails, after trying the other nodes. */
export async function recallMessages(
  member: MemberContext,
  stored: StoredListing,
  shareId: Hex,
  listed: readonly ListedSlot[],
): Promise<void> {
  const { openHome } = member;
  const { listingId } = newestListing(stored);
  const shareKey = keyOfShare(openHome, stored, shareId);
  const { pending } = await loadSenderState(openHome, { listingId, shareId });
  const names = new Set(pending.map(({ period, revision }) => dataSlotName(shareKey, period, revision)));
  const data = listed.filter(({ kind }) => kind === 'data');
  // A restored home does not know the names of the messages that it sent after its backup, so the key's offer counts too.
  const offers = new Set(data.map(({ offerId }) => offerId));
  const dropOtherOffers = async () => {
    for (const offerId of offers) if ((await ownChannel(member, listingId, shareId, offerId)) === null) offers.delete(offerId);
  };
  await openHome.index.reading(dropOtherOffers, { orOld: true, freshMs: Infinity });
  const own = data.filter(({ name, offerId }) => names.has(name) || offers.has(offerId));

  const deletions = openHome.network.proxies.map(async ({ index }) => {
    // Only a node that invents slots lists more than this.
    for (const slot of own.filter(({ nodes }) => nodes.includes(index)).slice(0, 4 * WAITING_MESSAGES_MAX))
      await deleteSlot(openHome, stored.pseudonymIndex, { ...slot, nodes: [index] });
  });
  for (const result of await Promise.allSettled(deletions)) if (result.status === 'rejected') throw result.reason;
}

/** Recalls the messages of a listing's ended shares at once. A failure is only logged, because each share's sender tries again. */
export async function recallEnded(member: MemberContext, stored: StoredListing): Promise<void> {
  try {
    for (const shareId of channelShareIds(stored).filter((id) => hasShareEnded(newestListing(stored), id)))
      await recallMessages(member, stored, shareId, await listSlots(member.openHome, stored.pseudonymIndex));
  } catch (error) {
    if (!isAppError(error)) throw error;
    member.host.log(`${error.code} ${error.text.what}`);
  }
}
