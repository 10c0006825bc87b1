/**
 * Lets a new version of a dataset share the beginning of a file with the version before (docs/spec/formats-files.md, "Shared files").
 * A *segment* is a finished file of an earlier version, which is linked into the new version's folder. No such file ever changes.
 * Invariant: a folder has a name for each file that it needs, so no deletion, crash or copy of another folder can affect it.
 */
import { link, mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { z } from 'zod';
import { type Hex, isHex } from '../../base/bytes.ts';
import { writing } from '../system/atomic-file.ts';
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';
import { fileIn, type KeyedFolder } from './keyed-folder.ts';

/** A segment keeps the key with which it was written. Only its first `size` bytes count. */
export const segmentShape = z.object({ key: z.custom<Hex>(isHex), size: z.int().min(0) });
export type Segment = z.infer<typeof segmentShape>;

/** A segment is merged with the later ones once they have this many times its size. So their number grows with the logarithm of the size. */
const MERGE_RATIO = 15;

/** Returns a folder's file together with the segments that come before its own bytes. */
export function segmentedFile(folder: KeyedFolder, name: string, segments: readonly Segment[] = []): KeyedPath {
  const own = fileIn(folder, name);
  return { ...own, segments: segments.map((segment, index) => ({ ...segment, path: `${own.path}-${index}` })) };
}

/**
 * Makes the new file `target` begin with the first `bytes` of `source`, by default all. Returns the segments that it has linked, and
 * appends the rest. A link keeps a whole file on the disk, so `keepsRest` must be false if the bytes after these may have to be erased.
 */
export async function shareBeginning(source: KeyedPath, target: KeyedFile, bytes = Infinity, keepsRest = true): Promise<Segment[]> {
  await using file = await KeyedFile.open(source);
  const end = Math.min(bytes, file.size);
  const linked: Segment[] = [];
  let begin = 0;
  for (const segment of [...(source.segments ?? []), { path: source.path, key: source.key as Hex, size: Infinity }]) {
    const size = Math.min(segment.size, end - begin);
    const later = end - begin - size;
    if (later >= MERGE_RATIO * size || (later === 0 && !keepsRest)) break;
    await linkOrCopy(segment.path, `${target.path}-${linked.length}`);
    linked.push({ key: segment.key, size });
    begin += size;
  }
  for await (const piece of file.pieces(begin, end)) target.append(piece);
  return linked;
}

/** Gives a file a second name. It is copied if the file system has no hard links, or the file has too many. */
export function linkOrCopy(from: string, to: string): Promise<void> {
  return writing(to, async () => {
    await mkdir(dirname(to), { recursive: true, mode: 0o700 });
    await link(from, to).catch(() => writeFile(to, KeyedFile.pieces({ path: from, key: null }), { flag: 'wx', mode: 0o600, flush: true }));
  });
}
