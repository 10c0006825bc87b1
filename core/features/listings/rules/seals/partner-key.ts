/** The key with which the partner of a free share receives its inner keys (docs/spec/shares.md#sealed-shares). */
import type { Hex } from '../../../../base/bytes.ts';
import type { ChainAccount } from '../../../../crypto/key-derivation.ts';
import { type MessageKey, messageKeyFrom } from '../../../../crypto/message-box.ts';
import { derived } from '../../../../platform/rules/seals/derived.ts';

/** Derives the key pair for one listing. A home that is restored from the recovery phrase derives the same pair. */
export function partnerKeyOf({ privateKey }: ChainAccount, listingId: Hex): MessageKey {
  return messageKeyFrom(derived(privateKey, 'partner-key', listingId));
}
