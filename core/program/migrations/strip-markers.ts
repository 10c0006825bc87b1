/** Removes the fields that versions 0.3.0 to 0.7.0 added to the identity, and that nothing reads. Most only made older programs refuse the home. */

import { z } from 'zod';
import type { MigrationContext } from './step.ts';

const markers = ['hasShares', 'hasAdaptedFeeds', 'hasChannels', 'hasTests', 'hasListedTests', 'hasSeals'];

export async function migrate({ store }: MigrationContext): Promise<void> {
  const fields = Object.entries((await store.read('identity', z.looseObject({}))) ?? {});
  const kept = fields.filter(([name]) => !markers.includes(name));
  if (kept.length < fields.length) await store.write('identity', Object.fromEntries(kept));
}
