/**
 * The client for S3-compatible services. Import this file only where a bucket is used, because the AWS SDK is large.
 * Invariant: the SDK never queries a cloud metadata service. To ensure this, we set endpoint, region, credentials and modes explicitly.
 */
import { createHash } from 'node:crypto';
import { S3Client, S3ServiceException } from '@aws-sdk/client-s3';
import { newAgent } from '../http/connection/outgoing.ts';
import { beginWait } from '../system/waits.ts';
import { keysOfProfile } from './aws-profile.ts';
import { bucketKeys, NO_PROFILE_KEYS, type ServiceSettings } from './bucket-settings.ts';

/** The size of one part of a multipart upload. An upload keeps four parts in memory at a time. */
export const PART_BYTES = 8 * 2 ** 20;

/** Adds the MD5 hash to a request that uploads a file or a part of it. */
function withChecksum<Input extends object>(input: Input): Input {
  if (!('Body' in input && input.Body instanceof Uint8Array)) return input;
  return { ...input, ContentMD5: createHash('md5').update(input.Body).digest('base64') };
}

async function credentialsOf(settings: ServiceSettings) {
  const keys = settings.awsProfile === undefined ? bucketKeys.parse(settings) : await keysOfProfile(settings.awsProfile);
  if (keys === null) throw Object.assign(new Error('the AWS profile has no keys'), { code: NO_PROFILE_KEYS });
  const { sessionToken, ...pair } = keys;
  // An AWS profile does not say when its keys expire. A date in the past makes the SDK read the keys again for each request.
  return { ...pair, ...(sessionToken !== undefined && { sessionToken }), expiration: new Date(0) };
}

/** Creates an S3 client. The caller must destroy it after use. */
export function newBucketClient(settings: ServiceSettings, socketTimeout = 60_000): S3Client {
  const { endpoint, region, virtualHosted } = settings;
  const agent = newAgent({ url: endpoint });
  const client = new S3Client({
    endpoint,
    region,
    credentials: () => credentialsOf(settings),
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
    requestHandler: { httpAgent: agent, httpsAgent: agent, connectionTimeout: 10_000, socketTimeout },
  });
  // A bucket with Object Lock refuses an upload without a checksum. Content-MD5 is the checksum that S3 has always had.
  client.middlewareStack.add((next) => (args) => next({ ...args, input: withChecksum(args.input) }), { step: 'initialize' });
  client.middlewareStack.add(
    (next) => async (args) => {
      using _wait = beginWait(`the bucket at ${URL.parse(endpoint)?.host}`);
      return await next(args);
    },
    { step: 'initialize' },
  );
  return client;
}

export const isMissingObject = (error: unknown) => error instanceof S3ServiceException && error.name === 'NoSuchKey';

/** Describes an error of the SDK without its message, which can contain the access key. */
export function failureReason(error: unknown): string {
  const { name, code = name } = error as NodeJS.ErrnoException;
  return error instanceof S3ServiceException ? `HTTP ${error.$metadata.httpStatusCode} ${name.slice(0, 60)}` : code;
}
