/**
 * Up to 0.7.0, the app's form for a feed preselected a chart, and a feed without a suitable period published the chart later.
 * This step ends that wait. The app's feeds run in a delegate, so a feed in any other home got its chart from `--chart-later`, and keeps it.
 */

import { z } from 'zod';
import { feedDocument } from '../../features/feeds/selling/records.ts';
import { idsIn } from '../../platform/rules/documents/documents.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const identitySchema = z.object({ delegate: z.object({}).optional() });

export async function migrate(context: MigrationContext): Promise<void> {
  const { store, documents } = context;
  if ((await store.read('identity', identitySchema))?.delegate === undefined) return;
  for (const id of await idsIn(documents, feedDocument)) {
    const stored = await loadUnlessDamaged(context, feedDocument(id));
    if (!stored?.chartLater) continue;
    const { chartLater: _, ...feed } = stored;
    await documents.save(feedDocument(id), feed);
  }
}
