import { expect, test } from 'vitest';
import {
  type DatasetWork,
  datasetWorkSchema,
  isPeriodDataset,
  requirePlainDataset,
} from '../../../../../../core/trade/rules/datasets/dataset-record.ts';

const plain = { name: 'Boiler' } as DatasetWork;

test('recognizes the datasets that hold a period of a feed', () => {
  expect([isPeriodDataset(plain), isPeriodDataset({ ...plain, ofFeed: true })]).toEqual([false, true]);
});

test('refuses only a sealed dataset', () => {
  expect(() => requirePlainDataset(plain)).not.toThrow();
  const sealed = { ...plain, sealed: {} } as DatasetWork;
  expect(() => requirePlainDataset(sealed)).toThrow(expect.objectContaining({ code: 'DATASET_SEALED' }));
});

test('the record of a dataset keeps its optional flags', () => {
  const id = `0x${'11'.repeat(32)}`;
  const ids = { datasetId: id, salt: id, seed: id, owner: id.slice(0, 42), pseudonymIndex: 0 };
  const work = { ...plain, ...ids, version: 2, state: 'imported', keywords: [], createdAtMs: 1, archived: true, ofFeed: true };
  expect(datasetWorkSchema.parse(work)).toEqual(work);
});
