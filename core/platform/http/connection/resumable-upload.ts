/**
 * Uploads an encrypted dataset to a storage server (a "proxy") with the resumable upload protocol tus 1.0.0, and signs each request.
 * We derive the upload's URL from the file's hash and the owner's key id.
 * The client can therefore resume an upload after a crash without storing any state.
 */
import type { FileHandle } from 'node:fs/promises';
import { DetailedError, type HttpRequest, type HttpResponse, type HttpStack, Upload } from 'tus-js-client';
import { AppError, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { english, say } from '../../../base/sentence.ts';
import { openForReading } from '../../system/encrypted-file.ts';
import type { RequestSigner } from '../request-signature.ts';
import { isTimeout, pauseAskedBy, type ServiceConnection, type ServiceResponse } from './service-connection.ts';
import { pieceBytes, Transfer } from './transfer.ts';

/** The delay before each retry, if the service is unreachable, or is busy and names no pause. */
const retryDelaysMs = [100, 500];

interface FileUpload {
  readonly file: string;
  readonly sha256: Hex;
  readonly bytes: number;
  /** The id by which the proxy identifies this upload. */
  readonly uploadId: string;
  readonly signer: RequestSigner;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

interface RunningUpload extends FileUpload {
  readonly transfer: Transfer;
}

/** @throws AppError `FILE_NOT_READABLE`, the proxy's errors, and the errors of {@link ServiceConnection} */
export async function uploadFile(connection: ServiceConnection, upload: FileUpload): Promise<void> {
  await using handle = await openForReading(upload.file);
  const transfer = new Transfer('upload', upload.bytes);
  await transfer.persist(() => run(connection, { ...upload, transfer }, handle));
}

function run(connection: ServiceConnection, upload: RunningUpload, handle: FileHandle): Promise<void> {
  upload.signal?.throwIfAborted();
  return new Promise((resolve, reject) => {
    /** The error of the last request. We save the whole error here, because tus-js-client passes on only the error's message. */
    let failure: unknown;
    const tus = new Upload(Buffer.alloc(0), {
      endpoint: connection.addressOf('/v1/uploads'),
      uploadUrl: connection.addressOf(`/v1/uploads/${upload.uploadId}`),
      uploadSize: upload.bytes,
      chunkSize: pieceBytes.max,
      metadata: { sha256: upload.sha256 },
      storeFingerprintForResuming: false,
      retryDelays: retryDelaysMs,
      fileReader: { openFile: async () => fileSource(handle, upload) },
      httpStack: signedHttpStack(connection, upload, (error) => {
        failure = error;
      }),
      onShouldRetry: (error) => isWorthRepeating(error, failure),
      onProgress: (sent, total) => upload.onProgress?.(sent, total),
      onSuccess: () => finish(resolve),
      onError: (error) => finish(() => reject(failure ?? uploadFailed(connection, error))),
    });
    const abort = () => void tus.abort().then(() => finish(() => reject(upload.signal?.reason)));
    const finish = (settle: () => void) => {
      upload.signal?.removeEventListener('abort', abort);
      settle();
    };
    upload.signal?.addEventListener('abort', abort, { once: true });
    tus.start();
  });
}

/** Returns the error for an upload that failed without a response. The usual cause is a file that shrank during the upload. */
function uploadFailed(connection: ServiceConnection, cause: Error): AppError {
  return new AppError(
    'UPLOAD_FAILED',
    {
      what: say`The upload to ${connection.serviceName} stopped: ${cause.message}.`,
      consequence: 'The upload is incomplete. The part that was already uploaded is kept.',
      remedy: 'Check that the encrypted file is still complete, then repeat the step.',
    },
    { data: { service: english(connection.serviceName) }, cause },
  );
}

function isWorthRepeating(error: Error, failure: unknown): boolean {
  // After a timeout, `Transfer.persist` decides.
  if (isAppError(failure, 'SERVICE_UNREACHABLE')) return !isTimeout(failure);
  const status = error instanceof DetailedError ? error.originalResponse?.getStatus() : undefined;
  return status !== undefined && [409, 423, 503].includes(status);
}

/** A chunk of the file. tus-js-client takes it from `fileSource` and passes it to our request. The library needs the field `size`. */
interface FilePart {
  readonly bytes: Uint8Array;
  readonly size: number;
  readonly offset: number;
}

function fileSource(handle: FileHandle, { bytes, transfer }: RunningUpload) {
  return {
    size: bytes,
    // The library's size of a chunk is fixed, but it accepts shorter ones.
    async slice(start: number) {
      const length = Math.min(transfer.nextBytes, bytes - start);
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, start);
      return {
        value: { bytes: buffer.subarray(0, bytesRead), size: bytesRead, offset: start } satisfies FilePart,
        done: bytesRead < length || start + length >= bytes,
      };
    },
    close() {
      // `uploadFile` closes the handle.
    },
  };
}

/**
 * Makes tus-js-client send its requests through our connection, which signs them.
 * We cannot sign in the library's `onBeforeRequest` hook, because that hook has no access to the request body.
 */
function signedHttpStack(connection: ServiceConnection, upload: RunningUpload, onFailure: (error: unknown) => void): HttpStack {
  return {
    getName: () => 'signed',
    createRequest: (method, url) => signedRequest(connection, upload, onFailure, method, url),
  };
}

function signedRequest(
  connection: ServiceConnection,
  upload: RunningUpload,
  onFailure: (error: unknown) => void,
  method: string,
  url: string,
): HttpRequest {
  const headers: Record<string, string> = {};
  const aborter = new AbortController();
  return {
    getMethod: () => method,
    getURL: () => url,
    setHeader(name, value) {
      headers[name.toLowerCase()] = value;
    },
    getHeader: (name) => headers[name.toLowerCase()],
    setProgressHandler: () => undefined,
    async send(part: FilePart | null) {
      onFailure(undefined);
      try {
        const basePath = new URL(connection.addressOf('/')).pathname;
        const path = new URL(url).pathname.slice(basePath.length - 1);
        if (connection.addressOf(path) !== url) throw connection.malformed(say`it redirects the upload to another address`);
        const request = {
          method,
          path,
          headers,
          ...(part === null ? {} : { body: part.bytes }),
          // The last chunk may be small, but the service hashes the whole file before it answers.
          isSlow: part !== null,
          isPatient: true,
          signer: upload.signer,
          signal: aborter.signal,
        };
        const exchange = () => connection.exchange(request);
        const response = await (part === null ? exchange() : upload.transfer.piece(part.offset, part.size, exchange));
        // The connection has waited as long as it may. The library would ignore the pause, and send its next request at once.
        if (pauseAskedBy(response) > 0) throw connection.refusalOf(response);
        if (response.status >= 400 && method !== 'HEAD') onFailure(connection.refusalOf(response));
        return responseOf(response);
      } catch (error) {
        onFailure(error);
        throw error;
      }
    },
    async abort() {
      aborter.abort();
    },
    getUnderlyingObject: () => undefined,
  };
}

function responseOf(response: ServiceResponse): HttpResponse {
  return {
    getStatus: () => response.status,
    getHeader: (name) => response.headers.get(name.toLowerCase()),
    getBody: () => new TextDecoder().decode(response.body),
    getUnderlyingObject: () => undefined,
  };
}
