/**
 * Parses `--into` and its related options, which say where a buyer's received data is written: to a local path or an S3 bucket.
 * They also say whether the table's files are merged, and how long the home keeps its own copy.
 */
import { resolve } from 'node:path';
import {
  isBucketAddress,
  KEEP_DAYS_MAX,
  parseBucketAddress,
  type RequestedBucketAccess,
  requireLocalPath,
} from '../../platform/operations/destination.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { readBucketAccess } from '../input/bucket-credentials.ts';
import type { BucketOptions } from '../input/bucket-options.ts';

export const compactedNote = "yes, so read it only with a reader of Delta Lake, such as Python's deltalake or DuckDB's delta_scan";
export const keepDaysWarning = 'Older periods stay only in the table. Vouchsafe cannot repair, show or export them. Back up the table.';

export interface DestinationOptions extends BucketOptions {
  readonly into?: string;
  readonly compact?: boolean;
  readonly keepDays?: string | false;
  readonly endpoint?: string;
}

export async function parseDestination(
  options: DestinationOptions,
): Promise<{ path?: string; compact?: boolean; keepDays?: number | null; bucket?: RequestedBucketAccess }> {
  const { into, compact, keepDays, endpoint, region, virtualHosted, credentialsFd, withSessionToken, awsProfile } = options;
  const chosen = {
    ...(into !== undefined && { path: parseDestinationPath(into) }),
    ...(compact !== undefined && { compact }),
    ...(keepDays !== undefined && { keepDays: keepDays === false ? null : wholeNumber(keepDays, '--keep-days', 1, KEEP_DAYS_MAX) }),
  };
  if ((endpoint ?? region ?? virtualHosted ?? credentialsFd ?? withSessionToken ?? awsProfile) === undefined) return chosen;
  if (endpoint === undefined) throw argumentInvalid('a bucket needs --endpoint, such as https://s3.eu-central-1.amazonaws.com');
  return { ...chosen, bucket: await readBucketAccess(endpoint, options) };
}

function parseDestinationPath(into: string): string {
  if (isBucketAddress(into)) return parseBucketAddress(into).address;
  requireLocalPath(into);
  return resolve(into);
}
