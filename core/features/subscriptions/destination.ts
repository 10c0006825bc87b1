/**
 * Describes and validates the destination to which a buyer's feed data is written: a Delta table in a folder or an S3 bucket, or a CSV
 * file. A subscription has its own destination, unless its feed belongs to a fleet, whose machines all write into one table.
 */
import { dirname, isAbsolute } from 'node:path';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { serviceSettings, settingsProblem, withDefaults } from '../../platform/blobs/bucket-settings.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import {
  type BucketAccess,
  invalidDestination,
  isBucketAddress,
  isCsvPath,
  parseBucketAddress,
  type RequestedBucketAccess,
  requireLocalPath,
} from '../../platform/operations/destination.ts';
import type { GrowingTarget, ListedSeries } from '../feeds/tables/shapes.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { withTableLock } from './delivery-table.ts';
import type { FleetRequirements } from './fleet-rules.ts';
import { mountPointOf } from './mount-point.ts';

/** The fleet to which a feed belongs, and the name of the feed's machine in it. */
export interface FleetMembership extends FleetRequirements {
  readonly name: string;
  readonly machine: string;
  readonly tableId: Hex;
  readonly checkColumns?: true | undefined;
  readonly recordsPeriods?: true | undefined;
  readonly replacesPeriods?: boolean | undefined;
  /** The first period (numbered time span) to buy from this feed. The machine's earlier feeds have supplied the periods before it. */
  readonly firstPeriod?: number | undefined;
}

export interface Destination {
  readonly into: string | null;
  /** Whether to compact the table if it is deleted and written again. An existing table stores its own setting. */
  readonly compact?: boolean | undefined;
  readonly bucket?: BucketAccess | null | undefined;
  readonly keepDays?: number | undefined;
  readonly mountPoint?: string | undefined;
  /** Set if this is the table of a fleet. */
  readonly fleet?: FleetMembership;
}

interface Choice {
  readonly path?: string | undefined;
  readonly compact?: boolean | 'if-new' | undefined;
  readonly bucket?: RequestedBucketAccess | undefined;
  readonly keepDays?: number | null | undefined;
}

/** The description of a table's content, without its location and settings. */
type TableContent = Omit<GrowingTarget, 'path' | 'compact' | 'bucket'>;

const seriesOf = ({ title, unit, kind, optional }: ListedSeries): ListedSeries => ({ title, unit, kind, ...(optional && { optional }) });

export function feedTable({ listingId, columns, feed }: Listing): TableContent {
  assert(feed !== null, 'a subscription is for a feed');
  return { listingId, columns: columns.map(seriesOf), cadence: feed.cadence };
}

export type FleetShape = Pick<FleetMembership, 'tableId' | 'template' | 'checkColumns' | 'replacesPeriods'>;

export function fleetTable({ tableId, template, checkColumns, replacesPeriods }: FleetShape, machine: string | null): TableContent {
  const { columns, cadence } = template;
  return { listingId: tableId, fleet: { tableId, machine }, columns: columns.map(seriesOf), cadence, checkColumns, replacesPeriods };
}

/**
 * Returns what the table writer needs to know about a feed's table, or null if the user has chosen no table.
 * `into` is the table's path or bucket address.
 */
export function targetOf(listing: Listing, { into, compact = false, bucket = null, mountPoint, fleet }: Destination): GrowingTarget | null {
  if (into === null) return null;
  const content = fleet === undefined ? feedTable(listing) : fleetTable(fleet, fleet.machine);
  return { ...content, listingId: listing.listingId, path: into, compact, bucket, mountPoint };
}

/**
 * Validates the user's choice of table, and returns the fields to store.
 * A choice without a path changes the settings of the `current` table.
 * @throws AppError if the choice is invalid or the table cannot be used
 */
export async function chooseDestination(
  { openHome, closing }: MemberContext,
  content: TableContent,
  choice: Choice,
  current?: Destination,
) {
  const into = choice.path === undefined ? (current?.into ?? null) : checkedPath(choice.path);
  const unchanged = into === current?.into ? current : undefined;
  const bucket = checkedAccess(into, choice.bucket, unchanged?.bucket ?? null);
  if (choice.compact === true && (into === null || isCsvPath(into)))
    throw invalidDestination(say`Only a Delta table can be compacted.`, say`Choose a folder or a bucket for the deliveries.`);

  const keepDays = choice.keepDays === null ? undefined : (choice.keepDays ?? current?.keepDays);
  if (keepDays !== undefined && into === null)
    throw invalidDestination(
      say`Old deliveries can be deleted automatically only if they are also written to a table. Without a table, this computer has the only copy of the deliveries.`,
      say`Choose a folder or a bucket for the deliveries.`,
    );

  if (into === null) return { into, compact: false, bucket };
  const target = { ...content, path: into, bucket, compact: unchanged?.compact ?? false, mountPoint: unchanged?.mountPoint };
  const compact = await withTableLock(openHome, target, (tables) =>
    tables.chooseTable(target, choice.compact ?? null, { signal: closing }),
  );
  const mountPoint = bucket === null ? await mountPointOf(isCsvPath(into) ? dirname(into) : into) : undefined;
  return { into, compact, bucket, keepDays, mountPoint };
}

export function checkedPath(path: string): string {
  if (isBucketAddress(path)) return parseBucketAddress(path).address;
  requireLocalPath(path);
  if (!isAbsolute(path)) throw cannotBuy('SUBSCRIPTION_INVALID', say`Give the full path of the folder, not a relative path.`);
  return path;
}

function checkedAccess(into: string | null, choice: RequestedBucketAccess | undefined, stored: BucketAccess | null): BucketAccess | null {
  const access = choice ?? stored;
  if (into === null || !isBucketAddress(into)) {
    if (access === null) return null;
    throw invalidDestination(say`An endpoint and keys are only for an address of the form s3://bucket/path.`);
  }
  if (access === null)
    throw invalidDestination(
      say`To write to an S3 bucket, Vouchsafe needs the address (endpoint) of the storage service and your access keys.`,
      say`Add --endpoint. The command then asks for the keys.`,
    );
  const checked = serviceSettings.safeParse(withDefaults(access, stored));
  if (!checked.success) throw invalidDestination(settingsProblem(checked.error));
  return checked.data;
}
