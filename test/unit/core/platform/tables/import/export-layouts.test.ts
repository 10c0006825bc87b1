/** Reads exports whose header, skipped rows or labels are easy to misread, by hand and in a folder source. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../../../core/dataset/import/options.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { folderJournal } from '../../../../../kit/sources/folder-journal.ts';

const folder = mkdtempSync(join(tmpdir(), 'layouts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const ms = (minute: number) => Date.UTC(2026, 3, 14, 8, minute);
const at = (minute: number) => new Date(ms(minute)).toISOString();
/** Replaces each `§` with the next minute. */
function timed(text: string, first = 0): string {
  let minute = first;
  return `${text.replaceAll('§', () => at(minute++))}\n`;
}
const example = (name: string) => readFileSync(join(import.meta.dirname, 'exports', name), 'utf8');

/** `shown` lists the columns or series, with the range and unit of their numbers. */
async function read(texts: string | string[], options: ImportOptions = {}) {
  const paths = [texts].flat().map((text, index) => {
    const path = join(folder, `export${index}.csv`);
    writeFileSync(path, timed(text, 100 * index));
    return path;
  });
  const reading = await inspectTable(paths, {}, { zone: 'UTC', ...options });
  const columns = (reading.series.length > 0 ? reading.series : reading.columns).filter(({ kind }) => kind !== 'time');
  const shown = columns.map(({ name, min, max, unit }) => (min === null ? name : `${name} ${min}..${max}${unit ?? ''}`)).join('; ');
  return { reading, shown, asked: reading.questions.map(({ topic }) => topic[0]), answers: reading.questions[0]?.answers ?? [] };
}

async function expectRead(text: string | string[], shown: string, asked: string[] = [], options: ImportOptions = {}) {
  const found = await read(text, options);
  expect([found.shown, found.asked]).toEqual([shown, asked]);
}

test.each([
  ['comma-in-brackets.dat', 'ActTmpBrlZn[1,1] 220..221.5; ActTimCyc 28..29.5; ActStrCsh[1] 4..5.5', []],
  ['mtconnect-log.txt', 'avail; execution; coolant_cond; spindle_load 30..45; x_pos 100..107.5', []],
  ['two-level-reading.csv', '; Demand 80..84;', []],
  ['load-unload.csv', 'Inlet valve; Motor current (A) 21..61.5A', []],
  ['number-beside-name.csv', 'Tower inlet 31..31.7; Tower outlet 26..26.7', []],
  ['divisor-row.txt', 'Supply (°C) 35..36.5°C', ['factors']],
  ['unit-above-header.csv', 'Wert 140..147.5kW', ['skipped-units']],
])('reads %s', async (name, shown, expected) => {
  const { asked, answers } = await read(example(name));
  expect(asked).toEqual(expected);
  await expectRead(example(name), expect.stringContaining(shown), [], answers[0]);
});

describe('a header', () => {
  test.each([
    ['time,Z[1,1],Z[1,2],@b\n§,1,2,3', 'Z[1,1] 1..1; Z[1,2] 2..2; @b 3..3'],
    ['time,Z[1,1,2],b,\r\n§,1,2,\r\n§,3,4,', 'Z[1,1,2] 1..3; b 2..4'],
    ['Z[1,1],time\n1,§\n2,§\nZ[1,1],time\n3,§', 'Z[1,1] 1..3'],
    ['Report\ntime;T (in; left);b\n§;1,5;2\n§;3;4', 'T (in; left) 1.5..3; b 2..4'],
    [
      'DATE,TIME,Z[1,1],ActStsMach,@PeakTime\n20260414,08:00:00,1,"0A000",0.4\n20260414,08:00:30,2,"0A000",0.5',
      'Z[1,1] 1..2; ActStsMach; @PeakTime 0.4..0.5',
    ],
    ['time,P (x,y)\n§,1,2\n§,3,4', 'P (x 1..3; y) 2..4'],
    ['time,a,b\n§,1,\n§,3,', 'a 1..3; b'],
    ['time,a,\n§,1\n§,3', 'a 1..3'],
  ])('fits its rows: %j', (text, shown) => expectRead(text, shown));

  test.each([
    'time,Temp, inlet,b\n§,1,2\n§,3,4',
    'time,Z[1,1],b,c\n§,1,2\n§,3,4',
    'time;a;b;c;d\n§;1\n§;3',
    'time,a,b\n§,1,5,2,5\n§,3,5,4,5',
  ])('of another width is a question: %j', async (text) => {
    const { asked, answers } = await read(text);
    expect(asked).toEqual(['header-width']);
    await expectRead(text, expect.stringMatching(/^\(column 2\) 1..3/), [], answers[1]);
  });
});

describe('a row of factors', () => {
  const rows = '\n§;350;8\n§;-5;16';
  test.each([
    ['Teiler;10;1\ntime;a;b', 'divide', 'a -0.5..35; b 8..16'],
    ['time;a;b\nFaktor;0,001;40', 'multiply', 'a -0.005..0.35; b 320..640'],
    ['time;a;b\nFactor;1/10;10^2', 'multiply', 'a -0.5..35; b 800..1600'],
    ['time;a;b\nScale;x2;', 'multiply', 'a -10..700; b 8..16'],
    ['time;a;b\nDiviseur;3;1024', 'divide', 'a -1.667..116.667; b 0.0078125..0.015625'],
    ['Logger 7\nOsztó;10;100\n\ntime;a;b', 'divide', 'a -0.5..35; b 0.08..0.16'],
    [';10;100\ntime;a;b', 'divide', 'a -0.5..35; b 0.08..0.16'],
  ] as const)('applies only after the answer: %j', async (header, factors, shown) => {
    await expectRead(header + rows, 'a -5..350; b 8..16', ['factors']);
    await expectRead(header + rows, shown, [], { factors });
  });

  test.each(['Gain;1;1', 'Channel;1;2', 'Max;100;1000', 'Interval;10;', 'Full scale;400;20'])('is not %s', (row) =>
    expectRead(`${row}\ntime;a;b${rows}`, 'a -5..350; b 8..16'),
  );

  test('applies to its own file, and to the rows up to the next one', async () => {
    const parts = [`Divisors;1;1\ntime;a;b${rows}`, `Divisors;10;100\ntime;a;b${rows}`];
    await expectRead(parts, 'a -5..350; b 8..16', ['factors']);
    await expectRead(parts, 'a -5..350; b 0.08..16', [], { factors: 'divide' });
    await expectRead(parts.join('\n'), 'a -5..350; b 0.08..16', [], { factors: 'divide', table: 'none' });
  });

  test('does not turn a mark for a missing value into a reading', async () => {
    const text = `Divisors;100;1\ntime;a;b${rows}\n§;-9999;9`;
    await expectRead(text, 'a -0.05..3.5; b 8..16', ['sentinel'], { factors: 'divide' });
    await expectRead(text, 'a -0.05..3.5; b 8..16', [], { factors: 'divide', missing: ['-9999'] });
  });

  test('must exist if the owner applies it', () =>
    expect(read(`time;a;b${rows}`, { factors: 'divide' })).rejects.toThrow('no row with a factor'));
});

describe('a skipped row', () => {
  test.each([
    [';°C;bar\n;Hall;Hall\n\ntime;a;b\n§;1;2\n§;3;4', 'a 1..3°C; b 2..4bar'],
    [';Nord;;Süd;\n;kW;;kvar;\n\nZeit;Wert;Art;Wert;Art\n§;1;x;2;x\n§;3;x;4;x', 'Nord Wert 1..3kW; Nord Art; Süd Wert 2..4kvar; Süd Art'],
    ['Einheit: kWh\nKunde: X\nZeit;Wert\n§;1\n§;3', 'Wert 1..3kWh'],
    ['Unit;W\nMeter;X\n\nDate;Time;Value\n2026-04-14;08:00;1\n2026-04-14;08:15;3', 'Value 1..3W'],
  ])('offers its units: %j', async (text, shown) => {
    const { asked, answers } = await read(text);
    expect(asked).toEqual(['skipped-units']);
    await expectRead(text, shown, [], answers[0]);
    await expectRead(text, expect.not.stringContaining(shown), [], answers[1]);
  });

  test.each([';A;C', 'Interval;15;min', 'Rated;5 kW;7 kW'])('has no units: %s', (row) =>
    expectRead(`${row}\n\n\ntime;a;b\n§;1;2\n§;3;4`, 'a 1..3; b 2..4'),
  );
});

describe('the log of an MTConnect adapter', () => {
  test.each([
    ['§|x|1|y|2\n§|x|3|y|4', 'x 1..3; y 2..4'],
    ['* shdrVersion: 2\n§|mill:x|1\n* PONG 10000\n§|mill:x|2|\n§|mill:x|3', 'mill:x 1..3'],
    ['§|x|UNAVAILABLE|y|1|z|2\n§|x|5', 'x 5..5; y 1..1; z 2..2'],
    ['§|oil|FAULT|E12|2|HIGH|Too hot\n§|oil|NORMAL||||\n§|msg|17|Change tool\n§|x|1', 'oil; msg; x 1..1'],
    ['§|@ASSET@|1|Tool|--multiline--A\n<Tool id="1"/>\n--multiline--A\n§|x|1', 'x 1..1'],
    ['§@60|parts|7\n§|parts|0:DAY|note|"a \\| b"', 'parts 0..7; note'],
    ['§|path|100 200 300\n§|amps|3|100|1 2 3', 'path[1] 100..100; path[2] 200..200; path[3] 300..300; amps'],
    [`${'§|x|1\n'.repeat(5)}§|x|2|y`, 'x 1..2; (not understood)'],
    ['time|job|x\n§|a|1\n§|a|2', 'job; x 1..2'],
    ['§|1|2\n§|3|4', '(column 2) 1..3; (column 3) 2..4'],
    ['§|a|1|Good\n§|a|2|Good', '(column 2); (column 3) 1..2; (column 4)'],
  ])('is told from a table, and read: %j', (text, shown) => expectRead(text, shown));
});

/** A label that has its `rare` value in every third row, and a current that follows it. */
function alternating(name: string, rare: string, usual: string): string {
  const rows = Array.from({ length: 30 }, (_, row) => `§,${row % 3 === 0 ? `${rare},21` : `${usual},60`}.${row % 7}`);
  return [`time,${name},amps (A)`, ...rows].join('\n');
}

test.each([
  ['Ventil', 'Leerlauf', 'Last', []],
  ['Motor', 'OFF LOAD', 'ON LOAD', []],
  ['Vanne', 'À vide', 'En charge', []],
  ['Chuck', 'Unclamped', 'Clamped', []],
  ['Betriebsart', 'Tag', 'Nacht', []],
  ['Fan speed', '1', '2', []],
  ['Teho', '40', '120', []],
  ['x', 'Load', 'Grid', ['split']],
  ['Valve', 'V1', 'V2', ['split']],
  ['x', '101', '102', ['split']],
  ['addr', '10', '20', ['split']],
])('%s with the values %s and %s asks %j', async (name, rare, usual, asked) => {
  expect((await read(alternating(name, rare, usual))).asked).toEqual(asked);
});

const numbered = (header: string, first = 0, names = ['In', 'Out']) =>
  `time,${header}\n${[first, first + 1].map((minute) => `${at(minute)},1,${names[0]},30\n${at(minute)},2,${names[1]},20\n`).join('')}`;

test.each([
  'Kanal,Bezeichnung,Wert',
  'id,Description,value',
  'Point,Equipment,Value',
  'sensor_id,Nom,Valeur',
  'Register,Label,Value',
  'ValueID,Alias,RealValue',
])('numbered sensors get their names: %s', (header) => expectRead(numbered(header), 'In 30..30; Out 20..20'));

test('sensors keep their numbers if they have one name, or if the owner chooses the numbers', async () => {
  await expectRead(numbered('Point,Name,Value', 0, ['In', 'In']), '1 30..30; 2 20..20');
  await expectRead(numbered('Point,Name,Value'), '1 30..30; 2 20..20', [], { sensor: ['Point'] });
});

test('says that columns for the times of day stay separate', async () => {
  const hours = Array.from({ length: 24 }, (_, hour) => `${hour}:00-${hour + 1}:00`);
  const { reading } = await read(`day,${hours}${`\ndescribe('a folder source'${',1'.repeat(24)}`.repeat(3)}`);
  expect(JSON.stringify(reading.decisions)).toContain('one column for each time of day');
});

describe('a folder source', () => {
  const quiet = { open: [], error: null };
  const claim = (column: string) => ({ column, keys: [], labels: {} });
  const refusal = (text: string) => ({ error: { message: expect.stringContaining(text) } });

  test.each([
    [
      '§|avail|AVAILABLE\n§|x|UNAVAILABLE\n§|oil|NORMAL||||\n§|x|1|y|2\n§|x|3',
      { avail: ['AVAILABLE'], oil: ['NORMAL'], x: [1, 3], y: [2] },
    ],
    ['time,Z[1,1],b\n§,1.5,2.5\n§,1.6,2.6', { 'Z[1,1]': [1.5, 1.6], b: [2.5, 2.6] }],
    ['time,Motor,amps\n§,Unload,21.5\n§,Load,60.5', { Motor: ['Unload', 'Load'], amps: [21.5, 60.5] }],
  ])('follows a file that grows line by line: %j', async (text, values) => {
    const source = folderJournal();
    for (const line of timed(text).trim().split('\n')) await source.add({ 'a.dat': `${line}\n` });
    expect(await source.add()).toEqual(expect.objectContaining({ ...quiet, values }));
  });

  const divided = (first: number) => timed('Divisors,10\ntime,a\n§,350', first);
  const dividing = { name: 'p', header: ['time', 'a'], answers: { factors: 'divide' }, units: {}, columns: null } as const;

  test('waits for the answer about factors', async () => {
    const source = folderJournal();
    expect(await source.add({ 'a.csv': divided(0) })).toMatchObject({ count: 0, ...refusal('factor') });
    expect(await source.savePreset(dividing)).toMatchObject({ ...quiet, values: { a: [35] } });
  });

  test('keeps the scale of an earlier series until it is reset', async () => {
    const source = folderJournal();
    await source.readEarlier('a.csv', divided(0), [['a', claim('a'), ms(0), 350]]);
    expect(await source.add({ 'a.csv': timed('§,351', 1) })).toMatchObject({ count: 1, ...refusal('factor') });
    await source.savePreset({ ...dividing, answers: { factors: 'ignore' } });
    expect(await source.add({ 'a2.csv': divided(2) })).toMatchObject({ ...quiet, values: { a: [350, 351, 350] } });
    await source.savePreset(dividing);
    expect(await source.add({ 'a3.csv': divided(3) })).toMatchObject({ count: 3, ...refusal('another scale') });
    const { error, values } = await source.reset('a');
    expect([error, values.a?.at(-1), values.a?.includes(350)]).toEqual([null, 35, false]);
  });

  const changed = { open: [{ code: 'changed-file' }] };

  test('asks if earlier sensors had numbers instead of names', async () => {
    const source = folderJournal();
    await source.readEarlier('1.csv', numbered('Point,Name,Value'), [
      ['1', { column: 'Value', keys: ['Point'], labels: { Point: '1' } }, ms(0), 30],
    ]);
    expect(await source.add({ '2.csv': numbered('Point,Name,Value', 5) })).toMatchObject({ count: 1, ...changed });
  });

  test('holds back an earlier table that looks like the log of an adapter', async () => {
    const source = folderJournal();
    await source.readEarlier('a.txt', timed('§|x|1'), [['(column 3)', claim('(column 3)'), ms(0), 1]]);
    expect(await source.add({ 'a.txt': timed('§|x|2', 1) })).toMatchObject({ count: 1, ...changed });
  });

  test('does not continue series whose names were shifted', async () => {
    const source = folderJournal();
    await source.readEarlier('a.csv', timed('time,Z[1,1],b\n§,1,2'), [['Z[1', claim('Z[1'), ms(0), 1]]);
    expect(await source.add({ 'a.csv': timed('§,1,2', 1) })).toMatchObject({ count: 1, ...changed });
  });
});
