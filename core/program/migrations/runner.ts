/**
 * Brings a member's home to today's format. The caller holds the home's lock, and has not read anything else from the home.
 * Invariant: a format's number is saved only after all of its steps have succeeded.
 */

import { z } from 'zod';
import { assert } from '../../base/assert.ts';
import { once } from '../../base/once.ts';
import { homeDocuments } from '../../platform/home/home-documents.ts';
import type { HomeStore } from '../../platform/home/home-store.ts';
import type { MigrationWatch } from '../../platform/member/home/home-format.ts';
import { datasetIdsIn } from '../../platform/member/home/person-home.ts';
import type { Workers } from '../../platform/member/home/world.ts';
import type { MigrationContext } from './step.ts';
import { migrations } from './steps.ts';

const identitySchema = z.looseObject({ version: z.int() });

export async function runMigrations(store: HomeStore, workers: Workers, watch: MigrationWatch): Promise<void> {
  const documents = homeDocuments(store);
  const context: MigrationContext = {
    store,
    documents,
    tables: once(() => workers.openTables(store.folder, store.folderKey)),
    onProgress: (done, total) => watch.onMigrating?.(done, total),
    warn: (error) => watch.onUnreadable?.(error),
  };

  // An import that a crash has interrupted must be in its final folder before the steps look for it.
  await workers.settleFolders(store.folder, await datasetIdsIn(documents));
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
