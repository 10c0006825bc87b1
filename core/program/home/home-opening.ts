/** Creates and opens a member's home with the program's `World`, which adds the features to the platform's. */

import * as opening from '../../platform/member/home/home-opening.ts';
import type { WorldAdditions } from '../../platform/member/home/world.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';

const programWorld: WorldAdditions = {
  migrateHome: async (store, workers, watch) => (await import('../migrations/runner.ts')).runMigrations(store, workers, watch),
  openTables: async (home, keys) => (await import('../table-worker/table-datasets.ts')).openTables(home, loadPoseidon, keys),
  async viewTable(folder, method, request, options) {
    const { viewer, close } = await (await import('../table-worker/table-viewer.ts')).openTableViewer(folder);
    try {
      return await viewer[method](request as never, options);
    } finally {
      await close();
    }
  },
};

export const createMemberHome = opening.createMemberHome.bind(undefined, programWorld);
export const migrateIfOlder = opening.migrateIfOlder.bind(undefined, programWorld);
export const unlockMemberHome = opening.unlockMemberHome.bind(undefined, programWorld);
export const unlockUnfinishedHome = opening.unlockUnfinishedHome.bind(undefined, programWorld);
export const withLatestNetwork = opening.withLatestNetwork.bind(undefined, programWorld);
