/** A shared test suite for the storage backends of a proxy. The tests send real HTTP requests. */
import { createHash, randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { toHex } from '../../../core/base/bytes.ts';
import { pseudonymSigner } from '../../../core/platform/http/request-signature.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { type BucketChoice, moveStorage } from '../../../core/trade/storage-node/storage.ts';
import { signedHeaders } from './protocol.ts';
import { codeOf, createWorld, freshPseudonym, MemoryDocuments } from './services-scene.ts';

/** Starts a proxy and creates an owner with a file. The proxy stores files in the bucket `choice`, or on disk if `choice` is null. */
export async function storageScene(choice: BucketChoice | null, bytes = 1000, content = randomBytes(bytes)) {
  const world = await createWorld();
  onTestFinished(() => world.end());
  const owner = freshPseudonym();
  world.enrolOnChain(owner, entityRoles.owner);
  const place = { home: join(world.folder, 'proxy'), documents: new MemoryDocuments() };
  const file = { path: join(world.folder, 'file'), sha256: toHex(createHash('sha256').update(content).digest()), bytes };
  writeFileSync(file.path, content);
  await moveStorage(place, choice);
  let service = await world.startProxy(place);
  const client = () => world.proxyClient(service.url, owner);
  return {
    ...place,
    file,
    content,
    upload: async () => (await client()).uploadCiphertext(file),
    /** The dataset is not recorded, so any id will do. */
    deleteDataset: async () =>
      (await client()).deleteDataset(file.sha256, { headerHash: file.sha256, ciphertextHash: file.sha256, mark: toHex(randomBytes(64)) }),
    filesIn: (folder: string) => readdirSync(join(place.home, folder)),
    readiness: async (): Promise<unknown> => (await fetch(`${service.url}/v2/readiness`)).json(),
    async isServed(): Promise<boolean> {
      const destination = join(world.folder, randomBytes(8).toString('hex'));
      await (await client()).downloadCiphertext({ ...file, destination });
      return readFileSync(destination).equals(content);
    },
    async ask(method: string, fields: Record<string, string> = {}): Promise<Response> {
      const request = { method, url: `${service.url}/v1/ciphertexts/${file.sha256.slice(2)}`, headers: fields, body: new Uint8Array() };
      return fetch(request.url, { method, headers: await signedHeaders(request, pseudonymSigner(owner), world.clock, systemRandom) });
    },
    async whileStopped<Result>(work: () => Promise<Result>): Promise<Result> {
      await service.stop();
      try {
        return await work();
      } finally {
        service = await world.startProxy(place);
      }
    },
  };
}

export function storageSuite(choice: () => BucketChoice | null): void {
  test.each([1, 17 * 2 ** 20 + 3])('serves a file of %i bytes after a restart', async (bytes) => {
    const scene = await storageScene(choice(), bytes);
    await scene.upload();
    await scene.whileStopped(async () => undefined);
    await scene.upload();
    expect(await scene.isServed()).toBe(true);
    expect([scene.filesIn('uploads').length, scene.filesIn('ciphertexts').length]).toEqual([0, choice() === null ? 1 : 0]);
  });

  test('serves byte ranges of a file', async () => {
    const { upload, ask, content } = await storageScene(choice());
    await upload();
    const part = async (range: string) => Buffer.from(await (await ask('GET', { range })).arrayBuffer());
    expect([await part('bytes=10-19'), await part('bytes=990-')]).toEqual([content.subarray(10, 20), content.subarray(990)]);
    expect((await ask('GET', { range: 'bytes=1000-' })).status).toBe(416);
  });

  test('does not store a file that does not match its hash', async () => {
    const { upload, ask, file } = await storageScene(choice());
    writeFileSync(file.path, randomBytes(file.bytes));
    expect(await codeOf(upload())).toBe('PROXY_UPLOAD_DIGEST_MISMATCH');
    expect((await ask('HEAD')).status).toBe(404);
  });

  test('deletes a file, but not the copy that another proxy stores', async () => {
    const one = await storageScene(choice());
    const other = await storageScene(choice(), one.file.bytes, one.content);
    for (const { upload } of [one, other]) await upload();
    expect([await one.deleteDataset(), (await one.ask('HEAD')).status]).toEqual([null, 404]);
    expect(await other.isServed()).toBe(true);
  });

  test('moves files from the disk to this storage and back, and a repeated move changes nothing', async () => {
    const scene = await storageScene(null);
    await scene.upload();
    for (const target of [choice(), choice(), null]) {
      expect(await scene.whileStopped(() => moveStorage(scene, target))).toEqual({ files: 1, lost: [] });
      expect(await scene.isServed()).toBe(true);
      expect(scene.filesIn('ciphertexts')).toHaveLength(target === null ? 1 : 0);
    }
  });

  test('reports a damaged file instead of moving it, and accepts a new upload of that file', async () => {
    const scene = await storageScene(null);
    const { sha256 } = scene.file;
    await scene.upload();
    writeFileSync(join(scene.home, 'ciphertexts', sha256.slice(2)), 'damaged');
    expect(await scene.whileStopped(() => moveStorage(scene, choice()))).toEqual({ files: 0, lost: [sha256] });
    await scene.upload();
    expect(await scene.isServed()).toBe(true);
  });
}
