/**
 * The vault is the process that holds a profile's keys. The vault delegates file operations to a separate data process.
 * These tests check those operations. They also check that a dataset's identity key stays in the vault.
 */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel } from 'node:worker_threads';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Link, type Port } from '../../../core/platform/hosting/link.ts';
import type { TableWorker } from '../../../core/platform/tables/home-tables.ts';
import type { ReadyDataset } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { startData } from '../../../electron/processes/data/service.ts';
import type { StartedService } from '../../../electron/processes/service-process.ts';
import { remoteWorkers } from '../../../electron/processes/vault/workers.ts';
import { testKeys } from '../../kit/crypto/folder-keys.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-file-work-'));
const datasetId = `0x00${'1'.repeat(62)}` as const;

const sent: unknown[] = [];
let data: StartedService;
let tables: TableWorker;

beforeAll(async () => {
  data = await startData({}, { peer: () => Promise.reject(new TypeError('this test must not call the prover')), log: () => undefined });
  const { port1, port2 } = new MessageChannel();
  const here = new Link({
    postMessage: (message) => {
      sent.push(message);
      port1.postMessage(message);
    },
    on: (event, listener) => port1.on(event, listener),
  });
  new Link(port2 as unknown as Port, data.peerHandlers);
  const workers = remoteWorkers(async () => here);
  await workers.settleFolders(folder, []);
  tables = await workers.openTables(folder, testKeys);
});
afterAll(async () => {
  await data.stop();
  rmSync(folder, { recursive: true, force: true });
});

test('imports a file as a dataset, computes its commitment, and removes the dataset', async () => {
  const source = join(folder, 'values.csv');
  writeFileSync(source, 'value\n1.5\n2.5\n9\n');
  expect(await tables.importTable(source, datasetId, { units: new Map() }, {})).toMatchObject({
    rows: 3,
    original: { name: 'values.csv' },
  });
  await tables.finishImport(datasetId);
  expect(await tables.document(datasetId)).toMatchObject({ rows: 3 });

  // In the app, `commit` gets the dataset's whole record, including its identity key. That key must not reach the data process.
  const record = { datasetId, seed: `0x${'3'.repeat(64)}`, identityKey: '0xfeed' } as unknown as ReadyDataset;
  const progress: number[] = [];
  const { datasetRoot } = await tables.commit(record, { onProgress: (done, total) => void progress.push(done / total) });
  expect(datasetRoot).toBeGreaterThan(0n);
  expect(progress.length).toBeGreaterThan(0);
  expect(JSON.stringify(sent)).not.toContain('0xfeed');
  const keys = sent.flatMap((message) => JSON.stringify(message).match(/"keys":\{[^}]+\}/g) ?? []);
  const name = `datasets/${datasetId.slice(2)}`;
  expect(new Set(keys)).toEqual(new Set([`"keys":{"${name}":"${testKeys(name)}"}`]));

  await tables.remove(datasetId);
  expect(readdirSync(join(folder, 'datasets'))).toEqual([]);
});

test('a malformed request is refused before any disk access', async () => {
  await expect(tables.remove('0x../../etc' as typeof datasetId)).rejects.toThrow();
  const context = { signal: new AbortController().signal, onProgress: () => undefined };
  for (const [channel, request] of [
    ['tables.work', { home: folder, keys: {}, name: 'remove', given: ['0x../../etc'] }],
    ['tables.work', { home: folder, keys: {}, name: 'constructor', given: [] }],
    ['tables.work', { home: folder, keys: {}, name: 'finishImport', given: [datasetId, 'more'] }],
  ] as const) {
    const worker = data.peerHandlers?.[channel] as (value: unknown, context: object) => Promise<unknown>;
    await expect(async () => worker(request, context)).rejects.toMatchObject({ name: 'ZodError' });
  }
});
