/** Keys for tests that use dataset folders without a home, and a way to read their files. */
import { buffer } from 'node:stream/consumers';
import { toHex } from '../../../core/base/bytes.ts';
import { KeyedFile, subkey } from '../../../core/platform/system/keyed-file.ts';
import type { FolderKeys } from '../../../core/platform/tables/home-folders.ts';
import { fileIn, type KeyedFolder } from '../../../core/platform/tables/keyed-folder.ts';

export const testKeys: FolderKeys = (name) => toHex(subkey(new Uint8Array(32), name));

export const keyed = (path: string): KeyedFolder => ({ path, key: testKeys('test') });

export async function originalIn(folder: KeyedFolder): Promise<Buffer> {
  return buffer(KeyedFile.pieces(fileIn(folder, 'original')));
}
