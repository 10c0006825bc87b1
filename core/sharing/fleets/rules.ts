/** The rules I1 to I7 of an invited fleet: who is the customer, which machines join, and what a maker can change later. */
import canonicalize from 'canonicalize';
import type { Hex } from '../../base/bytes.ts';
import type { Listing } from '../listings/listing.ts';
import { shapeMisfitOf, type Template } from '../listings/template.ts';
import { nameKey } from './invitation.ts';
import type { MakerLetter, OfferedMachine } from './letters.ts';
import { MACHINE_FEEDS_MAX, type RefusalCause, SECOND_USES_MAX } from './limits.ts';

export type Binding = Pick<MakerLetter, 'bound' | 'secondUses'>;

/**
 * I1: the first pseudonym binds the invitation for good. `writers` are the pseudonyms for which the new letters speak.
 * Only the storage nodes know which of two came first, so two unbound pseudonyms bind nothing, now or later.
 */
export function bind({ bound, secondUses }: Binding, writers: readonly Hex[]): Binding {
  const all = [...new Set([...secondUses, ...writers])];
  const customer = bound ?? (secondUses.length === 0 && all.length === 1 ? (all[0] as Hex) : null);
  return { bound: customer, secondUses: all.filter((address) => address !== customer).slice(0, SECOND_USES_MAX) };
}

export function hasNewSecondUse(before: Binding, { secondUses }: Binding): boolean {
  return secondUses.some((address) => !before.secondUses.includes(address));
}

/** Whether a pseudonym can never supply machines under this invitation. */
export function isShutOut({ bound, secondUses }: Binding, pseudonym: Hex): boolean {
  return bound === null ? secondUses.length > 0 : bound !== pseudonym;
}

/** A name under which a customer's machine has joined. */
export interface Place {
  readonly name: string;
  /** The listings of its feeds, oldest first. */
  readonly listings: readonly Hex[];
  /** Whether the maker has removed it. */
  readonly isRemoved: boolean;
  /** Whether its newest feed still runs. */
  readonly isHeld: boolean;
}

/** I2 to I4: returns why a new feed gets no place among the customer's `places`, or null. */
export function placeRefusal({ name, share }: OfferedMachine, places: readonly Place[], machinesMax: number): RefusalCause | null {
  const place = places.find((each) => nameKey(each.name) === nameKey(name));
  if (place?.isRemoved) return 'removed';
  // An ended machine counts too. Otherwise new names could fill the whole fleet.
  if (place === undefined) return places.filter(({ isRemoved }) => !isRemoved).length >= machinesMax ? 'limit' : null;
  if (place.listings.at(-1) === share.listingId) return null;
  if (place.isHeld || place.listings.includes(share.listingId)) return 'name-taken';
  return place.listings.length >= MACHINE_FEEDS_MAX ? 'limit' : null;
}

/** I5: returns why a signed listing is not what the invitation asks for, or null. `author` has written the letter that names it. */
export function listingRefusal(
  { listing, owner }: { readonly listing: Listing; readonly owner: Hex },
  author: Hex,
  asked: { readonly template: Template; readonly terms: Hex | null },
): RefusalCause | null {
  if (owner !== author || listing.ended) return 'unusable';
  if (listing.price !== '0') return 'not-free';
  if (!listing.sealedData || !listing.partnersOnly) return 'not-sealed';
  if (listing.terms !== asked.terms) return 'other-terms';
  return shapeMisfitOf(asked.template, listing) === null ? null : 'misfit';
}

/** I6: whether `next` is `known` with further optional columns. */
export function extendsTemplate(known: Template, next: Template): boolean {
  const added = next.columns.slice(known.columns.length);
  const rest = { ...next, columns: next.columns.slice(0, known.columns.length) };
  return added.every(({ optional }) => optional) && canonicalize(rest) === canonicalize(known);
}

/** I6 and I7: returns what a customer keeps of a newer letter. It takes no other template, and no letter undoes a withdrawal. */
export function adoptLetter(known: MakerLetter, next: MakerLetter): MakerLetter {
  const template = extendsTemplate(known.template, next.template) ? next.template : known.template;
  return { ...next, template, isWithdrawn: known.isWithdrawn || next.isWithdrawn };
}
