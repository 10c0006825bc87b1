/** Makes an ordinary dataset from a stretch of a source's journal. */
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { JournalReader } from '../../../dataset/readings/readings.ts';
import { readableTable, tableOfReadings } from '../../../dataset/readings/table-of-readings.ts';
import { extentOf } from '../../../dataset/table/extent.ts';
import type { RequestOf } from '../../../operations/table.ts';
import type { DatasetWork } from '../../../sharing/dataset-record.ts';
import { lineageOfTable } from '../datasets/lineage.ts';
import { addDataset, newDataset } from '../datasets/tables.ts';
import type { Participant } from '../home/participant.ts';
import { columnsOf } from './choice.ts';

/** @throws AppError `SOURCE_NO_READINGS`, `FEED_INVALID`, `READINGS_*`, `JOURNAL_*` */
export async function importStretch(
  participant: Participant,
  journal: JournalReader,
  { name, fromMs, toMs, columns: chosen, datasetName, pseudonymIndex }: RequestOf<'source.import'>,
  signal: AbortSignal,
): Promise<DatasetWork> {
  const known = await journal.series();
  const within = known.filter(({ firstMs, lastMs }) => firstMs < toMs && lastMs >= fromMs);
  const columns = columnsOf(chosen ?? within.map((series) => ({ series: series.name })), known);
  const names = columns.map(({ series }) => series);
  const readings = fromMs < toMs && within.length > 0 ? await journal.read(names, fromMs, toMs) : [];
  const table = tableOfReadings(columns, readings, { fromMs, every: null, zone: null });
  if (table === null)
    throw new AppError('SOURCE_NO_READINGS', {
      what: say`The source "${name}" has no readings of these series in this time.`,
      consequence: 'Nothing was imported.',
      remedy: 'Look up the times of its first and last reading, and try again.',
    });
  const days = new Set((await extentOf(readableTable(table))).period);
  const work = newDataset(participant, pseudonymIndex, datasetName ?? `${name} (${[...days].join(' – ')})`);
  const tables = await participant.tables;
  await tables.writeTable(work.datasetId, table, { signal });
  await addDataset(participant, work, lineageOfTable(work.datasetId, { columns: [...table.columns], original: null }));
  return work;
}
