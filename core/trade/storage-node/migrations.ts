/** Lists the migrations of a storage node's database. Running nodes have applied them, so a change needs a new entry at the end. */
import { replayStoreSchema } from '../../platform/http/server/replay-store.ts';
import { catalogueSchema } from './catalogue.ts';
import { copyCursorSchema, copyQueueSchema } from './copy-queue.ts';
import { damagedFileSchema } from './damaged-files.ts';
import { deletionSchema } from './deletion-orders.ts';
import type { ExtensionSchema, NodeExtension } from './extension.ts';
import { baselineSchema } from './fair-share.ts';
import { fileCheckSchema } from './file-checks.ts';
import { footprintSchema } from './footprint.ts';
import { inventoryRunSchema, inventorySchema } from './inventory.ts';
import { nameTables } from './names.ts';
import { previewSchema } from './previews.ts';
import { saleSchema } from './sales.ts';
import { proxySchema } from './state.ts';
import { usageSchema } from './usage.ts';

export function proxyMigrations(extensions: readonly NodeExtension[]): string[] {
  const added = (part: keyof ExtensionSchema, separator = ';') => extensions.flatMap(({ schema }) => schema[part] ?? []).join(separator);
  const inventory = inventorySchema(added('inventoryRows', ''), added('inventoryTriggers', ''));
  return [
    `${replayStoreSchema}; ${proxySchema}`,
    saleSchema,
    catalogueSchema,
    previewSchema,
    deletionSchema,
    added('version6'),
    `${inventory}; ${copyQueueSchema}; ${damagedFileSchema}; ${fileCheckSchema}`,
    nameTables,
    `${inventoryRunSchema}; ${copyCursorSchema}; ${usageSchema}`,
    added('version10'),
    `${baselineSchema}; ${footprintSchema(added('footprintRows', ''))}`,
    // The view `footprint` needs the table. Without `secure_delete`, the key shares would stay in the file.
    'PRAGMA secure_delete = ON; DELETE FROM share_grant',
  ];
}
