/**
 * The types and schemas for a "growing table", in which a subscriber collects its deliveries (docs/spec/subscriptions.md). A delivery is one
 * bought period of a feed, and a listing is the feed's entry in the catalogue. A fleet collects many machines in one table, whose columns
 * its template defines. The arguments are plain data, because they are sent to a separate process.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { NAME_LENGTH_MAX } from '../../../base/company-name.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { COLUMNS_MAX, KINDS } from '../../../dataset/table/constants.ts';
import type { Table } from '../../../dataset/table/table.ts';
import { bucketAccess, destinationFields } from '../../../platform/operations/destination.ts';
import { offerIdText, path } from '../../../platform/operations/shapes.ts';
import { cadenceSchema } from '../../periods/rules/periods.ts';
import { type HeldRevision, type RevisionRun, revisionNumber } from '../rules/revisions.ts';
import { checkResults } from '../rules/template-check.ts';

export const seriesShape = z.object({ title: z.string().max(300), unit: z.string().max(100), kind: z.enum(KINDS) });
export type Series = z.infer<typeof seriesShape>;

/** A column of a feed or of a fleet's template. A delivery may lack a column that is marked `optional`. */
const listedSeries = seriesShape.extend({ optional: z.literal(true).optional() });
export type ListedSeries = z.infer<typeof listedSeries>;

/**
 * Returns the columns up to the last required one.
 * The optional columns after it are left out, because a fleet may have added them at any time.
 */
export function requiredColumns<Column extends Pick<ListedSeries, 'optional'>>(columns: readonly Column[]): Column[] {
  return columns.slice(0, columns.findLastIndex(({ optional }) => !optional) + 1);
}

/** Whether a delivered period has met its fleet's template. If not, `reason` explains why, in English. */
export const writtenCheck = z.object({ result: z.enum(checkResults), reason: z.string().max(1000) });
export type WrittenCheck = z.infer<typeof writtenCheck>;

/** A folder, CSV file or bucket, and the feed whose deliveries it holds. */
export const growingTarget = z.object({
  path,
  bucket: bucketAccess.nullable(),
  /** Where the table's drive was mounted when the table was chosen. */
  mountPoint: z.string().optional(),
  listingId: hexOfLength(32),
  /**
   * Set for a fleet's table, which belongs to `tableId` instead of one listing.
   * `machine` may be null for calls that only set up or maintain the table.
   */
  fleet: z.object({ tableId: hexOfLength(32), machine: z.string().min(1).max(80).nullable() }).optional(),
  /** The columns of the feed's subscribed version, or of the fleet's template. */
  columns: z.array(listedSeries).max(COLUMNS_MAX),
  /** Whether to add the columns for {@link WrittenCheck} to a fleet's table. Once a table has them, they are always filled. */
  checkColumns: z.boolean().optional(),
  /** Whether a revision replaces its period's rows. Such a table also limits its log to 30 days. */
  replacesPeriods: z.boolean().optional(),
  cadence: cadenceSchema,
  /** Whether small files are merged. A setting that is stored in the table takes precedence. */
  compact: z.boolean(),
});
export type GrowingTarget = z.infer<typeof growingTarget>;

export const compactChoice = destinationFields.compact.unwrap().nullable();
export type CompactChoice = z.infer<typeof compactChoice>;

/** The fleet or listing that a table belongs to. */
export const contentIdOf = ({ fleet, listingId }: GrowingTarget) => fleet?.tableId ?? listingId;

/** Normalises a name for comparison. Letter case is ignored, as in many databases. */
export const folded = (name: string) => name.normalize().toLowerCase();

/**
 * Returns the hash that identifies a machine in file names. The name itself could contain a slash, or differ from another only in case.
 * A table with a single feed uses the empty string.
 */
export const machineKey = (name: string | null | undefined) => (name ? hash('sha256', name).slice(0, 16) : '');

/** Returns the name of the Parquet file that holds one period of one machine. `key` comes from {@link machineKey}. */
export function periodFileName(period: number, key = '', revision = 0): string {
  return `period-${String(period).padStart(10, '0')}${key && `-${key}`}${revision > 0 ? `-r${revision}` : ''}.parquet`;
}

export const periodList = z.array(z.int().min(0));

/** A period, or a period with the lowest revision that counts. */
export const wantedPeriods = z.array(z.union([z.int().min(0), z.tuple([z.int().min(0), revisionNumber])]));
export type WantedPeriod = z.infer<typeof wantedPeriods>[number];
export const wantedPeriod = (period: number, revision = 0): WantedPeriod => (revision === 0 ? period : [period, revision]);

export const paidDeliveries = z.array(
  z.object({
    offerId: offerIdText,
    period: z.int().min(0),
    root: hexOfLength(32),
    terms: hexOfLength(32).nullable(),
    ownerName: z.string().max(NAME_LENGTH_MAX).optional(),
    check: writtenCheck.optional(),
    /** A sold period has none, which counts as 0. */
    revision: revisionNumber.optional(),
    /** Whether a correction has left no rows. There is no data to open then. */
    isEmpty: z.boolean().optional(),
  }),
);
export type PaidDelivery = z.infer<typeof paidDeliveries>[number];

/** Deliveries of several machines for one table. */
export const batchShape = z.array(z.object({ target: growingTarget, deliveries: paidDeliveries.readonly() })).min(1);
export type Batch = z.infer<typeof batchShape>;

/** What a table has of a wanted revision. {@link Holdings} explains the last three. */
export type PeriodState = 'held' | 'absent' | 'taken' | 'outdated' | 'superseded';

export interface TableStatus {
  /** Changes whenever the table is read again. While it stays the same, no period was found to be lost. */
  readonly snapshotId: string;
  /** The names of the table's files that are missing or damaged. */
  readonly damaged: readonly string[];
  readonly compact: boolean;
  readonly isAppendOnly: boolean;
  /** Whether `maintainTable` has work to do. */
  readonly needsUpkeep: boolean;
}

/** Which deliveries of one feed or machine a table holds. */
export interface Holdings extends TableStatus {
  /** The number of the feed's or machine's deliveries in the table. */
  readonly held: number;
  /** The periods that the caller asked about and whose deliveries the table lacks. */
  readonly missing: readonly number[];
  /** The missing periods for which the table already has this machine's rows from another listing. They cannot be added. */
  readonly taken: readonly number[];
  /** The missing periods of which the table has an older revision. */
  readonly outdated: readonly number[];
  /** The outdated periods whose rows are in a merged file, which is expensive to rewrite. */
  readonly merged: readonly number[];
  /** The missing periods of which the table has lost a newer revision. They cannot be added. */
  readonly superseded: readonly number[];
  /** Whether the table was last written with `replacesPeriods`. */
  readonly replacesPeriods: boolean;
  /** Set if the table knows the listing or the machine under another name. Adding its periods would then duplicate rows. */
  readonly otherName: string | null;
  /** The machine's highest period, if any of its periods come from another listing. Otherwise -1. */
  readonly lastOfOtherFeeds: number;
  /** Whether the table has never had a delivery of any machine. */
  readonly isNew: boolean;
}

/**
 * Why a table is opened. `check` is the regular search for damage.
 * `choose` sets the table up as a destination, and reads the whole table again.
 */
export type Purpose = 'read' | 'check' | 'write' | 'choose';

/** Opens the received table of an offer for as long as `work` runs. */
export type WithReceived = <Result>(offerId: string, work: (table: Table) => Promise<Result>) => Promise<Result>;

/** A table as one feed or machine sees it during one call. */
export interface GrowingTable {
  readonly snapshotId: string;
  readonly periods: Pick<ReadonlySet<number>, 'has' | 'size'>;
  readonly damaged: readonly string[];
  readonly compact: boolean;
  readonly isNew: boolean;
  readonly isAppendOnly: boolean;
  readonly replacesPeriods: boolean;
  choose(compact: CompactChoice): Promise<void>;
  otherName(): string | null;
  stateOf(period: number, revision: number): PeriodState;
  isMerged(period: number): boolean;
  runs(): RevisionRun[];
  /** The table must hold the period. */
  originOf(period: number): Promise<HeldRevision>;
  lastOfOtherFeeds(): number;
  /** Checks that the files of these periods are unchanged. @throws StaleTable */
  verify(periods: readonly number[]): Promise<void>;
  /**
   * Returns the names of the files with a period's rows: the period's own file if it still exists, and otherwise the files into which it
   * was merged.
   */
  filesOf(period: number): Promise<string[]>;
  needsUpkeep(): boolean;
  maintain(): Promise<void>;
  add(deliveries: readonly PaidDelivery[], withReceived: WithReceived): Promise<void>;
  /** A CSV file lacks this method. */
  addBatch?(batch: Batch, withReceived: WithReceived): Promise<void>;
}
