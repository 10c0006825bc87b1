/** Tests the order in which the main process changes a dataset and its delegate's copy. A crash can come between any two steps. */
import { expect, test } from 'vitest';
import { Copies, type CopyPorts } from '../../../../../electron/main/profiles/copies.ts';

const context = { signal: new AbortController().signal, onProgress: () => undefined };

function setUp(crashesIn = '', copied: object[] = []) {
  const calls: [string, unknown][] = [];
  const call = async (_: string, method: string, value?: unknown) => {
    calls.push([method, value]);
    if (method === crashesIn) throw new Error('crashed');
    return method === 'copiedDatasets' ? copied : [];
  };
  const delegates: CopyPorts['delegates'] = { has: () => true, of: async () => 'delegate', fundedSale: (_, __, publish) => publish() };
  const ports = { services: { call }, profiles: { startVault: async () => 'vault' }, delegates, log: () => undefined };
  const valuesOf = (method: string) => calls.filter(([name]) => name === method).map(([, value]) => value);
  return { copies: new Copies(ports as unknown as CopyPorts), call, valuesOf };
}

test('a dataset is not deleted while its copy could stay on sale', async () => {
  const { copies, call, valuesOf } = setUp('deleteCopies');
  await expect(copies.delete('ada', ['oven'], () => call('vault', 'dataset.delete'))).rejects.toThrow('crashed');
  expect(valuesOf('dataset.delete')).toEqual([]);
});

test('a dataset counts as on sale while its copy is being published', async () => {
  const { copies, valuesOf } = setUp();
  await copies.sell('ada', { datasetId: 'oven', price: 0n }, context, () => copies.reconcile('ada'));
  expect(valuesOf('noteCopies')).toMatchObject([{ starting: ['oven'] }, { starting: [] }]);
});

test('a delegate that does not answer frees no dataset for an exclusive sale', async () => {
  const { copies, valuesOf } = setUp('reportCopies');
  await copies.reconcile('ada');
  expect(valuesOf('noteCopies')).toEqual([]);
});

test("a correction stays marked until the delegate has suspended the copy's listings", async () => {
  const copied = [{ datasetId: 'oven', isCorrected: true }, { datasetId: 'pump' }];
  const failing = setUp('suspendCopies', copied);
  await failing.copies.reconcile('ada');
  expect(failing.valuesOf('noteSuspended')).toEqual([]);
  const { copies, valuesOf } = setUp('', copied);
  await copies.reconcile('ada');
  expect([valuesOf('suspendCopies'), valuesOf('noteSuspended')]).toEqual([[['oven']], [['oven']]]);
});
