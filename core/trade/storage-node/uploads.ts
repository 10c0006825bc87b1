/**
 * Stores owners' encrypted dataset files (ciphertexts) at a storage node, or proxy, with quotas and resumable uploads (the tus 1.0.0
 * protocol).
 * An upload's id is derived from the owner and the file's hash, so the upload can resume after a crash of the client or of the proxy.
 * Invariants: the proxy writes a chunk only after it has checked the chunk against the digest that the owner signed.
 * The proxy stores a file only after it has checked the hash of the whole file.
 */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { pipeline } from 'node:stream/promises';
import { type Configstore, FileStore } from '@tus/file-store';
import { Server as TusServer } from '@tus/server';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { AppError, fallBackTo, isAppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import { type Hex, isHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { blobNameOf, sendBlob } from '../../platform/blobs/blob-response.ts';
import { inTransaction } from '../../platform/home/service-database.ts';
import { requireSignedBody } from '../../platform/hosting/request-authentication.ts';
import { bodyBytes } from '../../platform/http/server/http-service.ts';
import type { ChainDataRecord, ChainEntity } from '../../platform/rules/chain/chain-reader.ts';
import { uploadChunkBytesMax, uploadIdOf } from '../../platform/rules/messages/proxy-messages.ts';
import { unlessMissing } from '../../platform/system/atomic-file.ts';
import type { HeldFile } from './damaged-files.ts';
import type { Authenticate, NodeBasics } from './node-basics.ts';
import type { UsageLimits } from './usage.ts';

export interface UploadLimits {
  /** The maximum size of one ciphertext. */
  readonly ciphertextBytesMax: number;
  /** The maximum number of unfinished uploads per pseudonym (an owner's account). */
  readonly ownerUploadsMax: number;
  /** The disk space that must stay free for the chain. */
  readonly freeBytesMin: number;
  /** An unfinished upload is dropped after this time. */
  readonly uploadLifetimeMs: number;
  /** An upload that has received no data is dropped after this time, because even an empty upload reserves quota. */
  readonly uploadStartMs: number;
}

interface UploadsOptions extends NodeBasics {
  readonly folder: string;
  readonly limits: UploadLimits & UsageLimits;
  /** Authenticates the owner before the proxy reads the body of the request. Call {@link requireSignedBody} after reading the body. */
  readonly authenticateUploader: Authenticate;
}

/** Statistics on a proxy's ciphertexts, unfinished uploads and free disk space. */
export interface UploadStorage {
  readonly ciphertexts: number;
  readonly ciphertextBytes: number;
  readonly uploads: number;
  readonly uploadBytes: number;
  /** The quota usage of the pseudonym that uses the most. */
  readonly largestOwnerBytes: number;
  /** The usage at which that pseudonym reaches its fair share of the disk or of the total quota. */
  readonly fairShareBytes: number;
  readonly freeBytes: number;
}

interface UploadRow extends HeldFile {
  readonly id: string;
}

const uploadPath = '/v1/uploads';
const idHeader = 'vouchsafe-upload-id';
/** The request headers that the proxy passes to the tus server. */
const tusFields = ['tus-resumable', 'upload-offset', 'upload-length', 'upload-metadata', 'content-type'];
/** The response headers that the proxy passes from the tus server to the client. */
const tusResponseFields = ['tus-resumable', 'upload-offset', 'upload-length', 'location'];

// Stop `FileStore` from creating the upload folder. The proxy creates that folder itself.
// If `FileStore` tried to create the folder, it would not wait for the result, so a failure would crash the process.
Object.assign(FileStore.prototype, { checkOrCreateDirectory: () => undefined });

export class ProxyUploads {
  readonly #options: UploadsOptions;
  readonly #store: FileStore;
  readonly #tus: TusServer;
  readonly #knownFile: StatementSync;
  /** Uploads whose hash is being checked. */
  readonly #finishing = new Map<string, Promise<void>>();
  /** The files that the proxy is removing. A storage bucket (storage.ts) reports such a file as present until the removal ends. */
  readonly #removing = new Map<Hex, Promise<void>>();
  /** One entry for each chunk that is being written. */
  readonly #writing = new Set<UploadRow>();

  private constructor(options: UploadsOptions) {
    this.#options = options;
    this.#knownFile = options.database.prepare(
      'SELECT 1 FROM ciphertext WHERE sha256 = :sha256 UNION ALL SELECT 1 FROM upload WHERE sha256 = :sha256',
    );
    this.#store = new FileStore({ directory: options.folder, configstore: uploadStates(options.database) });
    this.#tus = new TusServer({
      path: uploadPath,
      datastore: this.#store,
      relativeLocation: true,
      maxSize: options.limits.ciphertextBytesMax,
      allowedOrigins: () => false,
      namingFunction: (request) => {
        const id = request.headers.get(idHeader);
        assert(id !== null, 'an upload must have an id before it is passed to tus');
        return id;
      },
    });
  }

  /** Opens the uploads and completes any work that a crash interrupted. */
  static async open(options: UploadsOptions): Promise<ProxyUploads> {
    await mkdir(options.folder, { recursive: true, mode: 0o700 });
    const uploads = new ProxyUploads(options);
    // If the proxy's S3 bucket fails, start anyway, because the proxy can still re-encrypt keys for buyers.
    // The failure is already logged. A pending upload completes when its owner retries.
    await uploads.#recover().catch(fallBackTo(undefined, 'PROXY_BUCKET_FAILED'));
    return uploads;
  }

  addRoutes(app: FastifyInstance): void {
    const { authenticateOwner, authenticateUploader, authenticateReader, blobs, database, disk } = this.#options;
    app.post(uploadPath, async (request, reply) => this.#create(request, reply, await authenticateOwner(request)));
    const route = `${uploadPath}/:id`;
    type Route = { Params: { id: string } };
    app.head<Route>(route, async (request, reply) => {
      const upload = this.#uploadOf(request.params.id, await authenticateOwner(request));
      await this.#settled(upload.id);
      // If all bytes have already arrived, an earlier attempt to store the finished file may have failed. So try to store it again.
      if ((await this.#written(upload)) === upload.size) await this.#finish(upload);
      return this.#passToTus(request, reply, upload.id);
    });
    /**
     * The upload that each request belongs to. The proxy looks up the upload before it reads the chunk in the request's body.
     * So only the owner of an upload can make the proxy buffer a chunk.
     */
    const announced = new WeakMap<FastifyRequest['raw'], UploadRow>();
    const announce = async (request: FastifyRequest<Route>) => {
      announced.set(request.raw, this.#uploadOf(request.params.id, await authenticateUploader(request)));
    };
    app.patch<Route>(route, { bodyLimit: uploadChunkBytesMax, onRequest: announce }, async (request, reply) => {
      requireSignedBody(request);
      const upload = announced.get(request.raw);
      assert(upload !== undefined, 'the upload must be looked up before its chunk is read');
      this.#writing.add(upload);
      try {
        const response = await disk.withRoom(upload.owner, bodyBytes(request).length, () => this.#askTus(request, upload.id));
        const received = Number(response.headers.get('upload-offset'));
        database.prepare('UPDATE upload SET received = ? WHERE id = ?').run(received, upload.id);
        if (received === upload.size) await this.#finish(upload);
        return await sendTusResponse(reply, response);
      } finally {
        this.#writing.delete(upload);
      }
    });
    app.delete<Route>(route, async (request, reply) => {
      const upload = this.#uploadOf(request.params.id, await authenticateOwner(request));
      await this.#settled(upload.id);
      return this.#passToTus(request, reply, upload.id);
    });
    type BlobRoute = { Params: { sha256: string } };
    for (const method of ['GET', 'HEAD'] as const)
      app.route<BlobRoute>({
        method,
        url: '/v1/ciphertexts/:sha256',
        handler: async (request, reply) => {
          await authenticateReader(request);
          return sendBlob(request, reply, blobs, blobNameOf(request.params.sha256));
        },
      });
  }

  /** Returns storage statistics. An unfinished upload counts with the size of the complete file, as it does for an owner's quota. */
  async storage(): Promise<UploadStorage> {
    const { database, folder, usage } = this.#options;
    const kept = usage.totals();
    const largest = usage.largestOwner();
    const fairShareBytes = largest === undefined ? 0 : largest.used + this.roomOf(largest.owner);
    const unfinished = database.prepare('SELECT COUNT(*) AS count, TOTAL(size) AS bytes FROM upload').get() as {
      count: number;
      bytes: number;
    };
    const disk = await statfs(folder);
    return {
      largestOwnerBytes: largest?.used ?? 0,
      fairShareBytes,
      ciphertexts: kept.files,
      ciphertextBytes: kept.bytes,
      uploads: unfinished.count,
      uploadBytes: unfinished.bytes,
      freeBytes: disk.bavail * disk.bsize,
    };
  }

  /** Drops uploads that have expired or never started, and those whose file has since been copied from another proxy. */
  async dropExpired(): Promise<void> {
    const { database, clock, limits, damaged } = this.#options;
    const createdBefore = (ms: number) =>
      database.prepare('SELECT id, owner, sha256, size FROM upload WHERE created_ms < ?').all(ms) as unknown as UploadRow[];
    const nowMs = clock.nowMs();
    const expired = createdBefore(nowMs - limits.uploadLifetimeMs);
    for (const upload of createdBefore(nowMs - limits.uploadStartMs)) {
      const isCopied = this.holds(upload.owner, upload.sha256) && !damaged.has(upload.sha256);
      if (isCopied || (await this.#isUnbegun(upload))) expired.push(upload);
    }
    for (const { id } of expired) {
      if (this.#finishing.has(id) || [...this.#writing].some((writing) => writing.id === id)) continue;
      await this.#drop(id);
    }
  }

  /**
   * Returns whether an upload has received no data.
   * If the upload's file is missing, the method also looks in the blob store, which contains the finished files.
   * The proxy may have moved the finished file there just before a crash.
   */
  async #isUnbegun(upload: UploadRow): Promise<boolean> {
    const written = await this.#written(upload);
    return written === 0 || (written === null && (await this.#options.blobs.size(upload.sha256)) !== upload.size);
  }

  /** Returns the number of bytes received. Returns null if the upload never started, or its file has moved to the blob store. */
  async #written(upload: UploadRow): Promise<number | null> {
    return (await stat(join(this.#options.folder, upload.id)).catch(unlessMissing))?.size ?? null;
  }

  async #recover(): Promise<void> {
    const { database, blobs } = this.#options;
    await this.dropExpired();
    for (const upload of database.prepare('SELECT id, owner, sha256, size FROM upload').all() as unknown as UploadRow[]) {
      const written = await this.#written(upload);
      if (written === null && (await blobs.size(upload.sha256)) === upload.size) this.#record(upload);
      else if (written === upload.size) await this.#finish(upload).catch((error: unknown) => this.#logRecovery(upload, error));
    }
  }

  /**
   * Removes stored files that the database does not list, for example after the database was restored from a backup.
   * Safe to run during uploads and replication.
   */
  async removeStrayFiles(signal: AbortSignal): Promise<void> {
    for await (const sha256 of this.#options.blobs.list?.() ?? []) {
      if (signal.aborted) return;
      if (this.#isStray(sha256)) await this.#removeBlob(sha256);
    }
  }

  /**
   * Returns whether the database does not know this file. Uploads and copies are never mistaken for stray files, because their rows are
   * written first. Always false for a store that cannot be listed, which keeps unknown files.
   */
  #isStray(sha256: Hex): boolean {
    return this.#options.blobs.list !== undefined && this.#knownFile.get({ sha256 }) === undefined;
  }

  #removeBlob(sha256: Hex): Promise<void> {
    const removal = this.#removing.getOrInsertComputed(sha256, () => this.#options.blobs.remove(sha256));
    return removal.finally(() => this.#removing.delete(sha256));
  }

  #logRecovery(upload: UploadRow, error: unknown): void {
    if (!isAppError(error) || error.code === 'PROXY_BUCKET_FAILED') throw error;
    this.#options.log({ event: 'upload-dropped', data: { sha256: upload.sha256, code: error.code } });
  }

  async #create(request: FastifyRequest, reply: FastifyReply, owner: ChainEntity): Promise<FastifyReply> {
    const { database, clock, limits, orders } = this.#options;
    await this.dropExpired();
    const size = announcedSize(request.headers['upload-length'], limits.ciphertextBytesMax);
    const sha256 = announcedHash(request.headers['upload-metadata']);
    const id = uploadIdOf(owner.pseudonym, sha256);
    await this.#settled(id);
    await this.#removing.get(sha256);
    if (!this.#isStray(sha256) && (await this.#intactSize(sha256)) === size) {
      // Another owner may have uploaded the same file. Record this owner too, so the proxy keeps the file until both have deleted it.
      inTransaction(database, () => {
        orders.requireFileKept(owner.pseudonym, sha256);
        if (this.holds(owner.pseudonym, sha256)) return;
        this.#requireQuota(owner.pseudonym, id, size);
        this.#options.disk.requireRoom(owner.pseudonym, limits.overheadBytes);
        this.#hold({ owner: owner.pseudonym, sha256, size });
      });
      throw new AppError('PROXY_CIPHERTEXT_EXISTS', {
        what: 'The storage node has this file already.',
        consequence: 'Nothing needs to be uploaded.',
        remedy: 'Continue with the next step.',
      });
    }
    this.#options.disk.requireRoom(owner.pseudonym, size);
    this.#requireRoom({ owner: owner.pseudonym, sha256, size });
    inTransaction(database, () => {
      orders.requireFileKept(owner.pseudonym, sha256);
      this.#requireQuota(owner.pseudonym, id, size);
      database
        .prepare('INSERT OR REPLACE INTO upload (id, owner, sha256, size, created_ms, state) VALUES (?, ?, ?, ?, ?, NULL)')
        .run(id, owner.pseudonym, sha256, size, clock.nowMs());
    });
    return this.#passToTus(request, reply, id);
  }

  /** Checks the total quota. A file that is already stored needs no further space, because that quota counts each file once. */
  #requireRoom({ owner, sha256, size }: HeldFile): void {
    const { database, usage } = this.#options;
    if (database.prepare('SELECT 1 FROM ciphertext WHERE sha256 = ? AND size = ?').get(sha256, size) === undefined)
      usage.requireRoom(owner, size);
  }

  #requireQuota(owner: Hex, id: string, size: number): void {
    const { database, limits, usage } = this.#options;
    usage.requireQuota(owner, size, id);
    const uploads = Number(database.prepare('SELECT COUNT(*) AS count FROM upload WHERE owner = ? AND id <> ?').get(owner, id)?.count);
    if (uploads < limits.ownerUploadsMax) return;
    throw new AppError('PROXY_QUOTA_EXCEEDED', {
      what: say`You have reached the limit of ${uploads} unfinished uploads at this storage node.`,
      consequence: 'Nothing was uploaded. Your stored files are kept.',
      remedy: 'Finish or cancel one of them.',
    });
  }

  /** Returns what is left of a pseudonym's fair share of the disk and of the total quota. */
  roomOf(owner: Hex): number {
    const { usage, disk } = this.#options;
    return Math.min(usage.roomOf(owner), disk.roomOf(owner));
  }

  /** Returns an unfinished upload only to its owner. Any other signer gets the same error as for an upload that does not exist. */
  #uploadOf(id: string, owner: ChainEntity): UploadRow {
    const row = this.#options.database
      .prepare('SELECT id, owner, sha256, size FROM upload WHERE id = ? AND owner = ?')
      .get(id, owner.pseudonym);
    if (row === undefined) throw uploadUnknown();
    return row as unknown as UploadRow;
  }

  async #passToTus(request: FastifyRequest, reply: FastifyReply, id: string): Promise<FastifyReply> {
    return sendTusResponse(reply, await this.#askTus(request, id));
  }

  /** Passes the request to the tus server. If that server refuses the request, throws an AppError. */
  async #askTus(request: FastifyRequest, id: string): Promise<Response> {
    const headers = new Headers({ [idHeader]: id });
    for (const name of tusFields) {
      const value = request.headers[name];
      if (typeof value === 'string') headers.set(name, value);
    }
    const body = bodyBytes(request);
    if (body.length > 0) headers.set('content-length', String(body.length));
    const response = await this.#tus.handleWeb(
      new Request(`http://uploads${request.raw.url}`, {
        method: request.method,
        headers,
        body: body.length > 0 ? new Uint8Array(body) : null,
      }),
    );
    if (response.status < 400) return response;
    throw await tusRefusal(response);
  }

  #finish(upload: UploadRow): Promise<void> {
    return this.#finishing.getOrInsertComputed(upload.id, () =>
      this.#checkAndStore(upload).finally(() => this.#finishing.delete(upload.id)),
    );
  }

  /** If the proxy is checking the hash of this upload, waits until the check has ended. */
  async #settled(id: string): Promise<void> {
    await this.#finishing.get(id)?.catch(() => undefined); // a failure is reported by the request that started the check
  }

  async #checkAndStore(upload: UploadRow): Promise<void> {
    const { folder, blobs, damaged, usage, log } = this.#options;
    const path = join(folder, upload.id);
    const hash = createHash('sha256');
    await pipeline(createReadStream(path), hash);
    if (`0x${hash.digest('hex')}` !== upload.sha256) {
      await this.#drop(upload.id);
      throw new AppError('PROXY_UPLOAD_DIGEST_MISMATCH', {
        what: 'The uploaded file does not have the SHA-256 that was announced for it.',
        consequence: 'The storage node discarded the file, so nothing was stored.',
        remedy: 'Upload the file again. If this error repeats, the file has changed since it was encrypted, so encrypt the data again.',
      });
    }
    try {
      // Check the total quota again, because another upload may have used the remaining space.
      this.#requireRoom(upload);
    } catch (error) {
      await this.#drop(upload.id);
      throw error;
    }
    await usage.whileStoring(upload, async () => {
      await this.#removing.get(upload.sha256);
      await blobs.adopt(upload.sha256, path);
      damaged.remove(upload.sha256);
      this.#record(upload);
    });
    log({ event: 'ciphertext-stored', data: { sha256: upload.sha256, bytes: upload.size } });
  }

  #record(upload: UploadRow): void {
    const { database } = this.#options;
    inTransaction(database, () => {
      database.prepare('DELETE FROM upload WHERE id = ?').run(upload.id);
      this.#hold(upload);
    });
  }

  /**
   * Checks that a file from another proxy fits the size limit and the quotas.
   * @throws AppError `PROXY_QUOTA_EXCEEDED`, `REQUEST_TOO_LARGE`
   */
  requireRoomForCopy({ owner, sha256, size }: HeldFile): void {
    if (this.holds(owner, sha256)) return;
    requireSize(size, this.#options.limits.ciphertextBytesMax);
    this.#requireRoom({ owner, sha256, size });
    this.#options.usage.requireQuota(owner, size, uploadIdOf(owner, sha256));
  }

  /** Stores the file at `path`, which comes from another proxy. The caller must have checked its hash. */
  async keepCopy(file: HeldFile, path: string): Promise<void> {
    const { database, blobs, damaged } = this.#options;
    await this.#removing.get(file.sha256);
    // Record the file first, and mark it as damaged until its bytes are stored.
    // After a crash, the proxy then fetches the file again, and the bucket contains no object that the database lacks.
    inTransaction(database, () => {
      this.requireRoomForCopy(file);
      if (this.holds(file.owner, file.sha256)) return;
      this.#hold(file);
      damaged.add(file.sha256);
    });
    await blobs.adopt(file.sha256, path);
    damaged.remove(file.sha256);
  }

  async #intactSize(sha256: Hex): Promise<number | null> {
    const size = await this.#options.blobs.size(sha256);
    return this.#options.damaged.has(sha256) ? null : size;
  }

  /** Whether the proxy stores the dataset's complete encrypted file for the dataset's owner. The size must match the chain's record. */
  async hasWhole({ owner, ciphertextHash, ciphertextSize }: ChainDataRecord): Promise<boolean> {
    const size = await this.#intactSize(ciphertextHash);
    // Query the size first, and call `holds` second. The owner may delete the file while the proxy waits for the bucket's answer.
    return BigInt(size ?? -1) === ciphertextSize && !this.#removing.has(ciphertextHash) && this.holds(owner, ciphertextHash);
  }

  /** Whether the database lists the file as stored for this owner. */
  holds(owner: Hex, sha256: Hex): boolean {
    return this.#options.database.prepare('SELECT 1 FROM ciphertext WHERE sha256 = ? AND owner = ?').get(sha256, owner) !== undefined;
  }

  #hold({ sha256, owner, size }: HeldFile): void {
    const { database, clock } = this.#options;
    database
      .prepare('INSERT INTO ciphertext (sha256, owner, size, stored_ms) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING')
      .run(sha256, owner, size, clock.nowMs());
  }

  async #drop(id: string): Promise<void> {
    await rm(join(this.#options.folder, id), { force: true });
    this.#options.database.prepare('DELETE FROM upload WHERE id = ?').run(id);
  }

  /** Removes the owner's file and its unfinished upload, if there are any. The caller must check that no buyer needs the file. */
  async forget(owner: Hex, sha256: Hex): Promise<void> {
    await this.cancel(owner, sha256);
    await this.release(sha256, owner);
  }

  /** Removes the owner's unfinished upload, if there is one. */
  async cancel(owner: Hex, sha256: Hex): Promise<void> {
    const id = uploadIdOf(owner, sha256);
    await this.#settled(id);
    await this.#drop(id);
    // Wait again, because the last chunk may have arrived meanwhile and started a hash check.
    await this.#settled(id);
  }

  /** Gives the owner's quota back, and removes the file unless another owner holds it too. */
  async release(sha256: Hex, owner: Hex): Promise<void> {
    const { database, usage, disk } = this.#options;
    const holders = database.prepare('SELECT owner, size FROM ciphertext WHERE sha256 = ?').all(sha256);
    const own = holders.find((holder) => holder.owner === owner);
    if (own === undefined) return;
    // Delete the database row last. After a crash or a failure, a repeated request then still finds the file, even in a bucket.
    if (holders.length === 1) await this.#removeBlob(sha256);
    else for (const room of [usage, disk]) room.noteFileLeft(owner, Number(own.size));
    database.prepare('DELETE FROM ciphertext WHERE sha256 = ? AND owner = ?').run(sha256, owner);
  }
}

/** Returns the store in which the tus server saves the state of each upload. The store uses the proxy's database. */
function uploadStates(database: DatabaseSync): Configstore {
  const read = database.prepare('SELECT state FROM upload WHERE id = ?');
  const write = database.prepare('UPDATE upload SET state = ? WHERE id = ?');
  const remove = database.prepare('DELETE FROM upload WHERE id = ?');
  return {
    async get(id) {
      const row = read.get(id) as { state: string | null } | undefined;
      return row?.state == null ? undefined : JSON.parse(row.state);
    },
    async set(id, state) {
      write.run(JSON.stringify(state), id);
    },
    async delete(id) {
      remove.run(id);
    },
  };
}

function announcedSize(field: string | string[] | undefined, bytesMax: number): number {
  const size = typeof field === 'string' && /^\d{1,15}$/.test(field) ? Number(field) : 0;
  if (size === 0)
    throw new AppError('REQUEST_MALFORMED', {
      what: 'The upload does not say how many bytes it has.',
      consequence: 'Nothing was uploaded.',
      remedy: 'Give the size in Upload-Length. It must be greater than zero.',
    });
  requireSize(size, bytesMax);
  return size;
}

function requireSize(size: number, bytesMax: number): void {
  if (size > bytesMax)
    throw new AppError('REQUEST_TOO_LARGE', {
      what: say`The file has ${size} bytes; the storage node takes files up to ${bytesMax} bytes.`,
      consequence: 'Nothing was uploaded.',
      remedy: 'Split the dataset, or use a storage node that takes larger files.',
    });
}

/**
 * Parses the HTTP header `Upload-Metadata: sha256 <value>`. Refuses any other metadata.
 * The value is the base64 encoding of a text: the hash in hexadecimal, with the prefix 0x.
 */
function announcedHash(field: string | string[] | undefined): Hex {
  const encoded = typeof field === 'string' ? /^sha256 ([A-Za-z0-9+/=]{1,120})$/.exec(field)?.[1] : undefined;
  const text = encoded === undefined ? '' : Buffer.from(encoded, 'base64').toString('latin1');
  if (!isHex(text) || text.length !== 66)
    throw new AppError('REQUEST_MALFORMED', {
      what: 'The upload does not announce the SHA-256 of its file.',
      consequence: 'Nothing was uploaded.',
      remedy: 'Give it in Upload-Metadata as "sha256".',
    });
  return text;
}

function uploadUnknown(): AppError {
  return new AppError('PROXY_UPLOAD_UNKNOWN', {
    what: 'The storage node has no such upload or file from you.',
    consequence: 'Nothing was changed. The storage node deletes uploads that are not finished in time.',
    remedy: 'Begin the upload again.',
  });
}

async function tusRefusal(response: Response): Promise<AppError> {
  if (response.status === 404 || response.status === 410) return uploadUnknown();
  const reason = (await response.text()).trim();
  if (response.status === 409)
    return new AppError('PROXY_UPLOAD_OFFSET', {
      what: 'The part does not begin at the current offset of the upload.',
      consequence: 'This part of the file was not stored. Earlier parts are kept.',
      remedy: 'Ask the storage node how many bytes it has received (the offset), and resume the upload from there.',
    });
  if (response.status >= 500)
    return new AppError('PROXY_WRITE_FAILED', {
      what: say`The storage node could not store this part (${/\bE[A-Z]+(?=:)/.exec(reason)?.[0] ?? say`unknown reason`}).`,
      consequence: 'This part may be incomplete. The upload resumes after the last stored byte.',
      remedy: 'Repeat the upload later. If this repeats, tell the operator of the storage node.',
    });
  return new AppError('PROXY_UPLOAD_REFUSED', {
    what: say`The storage node refuses the upload: ${reason}.`,
    consequence: 'This part was not stored.',
    remedy: 'Upload with the Vouchsafe app or command line of this version.',
  });
}

async function sendTusResponse(reply: FastifyReply, response: Response): Promise<FastifyReply> {
  for (const name of tusResponseFields) {
    const value = response.headers.get(name);
    if (value !== null) reply.header(name, value);
  }
  return reply.code(response.status).send();
}
