/**
 * Validates the settings that an owner chooses for a feed, which sells a machine's readings in fixed periods, such as hours.
 * Each chosen series (the readings of one sensor) becomes a column.
 * The period's length, its time zone and the interval between rows together form the feed's cadence.
 */
import { AppError } from '../../../base/app-error.ts';
import { utf8 } from '../../../base/bytes.ts';
import { DAY_SECONDS } from '../../../base/durations.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { withNearestNames } from '../../../base/nearest-names.ts';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import type { SeriesSummary } from '../../../dataset/readings/readings.ts';
import { TIME_TITLE } from '../../../dataset/readings/table-of-readings.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';
import { recordedUnit } from '../../../dataset/table/conversion.ts';
import { intervalText } from '../../../dataset/table/intervals.ts';
import { readZone } from '../../../dataset/typed/zones.ts';
import { readUnit } from '../../../dataset/units/spelling.ts';
import { plain } from '../../../proofs/conditions/columns-asked.ts';
import {
  type Cadence,
  deadlineMs,
  isPeriodLength,
  isRowLength,
  periodAt,
  periodRange,
  RECORD_WITHIN_SECONDS_MAX,
  RECORDING_SECONDS,
} from '../../periods/rules/periods.ts';
import { type FeedChoice, type FeedSettings, feedSettings } from '../operations/feeds.ts';
import type { FeedColumn } from './records.ts';

/** The table format's size limits for a title and a unit, measured as JSON strings. */
const TITLE_BYTES_MAX = 300;
const UNIT_BYTES_MAX = 100;

export function feedError(code: ErrorCode, what: LocalizedText, remedy: LocalizedText): AppError {
  return new AppError(code, { what, consequence: 'Nothing was changed.', remedy });
}

export function invalidChoice(what: LocalizedText, remedy: LocalizedText = say`Correct it and try again.`): AppError {
  return feedError('FEED_INVALID', what, remedy);
}

const isStorable = (text: string, bytesMax: number) =>
  text.isWellFormed() && visibleLine(text) === text && utf8(JSON.stringify(text)).length <= bytesMax;

/**
 * Validates the chosen columns, and appends them to the `earlier` ones. A series that the source (the connection to the machine) does not
 * know is most likely a typing error. Such a series is accepted only if the source has no readings yet, or if the owner gives its unit.
 */
export function columnsOf(
  chosen: FeedChoice['columns'],
  known: readonly SeriesSummary[],
  earlier: readonly FeedColumn[] = [],
): FeedColumn[] {
  if (earlier.length + chosen.length >= COLUMNS_MAX)
    throw invalidChoice(say`A table can have at most ${COLUMNS_MAX - 1} series.`, say`Choose fewer series.`);
  const byName = new Map(known.map((series) => [series.name, series]));
  const columns = [...earlier];
  for (const { series, take, ...given } of chosen) {
    if (series === null)
      throw invalidChoice(say`The column "${given.title ?? ''}" needs a series. Only an optional column of a template can stay empty.`);
    const found = byName.get(series);
    if (found === undefined && known.length > 0 && given.unit === undefined)
      throw invalidChoice(
        withNearestNames(say`The source has no series "${series}".`, series, [...byName.keys()]),
        say`Look up the name in the source's list of series. To add a series that has no readings yet, give its unit.`,
      );

    const title = (given.title ?? series).normalize('NFC').trim();
    const kind = found?.kind ?? 'number';
    if (kind === 'text' && given.unit) throw invalidChoice(say`The series "${series}" holds texts, so it has no unit.`);
    const spelling = kind === 'text' ? '' : (given.unit ?? found?.unit ?? '').trim();
    const unit = spelling === '' ? '' : recordedUnit({ unit: readUnit(spelling, title).recorded, decimals: 0 }, 0n, 0n);
    if (title === '' || !isStorable(title, TITLE_BYTES_MAX) || !isStorable(unit, UNIT_BYTES_MAX))
      throw invalidChoice(say`The title or the unit of the series "${series}" is empty, too long, or has invisible characters.`);
    if ([TIME_TITLE, ...columns.map((column) => plain(column.title))].includes(plain(title)))
      throw invalidChoice(say`The table would have two columns with the title "${title}".`, say`Give the series another title.`);
    if (columns.some((column) => column.series === series)) throw invalidChoice(say`The series "${series}" is chosen twice.`);

    if (kind === 'text' && take !== undefined && take !== 'last')
      throw invalidChoice(say`The series "${series}" holds texts, which cannot be averaged, so each interval gets its last text.`);
    columns.push({ series, title, unit, kind, ...(take && { take }) });
  }
  return columns;
}

export function cadenceOf({ periodSeconds, zone: zoneText, every }: Pick<FeedChoice, 'periodSeconds' | 'zone' | 'every'>): Cadence {
  // Periods must be whole minutes, because the store of incoming readings (the journal) groups new arrivals by the minute.
  if (!isPeriodLength(periodSeconds) || periodSeconds % 60 !== 0)
    throw invalidChoice(
      'A period must last from 15 minutes to 1 day, in whole minutes that divide a day. For example, 30 minutes or 8 hours would work.',
    );
  const parsedZone = zoneText === undefined ? undefined : readZone(zoneText);
  if (parsedZone?.ok === false)
    throw invalidChoice(
      say`The time zone "${zoneText ?? ''}" is unknown, or has several meanings.`,
      say`Use a name such as Europe/Berlin.`,
    );
  const zone = parsedZone === undefined || parsedZone.value.name === 'UTC' ? null : parsedZone.value.name;
  if (zone !== null && periodSeconds !== DAY_SECONDS)
    throw invalidChoice('Only periods of a day can follow a time zone. Shorter periods count from midnight UTC.');
  if (every !== undefined && !isRowLength(every.ms, periodSeconds, zone))
    throw invalidChoice(
      'A period must be a whole multiple of the interval between rows, for example one hour with a row every 5 minutes. If the feed has a time zone, one hour must also be a whole multiple of that interval.',
    );
  return { periodSeconds, zone, every: every ?? null };
}

/**
 * Returns the number of a feed's first period: the one that contains `fromMs`, if that is given.
 * The default is the first whole period that has readings, or the current period if there are none.
 */
export function firstPeriodOf(cadence: Cadence, fromMs: number | undefined, chosen: readonly SeriesSummary[], nowMs: number): number {
  if (fromMs !== undefined && (fromMs < 0 || fromMs > nowMs + 366_000 * DAY_SECONDS))
    throw invalidChoice('The first period must lie between 1970 and a year from now.');
  if (fromMs !== undefined || chosen.length === 0) return periodAt(cadence, fromMs ?? nowMs);
  const firstMs = Math.max(0, Math.min(...chosen.map((series) => series.firstMs)));
  const period = periodAt(cadence, firstMs);
  // Few machines send a reading at the very start of a period, so the first minute counts as its start.
  return firstMs - periodRange(cadence, period).fromMs < 60_000 ? period : period + 1;
}

/**
 * Checks the promise to record each period on the chain within a deadline.
 * Refuses a deadline that the feed could not meet even without an outage.
 */
export function checkDeadline(choice: FeedChoice, cadence: Cadence, firstPeriod: number, nowMs: number): void {
  const { recordWithinSeconds } = choice;
  if (recordWithinSeconds === undefined) return;
  if (recordWithinSeconds > RECORD_WITHIN_SECONDS_MAX) throw invalidChoice('The deadline can be at most 7 days after the end of a period.');
  requireTimeToRecord(
    recordWithinSeconds,
    feedSettings.parse(choice),
    say`Choose a later deadline, or shorten the time that the feed waits for late readings.`,
  );
  if (deadlineMs({ cadence, recordWithinSeconds }, firstPeriod) < nowMs)
    throw invalidChoice('The deadline of the first period has passed.', say`Begin with a later period.`);
}

export function requireTimeToRecord(recordWithinSeconds: number | undefined, settings: FeedSettings, remedy: LocalizedText): void {
  const leastSeconds = settings.graceSeconds + settings.waitSeconds + RECORDING_SECONDS;
  if (recordWithinSeconds === undefined || recordWithinSeconds >= leastSeconds) return;
  throw invalidChoice(
    say`The deadline must be at least ${intervalText(1000 * leastSeconds)} after the end of a period, because the feed first waits for late readings and then allows ten minutes for recording.`,
    remedy,
  );
}
