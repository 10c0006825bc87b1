/**
 * A preview is a chart, and perhaps some rows, that a buyer sees before paying. It reaches the buyer through the storage nodes as an
 * encrypted message (a box), while the offer carries only a claim with the preview's hash. That hash is on the chain, so the buyer and the
 * judge of a dispute check the data against the same preview. This file reads the claim, and opens the box (docs/spec/trade.md#previews).
 */

import { z } from 'zod';
import { fallBackTo } from '../../../base/app-error.ts';
import { toBigEndian } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { type BoxLabel, boxOverheadBytes, type MessageKey, openBox } from '../../../crypto/message-box.ts';
import { previewHash } from '../../../dataset/table/preview.ts';
import { PREVIEW_BYTES_MAX, PREVIEW_VERSION, type Preview, previewLevel, readPreview } from '../../../dataset/table/preview-shape.ts';
import { tradeMessagesVersion } from './messages.ts';

const claimShape = z.object({ version: z.literal(PREVIEW_VERSION), level: previewLevel, hash: hexOfLength(32) });
/** The field `preview` of an offer's description. */
export type PreviewClaim = z.infer<typeof claimShape>;

/** Reads the claim in an offer's description. It is `unknown` if this program cannot check it, and null if the offer has none. */
export function claimIn(description: string): PreviewClaim | 'unknown' | null {
  const { preview = null } = Object(tryParseJson(description)) as { readonly preview?: unknown };
  return preview === null ? null : (claimShape.safeParse(preview).data ?? 'unknown');
}

/** Returns the claim that a buyer and a judge check after delivery. Without one, the sale is checked against its record alone. */
export function bindingClaimIn(description: string): PreviewClaim | null {
  const claim = claimIn(description);
  return claim === 'unknown' ? null : claim;
}

export const PREVIEW_BOX_BYTES_MAX = PREVIEW_BYTES_MAX + boxOverheadBytes;
/** A proxy's response to `GET /v2/previews/:offerId`. */
export const previewBoxSchema = z.object({ version: z.literal(tradeMessagesVersion), box: hexUpTo(PREVIEW_BOX_BYTES_MAX) });
/** The body of `PUT /v2/previews/:offerId`. */
export const newPreviewSchema = previewBoxSchema.extend({ hash: hexOfLength(32) });

export function previewLabel(offerId: bigint): BoxLabel {
  return { purpose: 'preview', context: toBigEndian(offerId, 32) };
}

/** Decrypts a preview. Returns null if that fails, or if the preview is not the one that the offer claims. */
export async function openPreview(key: MessageKey, offerId: bigint, claim: PreviewClaim, box: Uint8Array): Promise<Preview | null> {
  // A preview of this version never comes in a newer box format, so treat such a box as invalid.
  const bytes = await openBox(key, previewLabel(offerId), box).catch(fallBackTo(null, 'BOX_NEWER_VERSION'));
  const text = bytes && new TextDecoder().decode(bytes);
  const preview = text !== null && previewHash(text) === claim.hash ? readPreview(text) : null;
  return preview?.level === claim.level ? preview : null;
}
