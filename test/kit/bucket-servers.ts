/** Starts MinIO and SeaweedFS on loopback, each with an empty bucket. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { vi } from 'vitest';
import { freePorts } from '../../core/adapters/system/free-ports.ts';

const installed = fileURLToPath(new URL('../../build/bucket-servers/bin', import.meta.url));
const howToGet = 'micromamba create -y -p ./build/bucket-servers -c conda-forge minio-server seaweedfs';
const credentials = { accessKeyId: 'access-key-of-a-test', secretAccessKey: 'secret-key-of-a-test' };

export type TestBucket = typeof credentials & { endpoint: string; region: string; name: string; virtualHosted: boolean };

const argumentsOf = {
  minio: (folder: string, [port]: readonly number[]) => ['server', '--address', `127.0.0.1:${port}`, join(folder, 'data')],
  weed(folder: string, ports: readonly number[]) {
    const keys = [{ accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }];
    const identities = [{ name: 'test', credentials: keys, actions: ['Admin', 'Read', 'Write', 'List'] }];
    writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
    return [
      ...['server', '-ip=127.0.0.1', '-ip.bind=127.0.0.1', `-dir=${folder}`, '-s3', '-s3.config=s3.json', '-s3.port.iceberg=0'],
      ...['-volume.max=100', '-master.volumeSizeLimitMB=64', '-master.telemetry=false'],
      ...['s3', 'master', 'volume', 'filer'].flatMap((part, at) => [`-${part}.port=${ports[at]}`, `-${part}.port.grpc=${ports[at + 4]}`]),
    ];
  },
};

/** Returns a client with which a test manages the buckets of its server. The caller must destroy it. */
export function bucketClient({ endpoint, region }: Pick<TestBucket, 'endpoint' | 'region'>): S3Client {
  return new S3Client({ endpoint, region, credentials: { ...credentials }, defaultsMode: 'standard', forcePathStyle: true });
}

export async function startBucketServer(program: keyof typeof argumentsOf): Promise<{ bucket: TestBucket; stop(): Promise<void> }> {
  const folder = mkdtempSync(join(tmpdir(), 'bucket-'));
  const ports = await freePorts(8);
  const env = {
    PATH: `${installed}${delimiter}${process.env.PATH}`,
    HOME: folder,
    MINIO_ROOT_USER: credentials.accessKeyId,
    MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
  };
  const child = spawn(program, argumentsOf[program](folder, ports), { cwd: folder, env, stdio: 'ignore' });
  const closed = new Promise((resolve) => child.once('close', resolve));
  const stop = async () => {
    if (child.pid !== undefined) child.kill('SIGKILL');
    await closed;
    rmSync(folder, { recursive: true, force: true });
  };
  const place = { endpoint: `http://127.0.0.1:${ports[0]}`, region: 'us-east-1' };
  const client = bucketClient(place);
  try {
    await once(child, 'spawn');
    await vi.waitFor(() => client.send(new CreateBucketCommand({ Bucket: 'files' })), { timeout: 180_000, interval: 500 });
    // Warm up the server. One of the first writes to a new SeaweedFS is so slow that an upload to a proxy would time out.
    for (let write = 0; write < 20; write++) await client.send(new PutObjectCommand({ Bucket: 'files', Key: `warm-${write}`, Body: 'up' }));
  } catch (cause) {
    await stop();
    throw new Error(`${program} does not start. Put it on the PATH, or get it with: ${howToGet}`, { cause });
  } finally {
    client.destroy();
  }
  return { bucket: { ...place, ...credentials, name: 'files', virtualHosted: false }, stop };
}
