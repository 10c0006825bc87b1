/** Checks that neither the order of the rows nor one odd row changes what a file's readings are. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readTable } from '../../core/dataset/import/reading.ts';
import { tableOf } from '../../core/dataset/import/rows/filled-table.ts';
import { EMPTY } from '../../core/dataset/table/table.ts';
import { textSource } from '../kit/tables/text-source.ts';

const START = Date.UTC(2026, 2, 12, 20) / 1000;

/** Returns each stored number as `column time value`. */
async function read(header: string, lines: readonly string[]) {
  const reading = await readTable(textSource(`${header}\n${lines.join('\n')}\n`), { defaultsToUtc: true });
  const table = await tableOf(reading);
  const integersOf = async (position: number) => {
    const integers: bigint[] = [];
    for await (const block of table.integers(position)) integers.push(...block);
    return integers;
  };
  const times = await integersOf(0);
  const readings: string[] = [];
  for (const [position, { kind, title, decimals }] of table.columns.entries()) {
    if (kind !== 'number' || /status|quality|valid|error/i.test(title)) continue;
    for (const [row, integer] of (await integersOf(position)).entries())
      if (integer !== EMPTY) readings.push(`${title} ${times[row]} ${Number(integer) / 10 ** decimals}`);
  }
  return { readings: readings.sort(), isAsked: reading.questions.length > 0 };
}

const iso = (seconds: number) => new Date(seconds * 1000).toISOString();
const marks = fc.constantFrom(
  ['Quality', '192', '24'],
  ['Quality', 'Good', 'Bad'],
  ['Temp Status', '{ok}', '{fault}'],
  ['Temp Status', '0', '2150694912'],
  ['Temp Status', '0', '4'],
  ['Temp Error', '0', '1'],
  ['Valid', 'true', 'false'],
  ['Status', 'OK', 'Störung'],
  ['trusted', 'yes', 'no'],
);

const largeFile = fc.record({
  rows: fc.integer({ min: 1100, max: 2600 }),
  /** The rows before this share show nothing but whole numbers and one machine. */
  calm: fc.constantFrom(0, 0.5, 0.95),
  fraction: fc.constantFrom('.5', ',5', ',125', '.125'),
  date: fc.constantFrom('iso', 'day-first', 'month-first'),
  label: fc.constantFrom('machine', 'room', 'what', 'job'),
  machines: fc.constantFrom('one', 'same times', 'staggered', 'listed', 'phases'),
  mark: marks,
  block: fc.tuple(fc.double({ min: 0, max: 1, noNaN: true }), fc.double({ min: 0, max: 1, noNaN: true }), fc.boolean()),
});

test('moving a block of rows to the start or the end gives the same readings, or a question', async () => {
  let compared = 0;
  await fc.assert(
    fc.property(largeFile, async ({ rows, calm, fraction, date, label, machines, mark: [mark, good, bad], block }) => {
      const lines = Array.from({ length: rows }, (_, row) => {
        const isCalm = row < calm * rows;
        const half = Math.floor(rows / 2);
        const isSecond = machines === 'listed' || machines === 'phases' ? row >= half : machines !== 'one' && !isCalm && row % 2 === 1;
        const step = row - (isSecond && machines === 'listed' ? half : 0) - (isSecond && machines === 'same times' ? 1 : 0);
        const [, month, day, clock] = /-(\d\d)-(\d\d)T(.{8})/.exec(iso(START + 10 * step)) ?? [];
        const time =
          date === 'iso' ? iso(START + 10 * step) : `${date === 'day-first' ? `${day}/${month}` : `${month}/${day}`}/2026 ${clock}`;
        const value = `${(isSecond ? 20 : 180) + (row % 3)}${isCalm ? '' : fraction}`;
        return `${time};${isSecond ? 'south' : 'north'};${!isCalm && row % 37 === 0 ? `0;${bad}` : `${value};${good}`}`;
      });
      const [from, to] = [block[0], block[1]].map((share) => Math.floor(share * rows)).sort((left, right) => left - right) as [
        number,
        number,
      ];
      const rest = lines.toSpliced(from, to - from);
      const header = `Time;${label};Temp (°C);${mark}`;
      const first = await read(header, lines);
      const moved = await read(header, block[2] ? [...lines.slice(from, to), ...rest] : [...rest, ...lines.slice(from, to)]);
      expect(moved.readings).toEqual(first.readings);
      if (!first.isAsked && !moved.isAsked) compared++;
    }),
    { numRuns: 25 },
  );
  expect(compared).toBeGreaterThan(1);
});

const smallFile = fc.record({
  mark: marks,
  header: fc.constantFrom('Temp (°C)', 'Temp'),
  rows: fc.array(fc.tuple(fc.constantFrom(70, 71.5, 75, 0), fc.nat(4)), { minLength: 8, maxLength: 30 }),
});
const unknownCode = fc.constantFrom('xyz', 'Alarm', 'Idle', 'Wartung', '17', '-3', '1.5', 'Out of range');

/** Most rows are good. Only the others may have a 0. */
function smallLines({ mark: [, good, bad], rows }: { mark: readonly string[]; rows: readonly (readonly [number, number])[] }): string[] {
  return rows.map(
    ([value, luck], row) => `${iso(START + 60 * row)},${row % 3 === 2 && luck < 3 ? `${value},${bad}` : `${value || 72},${good}`}`,
  );
}

test('adding one row with an unknown status changes no other row', async () => {
  await fc.assert(
    fc.property(smallFile, unknownCode, fc.constantFrom(0, 73, 500, -4), fc.nat(8), async (file, code, value, index) => {
      const header = `Time,${file.header},${file.mark[0]}`;
      const lines = smallLines(file);
      const seconds = START + 60 * index - 30;
      const added = await read(header, lines.toSpliced(index, 0, `${iso(seconds)},${value},${code}`));
      expect(added.readings.filter((reading) => !reading.includes(` ${seconds} `))).toEqual((await read(header, lines)).readings);
    }),
    { numRuns: 300 },
  );
});

test('no assumed answer drops a plausible reading', async () => {
  const code = fc.oneof(unknownCode, fc.constantFrom('Bad', 'fault', 'NOK', 'Störung'));
  await fc.assert(
    fc.property(
      marks,
      fc.array(fc.tuple(fc.integer({ min: 1, max: 90 }), fc.option(code)), { minLength: 2 }),
      async ([mark, good], rows) => {
        const lines = rows.map(([value, odd], row) => `${iso(START + 60 * row)},${value},${odd ?? good}`);
        expect((await read(`Time,Temp (°C),${mark}`, lines)).readings).toHaveLength(rows.length);
      },
    ),
    { numRuns: 200 },
  );
});
