/** Defines what a migration's step gets and promises. */

import type { z } from 'zod';
import { type AppError, isAppError } from '../../base/app-error.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { Documents, StoredDocument } from '../../platform/rules/documents/documents.ts';
import { isDamage } from '../../platform/rules/workflows/finished-steps.ts';
import type { TableWorker } from '../../platform/tables/home-tables.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { holdsTable, readTableDocument, type TableDocument } from '../../platform/tables/table-folder.ts';

export interface MigrationContext {
  /** The unlocked home. `store.folder` is its path, and `store.folderKey` gives the keys of its dataset folders. */
  readonly store: HomeStore;
  readonly documents: Documents;
  /** Opens the home's tables. In the app, their work runs in the table worker. */
  tables(): Promise<TableWorker>;
  /** Reports the progress of a long step. The last call must have `done` equal to `total`. */
  onProgress(done: number, total: number): void;
  /** Reports something that the step leaves as it is, such as a damaged record. The migration continues. */
  warn(error: AppError): void;
}

/**
 * Converts one kind of data. A step works offline, asks nothing, and is safe to repeat after a crash at any point.
 * If it throws, the home keeps its format number and does not open, and the next start runs the steps again.
 */
export type MigrationStep = (context: MigrationContext) => Promise<void>;

/**
 * Loads a document. A damaged one is reported and stays on the disk, because it must not keep the home from opening.
 * Any other failure stops the migration, because a step that skipped the document would never see it again.
 */
export async function loadUnlessDamaged<Schema extends z.ZodType>(
  { documents, warn }: Pick<MigrationContext, 'documents' | 'warn'>,
  document: StoredDocument<Schema>,
): Promise<z.output<Schema> | undefined> {
  try {
    return await documents.load(document);
  } catch (error) {
    if (!isDamage(error)) throw error;
    warn(error as AppError);
    return undefined;
  }
}

/** Reads the description of a folder's table, if it has one. Damage is handled as in {@link loadUnlessDamaged}. */
export async function readTableUnlessDamaged({ warn }: MigrationContext, folder: KeyedFolder): Promise<TableDocument | undefined> {
  try {
    return holdsTable(folder.path) ? await readTableDocument(folder) : undefined;
  } catch (error) {
    if (!isAppError(error, 'STORED_DATA_DAMAGED')) throw error;
    warn(error);
    return undefined;
  }
}
