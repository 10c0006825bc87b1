/**
 * Reads the keys that an AWS profile stores. Import this file only where a bucket is used.
 * The SDK's own provider for profiles would also run programs, assume roles and ask a metadata service.
 */
import { loadSharedConfigFiles } from '@smithy/core/config';
import { type BucketKeys, bucketKeys } from './bucket-settings.ts';

/** Returns null if the files cannot be read, or have no well-formed keys for this profile. */
export async function keysOfProfile(name: string): Promise<BucketKeys | null> {
  const { credentialsFile, configFile } = await loadSharedConfigFiles({ ignoreCache: true });
  // A token fits only its own keys, so the two files are not merged.
  const stored = [credentialsFile[name], configFile[name]].find((profile) => profile?.aws_access_key_id !== undefined);
  const keys = bucketKeys.safeParse({
    accessKeyId: stored?.aws_access_key_id,
    secretAccessKey: stored?.aws_secret_access_key,
    sessionToken: stored?.aws_session_token,
  });
  return keys.data ?? null;
}
