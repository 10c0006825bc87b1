/**
 * Stores blobs in an S3-compatible bucket. Import this file only where a bucket is used, because the AWS SDK is large.
 * Invariant: the SDK never queries a cloud metadata service. To ensure this, we set endpoint, region, credentials and modes explicitly.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { DeleteObjectCommand, GetObjectCommand, HeadObjectCommand, NotFound, S3Client, S3ServiceException } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { newAgent } from '../http/connection/outgoing.ts';
import type { BlobStore, ByteRange } from './blob-store.ts';

export interface Bucket {
  readonly endpoint: string;
  readonly region: string;
  readonly name: string;
  /** Prefix of all object names. */
  readonly prefix: string;
  /** If true, the bucket's name is part of the URL's host name. If false, it is part of the URL's path. */
  readonly virtualHosted: boolean;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** The size of one part of a multipart upload. An upload keeps four parts in memory at a time. */
const PART_BYTES = 8 * 2 ** 20;

/** Adds the MD5 hash to a request that uploads a file or a part of it. */
function withChecksum<Input extends object>(input: Input): Input {
  if (!('Body' in input && input.Body instanceof Uint8Array)) return input;
  return { ...input, ContentMD5: createHash('md5').update(input.Body).digest('base64') };
}

/** On failure, every method calls `onFailure` and throws AppError `PROXY_BUCKET_FAILED`. */
export class BucketBlobStore implements BlobStore {
  readonly #client: S3Client;
  readonly #object: (sha256: Hex) => { readonly Bucket: string; readonly Key: string };
  readonly #onFailure: ((reason: string) => void) | undefined;

  constructor(bucket: Bucket, onFailure?: (reason: string) => void) {
    const { endpoint, region, name, prefix, virtualHosted, accessKeyId, secretAccessKey } = bucket;
    const agent = newAgent({ url: endpoint });
    this.#client = new S3Client({
      endpoint,
      region,
      credentials: { accessKeyId, secretAccessKey },
      // Set the mode explicitly. Otherwise the environment could select "auto", which queries the metadata service.
      defaultsMode: 'standard',
      useFipsEndpoint: false,
      useDualstackEndpoint: false,
      forcePathStyle: !virtualHosted,
      // By default the SDK sends a checksum after the body, and some S3 providers refuse such requests.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      // If the SDK sent the header "Expect: 100-continue", it would ignore our `agent`.
      expectContinueHeader: false,
      requestHandler: { httpAgent: agent, httpsAgent: agent, connectionTimeout: 10_000, socketTimeout: 60_000 },
    });
    // A bucket with Object Lock refuses an upload without a checksum. Content-MD5 is the checksum that S3 has always had.
    this.#client.middlewareStack.add((next) => (args) => next({ ...args, input: withChecksum(args.input) }), { step: 'initialize' });
    this.#object = (sha256) => ({ Bucket: name, Key: `${prefix}${sha256.slice(2)}` });
    this.#onFailure = onFailure;
  }

  size(sha256: Hex): Promise<number | null> {
    return this.#client.send(new HeadObjectCommand(this.#object(sha256))).then(
      ({ ContentLength }) => ContentLength ?? null,
      (error: unknown) => (error instanceof NotFound ? this.#confirmMissing(sha256) : this.#fail(error)),
    );
  }

  async read(sha256: Hex, range?: ByteRange): Promise<Readable> {
    const command = new GetObjectCommand({ ...this.#object(sha256), Range: range && `bytes=${range.start}-${range.end}` });
    return (await this.#client.send(command).catch(this.#fail)).Body as Readable;
  }

  async adopt(sha256: Hex, path: string): Promise<void> {
    const file = createReadStream(path);
    const upload = new Upload({ client: this.#client, params: { ...this.#object(sha256), Body: file }, partSize: PART_BYTES });
    await upload
      .done()
      .catch(this.#fail)
      .finally(() => file.destroy());
    await rm(path);
  }

  /** If the object is missing, Amazon's S3 reports success, but Google's storage answers 404. */
  async remove(sha256: Hex): Promise<void> {
    await this.#client.send(new DeleteObjectCommand(this.#object(sha256))).catch(this.#failUnlessMissing);
  }

  close(): void {
    this.#client.destroy();
  }

  /** HEAD gets the same empty 404 for a missing object and a missing bucket. The answer to GET names the cause, and needs no other right. */
  #confirmMissing(sha256: Hex): Promise<number | null> {
    return this.#client.send(new GetObjectCommand(this.#object(sha256))).then(({ Body, ContentLength }) => {
      // The object has arrived since the HEAD request.
      (Body as Readable).destroy();
      return ContentLength ?? null;
    }, this.#failUnlessMissing);
  }

  readonly #failUnlessMissing = (error: unknown): null =>
    error instanceof S3ServiceException && error.name === 'NoSuchKey' ? null : this.#fail(error);

  /**
   * Converts an SDK error to an AppError. Members may see that AppError.
   * We therefore drop the SDK's message, which can contain the bucket's access key.
   */
  readonly #fail = (error: unknown): never => {
    const { name, code = name } = error as NodeJS.ErrnoException;
    const reason = error instanceof S3ServiceException ? `HTTP ${error.$metadata.httpStatusCode} ${name.slice(0, 60)}` : code;
    this.#onFailure?.(reason);
    if (name === 'NoSuchBucket')
      throw new AppError('PROXY_BUCKET_FAILED', {
        what: 'The bucket of the storage node does not exist.',
        consequence: 'This step was not done. The node cannot store or serve files without its bucket.',
        remedy: 'The operator of the node must check the endpoint and the name of the bucket, or create the bucket.',
      });
    throw new AppError('PROXY_BUCKET_FAILED', {
      what: say`The storage node cannot use its bucket (${verbatim(reason)}).`,
      consequence: 'This step was not done. Files that were saved before are safe.',
      remedy: 'Try again later. If the problem persists, the operator of the node must check endpoint, region, bucket and credentials.',
    });
  };
}
