/** Unlocks the keys of a node's homes. */
import { join } from 'node:path';
import { HomeStore, sealedHomeKey } from '../../adapters/home/home-store.ts';
import { toHex } from '../../base/bytes.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';

/** Returns the key of the home with this name. */
export type HomeKeys = (name: string) => Promise<Uint8Array>;

/** Hashing the passphrase is slow, so each sealed key is opened once. The validators run in one process, and share one. */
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
