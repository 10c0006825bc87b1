/** Reads Australian NEM12 meter files. Each data line has one meter channel's values for a whole day. Each value becomes a row. */
import { say } from '../../../base/sentence.ts';
import type { Row, RowSource } from '../plan.ts';
import { intervalInvalid } from '../refusals.ts';
import type { RowSink } from './records.ts';

const DAY_MINUTES = 1440;
const names = ['channel', 'time', 'value', 'quality'];

/** A NEM12 file starts with a channel record (200) followed by a day record (300). */
export function isIntervalFile(rows: readonly Row[]): boolean {
  const channel = rows.findIndex(({ cells }) => cells[0] === '200' && cells.length >= 9);
  return channel >= 0 && channel < 3 && rows[channel + 1]?.cells[0] === '300' && /^\d{8}$/.test(rows[channel + 1]?.cells[1] ?? '');
}

export function intervalRows(source: RowSource): RowSource {
  const first: Row[] = [];
  const days = new Unfolder((cells, line) => first.push({ cells, line }));
  for (const { cells, line } of source.first) days.add(cells, line);
  days.end();
  const units = new Set(source.first.filter(({ cells }) => cells[0] === '200').map(({ cells }) => cells[7] ?? ''));
  return {
    ...source,
    decisions: [...source.decisions, say`The file has the format NEM12. The time of a value is the beginning of its interval.`],
    header: { names, units: [null, null, units.size === 1 ? ([...units][0] as string) : null, null] },
    first,
    last: [],
    rows: async (sink) => {
      const unfolder = new Unfolder(sink);
      await source.rows((cells, line) => unfolder.add(cells, line));
      unfolder.end();
    },
  };
}

/** Expands day records (type 300) into rows. Records of type 400 may follow a day record, and give the quality of that day's values. */
class Unfolder {
  readonly #sink: RowSink;
  #meter: string | undefined;
  #channel = '';
  #minutes = 30;
  #day: Row | null = null;
  #qualities: string[] = [];

  constructor(sink: RowSink) {
    this.#sink = sink;
  }

  add(cells: readonly string[], line: number): void {
    if (cells[0] === '400') {
      this.#qualities.fill(cells[3] ?? '', Number(cells[1]) - 1, Number(cells[2]));
      return;
    }
    this.end();
    if (cells[0] === '200') {
      // Channel names such as E1 are unique only within one meter.
      // So append the meter's id to the channel name. Only the channels of the file's first meter keep their plain names.
      this.#meter ??= cells[1];
      this.#channel = cells[1] === this.#meter ? (cells[4] ?? '') : `${cells[4]} ${cells[1]}`;
      this.#minutes = Number(cells[8]) || this.#minutes;
      if (!Number.isInteger(this.#minutes) || this.#minutes < 0 || DAY_MINUTES % this.#minutes !== 0) throw intervalInvalid(line);
    } else if (cells[0] === '300') {
      this.#day = { cells, line };
      const count = DAY_MINUTES / this.#minutes;
      this.#qualities = new Array<string>(count).fill(cells[2 + count] ?? '');
    }
  }

  /** Passes the rows of the last day record to the sink, unless they have been passed already. */
  end(): void {
    if (this.#day === null) return;
    const { cells, line } = this.#day;
    this.#day = null;
    for (const [index, quality] of this.#qualities.entries()) {
      const minute = index * this.#minutes;
      const clock = [Math.floor(minute / 60), minute % 60].map((part) => String(part).padStart(2, '0')).join(':');
      this.#sink([this.#channel, `${cells[1]} ${clock}`, cells[2 + index] ?? '', quality], line);
    }
  }
}
