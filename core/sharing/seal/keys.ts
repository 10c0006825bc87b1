/**
 * The keys of a sealed share (docs/spec/sealed-shares.md). Each dataset has an inner key, which its offer carries to one partner in a box.
 * Invariant: no key here comes from an enrolment, or from anything else that the authorities can replace.
 */
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import type { Random } from '../../base/ports.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { type BoxLabel, boxOverheadBytes, type MessageKey, messageKeyFrom, openBox, sealBox } from '../../crypto/message-box.ts';
import { hexOfLength } from '../enrolment.ts';
import { derived } from '../listings/listing.ts';

const INNER_KEY_BYTES = 32;

export function innerKeyOf({ privateKey }: ChainAccount, datasetId: Hex): Uint8Array {
  return derived(privateKey, 'inner-key', datasetId);
}

/** The key for which a buyer gets the inner keys of one listing. A home that is restored from the phrase derives it again. */
export function partnerKeyOf({ privateKey }: ChainAccount, listingId: Hex): MessageKey {
  return messageKeyFrom(derived(privateKey, 'partner-key', listingId));
}

const offeredSealSchema = z.object({ version: z.literal(1), box: hexOfLength(INNER_KEY_BYTES + boxOverheadBytes) });
/** The field `seal` of an offer's description. */
export type OfferedSeal = z.infer<typeof offeredSealSchema>;

/** Returns null unless an offer's description says that its data is sealed. */
export function sealIn(words: string): OfferedSeal | null {
  return offeredSealSchema.safeParse(Object(tryParseJson(words)).seal).data ?? null;
}

const labelOf = (offerId: bigint): BoxLabel => ({ purpose: 'inner-key', context: toBigEndian(offerId, 32) });

/** @throws AppError `BOX_RECIPIENT_INVALID` */
export async function offerInnerKey(random: Random, partnerKey: Hex, offerId: bigint, innerKey: Uint8Array): Promise<OfferedSeal> {
  return { version: 1, box: toHex(await sealBox(random, fromHex(partnerKey), labelOf(offerId), innerKey)) };
}

/** Returns null unless the description has a box for this key. Anybody can make such a box, so it says nothing about the sender. */
export async function openInnerKey(partnerKey: MessageKey, offerId: bigint, words: string): Promise<Uint8Array | null> {
  const seal = sealIn(words);
  if (seal === null) return null;
  return openBox(partnerKey, labelOf(offerId), fromHex(seal.box)).catch((error: unknown) => {
    // A seal of this version comes in a box of this version.
    if (isAppError(error, 'BOX_NEWER_VERSION')) return null;
    throw error;
  });
}
