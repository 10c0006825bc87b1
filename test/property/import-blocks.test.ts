/** Checks that the fast way of reading text, in clean blocks, gives the same table and the same problems as reading it row by row. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isAppError } from '../../core/base/app-error.ts';
import { blockScanner } from '../../core/dataset/import/formats/block-scanner.ts';
import { blockMemory, type CleanBlock, textBlock } from '../../core/dataset/import/formats/clean-block.ts';
import { RecordSplitter } from '../../core/dataset/import/formats/records.ts';
import type { ImportOptions } from '../../core/dataset/import/options.ts';
import type { RowSource, TimePlan } from '../../core/dataset/import/plan.ts';
import { planOf } from '../../core/dataset/import/rows/rows.ts';
import { TimeReader } from '../../core/dataset/import/time/reader.ts';
import { importResult } from '../kit/tables/import-result.ts';
import { textSource } from '../kit/tables/text-source.ts';

/** Summer time ends in Berlin one hour later. */
const START = Date.UTC(2026, 9, 25);

/** Offers the text in pieces of `length` characters, and counts the rows that were taken in blocks. */
function blockSource(text: string, length: number, taken: { rows: number }): RowSource {
  const source = textSource(text);
  const memory = blockMemory(2 * length);
  const rows: RowSource['rows'] = async (sink, blocks) => {
    if (blocks === undefined) return source.rows(sink);
    const splitter = new RecordSplitter(source.delimiter, sink);
    const scan = blockScanner(blocks.format);
    const take = (block: CleanBlock, line: number) => {
      const isTaken = blocks.take(block, line);
      if (isTaken) taken.rows += block.rows;
      return isTaken;
    };
    for (let at = 0; at < text.length; at += length) {
      const piece = text.slice(at, at + length);
      memory.bytes.set(Buffer.from(piece, 'latin1'));
      const count = scan(piece, memory);
      if (count === 0) splitter.push(piece);
      else splitter.pushBlock(textBlock(piece, memory, count, blocks.format.marks.length), take);
    }
    splitter.end();
  };
  return { ...source, rows };
}

const local = (ms: number) => new Date(ms).toISOString();
const times = {
  utc: { names: ['time'], cells: (ms: number) => [local(ms + 250)] },
  offset: { names: ['time'], cells: (ms: number) => [`${local(ms).slice(0, 19)}${ms < START + 3e6 ? '+02:00' : '+01:00'}`] },
  local: { names: ['time'], cells: (ms: number) => [local(ms).slice(0, 19).replace('T', ' ')] },
  quoted: { names: ['time'], cells: (ms: number) => [`"${local(ms).slice(0, 19)}"`] },
  abbreviated: { names: ['time'], cells: (ms: number) => [`${local(ms).slice(0, 19)} ${ms < START + 6e6 ? 'UTC' : 'IST'}`] },
  unix: { names: ['timestamp'], cells: (ms: number) => [String(ms)] },
  parts: { names: ['date', 'time'], cells: (ms: number) => [local(ms).slice(0, 10), local(ms).slice(11, 19)] },
  ambiguous: { names: ['time'], cells: (ms: number) => [`${ms < START + 6e6 ? 12 : 13}/10/2026 ${local(ms).slice(11, 19)}`] },
};

/** Each column has a name, and makes its cell from a random number and the row's index. */
const columns: readonly (readonly [string, (random: number, row: number) => string])[] = [
  ['flow (l/min)', (random) => (random / 100).toFixed(2)],
  ['level', (random) => (random / 1000 + 1).toFixed(3)],
  ['offset', (random) => String((random - 5000) / 8)],
  ['count', (_, row) => String(row)],
  ['depth', (random) => (random % 20 === 0 ? '-999' : String(random % 50))],
  ['energy', (random) => `${random}1234567.8901`],
  ['code', (random, row) => (row < 100 ? String(random) : String(random).padStart(4, '0'))],
  ['sparse', (random) => (random % 3 === 0 ? String(random) : '')],
  ['state', (random) => (random % 2 === 0 ? 'on' : '"geöffnet"')],
  ['machine', (_, row) => (row < 150 ? 'M1' : `M${row % 3}`)],
  ['Quality', (random) => (random % 9 === 0 ? 'Bad' : 'Good')],
];

const oddCell = fc.oneof(
  fc.constantFrom('', ' ', 'N/A', 'ERR', '-', '-0', '0.', '.5', '+7', '007', '-01.5', '1e3', '1,234', '1.2.3', ' 4 ', '5 bar', '9999'),
  fc.constantFrom('99999999999', '1234567890123456', '""', '"8"', '"a""b"', ' "c"', 'd"', '"e;f,g"', '"h\ni"', '"', '\0', '\r', '\xa0'),
  fc.string({ unit: fc.constantFrom(...'019.,;-"e \t'), maxLength: 5 }),
);
const oddLine = fc.constantFrom('empty', 'header', 'other header', 'remark', 'total', 'short', 'long', 'earlier', 'undated', 'quoted rows');

const file = fc.record({
  time: fc.constantFrom(...Object.values(times)),
  chosen: fc.shuffledSubarray([...columns], { minLength: 1, maxLength: 4 }),
  timeIndex: fc.constantFrom(0, 0, 1),
  randoms: fc.array(fc.noBias(fc.nat(9999)), { minLength: 200, maxLength: 300 }),
  notation: fc.constantFrom([',', '.'], [';', ','], [';', '.'], ['\t', '.'], ['|', '.']),
  newline: fc.constantFrom('\n', '\r\n'),
  title: fc.constantFrom([], ['Plant 7', '']),
  oddCells: fc.array(fc.tuple(fc.noBias(fc.nat(199)), fc.nat(5), oddCell), { maxLength: 6 }),
  oddLines: fc.array(fc.tuple(fc.noBias(fc.nat(199)), oddLine), { maxLength: 2 }),
});

function textOf(given: typeof file extends fc.Arbitrary<infer File> ? File : never): string {
  const { time, chosen, timeIndex, randoms, notation, newline, title, oddCells, oddLines } = given;
  const [delimiter, mark] = notation;
  const header = chosen.map(([name]) => name).toSpliced(timeIndex, 0, ...time.names);
  const rows = randoms.map((random, row) =>
    chosen.map(([, cell]) => cell(random, row).replace('.', mark)).toSpliced(timeIndex, 0, ...time.cells(START + 45_000 * row)),
  );
  for (const [row, column, cell] of oddCells) rows[row]?.splice(column % header.length, 1, cell);
  for (const [row, kind] of oddLines) {
    const cells = rows[row] ?? [];
    const odd = {
      empty: [],
      header,
      'other header': header.with(-1, 'speed'),
      remark: ['# restart'],
      total: cells.with(0, 'Total'),
      short: cells.slice(0, -1),
      long: [...cells, '1'],
      earlier: rows[0] ?? [],
      undated: cells.with(timeIndex, ''),
      'quoted rows': [
        ...cells.slice(0, -1),
        `"${rows
          .slice(0, 40)
          .map((each) => `\n${each.join(delimiter).replaceAll('"', '')}`)
          .join('')}"`,
      ],
    };
    rows.splice(row, 0, odd[kind]);
  }
  return [...title, ...[header, ...rows].map((cells) => cells.join(delimiter))].join(newline);
}

const options = fc.constantFrom<ImportOptions>({}, { defaultsToUtc: true }, { zone: 'Europe/Berlin' }, { missing: ['7', '12.5'] });

function refusal(error: unknown) {
  if (!isAppError(error)) throw error;
  return { code: error.code, message: error.message };
}

test('clean blocks give the same table, notes, questions and refusals as single rows', async () => {
  const runs = 300;
  let fastFiles = 0;
  await fc.assert(
    fc.property(file, options, fc.noBias(fc.integer({ min: 100, max: 1500 })), async (given, chosen, length) => {
      const text = textOf(given);
      const taken = { rows: 0 };
      const fast = await importResult(blockSource(text, length, taken), chosen).catch(refusal);
      expect(fast).toEqual(await importResult(textSource(text), chosen).catch(refusal));
      if (taken.rows > 100) fastFiles++;
    }),
    { numRuns: runs },
  );
  expect(fastFiles).toBeGreaterThan(runs / 4);
});

const belowSixty = fc.nat(59).map((value) => String(value).padStart(2, '0'));
const digitPair = fc.oneof({ arbitrary: belowSixty, weight: 9 }, fc.constantFrom('60', '61', '5', '5:', '0/', '005'));
const hours = fc.constantFrom('2026-01-31T23', '2026-01-31 23', '2026-01-31T24', '2026-01-31T03', '2025-01-31T23', '2026-02-31T23');
const endings = fc.constantFrom('', 'Z', '+01:00', '+01:30', '-05:00', '.5', '.25Z', ' PM');
const timesOfHour = fc
  .tuple(hours, endings, fc.array(fc.tuple(digitPair, digitPair, fc.option(hours, { freq: 2 }), fc.option(endings, { freq: 2 }))))
  .map(([hour, ending, rows]) =>
    rows.flatMap(([minute, second, otherHour, otherEnding]) => [
      `${hour}:${second}:${minute}${ending}`,
      `${otherHour ?? hour}:${minute}:${second}${otherEnding ?? ending}`,
    ]),
  );

test('a block has the times that its cells have alone, also if only their minutes and seconds differ', async () => {
  const time = planOf(textSource('time,flow\n2026-01-01T00:00:00Z,1\n2026-01-01T00:00:01Z,2\n'), {}).time as TimePlan;
  const memory = blockMemory(2000);
  await fc.assert(
    fc.property(timesOfHour, fc.constantFrom('', '"'), fc.constantFrom('\n', '\r\n'), (cells, quote, newline) => {
      const reader = new TimeReader(time, '.');
      const alone = cells.map((cell) =>
        reader.read([cell]) === 'time' ? [reader.seconds, reader.nanos, reader.offset ?? Number.NaN] : null,
      );
      const text = `\n${cells.map((cell) => `${quote}${cell}${quote}${newline}`).join('')}`;
      memory.bytes.set(Buffer.from(text, 'latin1'));
      const rows = blockScanner({ delimiter: ',', mark: '.', marks: ['.'], time })(text, memory);
      expect([...memory.times.subarray(0, 3 * rows)]).toEqual(alone.includes(null) || reader.hasSpans ? [] : alone.flat());
    }),
    { numRuns: 3000 },
  );
});
