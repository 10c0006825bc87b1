import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { homeDocuments } from '../../../../../../core/platform/home/home-documents.ts';
import { documentFamily, hasDocument, removeRecord } from '../../../../../../core/platform/rules/documents/documents.ts';
import { datasetDocument } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';
import { boughtDocument } from '../../../../../../core/trade/rules/purchase-workflow.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';

function homeWith(...names: string[]): MemoryDocuments {
  const documents = new MemoryDocuments();
  for (const name of names) documents.texts.set(name, '{}');
  return documents;
}

const ofDataset = ['copied-ab', 'dataset-ab', 'deleting-ab', 'lineage-ab', 'preview-sent-ab', 'renewed-ab', 'terms-of-ab'];

test('removing a dataset keeps the documents that its offers, parts and copies need', async () => {
  const documents = homeWith(...ofDataset);
  await removeRecord(documents, datasetDocument('0xab'));
  expect(await documents.list('')).toEqual(['copied-ab', 'deleting-ab', 'lineage-ab', 'preview-sent-ab', 'terms-of-ab']);
});

test('removing an unused dataset also removes its lineage, terms and previews, but nothing of another dataset', async () => {
  const documents = homeWith(...ofDataset, 'terms-of-abcd', 'unknown-ab');
  await removeRecord(documents, datasetDocument('0xab'), { isUnused: true });
  expect(await documents.list('')).toEqual(['copied-ab', 'deleting-ab', 'terms-of-abcd', 'unknown-ab']);
});

test('removing a purchase deletes its column mapping too, and deletes the purchase record last', async () => {
  const documents = homeWith('answer-1', 'bought-1', 'origin-1', 'read-offer-1');
  const remove = vi.spyOn(documents, 'remove');
  await removeRecord(documents, boughtDocument('1'));
  expect(remove.mock.calls.map(([{ name }]) => name)).toEqual(['answer-1', 'origin-1', 'bought-1']);
});

test('an id does not match a longer id that starts with it', async () => {
  const documents = homeWith('bought-1234');
  expect(await hasDocument(documents, boughtDocument('1'))).toBe(false);
  expect(await hasDocument(documents, boughtDocument('1234'))).toBe(true);
});

test('a home refuses to write a document of an undeclared kind', async () => {
  const write = vi.fn(async () => undefined);
  const documents = homeDocuments({ write, read: vi.fn(), remove: vi.fn(), list: vi.fn() });
  await expect(documents.save({ name: 'notes-1', schema: z.unknown() }, {})).rejects.toThrow('declared kind');
  await documents.save(documentFamily('late-', z.unknown())('0xab'), {});
  expect(write.mock.calls).toEqual([['late-ab', {}]]);
});
