/**
 * Remembers the results of Argon2id in a test's process. Otherwise each in-process command would repeat the slow hash of its home.
 * The first hash of each passphrase, salt and cost is computed in full, so the files are those that a user would get.
 */
import { createRequire } from 'node:module';

/** Call it before the product is imported, because an import copies the exports of a CommonJS package. */
export function cachePassphraseHashes(): void {
  const argon2: { hashRaw: typeof import('@node-rs/argon2').hashRaw } = createRequire(import.meta.url)('@node-rs/argon2');
  const { hashRaw } = argon2;
  const hashes = new Map<string, Buffer>();
  argon2.hashRaw = async (passphrase, options) => {
    const key = JSON.stringify([passphrase, options]);
    const hash = hashes.get(key) ?? (await hashRaw(passphrase, options));
    hashes.set(key, hash);
    return Buffer.from(hash);
  };
}
