/**
 * The stored documents of a feed, which sells a machine's readings in periods, such as hours. One document holds the feed's settings and
 * progress. Each closed period, whose table is finished, has a document of its own until the feed's retention time ends. A `cursor` is a
 * position in the journal, where the source stores its incoming readings. The listing is the feed's published description and price. A
 * template is a buyer's specification of the columns that it needs.
 * A version of a period that was sent never changes. Late or corrected readings make a further version, a revision, with its own dataset.
 */
import { z } from 'zod';
import { type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { conversionSchema } from '../../../dataset/readings/series-conversion.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { localizedText } from '../../../platform/operations/shapes.ts';
import { type Documents, documentFamily, recordReader } from '../../../platform/rules/documents/documents.ts';
import { requirementSchemaFor } from '../../../proofs/conditions/requirement.ts';
import { datasetDocument } from '../../../trade/rules/datasets/dataset-record.ts';
import { cadenceSchema, periodRange } from '../../periods/rules/periods.ts';
import { type FeedSettings, feedSettings } from '../operations/feeds.ts';
import { ANCESTORS_MAX, EMPTY_ROOT } from '../rules/revisions.ts';
import { hasOptionalColumns, templateSchema } from '../rules/template.ts';

const columnSchema = z.strictObject({
  /** Null for an optional column of the template that stays empty. */
  series: z.string().nullable(),
  title: z.string(),
  unit: z.string(),
  kind: z.enum(['number', 'text']),
  /** Which value of each interval the column takes, such as the mean. The default comes from `cadence.every`. */
  take: z.enum(takes).optional(),
  converted: conversionSchema.optional(),
  /** The column gets no reading from before this time, no matter when a period's table is built. */
  fromMs: z.int().optional(),
});

/** A change of one column's series or unit, from a period on. The columns that the owner corrects together share one `number`. */
const correctionSchema = z.strictObject({ number: z.int(), fromPeriod: z.int(), position: z.int(), before: columnSchema });

const feedSchema = z.strictObject({
  version: z.literal(1),
  listingId: hexOfLength(32),
  /** The random value from which the listing's id is derived. */
  salt: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  /**
   * Set for the feed of free shares, whose periods are sealed for its listing alone, and whose offers name no columns. The listing has the same flag.
   */
  sealedData: z.literal(true).exactOptional(),
  name: z.string(),
  createdAtMs: z.int(),
  state: z.enum(['running', 'paused', 'ended']),
  source: z.string(),
  /** The present columns. An earlier period may have other series or units (see corrected-columns.ts). */
  columns: z.array(columnSchema),
  /** Oldest first. */
  corrections: z.array(correctionSchema).optional(),
  /** The owner has agreed that a period is sent again if readings arrive for it after it was sent. */
  revises: z.literal(true).optional(),
  cadence: cadenceSchema,
  firstPeriod: z.int(),
  conditions: requirementSchemaFor((lengthMax) => z.string().max(lengthMax)),
  template: templateSchema.optional(),
  /** Set if the feed has only the template's shape, and promises no conditions. Such a feed is sealed. */
  unpromised: z.strictObject({ gapWaitSeconds: z.int() }).optional(),
  /** When the feed was paused. A stored feed can be paused without it. */
  pausedAtMs: z.int().optional(),
  graceMs: z.int(),
  waitMs: z.int(),
  recordWithinSeconds: z.int().optional(),
  /**
   * The progress of a feed with a deadline. The deadlines of the periods before `dueFrom` have passed.
   * `isOverdue` is true from a missed deadline until a period is recorded in time again.
   */
  recording: z.strictObject({ dueFrom: z.int(), isOverdue: z.boolean() }).optional(),
  ...feedSettings.omit({ graceSeconds: true, waitSeconds: true }).shape,
  /** All readings of open periods lie at or after this position of the journal. */
  cursor: z.int(),
  /** Periods before this number never close. Their documents have been deleted, so nothing else would prevent them from closing twice. */
  goneBefore: z.int(),
  /** No old periods are deleted before this time. */
  keepAllUntilMs: z.int().optional(),
  /** Set by the restore of a backup, until the feed has warned its owner that the backup's retention applies. */
  isRestored: z.literal(true).optional(),
  /** The owner has agreed that the listing gets a preview chart from a period that closes later. */
  chartLater: z.literal(true).optional(),
  /** The block up to which the chain has been searched for this feed's datasets. */
  checkedBlock: z.int(),
});
export type StoredFeed = z.infer<typeof feedSchema>;
export type FeedColumn = StoredFeed['columns'][number];

/** Returns the names of the columns' series, each once. An absent column has none. */
export function seriesOf(columns: readonly Pick<FeedColumn, 'series'>[]): string[] {
  return [...new Set(columns.flatMap(({ series }) => series ?? []))];
}

/** Describes the columns to the source, which checks that each series keeps the unit that it had when it was chosen. */
export function soldColumns(columns: readonly FeedColumn[]) {
  return columns.flatMap(({ series, title, kind, unit, converted }) =>
    series === null ? [] : { series, title, kind, unit: converted?.from ?? unit },
  );
}

/** Whether a feed has optional columns or converts units. */
export function isAdapted({ columns, template }: Pick<StoredFeed, 'columns' | 'template'>): boolean {
  return columns.some(({ converted }) => converted) || (template !== undefined && hasOptionalColumns(template));
}

/** Converts a feed's settings to the stored format, which keeps two of them in milliseconds. */
export function storedSettings({ graceSeconds, waitSeconds, ...others }: FeedSettings) {
  return { ...others, graceMs: 1000 * graceSeconds, waitMs: 1000 * waitSeconds };
}

export function settingsOf(feed: ReturnType<typeof storedSettings>): FeedSettings {
  return feedSettings.parse({ ...feed, graceSeconds: feed.graceMs / 1000, waitSeconds: feed.waitMs / 1000 });
}

/**
 * The result of checking a period against the conditions of one version of the listing.
 * If `reason` is set, it says why the period is not for sale.
 */
const verdictSchema = z.strictObject({
  reason: localizedText.nullable(),
  coverage: z.number().nullable(),
  longestGapMs: z.int().nullable(),
  /** The quality test that fails or lacks values, in the form of the field `withheld`. */
  failedTest: z.int().exactOptional(),
});
export type Verdict = z.infer<typeof verdictSchema>;

const periodSchema = z.strictObject({
  version: z.literal(1),
  period: z.int(),
  closedAtMs: z.int(),
  /** Null if the readings made no table. */
  datasetId: hexOfLength(32).nullable(),
  rows: z.int(),
  /** The number of series that the feed had when the period closed. */
  series: z.int(),
  /** Why the period is not for sale under any version of the listing. */
  reason: localizedText.nullable(),
  /** Cached results, keyed by the hash of the conditions. A missing entry is computed from the table. */
  verdicts: z.record(z.string(), verdictSchema).optional(),
  /** The number of readings that arrived too late to be in the period's table. */
  late: z.int(),
  /** The late readings before this position of the journal are counted, for all periods of the feed. */
  cursor: z.int(),
  /** The table has the readings before this position of the journal. The default is `cursor`. */
  tableCursor: z.int().optional(),
  /** The dataset that the period had before it was rebuilt. If a crash has prevented its deletion, the next start deletes it. */
  replaced: hexOfLength(32).optional(),
  replacedAtMs: z.int().optional(),
  /** A revision replaces a version of the period that was already sent or uploaded. The first version has the number 0, the default. */
  revision: z.int().optional(),
  /** The number of the latest revision that came from a correction of the machine. */
  correction: z.int().optional(),
  /** The number of the feed's latest correction when the table was built. */
  builtAfter: z.int().optional(),
  /** The datasets of the earlier revisions, by their numbers. Null stands for a revision without rows. */
  superseded: z.array(hexOfLength(32).nullable()).optional(),
  /** Set before this revision is sent through a channel. From then on, it never changes. */
  isSent: z.literal(true).optional(),
});
export const periodDocument = documentFamily('period-', periodSchema);
export type ClosedPeriod = z.infer<typeof periodSchema>;

export const feedDocument = documentFamily('feed-', feedSchema);

/** Marks the feeds of a restored home. An unreadable feed deletes nothing, so it must not prevent the restore. */
export async function markFeedsRestored(documents: Documents): Promise<void> {
  for (const feed of await recordReader(documents, () => undefined).records(feedDocument))
    await documents.save(feedDocument(feed.listingId), { ...feed, isRestored: true });
}

/** Returns how many periods end within a feed's retention time. The history with which it began comes on top. */
export function periodsInRetention({ keepDays, cadence }: Pick<StoredFeed, 'keepDays' | 'cadence'>): number {
  return (keepDays * DAY_SECONDS) / cadence.periodSeconds;
}

/** Returns the time until which a period that only lacks readings waits for them. Only a feed without conditions waits. */
export function gapWaitEndMs({ cadence, unpromised }: Pick<StoredFeed, 'cadence' | 'unpromised'>, period: number): number {
  return unpromised === undefined ? 0 : periodRange(cadence, period).toMs + 1000 * unpromised.gapWaitSeconds;
}

export interface PeriodRevision {
  readonly period: number;
  readonly revision: number;
}

/** What the header of a channel's data message says about a revision. */
export interface SentRevision extends PeriodRevision {
  readonly datasetId: Hex | null;
  readonly ancestors: Hex[];
  readonly correction: number;
}

/** Returns the dataset of each revision, by its number. Null stands for a revision without rows. */
export function revisionDatasets({ superseded = [], datasetId }: ClosedPeriod): (Hex | null)[] {
  return [...superseded, datasetId];
}

/** Whether the newest version can be sent. A revision without rows can, because it removes the rows that the maker holds. */
export function isSendable({ datasetId, reason, correction }: ClosedPeriod): boolean {
  return datasetId === null ? correction !== undefined : reason === null;
}

/** Describes the newest version for the header of its message. */
export async function describeRevision(documents: Documents, closed: ClosedPeriod): Promise<SentRevision> {
  const { period, datasetId, revision = 0, correction = 0, superseded = [] } = closed;
  const ancestors: Hex[] = [];
  for (const earlierId of superseded.slice(correction).slice(-ANCESTORS_MAX)) {
    const work = earlierId && (await documents.load(datasetDocument(earlierId)));
    if (work === null) ancestors.push(EMPTY_ROOT);
    // A dataset without a root has never left the home.
    else if (work !== undefined && work.state !== 'imported') ancestors.push(toHex(toBigEndian(BigInt(work.datasetRoot), 32)));
  }
  return { period, revision, datasetId, ancestors, correction };
}
