/** Up to 0.7.0, the commitment of most datasets noted the length of a payload without a seal. Such a dataset becomes a draft again. */

import { z } from 'zod';
import { documentFamily, hexIdsIn } from '../../platform/rules/documents/documents.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

const oldDataset = documentFamily('dataset-', z.looseObject({}));

export async function migrate(context: MigrationContext): Promise<void> {
  // A later step reports a damaged record.
  const quiet = { ...context, warn: () => undefined };
  for (const id of await hexIdsIn(context.documents, oldDataset)) {
    const work = await loadUnlessDamaged(quiet, oldDataset(id));
    if (work?.state !== 'committed' || work.manifestHash !== undefined) continue;
    const { datasetRoot: _, payloadBytes: __, ...facts } = work;
    await context.documents.save(oldDataset(id), { ...facts, state: 'imported' });
  }
}
