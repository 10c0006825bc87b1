/**
 * The commands of version 0.7.0 offered a whole dataset with its original file by default.
 * This step pauses the unsent offers of whole datasets, so none is sent until its owner resumes it.
 */

import { jobDocument } from '../../platform/member/work/agenda/stored-jobs.ts';
import { idsIn } from '../../platform/rules/documents/documents.ts';
import { lineageDocument } from '../../trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../trade/rules/sale-record.ts';
import { loadUnlessDamaged, type MigrationContext } from './step.ts';

export async function migrate(context: MigrationContext): Promise<void> {
  for (const id of await idsIn(context.documents, saleDocument)) {
    const document = jobDocument({ kind: 'offer', id });
    const stored = await loadUnlessDamaged(context, document);
    if (stored === undefined || stored.job.paused) continue;
    const sale = await loadUnlessDamaged(context, saleDocument(id));
    if (sale === undefined || sale.listed || sale.state === 'offered' || sale.state === 'ended') continue;
    const lineage = await loadUnlessDamaged(context, lineageDocument(sale.datasetId));
    if (!lineage?.part?.forOffer) await context.documents.save(document, { ...stored, job: { ...stored.job, paused: true } });
  }
}
