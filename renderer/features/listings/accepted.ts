/** What a buyer accepts when buying or subscribing. */
import type { EntryView, PricedView } from '../../../core/operations/listings.ts';

export type PricedEntry = EntryView & { readonly priced: PricedView };

/** Names the version, the price and the terms that the buyer has read. The purchase fails if the owner has changed them since. */
export function acceptedOf({ priced: { link, version, price }, terms }: PricedEntry) {
  return { listing: link, version, price, ...(terms !== null && { terms: terms.hash }) };
}
