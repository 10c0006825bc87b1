/** The link of a listing (docs/spec/listings.md). The link of an unlisted listing holds its secret, so it must not reach a log. */
import type { Hex } from '../../base/bytes.ts';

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
