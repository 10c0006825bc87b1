/** Tests how a member gets a small circuit's files from a real storage node: compact, whole, or from its own copy of Vouchsafe. */
import { hash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { circuitFolder } from '../../circuits/build.ts';
import { SECRET_BYTES, writeProvingKey } from '../../circuits/proving-key-writer.ts';
import { AppError } from '../../core/base/app-error.ts';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import { english } from '../../core/base/sentence.ts';
import { ProxyClient } from '../../core/platform/clients/proxy.ts';
import { onSlowService } from '../../core/platform/http/connection/slow-services.ts';
import { type ArtifactFile, type ArtifactSource, compactPathOf } from '../../core/platform/proving/artifact-files.ts';
import { keySection } from '../../core/platform/proving/ceremony/key-file.ts';
import { encodeUint32s } from '../../core/platform/proving/ceremony/section-file.ts';
import { circuitArtifacts } from '../../core/platform/proving/circuit-artifacts.ts';
import { expandKey } from '../../core/platform/proving/compact/format.ts';
import { singleThreadedCurve } from '../../core/platform/proving/snarkjs-prover.ts';
import { systemClock } from '../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../core/platform/system/system-random.ts';
import { serveCircuit } from '../kit/services/key-downloads.ts';
import { asService } from '../kit/services/protocol.ts';
import { createWorld } from '../kit/services/services-scene.ts';

const circuit = 'small-readings';
const own = await circuitArtifacts(circuit);

function fileAt(path: string): ArtifactFile {
  return { path, sha256: `0x${hash('sha256', readFileSync(path))}`, bytes: statSync(path).size };
}

/** Starts a storage node with a key that this clone lacks, unless `hasOwnKey` is set. */
async function startScene({ hasOwnKey = false } = {}) {
  const world = await createWorld();
  onTestFinished(() => world.end());
  const path = join(world.folder, 'key');
  writeProvingKey(readFileSync(join(circuitFolder(circuit), 'circuit.r1cs')), randomBytes(SECRET_BYTES), path);
  const key = hasOwnKey ? own.provingKey : fileAt(path);
  const scene = await serveCircuit(world, circuit, { witnessCalculator: own.witnessCalculator, provingKey: key });
  const notices: string[] = [];
  onSlowService((notice) => notices.push(english(notice)));
  /** Checks that the cache has exactly the two files. */
  function expectComplete(): void {
    const names = readdirSync(scene.cache).filter((name) => !name.endsWith('.lock'));
    expect(names.toSorted()).toEqual([own.witnessCalculator, key].map(({ sha256 }) => sha256.slice(2)).toSorted());
    for (const name of names) expect(fileAt(join(scene.cache, name)).sha256).toBe(`0x${name}`);
  }
  return { ...scene, world, key, compact: await scene.client.compactKey(key), notices, expectComplete };
}

const failure = (code: ErrorCode) => new AppError(code, { what: 'It failed.', consequence: '', remedy: '' });

test('downloads only the compact key, and only once for two callers', async () => {
  const { storeWith, remote, downloads, compact, key, expectComplete } = await startScene();
  const progress: number[][] = [];
  const fetchFiles = () => storeWith(remote).filesOf(circuit, { onProgress: (...bytes) => progress.push(bytes) });
  await Promise.all([fetchFiles(), fetchFiles()]);
  expectComplete();
  expect(downloads).toEqual([compact.bytes]);
  expect(compact.bytes).toBeLessThan(key.bytes / 3);
  expect(progress.at(-1)).toEqual([compact.bytes, compact.bytes]);
});

test('resumes an interrupted download, and does not turn to an authority for the whole key', async () => {
  const { storeWith, remote, client, downloads, compact, expectComplete } = await startScene();
  const keptBytes = compact.bytes - 1000;
  const cutOff: ArtifactSource = {
    ...remote,
    async downloadArtifact(file) {
      const destination = `${file.destination}.download`;
      await client.downloadArtifact({ ...file, destination });
      truncateSync(destination, keptBytes);
      throw failure('SERVICE_UNREACHABLE');
    },
  };
  const authority = { info: remote.info, downloadArtifact: remote.downloadArtifact };
  await expect(storeWith(authority, cutOff).filesOf(circuit, {})).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  const progress: number[] = [];
  await storeWith(authority, remote).filesOf(circuit, { onProgress: (done) => progress.push(done) });
  expectComplete();
  expect(downloads).toEqual([compact.bytes]);
  expect(Math.min(...progress)).toBeGreaterThanOrEqual(keptBytes);
});

test('takes the whole key from a storage node that has no compact key', async () => {
  const { storeWith, remote, downloads, key, expectComplete } = await startScene();
  await storeWith({ ...remote, compactKey: () => Promise.reject(failure('NOT_FOUND')) }).filesOf(circuit, {});
  expectComplete();
  expect(downloads).toEqual([key.bytes]);
});

test('takes the whole key if the rebuilt key differs, and says so', async () => {
  const { storeWith, remote, client, publish, downloads, compact, key, notices, expectComplete } = await startScene();
  publish(own.provingKey);
  const other = await client.compactKey(own.provingKey);
  await storeWith({ ...remote, compactKey: async () => other }).filesOf(circuit, {});
  expectComplete();
  expect(downloads).toEqual([compact.bytes, key.bytes]);
  expect(notices).toContainEqual(expect.stringContaining('The rebuilt proving key differs'));
});

const junk = Buffer.alloc(1000, 1);
const junkFacts = { sha256: `0x${hash('sha256', junk)}`, bytes: junk.length } as const;
const refusal = JSON.stringify({ error: { code: 'REQUEST_INVALID', what: 'No.', consequence: '', remedy: '' } });

test.each<[string, (response: ServerResponse) => unknown]>([
  ['junk', (response) => response.writeHead(206).end(junk)],
  ['other bytes than it has named', (response) => response.writeHead(206).end(Buffer.alloc(junk.length))],
  ['too many bytes', (response) => response.writeHead(206).end(Buffer.alloc(2 ** 23))],
  ['only a part', (response) => response.writeHead(206, { 'content-length': junk.length }).write('part', () => response.destroy())],
  ['a refusal', (response) => response.writeHead(400).end(refusal)],
])('takes the whole key if a storage node sends %s as the compact key', async (_, respond) => {
  const { storeWith, remote, key, expectComplete } = await startScene();
  const server = createServer(asService((_, response) => respond(response))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const faulty = new ProxyClient({ url, index: 1, signingKey: '0x', clock: systemClock, random: systemRandom });
  await storeWith({
    ...remote,
    compactKey: async () => junkFacts,
    downloadArtifact: (file) => (file.sha256 === key.sha256 ? remote : faulty).downloadArtifact(file),
  }).filesOf(circuit, {});
  expectComplete();
});

test('keeps a partial download while no storage node answers', async () => {
  const { storeWith, remote, cache, key } = await startScene();
  const partial = `${compactPathOf(join(cache, key.sha256.slice(2)))}.download`;
  mkdirSync(cache);
  writeFileSync(partial, junk);
  const offline = { ...remote, compactKey: () => Promise.reject(failure('SERVICE_UNREACHABLE')) };
  await expect(storeWith(offline).filesOf(circuit, {})).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  expect(readFileSync(partial)).toEqual(junk);
});

test('does not wait for more bytes of a short compact key that an earlier attempt has left', async () => {
  const { storeWith, remote, cache, compact, key, expectComplete } = await startScene();
  const path = compactPathOf(join(cache, key.sha256.slice(2)));
  mkdirSync(cache);
  writeFileSync(path, encodeUint32s(1));
  const longer = { sha256: fileAt(path).sha256, bytes: compact.bytes };
  await storeWith({ ...remote, compactKey: async () => longer }).filesOf(circuit, { signal: AbortSignal.timeout(30_000) });
  expectComplete();
});

test('takes the whole files from a loopback address', async () => {
  const { storeWith, remote, client, downloads, key } = await startScene();
  await storeWith({ ...remote, isLoopback: client.isLoopback }).filesOf(circuit, {});
  expect(downloads).toEqual([own.witnessCalculator.bytes, key.bytes]);
});

test('downloads nothing if the clone has both files, also to repair a damaged key', async () => {
  const { storeWith, remote, downloads, key, expectComplete } = await startScene({ hasOwnKey: true });
  const { provingKey } = await storeWith(remote).filesOf(circuit, {});
  writeFileSync(provingKey.path, new Uint8Array(key.bytes));
  await storeWith(remote).filesOf(circuit, { compare: true });
  expectComplete();
  expect(downloads).toEqual([]);
});

test('a storage node converts a key only once, and no other file', async () => {
  const { world, client, key, compact } = await startScene();
  const folder = join(world.folder, 'proxy', 'compact-keys');
  rmSync(join(folder, compact.sha256.slice(2)));
  expect(await client.compactKey(key)).toEqual(compact);
  for (const file of [own.witnessCalculator, own.provingKey])
    await expect(client.compactKey(file)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(readdirSync(folder)).toEqual([]);
});

test('refuses a malformed compact key, and ends even if its points are not on the curve', async () => {
  const curve = await singleThreadedCurve();
  function expand(...pieces: Buffer[]) {
    let rest = Buffer.concat(pieces);
    const read = async (count: number) => {
      const part = rest.subarray(0, count);
      rest = rest.subarray(count);
      return part.length === count ? part : null;
    };
    return expandKey(curve, read, new Uint8Array(4), 2048);
  }
  expect(await expand(encodeUint32s(1, keySection.a, 2 ** 31))).toBeNull();
  expect(await expand(encodeUint32s(1, keySection.matrices, 48))).toBeNull();
  expect(await expand(encodeUint32s(1, keySection.a, 64), Buffer.of(1))).toBeNull();
  const points = Buffer.from(Array.from({ length: 512 }, (_, index) => index % 251));
  expect((await expand(encodeUint32s(1, keySection.b2, 1024), Buffer.of(255), points))?.size).toBe(1);
});
