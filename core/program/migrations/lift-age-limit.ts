/**
 * Up to 0.7.0, a source deleted its readings after 30 days by default, although it may hold their only copy.
 * This step lifts that limit, and marks the source, so that the owner is notified when it next runs. Any other limit was chosen, and stays.
 */

import { saveSources, sourcesDocument } from '../../features/sources/stored-sources.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const OLD_DEFAULT_DAYS = 30;

export async function migrate(context: MigrationContext): Promise<void> {
  const sources = (await loadUnlessDamaged(context, sourcesDocument))?.sources ?? [];
  if (!sources.some(({ keepDays }) => keepDays === OLD_DEFAULT_DAYS)) return;
  await saveSources(
    context.documents,
    sources.map((source) => (source.keepDays === OLD_DEFAULT_DAYS ? { ...source, keepDays: null, isAgeLimitLifted: true } : source)),
  );
}
