/** Reads Australian NEM12 meter files. Each data line has one meter channel's values for a whole day. Each value becomes a row. */
import { say } from '../../../base/sentence.ts';
import type { Row, RowSource } from '../plan.ts';
import { intervalInvalid } from '../refusals.ts';
import { convertedLines } from './converted-lines.ts';
import type { RowSink } from './records.ts';

const DAY_MINUTES = 1440;
const names = ['channel', 'time', 'value', 'quality'];

/** A NEM12 file starts with a channel record (200) followed by a day record (300). */
export function isIntervalFile(rows: readonly Row[]): boolean {
  const channel = rows.findIndex(({ cells }) => cells[0] === '200' && cells.length >= 9);
  return channel >= 0 && channel < 3 && rows[channel + 1]?.cells[0] === '300' && /^\d{8}$/.test(rows[channel + 1]?.cells[1] ?? '');
}

export function intervalRows(source: RowSource): RowSource {
  const units = new Set(source.first.filter(({ cells }) => cells[0] === '200').map(({ cells }) => cells[7] ?? ''));
  const header = { names, units: [null, null, units.size === 1 ? ([...units][0] as string) : null, null] };
  const note = say`The file has the format NEM12. The time of a value is the beginning of its interval.`;
  // A spreadsheet may have saved the file with another delimiter and decimal mark.
  const { decimals: _, delimiter: __, ...rows } = convertedLines(source, unfolder, header, note);
  return { ...source, ...rows };
}

/** Expands day records (type 300) into rows. Records of type 400 may follow a day record, and give the quality of that day's values. */
function unfolder(sink: RowSink): RowSink {
  let meter: string | undefined;
  let channel = '';
  let minutes = 30;
  let day: Row = { cells: [], line: 0 };
  let qualities: string[] = [];
  return (cells, line) => {
    if (cells[0] === '400') return void qualities.fill(cells[3] ?? '', Number(cells[1]) - 1, Number(cells[2]));
    for (const [index, quality] of qualities.splice(0).entries()) {
      const clock = new Date(index * minutes * 60_000).toISOString().slice(11, 16);
      sink([channel, `${day.cells[1]} ${clock}`, day.cells[2 + index] ?? '', quality], day.line);
    }
    if (cells[0] === '200') {
      // Channel names such as E1 are unique only within one meter.
      // So append the meter's id to the channel name. Only the channels of the file's first meter keep their plain names.
      meter ??= cells[1];
      channel = cells[1] === meter ? (cells[4] ?? '') : `${cells[4]} ${cells[1]}`;
      minutes = Number(cells[8]) || minutes;
      if (!Number.isInteger(minutes) || minutes < 0 || DAY_MINUTES % minutes !== 0) throw intervalInvalid(line);
    } else if (cells[0] === '300') {
      day = { cells, line };
      qualities = new Array<string>(DAY_MINUTES / minutes).fill(cells[2 + DAY_MINUTES / minutes] ?? '');
    }
  };
}
