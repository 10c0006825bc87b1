/** The HTTP bodies with which an owner has a dataset deleted at a proxy. */
import { z } from 'zod';
import { fromHex, type Hex, toHex } from '../../base/bytes.ts';
import { Encoder } from '../../base/codec.ts';
import type { PseudonymKeys } from '../../crypto/key-derivation.ts';
import { signWithRequestKey, verifyRequestSignature } from '../../crypto/request-key.ts';
import { hexOfLength } from '../enrolment.ts';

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
 * Returns the owner's signature on the deletion. It is the same each time, so a restored home recognises its own order.
 * A proxy cannot make it up, and therefore cannot make a restored home delete a dataset.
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
