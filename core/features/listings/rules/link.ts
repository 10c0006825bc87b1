/**
 * Writes and parses the `vouchsafe://listing/...` link to a listing, which is a dataset or feed with a price (docs/spec/catalogue.md).
 * If the listing is hidden from the catalogue, its link also holds the secret that decrypts it, and must never be logged.
 */
import type { Hex } from '../../../base/bytes.ts';

export interface ListingName {
  readonly listingId: Hex;
  readonly secret: Hex | null;
}

export function linkOf({ listingId, secret }: ListingName): string {
  return `vouchsafe://listing/${listingId.slice(2)}${secret === null ? '' : `/${secret.slice(2)}`}`;
}

/** Reads a listing's id or its link. Returns null if the text is neither. */
export function listingNameIn(text: string): ListingName | null {
  const plain = text.trim().toLowerCase();
  const [, id, secret] =
    /^(?:0x)?([0-9a-f]{64})$/.exec(plain) ?? /^vouchsafe:\/\/listing\/([0-9a-f]{64})(?:\/([0-9a-f]{64}))?\/?$/.exec(plain) ?? [];
  return id === undefined ? null : { listingId: `0x${id}`, secret: secret === undefined ? null : `0x${secret}` };
}
