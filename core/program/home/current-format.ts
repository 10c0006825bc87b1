/** Migrates a home for callers that use its store without an `OpenHome`. A home of today's format loads no further code. */

import type { HomeStore } from '../../platform/home/home-store.ts';
import { needsMigration } from '../../platform/member/home/home-format.ts';
import type { MigrationConfig } from '../../platform/member/home/home-opening.ts';

/** Call this before reading any document of a member's home. The caller must hold the home's lock. */
export async function ensureCurrentFormat(store: HomeStore, config: MigrationConfig = {}): Promise<void> {
  if (await needsMigration(store)) await (await import('./home-opening.ts')).migrateIfOlder(store, config);
}
