/** Tests ciphertext uploads and downloads over real HTTP: resuming, quotas, corrupt data and crashes. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import type { PseudonymKeys } from '../../../../../core/crypto/key-derivation.ts';
import { pseudonymSigner, type RequestSigner } from '../../../../../core/platform/http/request-signature.ts';
import { entityRoles } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { uploadIdOf } from '../../../../../core/platform/rules/messages/proxy-messages.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { signedHeaders } from '../../../../kit/services/protocol.ts';
import { codeOf, createWorld, freshPseudonym, type World } from '../../../../kit/services/services-scene.ts';

describe('ciphertext transfers', () => {
  let world: World;
  let owner: PseudonymKeys;
  beforeEach(async () => {
    world = await createWorld();
    owner = freshPseudonym();
    world.enrolOnChain(owner, entityRoles.owner);
  });
  afterEach(async () => {
    await world.end();
  });

  function sourceFile(bytes: number) {
    const content = systemRandom.bytes(bytes);
    const sha256: Hex = `0x${createHash('sha256').update(content).digest('hex')}`;
    const path = join(world.folder, sha256.slice(2, 12));
    writeFileSync(path, content);
    return { path, sha256, bytes, content };
  }

  /** Sends one signed request without the client library. */
  async function send(
    url: string,
    signer: RequestSigner,
    method: string,
    path: string,
    fields: Record<string, string>,
    body: Uint8Array = new Uint8Array(),
  ) {
    const headers = await signedHeaders(
      { method, url: `${url}${path}`, headers: { 'tus-resumable': '1.0.0', ...fields }, body },
      signer,
      world.clock,
      systemRandom,
    );
    const response = await fetch(`${url}${path}`, { method, headers, ...(body.length > 0 ? { body: body.slice() } : {}) });
    const text = await response.text();
    return {
      status: response.status,
      headers: response.headers,
      code: text === '' ? '' : (JSON.parse(text) as { error: { code: string } }).error.code,
    };
  }

  /** The dataset is not recorded, so any id will do. */
  const remove = async (url: string, keys: PseudonymKeys, { sha256 }: { sha256: Hex }) =>
    (await world.proxyClient(url, keys)).deleteDataset(sha256, {
      headerHash: sha256,
      ciphertextHash: sha256,
      mark: toHex(systemRandom.bytes(64)),
    });

  const create = (url: string, file: { sha256: Hex; bytes: number }) =>
    send(url, pseudonymSigner(owner), 'POST', '/v1/uploads', {
      'upload-length': String(file.bytes),
      'upload-metadata': `sha256 ${Buffer.from(file.sha256).toString('base64')}`,
    });
  const patch = (url: string, file: { sha256: Hex }, offset: number, body: Uint8Array, signer = pseudonymSigner(owner)) =>
    send(
      url,
      signer,
      'PATCH',
      `/v1/uploads/${uploadIdOf(owner.account.address, file.sha256)}`,
      { 'upload-offset': String(offset), 'content-type': 'application/offset+octet-stream' },
      body,
    );

  it('a file is uploaded once and downloaded unchanged', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const file = sourceFile(9_500_000);
    const progress: number[] = [];
    await client.uploadCiphertext({ ...file, onProgress: (done) => progress.push(done) });
    expect(progress.at(-1)).toBe(file.bytes);
    await client.uploadCiphertext(file);
    const destination = join(world.folder, 'received');
    await client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination });
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);
    expect(readdirSync(join(world.folder, 'proxy', 'ciphertexts'))).toEqual([file.sha256.slice(2)]);
    expect(readdirSync(join(world.folder, 'proxy', 'uploads'))).toEqual([]);
  });

  it("a download waits if it is faster than the proxy's rate limit", async () => {
    const file = sourceFile(9_500_000);
    const unlimited = await world.startProxy();
    await (await world.proxyClient(unlimited.url, owner)).uploadCiphertext(file);
    await unlimited.stop();
    const { url } = await world.startProxy({ limits: { signerRate: { burst: 1, perSecond: 2 } } });
    const destination = join(world.folder, 'received');
    await (await world.proxyClient(url, owner)).downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination });
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);
  });

  it("an upload waits if it is faster than the proxy's rate limit", async () => {
    const file = sourceFile(1000);
    const { url } = await world.startProxy({ limits: { signerRate: { burst: 1, perSecond: 1 } } });
    const client = await world.proxyClient(url, owner);
    await client.uploadCiphertext(file);
    expect(await client.ciphertextSize(file.sha256)).toBe(file.bytes);
  });

  it('an upload resumes at any offset after the proxy restarts', async () => {
    const file = sourceFile(200_000);
    let service = await world.startProxy();
    expect((await create(service.url, file)).status).toBe(201);
    let offset = 0;
    for (const end of [1, 4_097, 64_000, 64_001, 199_999]) {
      expect((await patch(service.url, file, offset, file.content.subarray(offset, end))).status).toBe(204);
      offset = end;
      await service.stop();
      service = await world.startProxy();
    }
    const client = await world.proxyClient(service.url, owner);
    await client.uploadCiphertext(file);
    expect(await client.hasCiphertext(file.sha256)).toBe(true);
  });

  it('a client learns how much of a file the proxy has', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const file = sourceFile(100);
    expect(await client.uploadedBytes(file.sha256)).toBe(0);
    await create(url, file);
    await patch(url, file, 0, file.content.subarray(0, 40));
    expect(await client.uploadedBytes(file.sha256)).toBe(40);
    await client.uploadCiphertext(file);
    expect(await client.uploadedBytes(file.sha256)).toBe(100);
  });

  it('a download resumes where it stopped, and is discarded if it is corrupt', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const file = sourceFile(100_000);
    await client.uploadCiphertext(file);
    const destination = join(world.folder, 'received');
    writeFileSync(`${destination}.download`, file.content.subarray(0, 70_001));
    await client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination });
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);

    writeFileSync(join(world.folder, 'proxy', 'ciphertexts', file.sha256.slice(2)), systemRandom.bytes(file.bytes));
    const again = client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination: join(world.folder, 'again') });
    await expect(again).rejects.toMatchObject({ code: 'DOWNLOAD_HASH_MISMATCH', data: { service: 'storage node 1' } });
    expect(readdirSync(world.folder).filter((name) => name.startsWith('again'))).toEqual([]);
  });

  it('the client restarts a download if the partial file on its own disk was corrupt, and does not blame the proxy', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const file = sourceFile(100_000);
    await client.uploadCiphertext(file);
    const destination = join(world.folder, 'received');
    writeFileSync(`${destination}.download`, systemRandom.bytes(70_001));
    await client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination });
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);
  });

  it('the client reports a missing folder or a missing source file', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const file = sourceFile(100_000);
    await client.uploadCiphertext(file);
    const download = (name: string) =>
      codeOf(client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination: join(world.folder, name) }));
    expect(await download('absent/received')).toBe('DISK_NOT_WRITABLE');
    expect(await codeOf(client.uploadCiphertext({ ...sourceFile(10), path: join(world.folder, 'gone') }))).toBe('FILE_NOT_READABLE');
  });

  it('the file is complete even if two downloads write to the same path', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(5_000_000);
    const clients = [await world.proxyClient(url, owner), await world.proxyClient(url, owner)] as const;
    await clients[0].uploadCiphertext(file);
    const destination = join(world.folder, 'shared');
    await Promise.all(clients.map((client) => client.downloadCiphertext({ sha256: file.sha256, bytes: file.bytes, destination })));
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);
  });

  it('the proxy refuses a file that does not match the announced hash', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(5_000);
    await create(url, file);
    expect((await patch(url, file, 0, systemRandom.bytes(5_000))).code).toBe('PROXY_UPLOAD_DIGEST_MISMATCH');
    expect((await patch(url, file, 0, file.content)).code).toBe('PROXY_UPLOAD_UNKNOWN');
    const client = await world.proxyClient(url, owner);
    expect(await client.hasCiphertext(file.sha256)).toBe(false);
    await client.uploadCiphertext(file);
    expect(await client.hasCiphertext(file.sha256)).toBe(true);
  });

  it('the proxy refuses a chunk that has a wrong offset, is too long, or comes from another pseudonym', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(5_000);
    await create(url, file);
    expect((await patch(url, file, 1, file.content)).code).toBe('PROXY_UPLOAD_OFFSET');
    expect((await patch(url, file, 0, systemRandom.bytes(5_001))).code).not.toBe('');
    const other = freshPseudonym();
    world.enrolOnChain(other, entityRoles.owner);
    expect((await patch(url, file, 0, file.content, pseudonymSigner(other))).code).toBe('PROXY_UPLOAD_UNKNOWN');
    const consumer = freshPseudonym();
    world.enrolOnChain(consumer, entityRoles.consumer);
    expect((await patch(url, file, 0, file.content, pseudonymSigner(consumer))).code).toBe('REQUEST_ROLE_MISSING');
    world.enrolOnChain(owner, entityRoles.owner, { expiry: 1n });
    expect((await patch(url, file, 0, file.content)).code).toBe('REQUEST_ENROLMENT_EXPIRED');
  });

  it('an upload must announce its size and hash', async () => {
    const { url } = await world.startProxy({ limits: { ciphertextBytesMax: 1000 } });
    const file = sourceFile(10);
    const metadata = `sha256 ${Buffer.from(file.sha256).toString('base64')}`;
    const post = (fields: Record<string, string>) => send(url, pseudonymSigner(owner), 'POST', '/v1/uploads', fields);
    expect((await post({ 'upload-length': '10' })).code).toBe('REQUEST_MALFORMED');
    expect((await post({ 'upload-length': '10', 'upload-metadata': 'sha256 AAAA' })).code).toBe('REQUEST_MALFORMED');
    expect((await post({ 'upload-metadata': metadata })).code).toBe('REQUEST_MALFORMED');
    expect((await post({ 'upload-length': '0', 'upload-metadata': metadata })).code).toBe('REQUEST_MALFORMED');
    expect((await post({ 'upload-length': '1001', 'upload-metadata': metadata })).code).toBe('REQUEST_TOO_LARGE');
  });

  it("the proxy enforces the owner's quota and the total quota, and counts unfinished uploads", async () => {
    const { url } = await world.startProxy({ limits: { overheadBytes: 0, ownerBytesMax: 1000, totalBytesMax: 1500, ownerUploadsMax: 2 } });
    const client = await world.proxyClient(url, owner);
    const first = sourceFile(700);
    await client.uploadCiphertext(first);
    await expect(client.uploadCiphertext(sourceFile(400))).rejects.toMatchObject({
      code: 'PROXY_QUOTA_EXCEEDED',
      text: {
        what: 'The storage node 1 says: The upload needs 400 bytes. Your quota at this storage node is 1000 bytes, and 300 are free.',
      },
    });
    const other = freshPseudonym();
    world.enrolOnChain(other, entityRoles.owner);
    expect(await codeOf((await world.proxyClient(url, other)).uploadCiphertext(sourceFile(900)))).toBe('PROXY_QUOTA_EXCEEDED');

    await remove(url, owner, first);
    for (const bytes of [10, 11]) expect((await create(url, sourceFile(bytes))).status).toBe(201);
    expect((await create(url, sourceFile(12))).code).toBe('PROXY_QUOTA_EXCEEDED');
  });

  it('the proxy counts only received bytes against the total quota, and counts a file once even if several owners upload it', async () => {
    const { url } = await world.startProxy({ limits: { totalBytesMax: 2000 } });
    const first = freshPseudonym();
    const second = freshPseudonym();
    for (const keys of [first, second]) world.enrolOnChain(keys, entityRoles.owner);
    const announced = sourceFile(1000);
    const file = sourceFile(700);
    const late = sourceFile(700);
    expect((await create(url, announced)).status).toBe(201);
    for (const keys of [first, second]) await (await world.proxyClient(url, keys)).uploadCiphertext(file);
    await (await world.proxyClient(url, second)).uploadCiphertext(late);
    expect((await patch(url, announced, 0, announced.content)).code).toBe('PROXY_QUOTA_EXCEEDED');
    expect(readdirSync(join(world.folder, 'proxy', 'uploads'))).toEqual([]);
    expect((await create(url, sourceFile(200))).code).toBe('PROXY_QUOTA_EXCEEDED');
  });

  it('the proxy charges tiny files for the room that they take', async () => {
    const { url } = await world.startProxy({ limits: { ownerBytesMax: 20_000 } });
    const client = await world.proxyClient(url, owner);
    for (const bytes of [1, 2]) await client.uploadCiphertext(sourceFile(bytes));
    expect(await codeOf(client.uploadCiphertext(sourceFile(3)))).toBe('PROXY_QUOTA_EXCEEDED');
  });

  it('the proxy applies a changed quota while it runs, and reports how much of it is used', async () => {
    let quotas = { ownerBytesMax: 1000 };
    const proxy = await world.startProxy({ limits: { overheadBytes: 0 }, quotas: async () => quotas });
    expect((await create(proxy.url, sourceFile(800))).status).toBe(201);
    expect((await create(proxy.url, sourceFile(300))).code).toBe('PROXY_QUOTA_EXCEEDED');
    quotas = { ownerBytesMax: 1100 };
    expect(await proxy.storage()).toMatchObject({ largestOwnerBytes: 800, ownerBytesMax: 1100 });
    expect((await create(proxy.url, sourceFile(300))).status).toBe(201);
  });

  it('the proxy drops an announced upload after an hour if no data has arrived', async () => {
    const { url } = await world.startProxy({ limits: { overheadBytes: 0, ownerBytesMax: 1000 } });
    const begun = sourceFile(300);
    const announced = sourceFile(700);
    const wanted = sourceFile(600);
    for (const file of [begun, announced]) expect((await create(url, file)).status).toBe(201);
    expect((await patch(url, begun, 0, begun.content.subarray(0, 1))).status).toBe(204);
    world.clock.offsetMs = 59 * 60 * 1000;
    expect((await create(url, wanted)).code).toBe('PROXY_QUOTA_EXCEEDED');
    world.clock.offsetMs = 3600 * 1000 + 1;
    world.enrolOnChain(owner, entityRoles.owner); // Enrolments in these tests last an hour.
    expect((await create(url, wanted)).status).toBe(201);
    expect((await patch(url, announced, 0, announced.content)).code).toBe('PROXY_UPLOAD_UNKNOWN');
    expect((await patch(url, begun, 1, begun.content.subarray(1))).status).toBe(204);
    expect((await patch(url, wanted, 0, wanted.content)).status).toBe(204);
    const client = await world.proxyClient(url, owner);
    expect(await client.hasCiphertext(begun.sha256)).toBe(true);
    expect(await client.hasCiphertext(wanted.sha256)).toBe(true);
  });

  it('the proxy keeps a file until every owner who uploaded it has deleted it', async () => {
    const { url, storage } = await world.startProxy();
    const other = freshPseudonym();
    world.enrolOnChain(other, entityRoles.owner);
    const first = await world.proxyClient(url, owner);
    const second = await world.proxyClient(url, other);
    const file = sourceFile(2_000);
    await first.uploadCiphertext(file);
    await second.uploadCiphertext(file);
    // The proxy stores one copy.
    expect(await storage()).toMatchObject({ ciphertexts: 1, ciphertextBytes: 2_000, uploads: 0, uploadBytes: 0 });
    await remove(url, owner, file);
    expect(await second.hasCiphertext(file.sha256)).toBe(true);
    await remove(url, other, file);
    expect(await second.hasCiphertext(file.sha256)).toBe(false);
  });

  it('the proxy refuses an unsigned request before reading the body', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(100);
    await create(url, file);
    const target = new URL(`${url}/v1/uploads/${uploadIdOf(owner.account.address, file.sha256)}`);
    const status = await new Promise<number | undefined>((resolve, reject) => {
      const headers = { 'content-type': 'application/offset+octet-stream', 'content-length': '100', 'upload-offset': '0' };
      // The body is announced but never sent. The proxy must answer anyway.
      const sent = request(target, { method: 'PATCH', headers, agent: false }, (response) => {
        resolve(response.statusCode);
        sent.destroy();
      });
      sent.on('error', reject).flushHeaders();
    });
    expect(status).toBe(401);
  });

  it('the proxy refuses an upload that would fill its disk', async () => {
    const { url } = await world.startProxy({ limits: { freeBytesMin: 2 ** 52 } });
    const client = await world.proxyClient(url, owner);
    expect(await client.limits()).toMatchObject({ freeBytes: 0 });
    expect(await (await fetch(`${url}/v2/readiness`)).json()).toMatchObject({ blocker: 'disk' });
    await expect(client.uploadCiphertext(sourceFile(10))).rejects.toMatchObject({
      code: 'PROXY_STORAGE_FULL',
      text: { what: 'The storage node 1 says: The storage node cannot write the file: its disk is full.' },
    });
  });

  it('the proxy drops an upload that is not finished in time', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(100);
    await create(url, file);
    await patch(url, file, 0, file.content.subarray(0, 50));
    world.clock.offsetMs += 8 * 24 * 3600 * 1000;
    world.enrolOnChain(owner, entityRoles.owner);
    await create(url, sourceFile(10));
    expect((await patch(url, file, 50, file.content.subarray(50))).code).toBe('PROXY_UPLOAD_UNKNOWN');
    expect(readdirSync(join(world.folder, 'proxy', 'uploads'))).toHaveLength(1);
  });

  it('after a crash just before the hash check, the proxy completes the upload and removes stray files', async () => {
    const service = await world.startProxy();
    const file = sourceFile(4_000);
    const bad = sourceFile(3_000);
    await create(service.url, file);
    await create(service.url, bad);
    await service.stop();
    const uploads = join(world.folder, 'proxy', 'uploads');
    writeFileSync(join(uploads, uploadIdOf(owner.account.address, file.sha256)), file.content);
    writeFileSync(join(uploads, uploadIdOf(owner.account.address, bad.sha256)), systemRandom.bytes(3_000));
    writeFileSync(join(world.folder, 'proxy', 'ciphertexts', 'ab'.repeat(32)), 'stray');
    const again = await world.startProxy();
    const client = await world.proxyClient(again.url, owner);
    expect(await client.hasCiphertext(file.sha256)).toBe(true);
    expect(await client.hasCiphertext(bad.sha256)).toBe(false);
    await expect.poll(() => readdirSync(join(world.folder, 'proxy', 'ciphertexts'))).toEqual([file.sha256.slice(2)]);
  });

  it('an unfinished upload can be cancelled', async () => {
    const { url } = await world.startProxy();
    const file = sourceFile(100);
    await create(url, file);
    const path = `/v1/uploads/${uploadIdOf(owner.account.address, file.sha256)}`;
    expect((await send(url, pseudonymSigner(owner), 'DELETE', path, {})).status).toBe(204);
    expect((await patch(url, file, 0, file.content)).code).toBe('PROXY_UPLOAD_UNKNOWN');
  });

  it('a client needs a pseudonym to download a ciphertext, but not to download an artifact such as a proving key', async () => {
    const artifacts = join(world.folder, 'artifacts');
    mkdirSync(artifacts);
    const file = sourceFile(5_000_000);
    writeFileSync(join(artifacts, file.sha256.slice(2)), file.content);
    const { url } = await world.startProxy({ artifactsFolder: artifacts });
    const client = await world.proxyClient(url);
    expect(await codeOf(client.hasCiphertext(file.sha256))).toBe('PROXY_NEEDS_PSEUDONYM');
    expect((await fetch(`${url}/v1/ciphertexts/${file.sha256.slice(2)}`)).status).toBe(401);
    const destination = join(world.folder, 'artifact');
    await client.downloadArtifact({ sha256: file.sha256, bytes: file.bytes, destination });
    expect(Buffer.compare(readFileSync(destination), file.content)).toBe(0);
    expect((await fetch(`${url}/v1/keys/..%2f..%2fproxy.sqlite`)).status).toBe(404);
    expect((await fetch(`${url}/v1/keys/${file.sha256.slice(2)}`, { headers: { range: 'bytes=9000000-' } })).status).toBe(416);
  });

  it('a transfer stops when the caller aborts', async () => {
    const { url } = await world.startProxy();
    const client = await world.proxyClient(url, owner);
    const abort = new AbortController();
    const file = sourceFile(9_000_000);
    const upload = client.uploadCiphertext({ ...file, signal: abort.signal, onProgress: (done) => done > 0 && abort.abort() });
    await expect(upload).rejects.toMatchObject({ name: 'AbortError' });
    await client.uploadCiphertext(file);
  });

  it('the proxy refuses to start if its storage has a newer format', async () => {
    const service = await world.startProxy();
    await service.stop();
    const database = new DatabaseSync(join(world.folder, 'proxy', 'proxy.sqlite'));
    database.exec('PRAGMA user_version = 99');
    database.close();
    expect(await codeOf(world.startProxy())).toBe('HOME_FORMAT_NEWER');
  });

  it('the client reports SERVICE_UNREACHABLE if the proxy is down', async () => {
    const service = await world.startProxy();
    const client = await world.proxyClient(service.url, owner);
    await service.stop();
    expect(await codeOf(client.hasCiphertext(sourceFile(10).sha256))).toBe('SERVICE_UNREACHABLE');
  });
});
