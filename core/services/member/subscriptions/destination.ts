/** Checks the table that a user chooses for a subscription. */
import { isAbsolute } from 'node:path';
import { serviceSettings, settingsProblem } from '../../../adapters/blobs/bucket-settings.ts';
import type { GrowingTarget } from '../../../adapters/export/growing/shapes.ts';
import { assert } from '../../../base/assert.ts';
import { say } from '../../../base/sentence.ts';
import {
  type BucketAccess,
  invalidDestination,
  isBucketAddress,
  isCsvPath,
  parseBucketAddress,
  requireLocalPath,
} from '../../../operations/destination.ts';
import type { Listing } from '../../../sharing/listings/listing.ts';
import type { Member } from '../member.ts';
import { cannotBuy } from '../orders/accepted.ts';
import { withTableLock } from '../trade/delivery-folder.ts';

export interface Destination {
  readonly into: string | null;
  /** The setting with which a deleted table is written again. An existing table has its own. */
  readonly compact?: boolean | undefined;
  readonly bucket?: BucketAccess | null | undefined;
  readonly keepDays?: number | undefined;
}

interface Choice {
  readonly path?: string | undefined;
  readonly compact?: boolean | 'if-new' | undefined;
  readonly bucket?: BucketAccess | undefined;
  readonly keepDays?: number | null | undefined;
}

export function targetOf(
  { listingId, columns, feed }: Listing,
  { into, compact = false, bucket = null }: Destination,
): GrowingTarget | null {
  assert(feed !== null, 'a subscription is for a feed');
  if (into === null) return null;
  const series = columns.map(({ title, unit, kind }) => ({ title, unit, kind }));
  return { path: into, listingId, columns: series, cadence: feed.cadence, compact, bucket };
}

/** Returns what to store. Without a path, the choice is about the `current` table. @throws AppError if deliveries cannot go there */
export async function chooseDestination({ participant }: Member, listing: Listing, asked: Choice, current?: Destination) {
  const into = asked.path === undefined ? (current?.into ?? null) : checkedPath(asked.path);
  const kept = into === current?.into ? current : undefined;
  const bucket = checkedAccess(into, asked.bucket ?? kept?.bucket ?? null);
  if (asked.compact === true && (into === null || isCsvPath(into)))
    throw invalidDestination(say`Only a Delta table can be compacted.`, say`Choose a folder or a bucket for the deliveries.`);
  const keepDays = asked.keepDays === null ? undefined : (asked.keepDays ?? current?.keepDays);
  if (keepDays !== undefined && into === null)
    throw invalidDestination(
      say`Without a table, this computer has the only copy of the deliveries.`,
      say`Choose a folder or a bucket for the deliveries.`,
    );
  const target = targetOf(listing, { into, bucket, compact: kept?.compact });
  if (target === null) return { into, compact: false, bucket };
  const compact = await withTableLock(participant, target, (tables) => tables.chooseTable(target, asked.compact ?? null, {}));
  return { into, compact, bucket, keepDays };
}

function checkedPath(path: string): string {
  if (isBucketAddress(path)) return parseBucketAddress(path).address;
  requireLocalPath(path);
  if (!isAbsolute(path)) throw cannotBuy('SUBSCRIPTION_INVALID', say`The folder needs its complete path.`);
  return path;
}

function checkedAccess(into: string | null, access: BucketAccess | null): BucketAccess | null {
  if (into === null || !isBucketAddress(into)) {
    if (access === null) return null;
    throw invalidDestination(say`An endpoint and keys are only for an address of the form s3://bucket/path.`);
  }
  if (access === null)
    throw invalidDestination(
      say`A bucket needs the endpoint of its service, and keys.`,
      say`Add --endpoint. The command then asks for the keys.`,
    );
  const checked = serviceSettings.safeParse({ ...access, virtualHosted: access.virtualHosted ?? false });
  if (!checked.success) throw invalidDestination(settingsProblem(checked.error));
  return checked.data;
}
