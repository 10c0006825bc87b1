/**
 * Writes a table as a Parquet file, one row group at a time. The table holds numbers and times as integers with a fixed number of decimals
 * per column. Columns that are marked `long` are written as DECIMAL, which keeps all their digits.
 */
import { ByteWriter, ParquetWriter, type SchemaElement } from 'hyparquet-writer';
import { say } from '../../../base/sentence.ts';
import { POWERS } from '../../../dataset/import/columns/numbers.ts';
import { distancesFrom } from '../../../dataset/table/cells.ts';
import { extendEnds } from '../../../dataset/table/converted.ts';
import { type Cells, type ExportedTable, UNKNOWN_ZONE } from '../../../dataset/table/exported.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { powerOfTen } from '../../../dataset/table/integers.ts';
import { type Column, EMPTY, INTEGER_END } from '../../../dataset/table/table.ts';
import { notPossible } from './refusals.ts';

/** The number of cells buffered for one row group. */
const GROUP_CELLS = 1 << 20;

/** The values of one column. Numbers without empty cells are in a typed array, which spares the garbage collector an object for each. */
type Stored = readonly unknown[] | Float64Array | BigInt64Array;
export type Values = readonly Stored[];

/** Yields each block as the values that Parquet stores. `doubles` makes whole numbers DOUBLE. @throws AppError `EXPORT_NOT_POSSIBLE` */
export async function* valuesOf(table: Omit<ExportedTable, 'names'>, { doubles = false } = {}): AsyncGenerator<Values> {
  for await (const block of table.blocks())
    yield block.map((cells, position) => storedValues(table.columns[position] as Column, cells, table.long[position] === true, doubles));
}

/** Yields the bytes of the Parquet file. */
export async function* parquetOfValues(
  { columns, names, long }: Pick<ExportedTable, 'columns' | 'names' | 'long'>,
  blocks: AsyncIterable<Values>,
  { doubles = false } = {},
): AsyncGenerator<Uint8Array> {
  const output = new ByteWriter();
  const schema = [
    { name: 'table', num_children: columns.length },
    ...columns.map((column, position) => buildSchemaElement(column, names[position] ?? '', long[position] === true, doubles)),
  ];
  const file = new ParquetWriter({ writer: output, schema, createdBy: 'Vouchsafe' });
  const takeWrittenBytes = () => {
    const bytes = new Uint8Array(output.getBuffer());
    output.index = 0;
    return bytes;
  };
  let group: Values[] = [];
  let rows = 0;
  const writeGroup = async () => {
    const columnData = names.map((name, position) => ({ name, data: joined(group.map((block) => block[position] as Stored)) }));
    const rowGroupSize = rows;
    [group, rows] = [[], 0];
    await file.write({ columnData, rowGroupSize });
    return takeWrittenBytes();
  };
  for await (const block of blocks) {
    group.push(block);
    rows += block[0]?.length ?? 0;
    if (rows * columns.length >= GROUP_CELLS) yield await writeGroup();
  }
  if (rows > 0) yield await writeGroup();
  await file.finish();
  yield takeWrittenBytes();
}

function joined(parts: readonly Stored[]): unknown[] | Float64Array | BigInt64Array {
  if (!parts.every((part) => part instanceof Float64Array || part instanceof BigInt64Array)) {
    const values: unknown[] = [];
    for (const part of parts) for (let row = 0; row < part.length; row++) values.push(part[row]);
    return values;
  }
  const bytes = Buffer.concat(parts.map(({ buffer, byteOffset, byteLength }) => new Uint8Array(buffer, byteOffset, byteLength)));
  return new (parts[0] instanceof Float64Array ? Float64Array : BigInt64Array)(bytes.buffer, bytes.byteOffset, bytes.length / 8);
}

function buildSchemaElement({ kind, decimals, zone }: Column, name: string, isLong: boolean, doubles: boolean): SchemaElement {
  const element = { name, repetition_type: 'OPTIONAL' } as const;
  if (kind === 'text') return { ...element, type: 'BYTE_ARRAY', converted_type: 'UTF8' };
  if (isLong) {
    const digits = { precision: 38, scale: Math.max(decimals, 0) };
    return { ...element, ...digits, type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, converted_type: 'DECIMAL' };
  }
  if (kind === 'number') return { ...element, type: decimals === 0 && !doubles ? 'INT64' : 'DOUBLE' };
  const unit = (['MILLIS', 'MICROS', 'NANOS'] as const)[timestampDecimals(decimals) / 3 - 1] ?? 'NANOS';
  return { ...element, type: 'INT64', logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: zone !== UNKNOWN_ZONE, unit } };
}

/** Rounds the number of decimals up to a precision that Parquet timestamps support: 3, 6 or 9. */
function timestampDecimals(decimals: number): number {
  return Math.max(3, Math.ceil(decimals / 3) * 3);
}

function storedValues({ kind, decimals }: Column, cells: Cells, isLong: boolean, doubles: boolean): Stored {
  if (!(cells instanceof BigInt64Array)) return cells.map((text) => (text === '' ? null : text));
  if (kind === 'number' && !isLong && (decimals !== 0 || doubles)) return doublesOf(cells, decimals);
  const factor = powerOfTen(kind === 'time' ? timestampDecimals(decimals) - decimals : Math.max(-decimals, 0));
  if (kind === 'time' && extendEnds([], cells).some((time) => time * factor >= INTEGER_END || time * factor <= -INTEGER_END))
    throw notPossible(say`The table has times that a Parquet file cannot hold.`);
  if (isLong || cells.includes(EMPTY)) return Array.from(cells, (cell) => (cell === EMPTY ? null : cell * factor));
  return factor === 1n ? cells : cells.map((cell) => cell * factor);
}

/** Returns the nearest floating-point numbers. One division rounds correctly if its operands are exact, as 10^22 still is. */
function doublesOf(cells: BigInt64Array, decimals: number): Stored {
  const values = distancesFrom(0n, cells);
  let hasEmpty = false;
  for (let row = 0; row < values.length; row++) {
    const integer = values[row] as number;
    if (Number.isNaN(integer)) hasEmpty = true;
    else if (Number.isSafeInteger(integer) && decimals >= 0 && decimals <= 22) values[row] = integer / (POWERS[decimals] as number);
    else values[row] = Number(decimalText(cells[row] as bigint, decimals));
  }
  if (!hasEmpty) return values;
  const withNulls = new Array<number | null>(values.length);
  for (let row = 0; row < values.length; row++) withNulls[row] = Number.isNaN(values[row]) ? null : (values[row] as number);
  return withNulls;
}
