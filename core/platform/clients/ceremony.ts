/**
 * The HTTP client for a ceremony, in which members make the network's proving keys together.
 * An authority (one company's key service) hosts the ceremony, and each contributor downloads the latest files and uploads new ones
 * (docs/spec/formats-authorities.md, "The ceremony over HTTP").
 */
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import type { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say, sentenceOf } from '../../base/sentence.ts';
import { downloadFile } from '../http/connection/resumable-download.ts';
import type { ServiceConnection } from '../http/connection/service-connection.ts';
import { Transfer } from '../http/connection/transfer.ts';
import type { RequestSigner } from '../http/request-signature.ts';
import type { ArtifactFile, ArtifactSource } from '../proving/artifact-files.ts';
import {
  CEREMONY_CHUNK_BYTES,
  type CeremonyWatch,
  type HostResponse,
  hostResponseSchema,
  progressSchema,
} from '../rules/network/ceremony.ts';
import { poll, retry } from '../system/polling.ts';

const POLL_MS = 500;
const BUSY_PACE = { everyMs: POLL_MS, mostMs: 10_000, forMs: 120_000 };

/** The ceremony's own checks can overload its host. One refusal must not waste a contribution that took minutes. */
function despiteBusyHost<Result>(request: () => Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  return retry(request, (error) => isAppError(error, 'SERVICE_BUSY'), {
    ...BUSY_PACE,
    signal,
    awaited: "the ceremony's host, which is busy",
  });
}

export class CeremonyClient implements ArtifactSource {
  readonly #connection: ServiceConnection;
  readonly #signer: RequestSigner | undefined;
  readonly #prefix: string;

  /** Without a signer, `post` and `complete` do not work. A node contributes through the routes under `node/`. */
  constructor(connection: ServiceConnection, signer?: RequestSigner, prefix: '' | 'node/' = '') {
    this.#connection = connection;
    this.#signer = signer;
    this.#prefix = prefix;
  }

  info(signal?: AbortSignal): Promise<HostResponse> {
    return this.#connection.requestJson({ method: 'GET', path: '/v3/ceremony', signal }, hostResponseSchema);
  }

  downloadArtifact(file: Parameters<ArtifactSource['downloadArtifact']>[0]): Promise<void> {
    return downloadFile(this.#connection, { ...file, path: `/v3/ceremony/files/${file.sha256.slice(2)}` });
  }

  post<Value>(route: string, schema: z.ZodType<Value>, value: object = {}): Promise<Value> {
    const path = `/v3/ceremony/${this.#prefix}${route}`;
    return this.#connection.requestJson({ method: 'POST', path, signer: this.#signer, value }, schema);
  }

  /** Starts a step of the ceremony, and repeats the request until the hosting authority reports that the step is complete. */
  async complete(route: string, value: object = {}, { signal, onProgress }: CeremonyWatch = {}): Promise<void> {
    const ask = async () => {
      const progress = await despiteBusyHost(() => this.post(route, progressSchema, value), signal);
      if (progress === null) return 'complete';
      onProgress?.(sentenceOf(progress.step), progress.fraction);
      return undefined;
    };
    await poll(ask, { everyMs: POLL_MS, signal });
  }

  async upload(token: Hex, files: readonly ArtifactFile[], { signal, onProgress }: CeremonyWatch): Promise<void> {
    const headers = { 'content-type': 'application/offset+octet-stream', authorization: `Bearer ${token}` };
    const total = files.reduce((sum, { bytes }) => sum + bytes, 0);
    const transfer = new Transfer('upload', total);
    let sent = 0;
    for (const [position, { path, bytes }] of files.entries()) {
      const start = sent;
      await transfer.persist(async () => {
        for (let offset = sent - start; offset < bytes; offset = sent - start) {
          const end = Math.min(offset + transfer.nextBytes, offset + CEREMONY_CHUNK_BYTES, bytes);
          const body = await buffer(createReadStream(path, { start: offset, end: end - 1 }));
          const request = { method: 'PUT', path: `/v3/ceremony/uploads/${position}/${offset}`, headers, body, signal };
          await transfer.piece(sent, end - offset, async () => {
            await despiteBusyHost(() => this.#connection.request(request), signal);
            sent = start + end;
            onProgress?.(say`Uploading the files`, sent / total);
          });
        }
      });
    }
  }
}
