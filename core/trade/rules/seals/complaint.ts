/**
 * A buyer whose data fails its check complains to the judges, and gives them both keys of the dataset (docs/spec/trade.md#complaints).
 * The buyer's account signs the complaint, so that one judge can pass it on to another. It travels only in a box for one judge.
 */
import { hashMessage } from 'ethers/hash';
import { z } from 'zod';
import { fromHex, type Hex, toBigEndian, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { Random } from '../../../base/ports.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { type BoxLabel, type MessageKey, openBox, sealBox } from '../../../crypto/message-box.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import { INNER_KEY_BYTES } from './inner-key.ts';

export const complaintSchema = z.strictObject({
  version: z.literal(1),
  /** The encoded key of the dataset's identity, which opens the paper's encryption. */
  datasetKey: hexUpTo(1024),
  /** Null if the offer has no tagged seal. */
  innerKey: hexOfLength(INNER_KEY_BYTES).nullable(),
  signature: hexOfLength(65),
});
export type Complaint = z.infer<typeof complaintSchema>;
type Keys = Pick<Complaint, 'datasetKey' | 'innerKey'>;

const labelOf = (offerId: bigint): BoxLabel => ({ purpose: 'complaint', context: toBigEndian(offerId, 32) });

function digestOf(offerId: bigint, { datasetKey, innerKey }: Keys): string {
  return hashMessage(derived(toBigEndian(offerId, 32), 'complaint', datasetKey, innerKey ?? '0x'));
}

export function signComplaint(buyer: ChainAccount, offerId: bigint, { datasetKey, innerKey }: Keys): Complaint {
  return { version: 1, datasetKey, innerKey, signature: signDigest(buyer, digestOf(offerId, { datasetKey, innerKey })) };
}

/** Encrypts a complaint for one judge's message key. @throws AppError `BOX_RECIPIENT_INVALID` */
export async function boxComplaint(random: Random, judgeKey: Hex, offerId: bigint, complaint: Complaint): Promise<Hex> {
  return toHex(await sealBox(random, fromHex(judgeKey), labelOf(offerId), utf8(JSON.stringify(complaint))));
}

/** Returns the complaint in a box, or null unless the sale's buyer has signed it. Its keys are not checked. @throws AppError `BOX_NEWER_VERSION` */
export async function openComplaint(
  judgeKey: MessageKey,
  { offerId, buyer }: { readonly offerId: bigint; readonly buyer: Hex },
  box: Hex,
): Promise<Complaint | null> {
  const opened = await openBox(judgeKey, labelOf(offerId), fromHex(box));
  const complaint = opened && complaintSchema.safeParse(tryParseJson(new TextDecoder().decode(opened))).data;
  return complaint && isDigestSignedBy(buyer, complaint.signature, digestOf(offerId, complaint)) ? complaint : null;
}
