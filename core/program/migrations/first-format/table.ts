/**
 * Makes a table from the original CSV file of a dataset of version 1 (docs/spec/version-1.md, "Datasets").
 * The file is read exactly as its stored description says. The importer is not used, because its detection changes between releases, and
 * a buyer has paid for these cells.
 */

import { pipeline } from 'node:stream';
import { CsvError, parse } from 'csv-parse';
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type Sentence, say, verbatim } from '../../../base/sentence.ts';
import { compareDecimals, DECIMAL_ZERO, type Decimal, decimalPlaces, parseDecimal, toFixedPoint } from '../../../dataset/decimal.ts';
import { fittingDecimals } from '../../../dataset/import/columns/precision.ts';
import type { TableDestination, TableFacts } from '../../../dataset/import/rows/filled-table.ts';
import { offsetText } from '../../../dataset/import/time/zones.ts';
import { BLOCK_ROWS, SPREAD_MAX } from '../../../dataset/table/constants.ts';
import { recordedUnit } from '../../../dataset/table/conversion.ts';
import type { Cells } from '../../../dataset/table/exported.ts';
import { powerOfTen } from '../../../dataset/table/integers.ts';
import { type Column, EMPTY } from '../../../dataset/table/table.ts';
import { parseTimestamp } from '../../../dataset/timestamp.ts';
import { readUnit } from '../../../dataset/units/spelling.ts';
import { KeyedFile, type KeyedPath } from '../../../platform/system/keyed-file.ts';

const MS_DECIMALS = 3;
/** Version 1 allowed 1,000,000 characters in a record. The parser counts bytes here. */
const RECORD_BYTES_MAX = 4_000_000;

const columnShape = z.object({
  /** The column's position in the file. */
  source: z.int().min(0),
  name: z.string(),
  type: z.enum(['number', 'time', 'category', 'text']),
  unit: z.string().default(''),
  /** The bits of each stored cell. A text column has no stored cells. */
  width: z.int().min(0).default(0),
});

/** The fields that `dataset.json` and a payload's manifest have in common. */
export const descriptionShape = z.object({
  schema: z.object({ columns: z.array(columnShape).min(1) }),
  reading: z.object({
    delimiter: z.string().length(1),
    header: z.boolean(),
    decimalMark: z.literal(['.', ',']),
    time: z.object({ format: z.literal(['calendar', 'epoch-seconds', 'epoch-milliseconds']), zoneOffsetMinutes: z.int() }),
  }),
  rows: z.int().min(1),
  file: z.object({ name: z.string(), size: z.int().min(0), sha256: hexOfLength(32) }),
});
export type Description = z.infer<typeof descriptionShape>;
type Reading = Description['reading'];

/** Converts one column. It must first `inspect` all cells, because their range decides how many decimal places fit. */
class ColumnConverter {
  readonly #stored: z.infer<typeof columnShape>;
  readonly #reading: Reading;
  #least: Decimal | undefined;
  #greatest: Decimal | undefined;
  #places = 0;
  #previousMs: bigint | undefined;
  #longestGapMs = 0n;

  constructor(stored: z.infer<typeof columnShape>, reading: Reading) {
    this.#stored = stored;
    this.#reading = reading;
  }

  inspect(record: readonly string[]): void {
    const value = this.#value(record);
    if (value === undefined) return;
    this.#places = Math.max(this.#places, decimalPlaces(value));
    if (this.#least === undefined || compareDecimals(value, this.#least) < 0) this.#least = value;
    if (this.#greatest === undefined || compareDecimals(value, this.#greatest) > 0) this.#greatest = value;
    if (this.#stored.type !== 'time') return;
    const gapMs = value.digits - (this.#previousMs ?? value.digits);
    if (gapMs > this.#longestGapMs) this.#longestGapMs = gapMs;
    this.#previousMs = value.digits;
  }

  column(): Column {
    const { type, name: title, unit: spelling } = this.#stored;
    if (type === 'time') return this.#timeColumn();
    const range = [this.#least ?? DECIMAL_ZERO, this.#greatest ?? DECIMAL_ZERO] as const;
    const decimals = type === 'number' ? fittingDecimals(...range, this.#places) : null;
    if (decimals === null) return { kind: 'text', title, unit: '', decimals: 0, rounded: false };
    const [least = 0n, greatest = 0n] = range.map((value) => toFixedPoint(value, decimals)?.integer);
    const unit = recordedUnit({ unit: readUnit(spelling, title).recorded, decimals }, least, greatest);
    return { kind: 'number', title, unit, decimals, rounded: decimals < this.#places };
  }

  cells(records: readonly (readonly string[])[], { kind, decimals }: Column): Cells {
    if (kind === 'text') return records.map((record) => this.#text(record));
    return BigInt64Array.from(records, (record) => {
      const value = this.#value(record);
      return (value && toFixedPoint(value, decimals)?.integer) ?? EMPTY;
    });
  }

  #timeColumn(): Column {
    let decimals = this.#places;
    // Rounding can lengthen a gap by one step.
    while (decimals > 0 && this.#longestGapMs / powerOfTen(MS_DECIMALS - decimals) >= SPREAD_MAX) decimals--;
    const column: Column = { kind: 'time', title: this.#stored.name, unit: 's', decimals, rounded: decimals < this.#places };
    const { zoneOffsetMinutes } = this.#reading.time;
    return zoneOffsetMinutes === 0 ? column : { ...column, zone: offsetText(60 * zoneOffsetMinutes) };
  }

  #text(record: readonly string[]): string {
    return record[this.#stored.source]?.trim() ?? '';
  }

  /** Returns a number, or a time in seconds. Returns undefined for a text and for an empty cell. */
  #value(record: readonly string[]): Decimal | undefined {
    const { type, name } = this.#stored;
    const { time, decimalMark } = this.#reading;
    const text = this.#text(record);
    if (text === '' || type === 'text' || type === 'category') return undefined;
    const value = type === 'time' ? inSeconds(parseTimestamp(text, time, decimalMark)?.integer) : parseDecimal(text, decimalMark);
    if (value === null) throw notConvertible(say`a cell of the column "${name}" cannot be read`);
    return value;
  }
}

function inSeconds(milliseconds: bigint | undefined): Decimal | null {
  return milliseconds === undefined ? null : { digits: milliseconds, exponent: -MS_DECIMALS };
}

/** Reads the file twice, and passes its cells to `put`. @throws AppError `DATASET_FOLDER_DAMAGED`, `STORED_DATA_DAMAGED` */
export async function fillFromOriginal(
  original: KeyedPath,
  { schema, reading, rows }: Description,
  put: TableDestination['put'],
): Promise<TableFacts> {
  const converters = schema.columns.map((column) => new ColumnConverter(column, reading));
  let found = 0;
  for await (const record of readRecords(original, reading)) {
    found++;
    for (const converter of converters) converter.inspect(record);
  }
  if (found !== rows) throw notConvertible(say`its original file has ${found} rows instead of ${rows}`);

  const columns = converters.map((converter) => converter.column());
  const block: string[][] = [];
  const flush = () => {
    const records = block.splice(0);
    put(converters.map((converter, position) => converter.cells(records, columns[position] as Column)));
  };
  for await (const record of readRecords(original, reading)) {
    block.push(record);
    if (block.length === BLOCK_ROWS) flush();
  }
  if (block.length > 0) flush();
  return { columns, rows };
}

async function* readRecords(original: KeyedPath, { delimiter, header }: Reading): AsyncGenerator<string[]> {
  const parser = parse({
    delimiter,
    bom: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    skip_empty_lines: true,
    max_record_size: RECORD_BYTES_MAX,
    from: header ? 2 : 1,
  });
  // The callback can ignore errors, because the parser throws them below.
  pipeline(KeyedFile.pieces(original), parser, () => {});
  try {
    yield* parser;
  } catch (error) {
    throw error instanceof CsvError ? notConvertible(verbatim(error.message)) : error;
  }
}

export function notConvertible(reason: Sentence): AppError {
  return new AppError('DATASET_FOLDER_DAMAGED', {
    what: say`The stored data is damaged: ${reason}.`,
    consequence: 'It was not converted.',
    remedy: 'Restore your Vouchsafe data folder (home) from a backup, or check the disk.',
  });
}
