/**
 * Brings a member's home to today's format. The caller holds the home's lock, and has not read anything else from the home.
 * Invariant: a format's number is saved only after all of its steps have succeeded.
 */

import { existsSync } from 'node:fs';
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { once } from '../../base/once.ts';
import { say } from '../../base/sentence.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { MigrationWatch } from '../../platform/member/home/home-format.ts';
import { datasetIdsIn } from '../../platform/member/home/person-home.ts';
import type { Workers } from '../../platform/member/home/world.ts';
import { writeFailure } from '../../platform/system/atomic-file.ts';
import { datasetPaths, finishImport } from '../../platform/tables/home-folders.ts';
import { largestFolderBytes } from './data-folders.ts';
import type { MigrationContext } from './step.ts';
import { migrations } from './steps.ts';

const identitySchema = z.looseObject({ version: z.int() });
const MEGABYTE = 1e6;
/** Room for the documents that the steps write. */
const SPARE_BYTES = 10 * MEGABYTE;

/** @throws AppError `DISK_FULL` with the room that is needed, `DISK_NOT_WRITABLE`, and the errors of a step */
export async function runMigrations(store: HomeStore, workers: Workers, watch: MigrationWatch): Promise<void> {
  try {
    await runMissingSteps(store, workers, watch);
  } catch (cause) {
    const error = isAppError(cause) ? cause : writeFailure(store.folder, cause);
    throw isAppError(error) ? migrationStopped(store.folder, error) : error;
  }
}

async function runMissingSteps(store: HomeStore, workers: Workers, watch: MigrationWatch): Promise<void> {
  const documents = homeDocuments(store);
  const context: MigrationContext = {
    store,
    documents,
    tables: once(() => workers.openTables(store.folder, store.folderKey)),
    onProgress: (done, total) => watch.onMigrating?.(done, total),
    warn: (error) => watch.onUnreadable?.(error),
  };

  // An import that a crash has interrupted must be in its final folder before the steps look for it.
  // The clean-up would finish it too, but ignores a full disk.
  const datasetIds = await datasetIdsIn(documents);
  for (const id of datasetIds) if (existsSync(datasetPaths.imported(store.folder, id))) await finishImport(store.folder, id);
  await workers.settleFolders(store.folder, datasetIds);

  const { version } = await readIdentity(store);
  for (const { format, steps } of migrations.filter((migration) => migration.format > version)) {
    for (const load of steps) await (await load()).migrate(context);
    await store.write('identity', { ...(await readIdentity(store)), version: format });
  }
}

async function readIdentity(store: HomeStore): Promise<z.infer<typeof identitySchema>> {
  const identity = await store.read('identity', identitySchema);
  assert(identity !== null, 'a home that is migrated must have an identity');
  return identity;
}

function migrationStopped(home: string, cause: AppError): AppError {
  return new AppError(
    cause.code,
    {
      what: say`This data folder (home) must be converted for this version of Vouchsafe, and the conversion has stopped. ${cause.sentences.what}`,
      consequence: 'Nothing was lost, but the home cannot be used yet. The conversion continues when you open the home again.',
      remedy: cause.code === 'DISK_FULL' ? say`Free ${megabytesNeeded(home)} MB on the disk of ${home}.` : cause.sentences.remedy,
    },
    { data: cause.data, cause },
  );
}

/** The steps convert one dataset folder at a time. Its new form, with its temporary files, can be twice as large as the old one. */
function megabytesNeeded(home: string): number {
  return Math.ceil((2 * largestFolderBytes(home) + SPARE_BYTES) / MEGABYTE);
}
