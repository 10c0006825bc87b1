/**
 * Generates tables whose meaning is known, and writes them as files. The units and their sizes are listed here,
 * so that a test does not depend on the code that reads units.
 */
import * as fc from 'fast-check';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { workbookOf } from './zip.ts';

/** A value in `code` is ((value * factor) + offset) / divisor in the first unit of its quantity. */
export interface KnownUnit {
  readonly code: string;
  readonly spellings: readonly string[];
  readonly factor: string;
  readonly offset?: string;
  readonly divisor?: string;
}

const unit = (code: string, factor: string, ...spellings: string[]): KnownUnit => ({ code, factor, spellings });

export const quantities: Readonly<Record<string, readonly KnownUnit[]>> = {
  Temperature: [
    unit('K', '1', 'K', 'kelvin'),
    { ...unit('Cel', '1', '°C', 'degC', 'deg C', 'degrees Celsius', '℃'), offset: '273.15' },
    { ...unit('[degF]', '5', '°F', 'degF', 'degrees F'), offset: '2298.35', divisor: '9' },
  ],
  // A difference of 1 °C is 1 K.
  'Delta T': [unit('K', '1', 'K', '°C', 'degC'), unit('mK', '0.001', 'mK')],
  Pressure: [
    unit('Pa', '1', 'Pa'),
    unit('hPa', '100', 'hPa'),
    unit('MPa', '1e6', 'MPa'),
    unit('bar', '1e5', 'bar', 'Bar'),
    unit('mbar', '100', 'mbar'),
    { ...unit('[psi]', '4.4482216152605', 'psi', 'PSI'), divisor: '0.00064516' },
  ],
  Energy: [
    unit('J', '1', 'J'),
    unit('W.h', '3600', 'Wh'),
    unit('mW.h', '3.6', 'mWh'),
    unit('kW.h', '3.6e6', 'kWh', 'kwh', 'KWH'),
    unit('MW.h', '3.6e9', 'MWh'),
  ],
  Power: [unit('W', '1', 'W', 'watts'), unit('mW', '0.001', 'mW'), unit('kW', '1000', 'kW', 'KW'), unit('MW', '1e6', 'MW')],
  Flow: [
    unit('m3/s', '1', 'm3/s', 'm³/s'),
    { ...unit('m3/h', '1', 'm³/h', 'm3/h', 'm^3/h'), divisor: '3600' },
    { ...unit('L/min', '0.001', 'L/min', 'l/min'), divisor: '60' },
    { ...unit('ML/d', '1000', 'ML/d', 'ML/day'), divisor: '86400' },
    { ...unit('mL/d', '1e-6', 'mL/d'), divisor: '86400' },
  ],
  Speed: [
    unit('m/s', '1', 'm/s'),
    { ...unit('km/h', '1', 'km/h'), divisor: '3.6' },
    unit('[mi_i]/h', '0.44704', 'mph'),
    { ...unit('[kn_i]', '1852', 'knots', 'kn'), divisor: '3600' },
  ],
  Share: [unit('%', '1', '%', 'percent'), unit('[ppm]', '1e-4', 'ppm'), unit('[ppb]', '1e-7', 'ppb')],
};

/** Spellings with several common meanings, such as gram and gravity. */
const ambiguous = ['g', 'Mm3', 'gal', 'ton', 'mwh'];

/** The oracle computes with this many decimal places, far more than any table has. */
const PLACES = 60;
export const ONE = 10n ** BigInt(PLACES);

/** Parses a decimal such as `-1.8e17` into a multiple of 1 / ONE. */
export function fixed(text: string): bigint {
  const [, whole = '', fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/.exec(text) ?? [];
  if (whole === '') throw new Error(`"${text}" is not a number`);
  return BigInt(whole + fraction) * 10n ** BigInt(PLACES + Number(exponent) - fraction.length);
}

export function converted(value: bigint, from: KnownUnit, to: KnownUnit): bigint {
  const parts = ({ factor, offset = '0', divisor = '1' }: KnownUnit) => [fixed(factor), fixed(offset), fixed(divisor)] as const;
  const [a, b, c] = parts(from);
  const [d, e, f] = parts(to);
  return (((value * a + b * ONE) / c) * f - e * ONE) / d;
}

export interface Measured {
  /** The column's name without its unit. */
  readonly name: string;
  readonly spelling: string;
  /** Null if the spelling is ambiguous. */
  readonly unit: KnownUnit | null;
  /** The unit in which a buyer requests the column. */
  readonly asked: KnownUnit;
  readonly place: 'round' | 'square' | 'cells';
  readonly cells: readonly string[];
}

export const hugeOutliers = ['-180000000000000000', '4294967295'];
const ROWS = 12;
const rowsOf = <Cell>(cell: fc.Arbitrary<Cell>) => fc.array(cell, { minLength: ROWS, maxLength: ROWS });

/** The values stay below 10^20 SI units, which proofs convert. `outlier` replaces one cell, and `gap` empties another. */
const numbers = fc
  .record({
    base: fc.constantFrom(0, 0, -500, 859_000, 4e7),
    steps: fc.constantFrom(1000, 1000, 1e6, 1e10).chain((max) => rowsOf(fc.integer({ min: 1, max }))),
    exponent: fc.integer({ min: -9, max: 0 }),
    outlier: fc.constantFrom(null, null, null, ...hugeOutliers, '7.8e-8'),
    gap: fc.boolean(),
  })
  .map(({ base, steps, exponent, outlier, gap }) =>
    steps.map((step, row) => (gap && row === 3 ? '' : String(Number(row === 7 && outlier ? outlier : `${base + step}e${exponent}`)))),
  );

function measured(name: string): fc.Arbitrary<Measured> {
  const units = quantities[name];
  const spelled: [KnownUnit | null, string][] =
    units?.flatMap((each) => each.spellings.map((spelling): [KnownUnit, string] => [each, spelling])) ??
    ambiguous.map((spelling) => [null, spelling]);
  return fc
    .record({
      chosen: fc.constantFrom(...spelled),
      asked: fc.constantFrom(...(units ?? [unit('kg', '1'), unit('m3', '1'), unit('J', '1')])),
      place: fc.constantFrom('round', 'square', 'cells'),
      cells: numbers,
    })
    .map(({ chosen: [own, spelling], ...rest }) => ({ name, unit: own, spelling, ...rest }));
}

const digits = (length: number) => fc.bigInt({ min: 10n ** BigInt(length - 1), max: 9n * 10n ** BigInt(length - 1) }).map(String);

/** Nanoseconds since 1970. The first day has the hour that repeats in Berlin. A long pause leaves no room for the finest digits. */
const times = fc
  .record({ tick: fc.constantFrom(1n, 1000n, 10n ** 6n, 10n ** 9n, 900n * 10n ** 9n), pause: fc.constantFrom(0n, 0n, 86_400n * 10n ** 9n) })
  .map(({ tick, pause }) =>
    Array.from(
      { length: ROWS },
      (_, row) => BigInt(Date.UTC(2026, 9, 24, 23, 30)) * 10n ** 6n + BigInt(row) * tick + (row > 5 ? pause : 0n),
    ),
  );

export const measuredTable = fc.noShrink(
  fc.record({
    times,
    measured: fc
      .shuffledSubarray([...Object.keys(quantities), 'Reading'], { minLength: 2, maxLength: 4 })
      .chain((names) => fc.tuple(...names.map(measured))),
    ids: fc.oneof(rowsOf(digits(19)), rowsOf(digits(4).map((id) => `00${id}`))),
    states: rowsOf(fc.constantFrom('running', 'stopped', '=1+1', 'a "b"; c, d', 'Störung <5>')),
  }),
);
export type MeasuredTable = typeof measuredTable extends fc.Arbitrary<infer Table> ? Table : never;

export function titleOf({ name, spelling, place }: Measured): string {
  return { round: `${name} (${spelling})`, square: `${name} [${spelling}]`, cells: name }[place];
}

interface FileColumn {
  readonly name: string;
  readonly type: 'DOUBLE' | 'INT64' | 'STRING';
  readonly cells: readonly string[];
}

function columnsOf({ times: moments, measured: all, ids, states }: MeasuredTable): FileColumn[] {
  const iso = (nanos: bigint) =>
    new Date(Number(nanos / 10n ** 6n)).toISOString().replace(/\.\d+/, `.${String(nanos).slice(-9)}`.replace(/\.?0+$/, ''));
  return [
    { name: 'Time', type: 'STRING', cells: moments.map(iso) },
    ...all.map((each): FileColumn => {
      const name = titleOf(each);
      if (each.place !== 'cells') return { name, type: 'DOUBLE', cells: each.cells };
      return { name, type: 'STRING', cells: each.cells.map((cell) => cell && `${cell} ${each.spelling}`) };
    }),
    { name: 'Serial', type: ids[0]?.startsWith('0') ? 'STRING' : 'INT64', cells: ids },
    { name: 'State', type: 'STRING', cells: states },
  ];
}

function lines(table: MeasuredTable, write: (cell: string, column: Omit<FileColumn, 'cells'>) => string): string[][] {
  const columns = columnsOf(table);
  return [
    columns.map(({ name }) => write(name, { name, type: 'STRING' })),
    ...table.times.map((_, row) => columns.map((column) => write(column.cells[row] as string, column))),
  ];
}

const csvCell = (cell: string) => (/[",;]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);
const joined = (rows: readonly string[][], delimiter: string) => rows.map((row) => `${row.join(delimiter)}\n`).join('');

/** Writes a table in each format that an owner can import. The keys are file names. */
export const fileWriters: Readonly<Record<string, (table: MeasuredTable) => string | Uint8Array>> = {
  'point.csv': (table) => joined(lines(table, csvCell), ','),
  'comma.csv': (table) =>
    joined(
      lines(table, (cell, { name }) => (name !== 'Time' && /^-?\d/.test(cell) ? cell.replace('.', ',') : csvCell(cell))),
      ';',
    ),
  'records.json': (table) => {
    const value = (cell: string, type: string) => (cell === '' ? 'null' : type === 'STRING' ? JSON.stringify(cell) : cell);
    const rows = lines(table, (cell, { name, type }) => `${JSON.stringify(name)}:${value(cell, type)}`).slice(1);
    return `[${rows.map((row) => `{${row.join()}}`).join(',\n')}]`;
  },
  'workbook.xlsx': (table) => {
    const rows = lines(table, (cell, { type }) => {
      if (cell === '') return '<c/>';
      return type === 'DOUBLE' ? `<c><v>${cell}</v></c>` : `<c t="inlineStr"><is><t>${cell.replaceAll('<', '&lt;')}</t></is></c>`;
    });
    return workbookOf({ Data: rows.map((row) => `<row>${row.join('')}</row>`).join('') });
  },
  'columns.parquet': (table) => {
    const columnData = columnsOf(table).map(({ name, type, cells }) => ({
      name,
      type,
      data: cells.map((cell) => (cell === '' ? null : { DOUBLE: Number, INT64: BigInt, STRING: String }[type](cell))),
    }));
    return new Uint8Array(parquetWriteBuffer({ columnData }));
  },
};
