/**
 * Lets the data viewer show a journal, the store of the readings that a connected machine has sent.
 * The viewer reads data in *chunks*, so this file divides the journal into time ranges that are small enough to read at once.
 * It estimates their sizes from the journal's *spans*, which give the bytes and readings stored for a time range.
 * The result is a `Subject` (subject.ts), the viewer's common interface to all kinds of data.
 */

import { hash } from 'node:crypto';
import { firstWhere } from '../../base/first-where.ts';
import { type Samples, samplesOf, uncontradicted } from '../../dataset/readings/held-values.ts';
import { type ReadingValue, type SeriesReadings, textOfReading } from '../../dataset/readings/readings.ts';
import {
  allTimes,
  convertedTable,
  type MadeTable,
  type RowRule,
  type SeriesColumn,
  tableOfReadings,
} from '../../dataset/readings/table-of-readings.ts';
import { cellText } from '../../dataset/table/csv.ts';
import {
  type Block,
  type Chunk,
  overlaps,
  type Range,
  type Readings,
  readingsOf,
  type Series,
  type Subject,
} from '../../platform/tables/viewer/subject.ts';
import { holdsSeries, millisecondsOf, tableBlock } from '../../platform/tables/viewer/tables.ts';
import type { Journal, JournalLayout, JournalSpan } from './journal/journal-reader.ts';
import { HOUR_MS } from './journal/summary.ts';

/** We get the chunks by repeatedly halving a range of this many hours from 1970, at most down to about a second. */
const HOURS_MAX = 2 ** 22;
const HOURS_MIN = 2 ** -12;
const CHUNK_BYTES = 2_000_000;
/**
 * A chunk of an hour or less is split further only if it exceeds these limits.
 * Such a short chunk saves memory but no time, because a read decrypts whole journal segments of up to an hour.
 */
const SHORT_CHUNK = { bytes: 32_000_000, readings: 50_000 };
const NS_DECIMALS = 9;

/** How a journal's series become rows. */
export interface JournalReading extends Omit<RowRule, 'fromMs'> {
  readonly journal: Journal;
  readonly layout: JournalLayout;
  nameOf(series: Series): string;
  ruleOf?(series: Series): Pick<SeriesColumn, 'take' | 'converted'>;
}

export async function journalSubject(journal: Journal): Promise<Subject> {
  const storedSeries = await journal.series();
  const layout = await journal.layout();
  const reading = { journal, layout, every: null, zone: null, nameOf: ({ id }: Series) => id };
  const split = (hour: number, hours: number, candidates: readonly JournalSpan[]): Chunk[] => {
    const range = { from: Math.ceil(hour * HOUR_MS), to: Math.ceil((hour + hours) * HOUR_MS) };
    const spans = candidates.filter((span) => overlaps(span, range));
    const fractionInRange = ({ from, to }: Range) => (Math.min(to, range.to) - Math.max(from, range.from)) / (to - from);
    const total = (field: 'bytes' | 'readings') => spans.reduce((sum, span) => sum + fractionInRange(span) * span[field], 0);
    const fits = total('readings') <= SHORT_CHUNK.readings && total('bytes') <= (hours > 1 ? CHUNK_BYTES : SHORT_CHUNK.bytes);
    if (fits || hours === HOURS_MIN) return journalChunks(reading, hour, range, spans);
    return [...split(hour, hours / 2, spans), ...split(hour + hours / 2, hours / 2, spans)];
  };
  return {
    axis: 'time',
    zone: null,
    series: storedSeries.map(({ name, unit, kind }) => ({ id: name, title: name, unit: unit ?? '', kind, promised: null })),
    chunks: storedSeries.length === 0 ? [] : split(0, HOURS_MAX, layout.spans),
    summaries: layout.summaries,
  };
}

/**
 * Returns a list with the one chunk for `range`, or an empty list if the journal has no readings there.
 * If `reading.every` is set, the readings are resampled into intervals of that length, which begin at the start of the range.
 */
export function journalChunks(reading: JournalReading, number: number, range: Range, candidates = reading.layout.spans): Chunk[] {
  const { journal, layout, every, zone, skipsUnfit, nameOf, ruleOf } = reading;
  const spans = candidates.filter((span) => overlaps(span, range));
  if (spans.length === 0) return [];
  const first = spans.reduce((least, span) => Math.min(least, span.from), Infinity);
  const end = spans.reduce((most, span) => Math.max(most, span.to), 0);
  const from = every === null ? Math.max(range.from, first) : range.from;
  const to = Math.min(range.to, end);
  async function* blocks(series: readonly Series[]) {
    const readings = await journal.read(series.map(nameOf), from, to, layout.cursor);
    const columns = series.map((one) => ({ ...one, ...ruleOf?.(one) }));
    const asTable = () => {
      const table = tableOfReadings(columns, readings, { fromMs: from, every, zone, skipsUnfit });
      return blockFromTable(series, table && convertedTable(table, columns));
    };
    const isRaw = every === null && columns.every(({ converted }) => converted === undefined);
    const block = isRaw ? readingsBlock(readings, asTable) : await asTable();
    if (block !== null) yield block;
  }
  const stamp = hash('sha256', [from, to, layout.epochs, ...new Set(spans.map(({ cursor }) => cursor))].join());
  return [{ number, from, to, stamp, isJournal: true, isTransient: spans.some(({ isGrowing }) => isGrowing), blocks }];
}

/** Wraps a table that was built from readings as a block for the viewer. */
async function blockFromTable(series: readonly Series[], table: MadeTable | null): Promise<Block | null> {
  if (table === null) return null;
  const positionOf = (one: Series) => {
    const position = series.indexOf(one) + 1;
    return holdsSeries(table.columns[position], one) ? position : null;
  };
  return tableBlock({ ...table, block: async (position) => table.cells[position] ?? [] }, 0, 0, series, positionOf);
}

/** Wraps raw readings as a block for the viewer. Only an export converts them to a table, because that is slow and may round. */
function readingsBlock(readings: readonly SeriesReadings[], asTable: () => Promise<Block | null>): Block {
  const samples = () => readings.map((series) => samplesOf(series, null));
  return {
    times: () => millisecondsOf(allTimes(samples()), NS_DECIMALS),
    readings: async () => readings.map(toNumericReadings),
    piece: async (firstRow, endRow) => ((await asTable()) as Block).piece(firstRow, endRow),
    async numbers(index) {
      const all = samples();
      return Float64Array.from(allTimes(all), (time: bigint) => numberOf(valueAt(all[index] as Samples, time) ?? Number.NaN));
    },
    async texts(rows) {
      const all = samples();
      const times = allTimes(all);
      return rows.map((row) => {
        const time = times[row] as bigint;
        const cells = all.map((series) => valueAt(series, time)).map((value) => (value === undefined ? '' : textOfReading(value)));
        return [cellText({ kind: 'time', decimals: NS_DECIMALS }, time).replace(/\.?(000)+Z$/, 'Z'), ...cells];
      });
    },
  };
}

function valueAt({ timesNs, values }: Samples, time: bigint): ReadingValue | undefined {
  const index = firstWhere(0, timesNs.length, (each) => (timesNs[each] as bigint) >= time);
  return timesNs[index] === time ? values[index] : undefined;
}

/** Converts a series to numbers for a chart. `held` lists the time ranges in which a value stayed valid without a new reading. */
function toNumericReadings(series: SeriesReadings): Readings {
  const held = [...uncontradicted(series)].map(({ fromNs, toNs, value }) => {
    const [from = 0, to = 0] = millisecondsOf(BigInt64Array.of(fromNs, toNs), NS_DECIMALS);
    return { from, to, value: numberOf(value) };
  });
  return {
    ...readingsOf(millisecondsOf(series.timesNs, NS_DECIMALS), new Float64Array(series.values.map(numberOf))),
    held: held.filter(({ value }) => Number.isFinite(value)),
  };
}

function numberOf(value: ReadingValue): number {
  if (typeof value === 'number') return value;
  return typeof value === 'string' ? Number.NaN : Number(textOfReading(value));
}
