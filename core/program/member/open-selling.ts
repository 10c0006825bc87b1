/** Opens the owner's side of listings, and connects it to channels. */
import { receiptsOf } from '../../features/channels/rules/sender-state.ts';
import { loadSenderState } from '../../features/channels/selling/acknowledged.ts';
import { deliveredWithoutSale } from '../../features/channels/selling/backlog.ts';
import { KeyOffers } from '../../features/channels/selling/key-offers.ts';
import { recallEnded } from '../../features/channels/selling/recall.ts';
import { suppliedMachines } from '../../features/fleets/supplies/record.ts';
import { Selling } from '../../features/listings/selling/listings.ts';
import type { ListingChannels } from '../../features/listings/selling/ports.ts';
import type { OnFault } from '../../platform/member/work/feature.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';

export async function openSelling(member: MemberContext, onFault: OnFault): Promise<Selling> {
  const channels: ListingChannels = {
    keys: new KeyOffers(member, suppliedMachines),
    acknowledged: async (share) => receiptsOf(await loadSenderState(member.openHome, share)).delivered,
    deliveredWithoutSale: (stored, book) => deliveredWithoutSale(member.openHome, stored, book),
    recallEnded: (stored) => recallEnded(member, stored),
  };
  return new Selling(member, channels, onFault);
}
