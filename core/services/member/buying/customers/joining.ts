/** Turns a machine in a customer's letter into a machine of the fleet, with an accepted share. */
import { isAppError } from '../../../../base/app-error.ts';
import type { Hex } from '../../../../base/bytes.ts';
import type { ErrorCode } from '../../../../base/error-codes/index.ts';
import type { OfferedMachine } from '../../../../sharing/fleets/letters.ts';
import type { RefusalCause } from '../../../../sharing/fleets/limits.ts';
import { listingRefusal } from '../../../../sharing/fleets/rules.ts';
import { invitationText } from '../../../../sharing/listings/invitation.ts';
import { linkOf } from '../../../../sharing/listings/link.ts';
import type { CallContext } from '../../../hosting/link.ts';
import { networkTextOf } from '../../home/person-home.ts';
import { readListing } from '../../market/catalogue/read-listings.ts';
import { FLEET_PSEUDONYM } from '../../market/fleet-letters.ts';
import { invitationRecords } from '../../market/shares/accepted-invitations.ts';
import { savePartnerName } from '../../membership/names/private-names.ts';
import type { Member } from '../../work/member.ts';
import type { Fleets } from '../fleets/fleets.ts';
import type { Invitations } from '../invitations/invitations.ts';
import type { FleetRecord } from '../subscriptions/fleet-records.ts';
import type { Subscriptions } from '../subscriptions/subscriptions.ts';
import type { CustomerRecord } from './record.ts';

export interface CustomerContext {
  readonly member: Member;
  readonly subscriptions: Subscriptions;
  readonly invitations: Invitations;
  readonly fleets: Fleets;
}

/** A machine in the letter of `author`. */
export interface Offered extends OfferedMachine {
  readonly author: Hex;
}

/** These errors are the customer's matter. Any other is the maker's, and the step is repeated. */
const causeOfError: Readonly<Partial<Record<ErrorCode, RefusalCause>>> = {
  LISTING_UNKNOWN: 'unusable',
  LISTING_NEEDS_LINK: 'unusable',
  LISTING_UNREADABLE: 'unusable',
  INVITATION_EXISTS: 'unusable',
  FEED_DOES_NOT_FIT: 'misfit',
  MACHINE_EXISTS: 'name-taken',
  FLEET_FULL: 'limit',
};

export const machineNameOf = (customer: string, machine: string): string => `${customer}/${machine}`;

export const offeredMachines = ({ letters }: CustomerRecord): Offered[] =>
  letters.flatMap(({ author, machines }) => machines.map((machine) => ({ ...machine, author })));

interface Joining {
  readonly fleet: FleetRecord;
  readonly customer: CustomerRecord;
  readonly offered: Offered;
  /** Leaves the machine's earlier feed. It runs only once the new one has passed its checks. */
  makeRoom(): Promise<void>;
  /** Stores the place before the share is accepted. After a failure, the machine then counts, and a withdrawal still ends it. */
  reserve(): Promise<void>;
}

/** Returns why the machine does not join, or null if it has. Safe to repeat. */
export function joinMachine(context: CustomerContext, joining: Joining, caller: CallContext): Promise<RefusalCause | null> {
  return checkAndAdd(context, joining, caller).catch((error: unknown) => {
    const cause = isAppError(error) ? causeOfError[error.code] : undefined;
    if (cause === undefined) throw error;
    return cause;
  });
}

async function checkAndAdd(context: CustomerContext, joining: Joining, caller: CallContext): Promise<RefusalCause | null> {
  const { participant } = context.member;
  const { fleet, customer, offered } = joining;
  const { author, share } = offered;
  const { terms } = customer;
  const machine = machineNameOf(customer.name, offered.name);
  // The ids of shares are public, and a copied one would displace another customer's invitation.
  const sameId = (await invitationRecords(participant)).find((record) => record.share.shareId === share.shareId);
  if (sameId !== undefined && sameId.share.listingId !== share.listingId) return 'unusable';

  const found = await readListing(participant, linkOf(share));
  const refusal = listingRefusal(found, author, { template: fleet.template, terms });
  if (refusal !== null) return refusal;

  await joining.makeRoom();
  await context.fleets.addMachine({ name: fleet.name, machine, listing: linkOf(share), replaces: true, customer: customer.name });
  await joining.reserve();
  await savePartnerName(participant, author, customer.name);
  const { title } = found.listing;
  const { periodSeconds } = fleet.template.cadence;
  const invited = { ...share, owner: author, kind: 'feed', title, price: '0', periodSeconds, terms, untilMs: null, sealed: true } as const;
  const invitation = invitationText(invited, await networkTextOf(participant));
  await context.invitations.handlers['invitation.accept'](
    { invitation, terms: terms ?? undefined, pseudonymIndex: FLEET_PSEUDONYM },
    caller,
  );
  return null;
}
