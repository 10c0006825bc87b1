/** Early releases kept all jobs in one document. This step gives each job its own. */

import { z } from 'zod';
import { jobSchema, saveJob } from '../../platform/member/work/agenda/stored-jobs.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const listDocument = singleDocument('agenda', z.strictObject({ version: z.literal(1), entries: z.array(jobSchema) }));

export async function migrate(context: MigrationContext): Promise<void> {
  const { documents } = context;
  const list = await loadUnlessDamaged(context, listDocument);
  if (list === undefined) return;
  // No release changed a single job while the list existed, so the list may overwrite them.
  for (const job of list.entries) await saveJob(documents, job);
  await documents.remove(listDocument);
}
