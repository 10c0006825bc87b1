/**
 * Every dataset has a second, inner encryption, which the master secret does not open (docs/spec/trade.md#the-seal).
 * This file derives each dataset's inner key, and encrypts it for one buyer. The result, called a box, travels in the offer.
 * Invariant: no key here comes from a member's enrolment, or from anything else that the network's authorities can replace.
 */
import { z } from 'zod';
import { fallBackTo } from '../../../base/app-error.ts';
import { fromHex, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { Random } from '../../../base/ports.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { type BoxLabel, boxOverheadBytes, type MessageKey, openBox, sealBox } from '../../../crypto/message-box.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';

export const INNER_KEY_BYTES = 32;

export function innerKeyOf({ privateKey }: ChainAccount, datasetId: Hex): Uint8Array {
  return derived(privateKey, 'inner-key', datasetId);
}

const offeredSealSchema = z.object({ version: z.literal(1), box: hexOfLength(INNER_KEY_BYTES + boxOverheadBytes) });
/** The field `seal` of an offer's description. */
export type OfferedSeal = z.infer<typeof offeredSealSchema>;

/** Reads the field `seal` of an offer's JSON description. Returns null if the offer is not sealed. */
export function sealIn(description: string): OfferedSeal | null {
  return offeredSealSchema.safeParse(Object(tryParseJson(description)).seal).data ?? null;
}

const labelOf = (offerId: bigint): BoxLabel => ({ purpose: 'inner-key', context: toBigEndian(offerId, 32) });

/** Encrypts an inner key for one buyer and one offer. @throws AppError `BOX_RECIPIENT_INVALID` */
export async function offerInnerKey(random: Random, buyerKey: Hex, offerId: bigint, innerKey: Uint8Array): Promise<OfferedSeal> {
  return { version: 1, box: toHex(await sealBox(random, fromHex(buyerKey), labelOf(offerId), innerKey)) };
}

/**
 * Decrypts the inner key in an offer's description. Returns null if there is no box for `buyerKey`.
 * Anybody can make such a box, so success does not show who sent it.
 */
export async function openInnerKey(buyerKey: MessageKey, offerId: bigint, description: string): Promise<Uint8Array | null> {
  const seal = sealIn(description);
  if (seal === null) return null;
  // A seal of this version never comes in a newer box format, so treat such a box as invalid.
  return openBox(buyerKey, labelOf(offerId), fromHex(seal.box)).catch(fallBackTo(null, 'BOX_NEWER_VERSION'));
}

/** The one form of a tagged seal. It is matched as text, so that every reader cuts the same bytes from the description. */
export const taggedSeal = /,"seal":\{"version":1,"box":"0x[0-9a-f]{162}","tag":"(0x[0-9a-f]{64})"\}(?=\}$)/;

/** Whether an offer ends with a tagged seal. An offer of a file without an inner key has no seal, and that of a free share has no tag. */
export function hasTag(offerText: string): boolean {
  return taggedSeal.test(offerText);
}
