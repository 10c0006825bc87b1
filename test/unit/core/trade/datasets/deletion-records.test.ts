import { expect, test } from 'vitest';
import { deletionDocuments, newDeletion } from '../../../../../core/trade/datasets/deletion-records.ts';
import { repeated } from '../../../../kit/networks/network-file.ts';

test.each(['outdated', 'file-deleted'])('reads a node with the stored state "%s" as one that must be asked again', (state) => {
  const datasetId = repeated('01', 32);
  const node = { number: 1, url: 'https://node.example', signingKey: repeated('02', 32), retired: false, state, until: null, error: null };
  const stored = { ...newDeletion({ datasetId, name: 'Boiler', pseudonymIndex: 0, askedAtMs: 0, sent: null }), nodes: [node] };
  expect(deletionDocuments.deleting(datasetId).schema.parse(stored).nodes).toEqual([{ ...node, state: 'away' }]);
});
