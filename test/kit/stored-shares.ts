/** Reads the shares in an authority's home, also while the authority runs. */
import { systemSealing } from '../../core/adapters/home/argon2id.ts';
import { HomeStore } from '../../core/adapters/home/home-store.ts';
import type { Hex } from '../../core/base/bytes.ts';
import { type DocumentLock, openDocument } from '../../core/crypto/sealed-document.ts';

const name = 'authority-shares';
type Stored = { number: number; published: Hex; share: Hex }[];

export async function sharesIn(home: string, lock: DocumentLock): Promise<Stored> {
  const { key, documents } = await (await HomeStore.openForBackup(home, lock)).snapshot();
  const sealed = documents.get(name);
  return sealed === undefined ? [] : ((await openDocument(systemSealing, name, { key }, sealed)) as { shares: Stored }).shares;
}
