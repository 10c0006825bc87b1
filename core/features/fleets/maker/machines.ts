/**
 * Checks whether a feed may be added to a fleet, and finds a machine's subscriptions. A fleet collects many feeds in one table, in which
 * each feed appears as a named machine. A feed is a machine's readings, delivered one period (such as an hour) at a time. It must have the
 * columns and period of the fleet's template, and can belong to only one machine.
 */

import { isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { type Sentence, say, sentenceOf } from '../../../base/sentence.ts';
import { requireOwnerName } from '../../../platform/member/membership/names/demands.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { knownAs } from '../../feeds/tables/refusals.ts';
import type { GrowingTarget, Holdings } from '../../feeds/tables/shapes.ts';
import { readListing } from '../../listings/catalogue/read-listings.ts';
import { cannotBuy } from '../../listings/orders/accepted-listing.ts';
import { listingNameIn } from '../../listings/rules/link.ts';
import { periodRange } from '../../periods/rules/periods.ts';
import { withTableLock } from '../../subscriptions/delivery-table.ts';
import { targetOf } from '../../subscriptions/destination.ts';
import { findByName, requireFleet } from '../../subscriptions/fleet-lookup.ts';
import { listingsOf, type Machine } from '../../subscriptions/fleet-records.ts';
import { requireFit, suppliedColumns } from '../../subscriptions/fleet-rules.ts';
import { isActiveSubscription } from '../../subscriptions/rules/snapshot.ts';
import type { Subscription } from '../../subscriptions/subscription.ts';
import type { Subscriptions } from '../../subscriptions/subscriptions.ts';
import { MACHINES_MAX } from '../operations/fleets.ts';

/** A request to add a machine. Users cannot pass `customer`: only the code that has checked a customer's invitation sets it. */
export type MachineChoice = RequestOf<'fleet.add'> & { readonly customer?: string };

/** Returns a machine's subscriptions, ordered from its current feed to its earliest, and newest first within a feed. */
export function subscriptionsOf(subscriptions: Subscriptions, machine: Machine): Subscription[] {
  return listingsOf(machine)
    .reverse()
    .flatMap((listingId) => subscriptions.ofListing(listingId));
}

async function findActive(subscriptions: readonly Subscription[]): Promise<Subscription | undefined> {
  for (const subscription of subscriptions) if (isActiveSubscription(await subscription.snapshot())) return subscription;
  return undefined;
}

/**
 * Returns a feed's listing (the owner's signed description) in the version that this member buys, or otherwise in the newest version.
 * An unlisted feed can be read only with its link, but for a subscribed feed the id is enough, because the subscription stores the link.
 */
export async function readFeed({ openHome }: MemberContext, { all }: Subscriptions, idOrLink: string) {
  const requestedListingId = listingNameIn(idOrLink)?.listingId;
  const subscribed = all.filter(({ listingId }) => listingId === requestedListingId);
  const buying = await findActive(subscribed);
  const { listing, owner } = buying?.record ?? (await readListing(openHome, subscribed[0]?.versions.link ?? idOrLink));
  if (listing.feed === null) throw cannotBuy('LISTING_IS_DATASET', say`This listing is a dataset, and not a feed.`);
  return { listing, owner, subscribed, buying };
}

/**
 * Throws if the fleet's table already holds this feed under another machine name.
 * This can happen because a fleet that is created again continues its old table. If the table is unreadable, only a warning is returned.
 */
async function compareWithTable({ openHome, closing }: MemberContext, target: GrowingTarget) {
  let holdings: Holdings;
  try {
    holdings = await withTableLock(openHome, target, (tables) => tables.deliveriesHeld(target, [], { signal: closing }));
  } catch (error) {
    if (!isAppError(error)) throw error;
    return {
      lastOfOtherFeeds: -1,
      warnings: [
        say`Vouchsafe cannot check whether the fleet's table already has data under this machine name. ${sentenceOf(error.sentences.what)}`,
      ],
    };
  }
  const { otherName, lastOfOtherFeeds } = holdings;
  if (otherName !== null) throw cannotBuy('MACHINE_EXISTS', knownAs(otherName), say`Use that name, or choose a new table for the fleet.`);
  return { lastOfOtherFeeds, warnings: [] };
}

/** Returns the highest period that these subscriptions have paid for, or -1. That period may not be written to the table yet. */
async function lastPaidOf(subscriptions: readonly Subscription[]): Promise<number> {
  let highest = -1;
  for (const subscription of subscriptions) {
    const { books, gaps } = await subscription.snapshot();
    if (!gaps.get(books.lastDelivered)) highest = Math.max(highest, books.lastDelivered);
  }
  return highest;
}

/** Returns the machine to store, if its feed may join. @throws AppError `FEED_DOES_NOT_FIT`, `MACHINE_EXISTS`, `FLEET_FULL`, `LISTING_*` */
export async function checkMachine(member: MemberContext, subscriptions: Subscriptions, request: MachineChoice) {
  const fleet = requireFleet(subscriptions, request.name);
  const { listing, owner, subscribed, buying } = await readFeed(member, subscriptions, request.listing);
  const { listingId, title } = listing;
  const known = findByName(fleet.machines, request.machine);
  const currentFleet = subscriptions.fleets.destinationOf(listingId)?.fleet;

  if (currentFleet !== undefined && (currentFleet.name !== fleet.name || currentFleet.machine !== known?.name))
    throw cannotBuy(
      'MACHINE_EXISTS',
      say`This feed already supplies the readings of the machine "${currentFleet.machine}" in the fleet "${currentFleet.name}".`,
    );
  if (known === undefined && fleet.machines.length >= MACHINES_MAX)
    throw cannotBuy('FLEET_FULL', say`A fleet has at most ${MACHINES_MAX} machines.`, say`Create another fleet.`);
  const isKnownFeed = known?.listingId === listingId;
  const customer = request.customer ?? (isKnownFeed ? known.customer : undefined);
  if (known !== undefined && known.customer !== customer)
    throw cannotBuy(
      'MACHINE_EXISTS',
      say`The fleet already has a machine "${known.name}", whose readings come from another supplier.`,
      say`Choose another name.`,
    );
  requireFit(
    { template: fleet.template, customer },
    listing,
    buying && say`Ask the owner for a feed from the fleet's template, or accept a version that fits.`,
  );
  if (request.ownerName !== undefined) await requireOwnerName(member.openHome, owner, request);

  const warnings: Sentence[] = [];
  if (known !== undefined && !isKnownFeed) {
    if (!request.replaces || (await findActive(subscriptionsOf(subscriptions, known))))
      throw cannotBuy(
        'MACHINE_EXISTS',
        say`The fleet already has a machine "${known.name}", which uses a different feed.`,
        say`Choose another name. If this is its new feed, remove the machine first, and then replace its feed (--replace).`,
      );
    if (known.owner !== owner) warnings.push(say`The new feed comes from a different account (pseudonym) than the machine's earlier feed.`);
  }

  const ownTables = currentFleet === undefined ? subscribed.flatMap(({ record }) => record.into ?? []) : [];
  for (const into of new Set(ownTables))
    warnings.push(say`The table ${into} stays, but gets no further deliveries. They go to the fleet's table.`);
  const extraColumns = listing.columns.slice(1 + suppliedColumns(fleet.template, listing).length).map((column) => column.title);
  if (extraColumns.length > 0) warnings.push(say`These columns stay out of the fleet's table: ${extraColumns.join(', ')}.`);

  const earlier = known === undefined ? [] : listingsOf(known).filter((other) => other !== listingId);
  const machine: Machine = {
    name: known?.name ?? request.machine,
    listingId,
    title,
    owner,
    earlier,
    ...(customer !== undefined && { customer }),
  };
  const target = targetOf(listing, { ...fleet, fleet: { ...fleet, machine: machine.name } });
  assert(target !== null && listing.feed !== null, 'a machine has a feed and a table');
  const table = await compareWithTable(member, target);
  warnings.push(...table.warnings);

  // Choose where a replacement feed starts. A free feed may fill the gaps of the earlier feeds.
  // A paid feed cannot skip single periods, so it starts after their last period.
  const next = 1 + Math.max(table.lastOfOtherFeeds, await lastPaidOf(earlier.flatMap((other) => subscriptions.ofListing(other))));
  const requiredFirstPeriod = listing.price !== '0' && next > listing.feed.firstPeriod ? next : undefined;
  const firstPeriod = isKnownFeed ? known.firstPeriod : requiredFirstPeriod;
  return {
    fleet,
    machine: firstPeriod === undefined ? machine : { ...machine, firstPeriod },
    subscriptionId: buying?.subscriptionId ?? null,
    version: listing.version,
    fromMs: firstPeriod === undefined ? null : periodRange(listing.feed.cadence, firstPeriod).fromMs,
    warnings,
  };
}
