/** The key with which the partner of a free share receives its inner keys (docs/spec/shares.md#sealed-shares). */

import type { Hex } from '../../../../base/bytes.ts';
import type { ChainAccount } from '../../../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../../../crypto/message-box.ts';
import { derived } from '../../../../platform/rules/seals/derived.ts';
import { recipientOf } from '../../../../trade/rules/seals/recipient.ts';
import { orderIn } from '../order.ts';

/** Derives the key pair for one listing. A home that is restored from the recovery phrase derives the same pair. */
export function partnerKeyOf({ privateKey }: ChainAccount, listingId: Hex): MessageKey {
  return messageKeyFrom(derived(privateKey, 'partner-key', listingId));
}

/** Whether an order names no key for the seals of its offers: neither a partner's key, nor the field `to`. */
export function lacksKey(request: Parameters<typeof recipientOf>[0]): boolean {
  return orderIn(request.words)?.share?.seal === undefined && recipientOf(request) === null;
}
