/** Up to 0.7.0, the commitment of most datasets noted the length of a payload without a seal. Such a dataset becomes a draft again. */

import { z } from 'zod';
import { hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { datasetDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

export async function migrate(context: MigrationContext): Promise<void> {
  // A later step reports a damaged record.
  const quiet = { ...context, warn: () => undefined };
  for (const id of await hexIdsIn(context.documents, datasetDocument)) {
    const document = { ...datasetDocument(id), schema: z.looseObject({}) };
    const work = await loadUnlessDamaged(quiet, document);
    if (work?.state !== 'committed' || work.manifestHash !== undefined) continue;
    const { datasetRoot: _, payloadBytes: __, ...facts } = work;
    await context.documents.save(document, { ...facts, state: 'imported' });
  }
}
