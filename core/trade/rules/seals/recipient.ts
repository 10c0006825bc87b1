/**
 * A request names, in its field `to`, the key to which owners encrypt inner keys and previews (docs/spec/trade.md#the-seal).
 * The buyer's account signs that key for this one request. The key in the buyer's enrolment cannot serve, because the operator can replace it.
 */
import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import { hexOfLength } from '../../../platform/rules/membership/enrolment.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';

const recipientSchema = z.object({ to: z.object({ key: hexOfLength(32), signature: hexOfLength(65) }) });

const digestOf = (requestId: Hex, key: Hex) => hashMessage(derived(fromHex(requestId), 'request-key', key));

/** Appends the field `to` to a request's JSON. */
export function withRecipient(requestText: string, { account, messageKey }: PseudonymKeys, requestId: Hex): string {
  const key = toHex(messageKey.publicKey);
  return JSON.stringify({ ...JSON.parse(requestText), to: { key, signature: signDigest(account, digestOf(requestId, key)) } });
}

/** Returns the key that the request's buyer has signed, or null if there is none, as in the requests of older releases. */
export function recipientOf({
  words,
  buyer,
  requestId,
}: {
  readonly words: string;
  readonly buyer: Hex;
  readonly requestId: Hex;
}): Hex | null {
  const to = recipientSchema.safeParse(tryParseJson(words)).data?.to;
  return to && isDigestSignedBy(buyer, to.signature, digestOf(requestId, to.key)) ? to.key : null;
}
