/**
 * The terms of use of a dataset. An offer or a catalogue entry contains only their hash, and the storage nodes (proxies) keep their text
 * (docs/spec/catalogue.md#catalogue-and-terms-of-use).
 */

import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { type Licence, licenceNames, licences, TERMS_LENGTH_MAX } from '../../../base/licences.ts';
import { visibleText } from '../../../base/visible-text.ts';

/**
 * The body of `PUT /v2/terms` and `GET /v2/terms/:hash` on a proxy.
 * Invisible characters are refused, so buyers see all the text that they agree to.
 */
export const termsSchema = z.object({
  version: z.literal(2),
  text: z
    .string()
    .min(1)
    .max(TERMS_LENGTH_MAX)
    .refine((text) => visibleText(text) === text && !text.includes('\r')),
});

export function termsHash(text: string): Hex {
  return toHex(sha256(utf8(text)));
}

/** Returns the standard licence with this hash, or null if the terms are the owner's own text. */
export function licenceOf(hash: Hex): Licence | null {
  return licenceNames.find((name) => termsHash(licences[name]) === hash) ?? null;
}
