/**
 * Completes a window's choice of a bucket in the secret window.
 * Invariant: only the user names an AWS profile, while the secret window shows where its keys will be used.
 */
import { bucketKeys, endpointProblem, serviceSettings } from '../../../core/adapters/blobs/bucket-settings.ts';
import { say } from '../../../core/base/sentence.ts';
import { type BucketAccess, invalidDestination, parseBucketAddress, type WindowBucket } from '../../../core/operations/destination.ts';
import type { Acceptance, SecretWindow } from '../windows/secret-window.ts';

/** Returns null if the user cancels. @throws AppError `DESTINATION_INVALID` */
export async function completeBucket(askSecret: SecretWindow['ask'], { address: path, ...chosen }: WindowBucket) {
  if (!serviceSettings.shape.endpoint.safeParse(chosen.endpoint).success) throw invalidDestination(endpointProblem);
  // The origin has no free text, and spells look-alike letters in ASCII.
  const address = new URL(chosen.endpoint).origin;
  const table = parseBucketAddress(path).address;
  const bucket: BucketAccess = chosen;
  const takeProfile: Acceptance = (name) => {
    bucket.awsProfile = name.trim();
    return serviceSettings.shape.awsProfile.safeParse(bucket.awsProfile).success ? null : say`This is not the name of an AWS profile.`;
  };
  const takeSecret: Acceptance = (secret, token) => {
    bucket.secretAccessKey = secret.trim();
    bucket.sessionToken = token?.trim() || undefined;
    if (!bucketKeys.shape.secretAccessKey.safeParse(bucket.secretAccessKey).success) return say`This is not a secret access key.`;
    return bucketKeys.shape.sessionToken.safeParse(bucket.sessionToken).success ? null : say`This is not a session token.`;
  };
  const isGiven =
    chosen.accessKeyId === undefined
      ? await askSecret({ kind: 'aws-profile', table, address }, takeProfile)
      : await askSecret({ kind: 'bucket-secret', user: chosen.accessKeyId, address }, takeSecret);
  return isGiven ? { path, bucket } : null;
}
