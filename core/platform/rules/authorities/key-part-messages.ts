/**
 * The bodies of `POST /v3/key-parts`, which requests a decryption key from the authorities (docs/spec/formats-authorities.md). Each
 * authority is one company's service, and holds only a share of the network's master secret. It therefore returns one encrypted part of the
 * key for the given identity, a text that serves as the public key. The requester combines the parts of a majority.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { utf8 } from '../../../base/bytes.ts';
import { hexUpTo } from '../../../base/hex-shapes.ts';
import { identityLengthMax } from '../../../crypto/identity.ts';
import type { BoxLabel } from '../../../crypto/message-box.ts';
import { saleFragmentSchema } from '../market/messages.ts';

export const keyPartRequestSchema = z.strictObject({
  version: z.literal(3),
  identity: z.string().max(identityLengthMax),
  /** The id of the sold offer that entitles a buyer to the dataset's key. */
  offerId: saleFragmentSchema.shape.offerId.nullable(),
});
export type KeyPartRequest = z.infer<typeof keyPartRequestSchema>;

export const keyPartResponseSchema = z.object({
  version: z.literal(3),
  /**
   * Identifies the share from which the authority made this key part.
   * Each change of the authorities creates new shares, and this field is the number of the change that created this share.
   */
  changes: z.int().min(0),
  box: hexUpTo(512),
});
export type KeyPartResponse = z.infer<typeof keyPartResponseSchema>;

export function keyPartLabel(identity: string): BoxLabel {
  return { purpose: 'key-part', context: utf8(identity) };
}

export function shareMissing(): AppError {
  return new AppError('AUTHORITY_SHARE_MISSING', {
    what: 'This authority service has no key share for the current list of authorities.',
    consequence: 'No key was issued.',
    remedy: 'Repeat the step later. If it fails again, tell an operator of the network.',
  });
}
