/**
 * Stores previews at a storage node, or proxy (docs/spec/trade.md). A preview is the chart or sample of a dataset that a buyer sees
 * before paying. The proxy treats it as opaque bytes, and enforces a quota on their size. Each preview is stored under the id of the offer
 * that shows it, or under a name that an extension chooses.
 */

import type { DatabaseSync } from 'node:sqlite';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import type { DiskSpace } from './disk-space.ts';

/** The table added in version 4 of the proxy's database. */
export const previewSchema = `
CREATE TABLE preview (
  name TEXT PRIMARY KEY,
  dataset_id TEXT NOT NULL,
  owner TEXT NOT NULL,
  hash TEXT NOT NULL,
  content BLOB NOT NULL
) STRICT;
CREATE INDEX preview_of_dataset ON preview (dataset_id)`;

export interface PreviewLimits {
  readonly ownerPreviewBytesMax: number;
  readonly totalPreviewBytesMax: number;
}

interface StoredPreview {
  readonly name: string;
  readonly datasetId: Hex;
  readonly owner: Hex;
  /** The hash of the preview that `content` encrypts, as the owner states it. */
  readonly hash: Hex;
  readonly content: Uint8Array;
}

export type Previews = ReturnType<typeof previewsIn>;

export function previewsIn(database: DatabaseSync, limits: PreviewLimits, disk: DiskSpace) {
  return {
    /** Stores a preview, or replaces the one with its name. @throws AppError `PROXY_QUOTA_EXCEEDED` */
    store({ name, datasetId, owner, hash, content }: StoredPreview): void {
      const used = database
        .prepare('SELECT TOTAL(length(content)) AS total, TOTAL(length(content) * (owner = ?)) AS own FROM preview WHERE name != ?')
        .get(owner, name);
      if (
        Number(used?.total) + content.length > limits.totalPreviewBytesMax ||
        Number(used?.own) + content.length > limits.ownerPreviewBytesMax
      )
        throw new AppError('PROXY_QUOTA_EXCEEDED', {
          what: 'There is no room for more previews from this account (pseudonym).',
          consequence: 'The preview was not stored.',
          remedy: 'Make the offer without a preview, or wait until the requests for which you sent earlier previews have ended.',
        });
      disk.requireRoom(owner, content.length);
      database
        .prepare('INSERT OR REPLACE INTO preview (name, dataset_id, owner, hash, content) VALUES (?, ?, ?, ?, ?)')
        .run(name, datasetId, owner, hash, content);
    },

    stored(name: string, hash: Hex): Uint8Array | undefined {
      return database.prepare('SELECT content FROM preview WHERE name = ? AND hash = ?').get(name, hash)?.content as Uint8Array | undefined;
    },

    remove(names: readonly string[]): void {
      database.prepare('DELETE FROM preview WHERE name IN (SELECT value FROM json_each(?))').run(JSON.stringify(names));
    },

    removeOf(datasetId: Hex, owner: Hex): void {
      database.prepare('DELETE FROM preview WHERE dataset_id = ? AND owner = ?').run(datasetId, owner);
    },
  };
}
