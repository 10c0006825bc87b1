/** Exports convert cells with JavaScript numbers. The results must be those of exact arithmetic, also near the limits of the integers. */
import { arrayBuffer, text } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { parquetReadObjects } from 'hyparquet';
import { expect, test } from 'vitest';
import { csvOf } from '../../core/dataset/table/csv.ts';
import { blocksOf, UNKNOWN_ZONE } from '../../core/dataset/table/exported.ts';
import { decimalText } from '../../core/dataset/table/facts.ts';
import { decimalsOf, EMPTY, INTEGER_END } from '../../core/dataset/table/table.ts';
import { parquetOfValues, valuesOf } from '../../core/platform/tables/export/parquet.ts';
import { type FilledColumn, tableOf } from '../kit/tables/small-table.ts';

const runs = { numRuns: 500 };
const limits = [0n, 2n ** 31n, 2n ** 32n, 2n ** 53n, INTEGER_END, ...Array.from({ length: 19 }, (_, digits) => 10n ** BigInt(digits))];
const nearLimit = fc
  .tuple(fc.constantFrom(...limits), fc.constantFrom(1n, -1n), fc.bigInt(-2n, 2n))
  .map(([at, sign, by]) => sign * at + by);
const anyLength = fc.integer({ min: 1, max: 63 }).chain((bits) => fc.bigInt(-(1n << BigInt(bits)), 1n << BigInt(bits)));
const integer = fc.oneof(nearLimit, anyLength).filter((cell) => cell > EMPTY && cell < INTEGER_END);
const cells = fc.array(fc.option(integer), { minLength: 1, maxLength: 20 });
const places = fc.integer({ min: decimalsOf.number[0], max: decimalsOf.number[1] });
const head = { title: 'a', unit: '', rounded: false };

async function linesOf(column: FilledColumn, decimalComma: boolean): Promise<string[]> {
  return (await text(csvOf(tableOf([column]), { decimalComma }))).split('\n').slice(1, -1);
}

test('CSV has the exact digits of every number', async () => {
  const property = fc.asyncProperty(cells, places, fc.boolean(), async (cells, decimals, comma) => {
    const exact = cells.map((cell) => (cell === null ? '""' : decimalText(cell, decimals).replace('.', comma ? ',' : '.')));
    expect(await linesOf({ ...head, kind: 'number', decimals, cells }, comma)).toEqual(exact);
  });
  await fc.assert(property, runs);
});

test('CSV has the local time that Temporal gives', async () => {
  // Before 1972, some zones have offsets with seconds. The clocks in Berlin go back at 1,761,440,400.
  const seconds = fc.oneof(fc.bigInt(10n ** 8n, 9n * 10n ** 9n), fc.bigInt(1_761_440_398n, 1_761_440_402n));
  const times = fc.array(fc.tuple(seconds, fc.bigInt(0n, 10n ** 9n - 1n)), { minLength: 1 });
  const zones = fc.constantFrom('UTC', 'Europe/Berlin', 'America/St_Johns', '+05:45', UNKNOWN_ZONE);
  const digits = fc.constantFrom(0, 1, 3, 6, 8, 9);
  const property = fc.asyncProperty(times, digits, zones, fc.boolean(), async (times, decimals, zone, comma) => {
    const sign = zone === 'Europe/Berlin' || zone === 'America/St_Johns' ? 1n : -1n;
    const step = 10n ** BigInt(9 - decimals);
    const cells = times.map(([whole, nanoseconds], row) => (sign ** BigInt(row) * (whole * 10n ** 9n + nanoseconds)) / step);
    const exact = cells.map((cell) => {
      const local = new Temporal.ZonedDateTime(cell * step, zone === UNKNOWN_ZONE ? 'UTC' : zone);
      const clock = local.toPlainDateTime().toString({ fractionalSecondDigits: decimals });
      if (comma) return clock.replace('T', ' ').replace('.', ',');
      return zone === UNKNOWN_ZONE ? clock : clock + local.offset.replace('+00:00', 'Z');
    });
    expect(await linesOf({ ...head, kind: 'time', decimals, zone, cells }, comma)).toEqual(exact);
  });
  await fc.assert(property, runs);
});

test('CSV has a number for a time without a date', async () => {
  const cells = [86_400_000_000_005n, 86_400_000_000_010n, EMPTY + 1n];
  const lines = await linesOf({ ...head, kind: 'time', decimals: 1, zone: 'Europe/Berlin', cells }, false);
  expect(lines).toEqual(['+275760-09-13T00:00:00.5Z', '8640000000001.0', '-922337203685477580.7']);
});

test('Parquet has the exact whole numbers and times, or refuses the times', async () => {
  const column = fc.constantFrom(['number', 0, 1n], ['time', 0, 1000n], ['time', 4, 100n], ['time', 9, 1n]);
  const property = fc.asyncProperty(cells, column, async (cells, [kind, decimals, factor]) => {
    const table = tableOf([{ ...head, kind, decimals, cells }]);
    const exact = cells.map((cell) => (cell === null ? null : cell * factor));
    const values = Array.fromAsync(valuesOf({ ...table, long: [], blocks: () => blocksOf(table) }), (block) => [...(block[0] ?? [])]);
    if (exact.every((cell) => cell === null || (cell > -INTEGER_END && cell < INTEGER_END))) expect(await values).toEqual([exact]);
    else await expect(values).rejects.toMatchObject({ code: 'EXPORT_NOT_POSSIBLE' });
  });
  await fc.assert(property, runs);
});

test('Parquet keeps the order of blocks with and without empty cells', async () => {
  const parts = fc.array(fc.array(fc.option(fc.integer()), { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 4 });
  const property = fc.asyncProperty(parts, fc.constantFrom(0, 2), async (parts, decimals) => {
    async function* blocks() {
      for (const part of parts) yield [BigInt64Array.from(part, (cell) => (cell === null ? EMPTY : BigInt(cell)))];
    }
    const table = { columns: [{ ...head, kind: 'number', decimals } as const], names: ['a'], long: [], rows: parts.flat().length, blocks };
    const rows = await parquetReadObjects({ file: await arrayBuffer(parquetOfValues(table, valuesOf(table))) });
    const exact = parts.flat().map((cell) => (cell === null ? null : decimals === 0 ? BigInt(cell) : cell / 100));
    expect(rows.map(({ a }) => a)).toEqual(exact);
  });
  await fc.assert(property);
});

test('Parquet has the nearest floating-point number', async () => {
  const property = fc.asyncProperty(cells, places, async (cells, decimals) => {
    const table = tableOf([{ ...head, kind: 'number', decimals, cells }]);
    const blocks = await Array.fromAsync(valuesOf({ ...table, long: [], blocks: () => blocksOf(table) }, { doubles: true }));
    expect([...(blocks[0]?.[0] ?? [])]).toEqual(cells.map((cell) => (cell === null ? null : Number(`${cell}e${-decimals}`))));
  });
  await fc.assert(property, runs);
});
