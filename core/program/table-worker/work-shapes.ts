/**
 * Argument schemas that are shared by the calls to the desktop app's data process, which does the heavy work on dataset files (see
 * table-work.ts).
 */

import { z } from 'zod';
import { assert } from '../../base/assert.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { path } from '../../platform/operations/shapes.ts';
import type { FolderKeys } from '../../platform/tables/home-folders.ts';

export const bytes = (least: number, most: number) =>
  z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length >= least && value.length <= most, 'must be bytes');
export const label = z.object({ context: bytes(1, 4096), plaintextBytes: z.int().min(0), chunkBytes: z.int().positive() });

/** The keys of the folders that one call may read or write, by the folder's name. */
export const folderKeys = z.record(z.string().max(100), hexOfLength(32));

export function givenKeys(keys: z.infer<typeof folderKeys>): FolderKeys {
  return (name) => {
    const key = keys[name];
    assert(key !== undefined, 'the call must bring the key of each folder that it opens');
    return key;
  };
}

/** The schema of a vault's first request. The request asks the data process to clean up the files that a crash left in the vault's home. */
export const settleShape = z.strictObject({ home: path, datasetIds: z.array(hexOfLength(32)) });

export const artifact = z.strictObject({ path, sha256: hexOfLength(32), bytes: z.int().min(0) });
