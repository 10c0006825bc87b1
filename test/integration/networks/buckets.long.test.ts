/**
 * Tests a proxy's storage on MinIO and SeaweedFS. Install them with:
 * `micromamba create -y -p ./build/bucket-servers -c conda-forge minio-server seaweedfs`
 */
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { CreateBucketCommand, DeleteBucketCommand, DeleteObjectCommand, PutObjectLockConfigurationCommand } from '@aws-sdk/client-s3';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { chooseTable, deliveriesHeld } from '../../../core/features/feeds/tables/growing-table.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { bucketOf, moveStorage, openBlobs } from '../../../core/trade/storage-node/storage.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startTradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { bucketClient, ownAwsProfile, startBucketServer, type TestBucket } from '../../kit/services/bucket-servers.ts';
import { copyScene } from '../../kit/services/copy-scene.ts';
import { codeOf } from '../../kit/services/services-scene.ts';
import { storageScene, storageSuite } from '../../kit/services/storage-suite.ts';
import { deliver, firstHours, maintain, targetAt } from '../../kit/tables/delivered-tables.ts';

/** Starts a relay to the bucket. If a request's HTTP method is in the returned set `failing`, the relay drops the request. */
async function relayTo(bucket: TestBucket) {
  const failing = new Set<string | undefined>();
  const uploadChecksums: unknown[] = [];
  const server = createServer((asked, response) => {
    const { method, url, headers } = asked;
    if (failing.has(method)) return void asked.socket.destroy();
    if (method === 'PUT') uploadChecksums.push(headers['content-md5']);
    const passed = request(`${bucket.endpoint}${url}`, { method, headers });
    passed.on('response', (given) => given.pipe(response.writeHead(given.statusCode ?? 502, given.headers)));
    asked.pipe(passed).on('error', (error) => response.destroy(error));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return { failing, uploadChecksums, relayed: { ...bucket, endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } };
}

describe.each(['minio', 'weed'] as const)('on %s', (program) => {
  let bucket: TestBucket;
  beforeAll(async () => {
    const server = await startBucketServer(program);
    bucket = server.bucket;
    return server.stop;
  });

  storageSuite(() => bucket);

  test('a running node follows the keys of its AWS profile', async () => {
    const storeKeys = ownAwsProfile('node');
    storeKeys(bucket);
    const scene = await storageScene({ endpoint: bucket.endpoint, name: bucket.name, awsProfile: 'node' });
    storeKeys({ ...bucket, secretAccessKey: 'revoked' });
    await expect(scene.upload()).rejects.toThrow('HTTP 403');
    storeKeys(bucket);
    await scene.upload();
    expect(await scene.isServed()).toBe(true);
  });

  test('has the conditional writes that a table needs', async () => {
    const target = { ...targetAt('s3://files/press'), bucket, compact: true };
    await chooseTable(target, true);
    await deliver(target, firstHours(11));
    await maintain(target);
    expect(await deliveriesHeld(target, firstHours(11))).toMatchObject({ missing: [], damaged: [] });
  });

  test('copies between buckets, repairs a lost object, and takes an outage for no damage', async () => {
    const { world, dataset, addNode, logged } = await copyScene();
    const { failing, relayed } = await relayTo(bucket);
    const first = await addNode('first', {}, relayed);
    const second = await addNode('second', {}, bucket);
    await first.upload(dataset);
    expect([await second.round(), await second.has(dataset)]).toMatchObject([{ missing: 0 }, true]);
    world.clock.offsetMs += 30 * 86_400_000;
    failing.add('GET');
    await first.round();
    expect([logged('file-check-failed').length, logged('file-damaged').length]).toEqual([1, 0]);
    failing.clear();
    const blobs = await openBlobs(first.home, await bucketOf(first.documents));
    await blobs.remove(dataset.file.sha256).finally(() => blobs.close?.());
    expect([await first.round(), await first.has(dataset)]).toMatchObject([{ damaged: 0 }, true]);
  });

  test('refuses a wrong secret access key', async () => {
    await expect(storageScene({ ...bucket, secretAccessKey: 'wrong' })).rejects.toThrow('HTTP 403');
  });

  test('stores and deletes small and large files in a bucket with Object Lock', async () => {
    const client = bucketClient(bucket);
    onTestFinished(() => client.destroy());
    await client.send(new CreateBucketCommand({ Bucket: 'locked', ObjectLockEnabledForBucket: true }));
    const lock = { ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention: { Mode: 'COMPLIANCE', Days: 1 } } } as const;
    await client.send(new PutObjectLockConfigurationCommand({ Bucket: 'locked', ObjectLockConfiguration: lock }));
    const { relayed, uploadChecksums } = await relayTo({ ...bucket, name: 'locked' });
    const scene = await storageScene(relayed, 9 * 2 ** 20);
    await scene.upload();
    expect(await scene.isServed()).toBe(true);
    // Not every server insists on the checksums. The uploads are the small test file and the two parts of the large file.
    expect(uploadChecksums).toEqual(Array(3).fill(expect.stringMatching(/^[\w+/]{22}==$/)));
    expect([await scene.deleteDataset(), (await scene.ask('HEAD')).status]).toEqual([null, 404]);
  });

  test('reports a bucket that was deleted, and does not call its files missing', async () => {
    const client = bucketClient(bucket);
    onTestFinished(() => client.destroy());
    await client.send(new CreateBucketCommand({ Bucket: 'gone' }));
    const scene = await storageScene({ ...bucket, name: 'gone' });
    await scene.upload();
    const { prefix } = (await bucketOf(scene.documents))!;
    await client.send(new DeleteObjectCommand({ Bucket: 'gone', Key: `${prefix}${scene.file.sha256.slice(2)}` }));
    expect((await scene.ask('GET')).status).toBe(404);
    await client.send(new DeleteBucketCommand({ Bucket: 'gone' }));
    expect((await scene.ask('GET')).status).toBe(502);
    await expect(scene.whileStopped(() => moveStorage(scene, null))).rejects.toThrow('bucket of the storage node does not exist');
    await client.send(new CreateBucketCommand({ Bucket: 'gone' }));
    expect(await scene.whileStopped(() => moveStorage(scene, null))).toEqual({ files: 0, lost: [scene.file.sha256] });
  });

  test('the proxy starts while the bucket is offline, and finishes an upload and a deletion when the bucket is back', async () => {
    const { failing, relayed } = await relayTo(bucket);
    const scene = await storageScene(relayed);
    failing.add('PUT');
    expect(await scene.readiness()).toMatchObject({ blocker: 'bucket' });
    expect(await codeOf(scene.upload())).toBe('PROXY_BUCKET_FAILED');
    await scene.whileStopped(async () => failing.add('HEAD'));
    expect((await scene.ask('GET')).status).toBe(502);
    failing.clear();
    await scene.upload();
    expect(await scene.readiness()).toMatchObject({ blocker: null });
    failing.add('DELETE');
    expect([await codeOf(scene.deleteDataset()), await scene.isServed()]).toEqual(['PROXY_BUCKET_FAILED', true]);
    failing.clear();
    expect(await scene.deleteDataset()).toBeNull();
  });

  test('the proxy keeps its files when the bucket moves to a new endpoint and the old endpoint is unreachable', async () => {
    const { failing, relayed } = await relayTo(bucket);
    const scene = await storageScene(relayed);
    await scene.upload();
    failing.add('HEAD').add('GET');
    expect(await scene.whileStopped(() => moveStorage(scene, bucket))).toEqual({ files: 1, lost: [] });
    expect(await scene.isServed()).toBe(true);
  });

  test('the command line selects the bucket, and a restored proxy serves files stored before and after its backup', async () => {
    const net = await startTradeNetwork();
    onTestFinished(() => net.end());
    const [home = '', ...others] = net.services.proxies;
    const { passphrase } = net.lock;
    const record = async (name: string) => {
      const file = writeReadings(join(net.folder, name), 20);
      const { datasetId } = await importTable(net.owner, file, { pseudonymIndex: 0, units: new Map() });
      return (await advanceTable(net.owner, datasetId)).datasetId;
    };
    const older = await record('older.csv');
    const place = ['--endpoint', bucket.endpoint, '--region', bucket.region, '--bucket', bucket.name, '--credentials-fd', '3'];
    const lines = [passphrase, bucket.accessKeyId, bucket.secretAccessKey].join('\n');
    const choose = () => vouchsafe(['storage-node', 'storage', 's3', '--home', home, ...place], { passphrase: lines });
    expect((await choose()).errors).toContain('HOME_IN_USE');
    await net.stop(home);
    const chosen = await choose();
    expect(chosen).toMatchObject({ code: 0, errors: '', output: expect.stringMatching(/files +1/) });
    const files = readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const readable = [chosen.output, ...files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))];
    expect(readable.some((text) => text.includes(bucket.secretAccessKey) || text.includes(bucket.accessKeyId))).toBe(false);

    const backup = (verb: string) =>
      vouchsafe(['backup', verb, join(net.folder, 'saved'), '--home', home, '--backup-passphrase-fd', '3'], {
        passphrase: `${passphrase}\n${passphrase}`,
      });
    expect(await backup('save')).toMatchObject({ code: 0 });
    await net.start(home);
    const newer = await record('newer.csv');
    for (const proxy of [home, ...others]) await net.stop(proxy);
    rmSync(home, { recursive: true });
    expect(await backup('restore')).toMatchObject({ code: 0 });
    await net.start(home);
    const [client] = net.owner.proxies(net.owner.keysOf(0));
    for (const datasetId of [older, newer]) {
      const { ciphertextHash: sha256, ciphertextSize } = (await net.owner.chain.dataRecord(datasetId))!;
      const destination = join(net.folder, sha256);
      await client?.downloadCiphertext({ sha256, bytes: Number(ciphertextSize), destination });
      expect(readFileSync(destination)).toEqual(readFileSync((await net.owner.tables).ciphertextPath(datasetId)));
    }
  });
});
