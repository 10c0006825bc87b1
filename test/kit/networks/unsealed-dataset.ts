/** Publishes a dataset as 0.7.0 did, with only the paper's encryption. */
import type { Hex } from '../../../core/base/bytes.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { advance } from '../../../core/platform/rules/workflows/workflow.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { type DatasetWork, datasetDocument } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { type DatasetFiles, datasetMachine } from '../../../core/trade/rules/datasets/dataset-workflow.ts';

export async function publishUnsealed(owner: OpenHome, datasetId: Hex): Promise<DatasetWork> {
  const { tools, clock, random, documents } = owner;
  const tables = await owner.tables;
  const draft = await requireDataset(owner, datasetId);
  const { datasetRoot, ...payload } = await tables.commit(draft, {});
  const files: DatasetFiles = {
    commit: (work, options) => tables.commit(work, options),
    encrypt: ({ seal: _, ...work }, ...rest) => tables.encrypt(work, ...rest),
    ciphertextPath: (id) => tables.ciphertextPath(id),
  };
  const committed: DatasetWork = { ...draft, ...payload, state: 'committed', datasetRoot: String(datasetRoot) };
  const ready = await advance(datasetMachine({ ...tools, clock, random, files, transfer: {} }), committed);
  const { hasInnerKey: _, ...old } = { hasInnerKey: true, ...ready };
  await documents.save(datasetDocument(datasetId), old);
  return old;
}
