/**
 * Reads LabVIEW measurement files, which consist of segments.
 * Each segment's header gives the start time, the units and the sampling interval.
 * If a row has no time, the time is computed from the sampling interval.
 */
import { say } from '../../../base/sentence.ts';
import type { DecimalMark } from '../../decimal.ts';
import { unitInCell, unitInName } from '../../units/titles.ts';
import { startOf } from '../layout/titles.ts';
import type { Row, RowSource } from '../plan.ts';
import { noRows, secondTable } from '../refusals.ts';
import type { RowSink } from './records.ts';

/**
 * The header field X0 is the time of a segment's first row, in seconds. If X0 is above this limit, it is measured from the year 1904.
 * Otherwise X0 is measured from the start of the measurement.
 */
const RELATIVE_MAX = 1e9;
const entryNames = new Set(['Date', 'Time', 'X0', 'Delta_X', 'X_Dimension', 'Y_Unit_Label', 'X_Value']);
type Entries = ReadonlyMap<string, Row>;

/** Returns the file's delimiter, or undefined if the text is not a LabVIEW file. */
export function labviewDelimiter(beginning: string): string | undefined {
  return /^LabVIEW Measurement.*\r?\n\w+([\t,])/.exec(beginning)?.[1];
}

/**
 * Joins all segments into one source of rows. The time of each row is given in seconds since the start of the first segment.
 * @throws AppError `DATASET_EMPTY`, `DATASET_CSV_MALFORMED`
 */
export function labviewRows(source: RowSource): RowSource {
  const mark = source.first.some(({ cells }) => cells.some((cell) => /^-?\d+,\d+(E[-+]\d+)?$/.test(cell))) ? ',' : '.';
  const first: Row[] = [];
  const sample = new Segments(mark, (cells, line) => first.push({ cells, line }));
  for (const { cells, line } of source.first) sample.add(cells, line);
  const { entries } = sample;
  const names = entries?.get('X_Value')?.cells;
  if (entries === null || names === undefined) throw noRows();
  const units = names.map((name, column) =>
    name === 'X_Value' ? null : (unitInCell(entries.get('Y_Unit_Label')?.cells[column] ?? '') ?? unitInName(name)),
  );
  const isTimed = /^(time|zeit|temps|$)/i.test(entries.get('X_Dimension')?.cells[1] ?? '');
  return {
    ...source,
    decimals: { mark, open: null },
    decisions: [
      ...source.decisions,
      say`The file is a LabVIEW measurement. The start time, the sampling interval and the units come from its header.`,
    ],
    header: { names, units, titles: isTimed ? startRows(entries) : [] },
    first,
    last: [],
    rows: (sink) => {
      const segments = new Segments(mark, sink);
      return source.rows((cells, line) => segments.add(cells, line));
    },
  };
}

/**
 * Returns the header rows `Date` and `Time`, which say when the segment starts.
 * These rows have one value for each measurement channel. Only the first channel's value is kept.
 */
function startRows(entries: Entries): readonly Row[] {
  return ['Date', 'Time'].flatMap((name) => entries.get(name) ?? []).map(({ cells, line }) => ({ cells: cells.slice(0, 2), line }));
}

function toNumber(text = ''): number {
  return Number(text.replace(',', '.'));
}

class Segments {
  /** The header of the first segment. */
  entries: Entries | null = null;
  readonly #latest = new Map<string, Row>();
  readonly #mark: DecimalMark;
  readonly #sink: RowSink;
  #segment: { readonly width: number; readonly x0: number; readonly step: number; readonly shift: number; rows: number } | null = null;

  constructor(mark: DecimalMark, sink: RowSink) {
    this.#mark = mark;
    this.#sink = sink;
  }

  add(cells: readonly string[], line: number): void {
    const [x = ''] = cells;
    if (x === 'Channels') this.#segment = null;
    if (entryNames.has(x)) this.#latest.set(x, { cells, line });
    const segment = this.#segment;
    if (x === 'X_Value') this.#begin(cells, line);
    else if (segment !== null && cells.some((cell) => cell !== '')) {
      const { width, x0, step, shift } = segment;
      const seconds = x === '' ? x0 + shift + step * segment.rows : toNumber(x) + shift;
      segment.rows++;
      const time = x !== '' && shift === 0 ? x : seconds.toFixed(x !== '' && x0 > RELATIVE_MAX ? 6 : 9).replace('.', this.#mark);
      // The last column is for comments. Most rows omit that cell, so add an empty cell.
      this.#sink([time, ...cells.slice(1), ...(cells.length === width - 1 ? [''] : [])], line);
    }
  }

  #begin(names: readonly string[], line: number): void {
    this.entries ??= new Map(this.#latest);
    if (names.join() !== this.entries.get('X_Value')?.cells.join()) throw secondTable(line);
    const [x0 = 0, step = 0] = ['X0', 'Delta_X'].map((name) => toNumber(this.#latest.get(name)?.cells[1]));
    const [first, own] = [this.entries, this.#latest].map((entries) => startOf({ titles: startRows(entries) }, {}, false));
    const later = first && own ? own.seconds - first.seconds + (own.nanos - first.nanos) / 1e9 : 0;
    // Make the times relative to the first segment.
    // If X0 is 0, this segment measures its times from its own start.
    // In that case, add the time between the start of the first segment and the start of this segment.
    const shift = x0 > RELATIVE_MAX ? -toNumber(this.entries.get('X0')?.cells[1]) : x0 === 0 ? later : 0;
    this.#segment = { width: names.length, x0, step, shift, rows: 0 };
  }
}
