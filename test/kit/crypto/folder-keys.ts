/** Keys for tests that use dataset folders without a home, and a way to read their files. */
import { buffer } from 'node:stream/consumers';
import type { FolderKeys } from '../../../core/adapters/datasets/home-folders.ts';
import { type KeyedFolder, storedFile } from '../../../core/adapters/datasets/keyed-folder.ts';
import { KeyedFile, subkey } from '../../../core/adapters/system/keyed-file.ts';
import { toHex } from '../../../core/base/bytes.ts';

export const testKeys: FolderKeys = (name) => toHex(subkey(new Uint8Array(32), name));

export const keyed = (path: string): KeyedFolder => ({ path, key: testKeys('test') });

export async function originalIn(folder: KeyedFolder): Promise<Buffer> {
  return buffer(KeyedFile.pieces(await storedFile(folder, 'original')));
}
