/**
 * A request names, in its field `to`, the key to which owners encrypt inner keys and previews (docs/spec/trade.md#the-seal).
 * The buyer's account signs that key for this one request. The key in the buyer's enrolment cannot serve, because the operator can replace it.
 */

import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import type { TradeRequest } from '../../../platform/rules/market/market.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';

const recipientSchema = z.object({ to: z.object({ key: hexOfLength(32), signature: hexOfLength(65) }) });

const digestOf = (requestId: Hex, key: Hex) => hashMessage(derived(fromHex(requestId), 'request-key', key));

/** Appends the field `to` to a request's JSON. */
export function withRecipient(requestText: string, { account, messageKey }: PseudonymKeys, requestId: Hex): string {
  const key = toHex(messageKey.publicKey);
  const to = { key, signature: signDigest(account, digestOf(requestId, key)) };
  return `${requestText.slice(0, -1)},"to":${JSON.stringify(to)}}`;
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

/** Hashes all that an owner decides on when it answers a request. The deadline is left out, because closing the request changes it. */
export function requestHashOf(request: Omit<TradeRequest, 'deadline'> & { readonly words: string }): Hex {
  const { requestId, market, buyer, price, exclusiveUntil, everyReading, requirementHash, words } = request;
  const values = [market, buyer, price, exclusiveUntil, everyReading, requirementHash, words];
  return toHex(derived(fromHex(requestId), 'request', ...values.map((value) => toHex(utf8(String(value))))));
}

/** @throws AppError `REQUEST_WITHOUT_KEY` */
export function requireKey(key: Hex | null | undefined): Hex {
  if (key) return key;
  throw new AppError('REQUEST_WITHOUT_KEY', {
    what: 'This request names no key for which data or a preview could be sealed. An older version of Vouchsafe has probably published it.',
    consequence: 'Nothing was offered.',
    remedy: 'Ask the buyer to update Vouchsafe, and to publish the request again.',
  });
}
