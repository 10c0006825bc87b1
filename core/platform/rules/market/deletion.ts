/**
 * The HTTP bodies with which an owner asks a storage node (proxy) to delete a dataset. The request carries a mark, which is the owner's
 * signature on the deletion. The storage node keeps that mark, so that a restored home can learn of the deletion.
 */
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { Encoder } from '../../../base/codec.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { PseudonymKeys } from '../../../crypto/key-derivation.ts';
import { signWithRequestKey, verifyRequestSignature } from '../../../crypto/request-key.ts';

const version = z.literal(2);

/** The body of `PUT /v2/deletions/:datasetId`. The proxy uses the two hashes only if the dataset is not recorded. */
export const deletionOrderSchema = z.strictObject({
  version,
  headerHash: hexOfLength(32),
  ciphertextHash: hexOfLength(32),
  mark: hexOfLength(64),
});
export type DeletionOrder = Omit<z.infer<typeof deletionOrderSchema>, 'version'>;

/** `keptUntil` is null if everything is deleted. Otherwise a buyer may need the data until this time, in Unix seconds. */
export const deletionResponseSchema = z.object({ version, keptUntil: z.int().min(0).max(8_640_000_000_000).nullable() });

/** The response to `GET /v2/deletions/:datasetId`. `mark` is null unless the signer has ordered the deletion. */
export const deletionMarkSchema = z.object({ version, mark: hexOfLength(64).nullable() });

/**
 * Signs the deletion of a dataset. The signature is deterministic, so a restored home recognises its own request.
 * A proxy cannot forge it, and therefore cannot trick a restored home into deleting a dataset.
 */
export function deletionMark({ requestKey }: PseudonymKeys, chainId: number, datasetId: Hex): Hex {
  return toHex(signWithRequestKey(requestKey, markStatement(chainId, datasetId)));
}

export function isDeletionMark(requestKey: Hex, chainId: number, datasetId: Hex, mark: Hex): boolean {
  return verifyRequestSignature(fromHex(requestKey), markStatement(chainId, datasetId), fromHex(mark));
}

function markStatement(chainId: number, datasetId: Hex): Uint8Array {
  return new Encoder().text('vouchsafe:delete-dataset:1').uint(chainId, 8).fixed(fromHex(datasetId), 32).finish();
}
