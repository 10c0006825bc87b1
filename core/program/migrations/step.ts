/** Defines what a migration's step gets and promises. */

import type { AppError } from '../../base/app-error.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import type { TableWorker } from '../../platform/tables/home-tables.ts';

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
