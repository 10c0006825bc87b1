/**
 * Builds the table for one period of a feed.
 * A feed sells a machine's readings in periods, such as hours, and takes them from the journal, the local log of incoming readings.
 * This file converts the units, and checks the table against the conditions that the feed promises its buyers.
 */
import { type AppError, isAppError } from '../../../base/app-error.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type LocalizedText, listed, say } from '../../../base/sentence.ts';
import { type Cursor, type JournalReader, NS_PER_MS, numberOfReading, type SeriesReadings } from '../../../dataset/readings/readings.ts';
import { convertedTable, type MadeTable, readableTable, tableOfReadings } from '../../../dataset/readings/table-of-readings.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { isWithinBound } from '../../../dataset/table/size-limit.ts';
import { type PeriodRange, periodRange } from '../../periods/rules/periods.ts';
import { largestDelivery } from '../../periods/rules/size-bound.ts';
import type { PeriodPromise } from '../rules/coverage.ts';
import { checkPeriod, type PeriodCheck } from '../rules/period-check.ts';
import { type StoredFeed, seriesOf } from './records.ts';

/** A period's table with the result of its check. If `reason` is set, it explains why the period cannot be sold under any conditions. */
export type PeriodTable =
  | { readonly table: MadeTable; readonly check: PeriodCheck; readonly reason: LocalizedText | null }
  | { readonly table: null; readonly check: null; readonly reason: LocalizedText };

const unreadableCodes: readonly ErrorCode[] = [
  'READINGS_TOO_MANY',
  'READINGS_TOO_LARGE',
  'READINGS_NOT_NUMBERS',
  'JOURNAL_STRETCH_TOO_LARGE',
  'JOURNAL_DAMAGED',
];

/** These errors would repeat at every attempt, so the period closes without a table. */
export const isUnreadable = (error: unknown): error is AppError => isAppError(error) && unreadableCodes.includes(error.code);

const noReadings: SeriesReadings = { name: '', timesNs: new BigInt64Array(), values: [] };

/** Builds and checks the table of a period. Returns null if the period has no readings. */
export async function periodTable(
  journal: JournalReader,
  { columns, cadence, unpromised }: Pick<StoredFeed, 'columns' | 'cadence' | 'unpromised'>,
  promised: PeriodPromise,
  period: number,
  untilCursor?: Cursor,
): Promise<PeriodTable | null> {
  const { fromMs, toMs } = periodRange(cadence, period);
  try {
    const readings = await readColumns(journal, columns, { fromMs, toMs }, untilCursor);
    const unconverted = tableOfReadings(columns, readings, { ...cadence, fromMs, skipsUnfit: unpromised !== undefined });
    if (unconverted === null) return null;
    const table = convertedTable(unconverted, columns);
    // The judges would decide against an offer of a larger table.
    if (!(await isWithinBound(readableTable(table), 0, largestDelivery)))
      return {
        table: null,
        check: null,
        reason: say`The period has more than the ${largestDelivery.bytesMax} bytes that fit in a delivery.`,
      };
    // A feed without conditions sends even a badly rounded period, because an extreme value is exactly what the partner wants to see.
    const reason = unpromised ? null : excessiveRoundingReason(unconverted, readings);
    return { table, check: await checkPeriod(readableTable(table), promised, period), reason };
  } catch (error) {
    if (isUnreadable(error)) return { table: null, check: null, reason: error.sentences.what };
    throw error;
  }
}

/** Returns the readings of each column in a time range, without those from before the column's start. */
export async function readColumns(
  journal: Pick<JournalReader, 'read'>,
  columns: StoredFeed['columns'],
  { fromMs, toMs }: PeriodRange,
  untilCursor?: Cursor,
): Promise<SeriesReadings[]> {
  const found = new Map((await journal.read(seriesOf(columns), fromMs, toMs, untilCursor)).map((each) => [each.name, each]));
  return columns.map(({ series, fromMs: startMs = fromMs }) => {
    const all = (series === null ? undefined : found.get(series)) ?? noReadings;
    return startMs > fromMs ? readingsFrom(all, BigInt(startMs) * NS_PER_MS) : all;
  });
}

/** Drops the readings before `startNs`. A held value that is still valid then begins at that time. */
function readingsFrom({ name, timesNs, values, held = [] }: SeriesReadings, startNs: bigint): SeriesReadings {
  const first = timesNs.findLastIndex((ns) => ns < startNs) + 1;
  const valid = held.filter(({ toNs }) => toNs > startNs).map((each) => (each.fromNs < startNs ? { ...each, fromNs: startNs } : each));
  return { name, timesNs: timesNs.subarray(first), values: values.slice(first), ...(valid.length > 0 && { held: valid }) };
}

/** A rounded column must keep this many digits after the first one of a typical value. */
const DIGITS_KEPT = 3;

/**
 * All values of a column are stored with the same precision. One extreme value, such as a device's error code, can therefore force a
 * rounding that ruins the others. Returns an explanation in that case, and otherwise null.
 */
function excessiveRoundingReason({ columns }: MadeTable, readings: readonly SeriesReadings[]): LocalizedText | null {
  for (const [index, { title, decimals, rounded }] of columns.slice(1).entries()) {
    if (!rounded) continue;
    const { values: read = [], timesNs = [], held = [] } = readings[index] ?? {};
    const values = [...read, ...held.map(({ value }) => value)].map((value) => Math.abs(numberOfReading(value)));
    // Take the median of the distinct magnitudes as the typical value, because a broken sensor repeats its error code many times.
    const sizes = Float64Array.from(new Set(values.filter((size) => size > 0))).sort();
    if ((sizes[(sizes.length - 1) >> 1] ?? Infinity) >= Number(`1e${DIGITS_KEPT - decimals}`)) continue;

    const extreme = values.indexOf(sizes.at(-1) as number);
    const at = new Date(Number((timesNs[extreme] ?? held[extreme - read.length]?.fromNs ?? 0n) / NS_PER_MS));
    const what = say`The values of "${title}" lie so far apart that they would be rounded to the nearest ${{ decimal: decimalText(1n, decimals) }}.`;
    return listed([what, say`The most extreme one is at ${at}.`], ' ');
  }
  return null;
}
