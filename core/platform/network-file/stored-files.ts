/**
 * Stores versions of the network file, the signed list of a network's services and contracts, under their hashes.
 * An authority (one company's key service) stores a proposed file before it signs the file's hash.
 * It can therefore serve the file as soon as the chain has recorded that hash.
 */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Hex, utf8 } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { networkFileHash } from '../rules/network/network-file.ts';
import { writeFileAtomically, writing } from '../system/atomic-file.ts';
import { textFile } from '../system/text-file.ts';

export async function storeNetworkFile(home: string, text: string): Promise<Hex> {
  const hash = networkFileHash(text);
  const path = pathOf(home, hash);
  if (existsSync(path)) return hash;
  await writing(path, () => mkdir(dirname(path), { recursive: true }));
  await writeFileAtomically(path, utf8(text));
  return hash;
}

export async function storedNetworkFile(home: string, hash: Hex): Promise<string | undefined> {
  const path = pathOf(home, hash);
  return existsSync(path) ? textFile(path, say`the network file in this home`) : undefined;
}

function pathOf(home: string, hash: Hex): string {
  return join(home, 'network-files', `${hash.slice(2)}.json`);
}
