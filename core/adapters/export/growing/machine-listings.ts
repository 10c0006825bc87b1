/** Remembers from which listing each period of a machine came. Two listings of one machine can both sell the same period. */
import { z } from 'zod';
import { PeriodSet } from '../../../sharing/listings/period-set.ts';
import { runShape } from './shapes.ts';

/** A period is from `current`, unless `earlier` has it. An ordinary delivery therefore changes nothing here. */
export const listingsShape = z.object({ current: z.string(), earlier: z.record(z.string(), z.array(runShape)) });
export type MachineListings = z.infer<typeof listingsShape>;

export function listingOf({ current, earlier }: MachineListings, period: number): string {
  const found = Object.entries(earlier).find(([, runs]) => runs.some(([first, count]) => period >= first && period < first + count));
  return found?.[0] ?? current;
}

/** Returns the listings after `listingId` has added a period to those that are `held`. */
export function withPeriod(listings: MachineListings | undefined, held: PeriodSet, listingId: string, period: number): MachineListings {
  if (listings === undefined) return { current: listingId, earlier: {} };
  if (listingOf(listings, period) === listingId) return listings;
  const others = Map.groupBy(held.list(), (each) => listingOf(listings, each));
  others.delete(listingId);
  return { current: listingId, earlier: Object.fromEntries([...others].map(([id, periods]) => [id, PeriodSet.of(periods).runs])) };
}
