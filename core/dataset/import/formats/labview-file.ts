/**
 * Reads LabVIEW measurement files, which consist of segments.
 * Each segment's header gives the start time, the unit and the sampling interval of each channel.
 * If a row has no time, the time is computed from the sampling interval. If the channels' times differ, each value becomes its own row.
 */
import { say } from '../../../base/sentence.ts';
import type { DecimalMark } from '../../decimal.ts';
import { unitInCell, unitInName } from '../../units/titles.ts';
import { startOf } from '../layout/titles.ts';
import type { Row, RowSource } from '../plan.ts';
import { noRows, secondTable } from '../refusals.ts';
import { convertedLines } from './converted-lines.ts';
import type { RowSink } from './records.ts';

/**
 * The header field X0 is the time of a segment's first row, in seconds. If X0 is above this limit, it is measured from the year 1904.
 * Otherwise X0 is measured from the start of the measurement.
 */
const RELATIVE_MAX = 1e9;
const entryNames = new Set(['Date', 'Time', 'X0', 'Delta_X', 'X_Dimension', 'Y_Unit_Label', 'X_Value', 'X_Columns', 'Samples']);
type Entries = ReadonlyMap<string, Row>;

/** The times of a column in one segment, in seconds. `shift` makes them relative to the first segment. */
interface Clock {
  readonly x0: number;
  readonly step: number;
  readonly shift: number;
}

/** Receives a row, and the time of each of its cells. `isShared` is false if the header gives the channels different times. */
type TimedSink = (cells: readonly string[], line: number, timeOf: (column: number) => string, isShared: boolean) => void;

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
  const sharing = new Set<boolean>();
  const entries = new Map<string, Row>();
  const sample = segmentReader(mark, (_cells, _line, _timeOf, isShared) => sharing.add(isShared), entries);
  for (const { cells, line } of source.first) sample(cells, line);
  const names = entries.get('X_Value')?.cells;
  if (names === undefined) throw noRows();
  const units = names.map((name, column) =>
    name === 'X_Value' ? null : (unitInCell(entries.get('Y_Unit_Label')?.cells[column] ?? '') ?? unitInName(name)),
  );
  const isTimed = /^(time|zeit|temps|$)/i.test(entries.get('X_Dimension')?.cells[1] ?? '');
  const isUnfolded = isTimed && sharing.has(false);
  const convert = (sink: RowSink): RowSink =>
    segmentReader(mark, (cells, line, timeOf, isShared) => {
      if (isUnfolded) {
        for (const [column, name] of names.entries())
          if (name !== 'X_Value' && cells[column]) sink([timeOf(column), name, cells[column], units[column] ?? ''], line);
        return;
      }
      if (isTimed && !isShared) throw secondTable(line);
      const timed = cells.map((cell, column) => (names[column] === 'X_Value' && (column === 0 || cell) ? timeOf(column) : cell));
      // The last column is for comments. Most rows omit that cell, so add an empty cell.
      sink(cells.length === names.length - 1 ? [...timed, ''] : timed, line);
    });
  const columns = isUnfolded ? { names: ['X_Value', 'sensor', 'value', 'unit'], units: [null, null, null, null] } : { names, units };
  const note = say`The file is a LabVIEW measurement. The start time, the sampling interval and the units come from its header.`;
  const rows = convertedLines(source, convert, { ...columns, titles: isTimed ? startRows(entries, 1) : [] }, note);
  return { ...rows, delimiter: source.delimiter, decimals: { mark, open: null }, ...(isUnfolded && { isUnfolded: true }) };
}

/** Returns the header rows `Date` and `Time`, which say when a channel starts in a segment. */
function startRows(entries: Entries, column: number): readonly Row[] {
  const rows = ['Date', 'Time'].flatMap((name) => entries.get(name) ?? []);
  return rows.map(({ cells, line }) => ({ cells: [cells[0] ?? '', cells[column] || (cells[1] ?? '')], line }));
}

function toNumber(text = ''): number {
  return Number(text.replace(',', '.'));
}

/** Returns a sink for the lines of the file. It fills `first` with the header of the first segment. */
function segmentReader(mark: DecimalMark, sink: TimedSink, first = new Map<string, Row>()): RowSink {
  const latest = new Map<string, Row>();
  let segment: { readonly names: readonly string[]; readonly clocks: readonly Clock[]; readonly counts: number[] } | null = null;
  return (cells, line) => {
    const [name = ''] = cells;
    if (name === 'Channels') segment = null;
    if (entryNames.has(name)) latest.set(name, { cells, line });
    if (name === 'X_Value') {
      if (first.size === 0) for (const [key, row] of latest) first.set(key, row);
      if (cells.join() !== first.get('X_Value')?.cells.join()) throw secondTable(line);
      segment = { names: cells, clocks: clocksOf(cells, first, latest), counts: [] };
    } else if (segment !== null && cells.some((cell) => cell !== '')) {
      const { names, clocks, counts } = segment;
      const isShared = clocks.every((clock) => isSameClock(clock, clocks[0]));
      const timeOf = (column: number): string => {
        const clock = clocks[column] as Clock;
        const xColumn = names.lastIndexOf('X_Value', column);
        // A written time belongs to the channel beside it, and to those with the same clock.
        const x = isSameClock(clock, clocks[xColumn]) ? (cells[xColumn] ?? '') : '';
        if (x !== '' && clock.shift === 0) return x;
        const seconds = x === '' ? clock.x0 + clock.shift + clock.step * (counts[column] ?? 0) : toNumber(x) + clock.shift;
        return seconds.toFixed(x !== '' && clock.x0 > RELATIVE_MAX ? 6 : 9).replace('.', mark);
      };
      sink(cells, line, timeOf, isShared);
      // A slower channel has empty cells where the others go on. These are no samples.
      for (const [column, title] of names.entries())
        if (isShared || cells[column] || title === 'Comment') counts[column] = (counts[column] ?? 0) + 1;
    }
  };
}

/** A column without entries of its own, such as that of the comments, has the clock of the first channel. */
function clocksOf(names: readonly string[], first: Entries, latest: Entries): Clock[] {
  const [xColumns, samples] = ['X_Columns', 'Samples'].map((name) => latest.get(name)?.cells.slice(1).filter(Boolean));
  // If LabVIEW writes one sample of each channel at a time, the X column gives the time of the whole line.
  const isOneMoment = xColumns?.[0] === 'One' && samples?.every((count) => count === '1');
  const rows = ['X0', 'Delta_X'].map((name) => latest.get(name)?.cells ?? []);
  return names.map((name, position) => {
    const column = isOneMoment ? 1 : position + Number(name === 'X_Value');
    const [x0 = 0, step = 0] = rows.map((cells) => toNumber(cells[column] || cells[1]));
    const [start, own] = [startRows(first, 1), startRows(latest, column)].map((titles) => startOf({ titles }, {}, false));
    const later = start && own ? own.seconds - start.seconds + (own.nanos - start.nanos) / 1e9 : 0;
    // If X0 is 0, the channel measures its times from its own start, which may be later than that of the first segment.
    return { x0, step, shift: x0 > RELATIVE_MAX ? -toNumber(first.get('X0')?.cells[1]) : x0 === 0 ? later : 0 };
  });
}

function isSameClock({ x0, step, shift }: Clock, other: Clock | undefined): boolean {
  return x0 === other?.x0 && step === other.step && shift === other.shift;
}
