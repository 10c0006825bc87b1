/**
 * Formats the address of an authority, the service with which a company admits members and issues their keys.
 * Companies exchange these addresses to run a network together. The format is `URL#fingerprint`.
 * The fingerprint is a hash of the authority's card, which contains its name, URL and public keys.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import canonicalize from 'canonicalize';
import { z } from 'zod';
import { toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type AuthorityCard, authorityCard } from '../network/network-file.ts';

const FINGERPRINT_BYTES = 16;

/** The answer to `GET /v3/info`. `network` is null until the authority joins a network. */
export const authorityInfoSchema = z.object({
  version: z.literal(3),
  card: authorityCard,
  network: z.object({ chainId: z.int().positive(), contract: hexOfLength(20).nullable() }).nullable(),
});
export type AuthorityInfo = z.infer<typeof authorityInfoSchema>;

export function fingerprintOf(card: AuthorityCard): string {
  const hash = sha256(utf8(`vouchsafe:authority-card:3\n${canonicalize(card)}`));
  return toHex(hash.subarray(0, FINGERPRINT_BYTES)).slice(2);
}

export function cardAddress(card: AuthorityCard): string {
  return `${card.url}#${fingerprintOf(card)}`;
}
