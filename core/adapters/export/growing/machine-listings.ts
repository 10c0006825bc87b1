/** Remembers from which listing each period of a machine came. Two listings of one machine can both sell the same period. */
import { z } from 'zod';
import { PeriodSet } from '../../../sharing/listings/period-set.ts';
import { folded, type GrowingTarget, runShape } from './shapes.ts';

/** A period is from `current`, unless `earlier` has it. An ordinary delivery therefore changes nothing here. */
export const listingsShape = z.object({ name: z.string(), current: z.string(), earlier: z.record(z.string(), z.array(runShape)) });
export type MachineListings = z.infer<typeof listingsShape>;

export function listingOf({ current, earlier }: MachineListings, period: number): string {
  const found = Object.entries(earlier).find(([, runs]) => runs.some(([first, count]) => period >= first && period < first + count));
  return found?.[0] ?? current;
}

/** Returns the name of another machine that has the target's listing, or the same name in another case. */
export function otherNameOf(machines: readonly MachineListings[], { fleet, listingId }: GrowingTarget): string | null {
  const own = fleet?.machine ?? '';
  const foldedOwn = folded(own);
  const isSame = ({ name, current, earlier }: MachineListings) =>
    current === listingId || listingId in earlier || folded(name) === foldedOwn;
  return machines.find((machine) => machine.name !== own && isSame(machine))?.name ?? null;
}

/** Returns the listings after `listingId` has added a period to those that are `held`. */
export function withPeriod(listings: MachineListings, held: PeriodSet, listingId: string, period: number): MachineListings {
  if (listingOf(listings, period) === listingId) return listings;
  const others = Map.groupBy(held.list(), (each) => listingOf(listings, each));
  others.delete(listingId);
  const earlier = Object.fromEntries([...others].map(([id, periods]) => [id, PeriodSet.of(periods).runs]));
  return { name: listings.name, current: listingId, earlier };
}
