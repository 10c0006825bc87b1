/** Where the deliveries of a subscription go: a folder, a CSV file or a bucket (docs/spec/deliveries.md). */
import { z } from 'zod';
import { AppError } from '../base/app-error.ts';
import { sessionTokenLengthMax } from '../base/limits.ts';
import { type Sentence, say, verbatim } from '../base/sentence.ts';
import { line } from './shapes.ts';

/** The handler checks the form of these fields, so that it can name the wrong one. */
export const bucketAccess = z.strictObject({
  endpoint: z.string().max(300),
  region: z.string().max(300),
  virtualHosted: z.boolean().optional(),
  accessKeyId: z.string().max(1024).optional(),
  secretAccessKey: z.string().max(1024).optional(),
  sessionToken: z.string().max(sessionTokenLengthMax).optional(),
  /** In place of keys: the profile in ~/.aws that stores them. */
  awsProfile: z.string().max(1024).optional(),
});
export type BucketAccess = z.infer<typeof bucketAccess>;

const askedAccess = bucketAccess.partial({ region: true });
export type AskedAccess = z.infer<typeof askedAccess>;

/** A window never gives a secret, an AWS profile or a local path. Without `accessKeyId`, the secret window asks for a profile. */
export const windowBucket = bucketAccess
  .pick({ endpoint: true, region: true, virtualHosted: true, accessKeyId: true })
  .extend({ address: line(1100).regex(/^s3:\/\//) });
export type WindowBucket = z.infer<typeof windowBucket>;

/** `into` selects the dialog: for a folder with a Delta table, for one growing CSV file, or for a bucket's secret key. */
export const windowDestination = { into: z.enum(['table', 'csv', 'bucket']).optional(), bucket: windowBucket.optional() };

export const KEEP_DAYS_MAX = 36_500;
const keepDays = z.int().min(1).max(KEEP_DAYS_MAX);

export const destinationFields = {
  /** Without it, a table keeps its setting, and a new one does not compact. `if-new` turns it on only for a new Delta table. */
  compact: z.union([z.boolean(), z.literal('if-new')]).optional(),
  bucket: askedAccess.optional(),
  /** The home drops its copy of a period in the table this many days after the period's end. Null keeps all copies. */
  keepDays: keepDays.nullish(),
};

export const storedDestination = { compact: z.boolean().optional(), bucket: bucketAccess.nullish(), keepDays: keepDays.optional() };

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

/** Refuses an address, but not a Windows drive. The error names only the scheme, because the rest can hold a password. */
export function requireLocalPath(text: string): void {
  const [scheme] = /^[a-z][a-z\d+.-]{1,30}:(?=(?:[a-z\d]+:)*[/\\@])/i.exec(text.trim()) ?? [];
  if (scheme === undefined) return;
  throw invalidDestination(
    say`Vouchsafe cannot write to this address, which begins with "${verbatim(scheme)}".`,
    say`Give a path on this computer. The table of a subscription can also be at s3://bucket/path.`,
  );
}

/** `prefix` is empty or ends in a slash. Readers disagree about how to escape other characters than the allowed ones. */
export function parseBucketAddress(text: string): { readonly address: string; readonly name: string; readonly prefix: string } {
  const [, name, folders = ''] = /^s3:\/\/([a-z\d][\w.-]{2,254})((?:\/[\w=-][\w.=-]*)*)\/?$/i.exec(text) ?? [];
  if (name === undefined || folders.length > 800)
    throw invalidDestination(
      say`The address must have the form s3://bucket/path, with only letters from A to Z, digits and . _ - = in its names.`,
    );
  const address = `s3://${name}${folders}`;
  if (isCsvPath(address)) throw invalidDestination(say`A bucket can hold a Delta table, but no growing CSV file.`);
  return { address, name, prefix: `${folders}/`.slice(1) };
}
