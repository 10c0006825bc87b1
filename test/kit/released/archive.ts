/** Unpacks the archives in test/vectors, which hold homes that released programs made. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';
import { extract } from 'tar-stream';

/** Unpacks the archive `name` into `folder`, and returns the archive's contents.json. */
export async function unpack<Contents>(name: `${string}.tar.${'gz' | 'zst'}`, folder: string): Promise<Contents> {
  const packed = readFileSync(new URL(`../../vectors/${name}`, import.meta.url));
  const entries = extract();
  entries.end(name.endsWith('.gz') ? gunzipSync(packed) : zstdDecompressSync(packed));
  for await (const entry of entries) {
    const place = join(folder, entry.header.name);
    const isFolder = entry.header.type === 'directory';
    const content = await buffer(entry);
    mkdirSync(isFolder ? place : dirname(place), { recursive: true, mode: 0o700 });
    if (!isFolder) writeFileSync(place, content);
  }
  return JSON.parse(readFileSync(join(folder, 'contents.json'), 'utf8')) as Contents;
}
