/**
 * A subscription buys a machine's readings period by period, and writes them to a destination: a folder with a Delta table, a growing CSV
 * file, or an S3 bucket. This file has the schemas and checks for choosing that destination (docs/spec/subscriptions.md#deliveries).
 */
import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { sessionTokenLengthMax } from '../../base/limits.ts';
import { type Sentence, say, verbatim } from '../../base/sentence.ts';
import { line } from './shapes.ts';

/**
 * How to reach a bucket.
 * The schema is deliberately loose, because the handler validates the fields, and can name the wrong one in its error.
 */
export const bucketAccess = z.strictObject({
  endpoint: z.string().max(300),
  region: z.string().max(300),
  virtualHosted: z.boolean().optional(),
  accessKeyId: z.string().max(1024).optional(),
  secretAccessKey: z.string().max(1024).optional(),
  sessionToken: z.string().max(sessionTokenLengthMax).optional(),
  /** The profile in ~/.aws from which to read the keys, if they are not given here. */
  awsProfile: z.string().max(1024).optional(),
});
export type BucketAccess = z.infer<typeof bucketAccess>;

const requestedBucketAccess = bucketAccess.partial({ region: true });
export type RequestedBucketAccess = z.infer<typeof requestedBucketAccess>;

/**
 * The bucket settings that the app's ordinary window may send. It never sends a secret, an AWS profile or a local path.
 * A separate window asks for the secret key, or for a profile if `accessKeyId` is missing.
 */
export const windowBucket = bucketAccess
  .pick({ endpoint: true, region: true, virtualHosted: true, accessKeyId: true })
  .extend({ address: line(1100).regex(/^s3:\/\//) });
export type WindowBucket = z.infer<typeof windowBucket>;

/** `into` selects the dialog: for a folder with a Delta table, for one growing CSV file, or for a bucket's secret key. */
export const windowDestination = { into: z.enum(['table', 'csv', 'bucket']).optional(), bucket: windowBucket.optional() };

export const KEEP_DAYS_MAX = 36_500;
const keepDays = z.int().min(1).max(KEEP_DAYS_MAX);

export const destinationFields = {
  /**
   * Whether to merge the table's small files. If omitted, an existing table keeps its setting, and a new one does not compact.
   * `if-new` turns compaction on only for a new Delta table.
   */
  compact: z.union([z.boolean(), z.literal('if-new')]).optional(),
  bucket: requestedBucketAccess.optional(),
  /**
   * The program keeps its own copy of each period.
   * Once a period is in the table, that copy is deleted this many days after the period's end. Null keeps all copies.
   */
  keepDays: keepDays.nullish(),
};

export const storedDestination = {
  compact: z.boolean().optional(),
  bucket: bucketAccess.nullish(),
  keepDays: keepDays.optional(),
  mountPoint: z.string().optional(),
};

export const destinationView = {
  compact: z.boolean(),
  keepDays: keepDays.nullable(),
  bucket: z.strictObject({ endpoint: line(300), region: line(300), awsProfile: line(256).optional() }).nullable(),
};

export const isCsvPath = (text: string) => /[^/\\]\.csv$/i.test(text);
export const isBucketAddress = (text: string) => /^s3:\/\//i.test(text);

export function invalidDestination(what: Sentence, remedy: Sentence = say`Correct it and try again.`): AppError {
  return new AppError('DESTINATION_INVALID', { what, consequence: 'Nothing was changed.', remedy });
}

export function notMounted(mountPoint: string, cause?: unknown): AppError {
  const text = {
    what: say`The table's drive is not mounted at ${mountPoint}.`,
    consequence: 'The deliveries are kept in Vouchsafe, and are written later.',
    remedy: 'Mount the drive, or choose another destination.',
  };
  return new AppError('DISK_NOT_WRITABLE', text, { cause });
}

/**
 * Throws if the text is a URL and not a local path. A Windows drive such as `C:` is accepted.
 * The error names only the URL's scheme, because the rest can hold a password.
 */
export function requireLocalPath(text: string): void {
  const [scheme] = /^[a-z][a-z\d+.-]{1,30}:(?=(?:[a-z\d]+:)*[/\\@])/i.exec(text.trim()) ?? [];
  if (scheme === undefined) return;
  throw invalidDestination(
    say`Vouchsafe cannot write to this address, which begins with "${verbatim(scheme)}".`,
    say`Give a path on this computer. The table of a subscription can also be at s3://bucket/path.`,
  );
}

/**
 * Parses `s3://bucket/path`, and throws if it is invalid. `prefix` is empty or ends in a slash.
 * Only a few characters are allowed, because the tools that read the table escape other characters in different ways.
 */
export function parseBucketAddress(text: string): { readonly address: string; readonly name: string; readonly prefix: string } {
  const [, name, folders = ''] = /^s3:\/\/([a-z\d][\w.-]{2,254})((?:\/[\w=-][\w.=-]*)*)\/?$/i.exec(text) ?? [];
  if (name === undefined || folders.length > 800)
    throw invalidDestination(
      say`The address must have the form s3://bucket/path, with only letters from A to Z, digits and . _ - = in its names.`,
    );
  const address = `s3://${name}${folders}`;
  if (isCsvPath(address))
    throw invalidDestination(say`A growing CSV file cannot be stored in an S3 bucket. Only a Delta table can be stored there.`);
  return { address, name, prefix: `${folders}/`.slice(1) };
}
