/**
 * A company's server (its node) runs several services, and each keeps its data in an encrypted subfolder (its home).
 * The key of each home is itself encrypted with the node's passphrase. This module decrypts those keys.
 */
import { join } from 'node:path';
import { toHex } from '../../base/bytes.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { HomeStore, sealedHomeKey } from '../../platform/home/home-store.ts';

export type HomeKeys = (name: string) => Promise<Uint8Array>;

/**
 * Returns a function that decrypts a home's key. Hashing the passphrase is slow, so each distinct key is decrypted only once.
 * The validators' homes share one key, because they run in one process.
 */
export function homeKeys(home: string, lock: DocumentLock): HomeKeys {
  const opened = new Map<string, Uint8Array>();
  return async (name) => {
    const folder = join(home, name);
    const sealed = toHex(await sealedHomeKey(folder));
    const key = opened.get(sealed) ?? (await HomeStore.openToRead(folder, lock)).accessForChild().key;
    opened.set(sealed, key);
    return key.slice();
  };
}
