/**
 * Creates an ordinary dataset from a stretch (a time range) of the readings from a machine. The connection to the machine is called a
 * source, and the log of its readings a journal. `tableOfStretch` builds the table, and `addStretch` stores it. They are separate because
 * the app runs them in different processes: a background process has the journal, and the process of the user's profile keeps the datasets.
 */
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { JournalReader } from '../../../dataset/readings/readings.ts';
import { type MadeTable, readableTable, tableOfReadings } from '../../../dataset/readings/table-of-readings.ts';
import { extentOf } from '../../../dataset/table/extent.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import type { RequestOf, ResponseOf } from '../../../platform/operations/table.ts';
import { lineageOfTable } from '../../../trade/datasets/lineage.ts';
import { addDataset, newDataset } from '../../../trade/datasets/tables.ts';
import { describeDatasetById } from '../../../trade/datasets/views.ts';
import { readingOfStretch } from '../../../trade/rules/same-readings.ts';
import type { ColumnChoice } from '../operations/feeds.ts';
import { withDefaultTitles } from '../rules/readable-titles.ts';
import { columnsOf } from './choice.ts';
import { rolesByName, withRules } from './column-rules.ts';
import { type FeedColumn, seriesOf } from './records.ts';

/** The size limit of a table, which passes between the app's processes as one message. */
const MESSAGE_MIB_MAX = 64;

interface Stretch {
  readonly table: MadeTable;
  /** The choice behind each column after the time. */
  readonly chosen: readonly ColumnChoice[];
  /** The number of readings that were left out because they may be wrong. */
  readonly leftOut: number;
}

/**
 * Builds a table from the readings between `fromMs` and `toMs`. Its columns get the default titles of a feed, because a listing publishes them.
 * @throws AppError `SOURCE_NO_READINGS`, `SOURCE_QUESTION`, `FEED_INVALID`, `READINGS_*`, `JOURNAL_*`
 */
export async function tableOfStretch(
  journal: JournalReader,
  sourceKind: string,
  { name, fromMs, toMs, columns: asked, every }: RequestOf<'source.import'>,
): Promise<Stretch> {
  const known = await journal.series();
  const within = known.filter(({ firstMs, lastMs }) => firstMs < toMs && lastMs >= fromMs);
  const chosen = withDefaultTitles(asked ?? within.map((series) => ({ series: series.name })), sourceKind);
  const columnsWithoutRules = columnsOf(chosen, known);
  const { columns } = withRules(columnsWithoutRules, every ?? null, rolesByName(columnsWithoutRules));
  const names = seriesOf(columns);
  const readings = fromMs < toMs && within.length > 0 ? await journal.read(names, fromMs, toMs) : [];
  const table = tableOfReadings(columns, readings, { fromMs, every: every ?? null, zone: null });
  const leftOut = readings.reduce((sum, each) => sum + (each.leftOut ?? 0), 0);
  if (table !== null) return { table, chosen, leftOut };
  throw new AppError('SOURCE_NO_READINGS', {
    what: say`The source "${name}" has no readings of these series in this time.`,
    consequence: 'Nothing was imported.',
    remedy: leftOut > 0 ? leftOutNote(leftOut) : 'Look up the times of its first and last reading, and try again.',
  });
}

const leftOutNote = (count: number) =>
  say`Readings that may be wrong are left out (readings: ${count}). The source's list of problems says why, and how to keep them.`;

/** Returns `table` if it fits into one message. A cell counts as 8 bytes, and a character as 2. @throws AppError `READINGS_TOO_MANY` */
export function requireFitInMessage(table: MadeTable): MadeTable {
  let bytes = 8 * table.rows * table.cells.length;
  for (const cells of table.cells) if (!(cells instanceof BigInt64Array)) for (const text of cells) bytes += 2 * text.length;
  if (bytes <= MESSAGE_MIB_MAX * 2 ** 20) return table;
  throw new AppError('READINGS_TOO_MANY', {
    what: say`These readings need more than ${MESSAGE_MIB_MAX} MiB, which is the limit for a dataset from a source.`,
    consequence: 'No dataset was made. The source keeps the readings.',
    remedy: 'Choose a shorter time, fewer series, or one row for each interval.',
  });
}

export async function addStretch(
  member: MemberContext,
  { name, fromMs, toMs, datasetName, pseudonymIndex, every }: RequestOf<'source.import'>,
  { table, chosen, leftOut }: Stretch,
  signal: AbortSignal,
): Promise<ResponseOf<'source.import'>> {
  const { openHome } = member;
  const days = new Set((await extentOf(readableTable(table))).period);
  const work = newDataset(openHome, pseudonymIndex, datasetName ?? `${name} (${[...days].join(' – ')})`);
  const { datasetId } = work;
  const columns = table.columns.slice(1).map(({ title, unit, kind }, index): FeedColumn => {
    const { series, take } = chosen[index] as ColumnChoice;
    return { series, title, unit, take, kind: kind === 'number' ? kind : 'text' };
  });
  const series = columns.map(({ title, series }): [string, string] => [title, series ?? title]);
  const reading = readingOfStretch({ source: name, series, fromMs, untilMs: toMs, everyMs: every?.ms ?? 0 });
  await (await openHome.tables).writeTable(datasetId, table, { signal });
  await addDataset(openHome, work, { ...lineageOfTable(datasetId, { columns: [...table.columns], original: null }), reading });
  member.changed('datasets');

  const { warnings } = withRules(columns, every ?? null, rolesByName(columns));
  if (leftOut > 0) warnings.push(leftOutNote(leftOut));
  const rounded = table.columns.filter((column) => column.rounded).map(({ title }) => title);
  return { ...(await describeDatasetById(member, datasetId)), warnings, rounded };
}
