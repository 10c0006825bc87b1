/**
 * In a table that collects many machines (a fleet), this records from which listing each period of a machine came.
 * A listing is a feed that is offered to buyers, and a period is one time slice of it, such as an hour.
 * The record is needed because two listings of one machine can both sell the same period.
 */
import { z } from 'zod';
import { PeriodSet, runShape } from '../../periods/rules/period-set.ts';
import { folded, type GrowingTarget } from './shapes.ts';

/**
 * A period comes from the listing `current`, unless `earlier` has it under another listing's id.
 * An ordinary delivery therefore does not change this record.
 */
export const listingsShape = z.object({ name: z.string(), current: z.string(), earlier: z.record(z.string(), z.array(runShape)) });
export type MachineListings = z.infer<typeof listingsShape>;

export function listingOf({ current, earlier }: MachineListings, period: number): string {
  const found = Object.entries(earlier).find(([, runs]) => runs.some(([first, count]) => period >= first && period < first + count));
  return found?.[0] ?? current;
}

/**
 * Returns the name under which the table already knows the target's machine, if that name differs.
 * This is a machine with the same listing, or one whose name differs only in letter case.
 */
export function otherNameOf(machines: readonly MachineListings[], { fleet, listingId }: GrowingTarget): string | null {
  const own = fleet?.machine ?? '';
  const foldedOwn = folded(own);
  const isSame = ({ name, current, earlier }: MachineListings) =>
    current === listingId || listingId in earlier || folded(name) === foldedOwn;
  return machines.find((machine) => machine.name !== own && isSame(machine))?.name ?? null;
}

/** Returns the record after `listingId` has delivered `period`. `held` are the machine's periods that the table already has. */
export function withPeriod(listings: MachineListings, held: PeriodSet, listingId: string, period: number): MachineListings {
  if (listingOf(listings, period) === listingId) return listings;
  const others = Map.groupBy(held.list(), (each) => listingOf(listings, each));
  others.delete(listingId);
  const earlier = Object.fromEntries([...others].map(([id, periods]) => [id, PeriodSet.of(periods).runs]));
  return { name: listings.name, current: listingId, earlier };
}
