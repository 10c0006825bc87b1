/** Asks for the keys of a bucket. They never come from arguments, the environment or the files of other programs. */
import { readPassphrase } from '../adapters/home/passphrase-input.ts';
import { isAppError } from '../base/app-error.ts';
import { argumentInvalid } from './arguments.ts';
import { secretFrom } from './unlock.ts';

export async function readBucketCredentials(descriptor: string | undefined): Promise<{ accessKeyId: string; secretAccessKey: string }> {
  const ask = (prompt: string) =>
    readPassphrase(secretFrom(descriptor, '--credentials-fd', prompt)).catch((error: unknown) => {
      if (!isAppError(error)) throw error;
      throw argumentInvalid('type the access key and the secret key at a terminal, or pass them as two lines through --credentials-fd');
    });
  const accessKeyId = (await ask('Access key: ')).trim();
  const secretAccessKey = (await ask('Secret key: ')).trim();
  return { accessKeyId, secretAccessKey };
}
