/** Tests the line protocol in writes and in files, with examples, lines from InfluxData's own client, and damaged lines. */
import { Point } from '@influxdata/influxdb-client';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLineProtocol, pointRows } from '../../core/dataset/import/formats/line-protocol.ts';
import { type Precision, readPoints } from '../../core/dataset/import/formats/points.ts';
import type { ReadingValue } from '../../core/dataset/readings/readings.ts';

function parse(text: string, precision: Precision = 'ns') {
  const readings: [name: string, ms: number, ns: number, value: ReadingValue][] = [];
  let bad = 0;
  const sink = {
    add: ({ name }: { name: string }, ...rest: [number, number, ReadingValue]) => readings.push([name, ...rest]),
    setAside: () => bad++,
  };
  const line = readPoints(text, { precision, nowMs: 7 }, sink);
  return { readings, bad, line };
}

function fileRows(...lines: string[]) {
  const first = lines.map((text, index) => ({ cells: [text], line: index + 1 }));
  return pointRows({ delimiter: '\0', decisions: [], first, last: [], rows: async () => {} }).first.map(({ cells }) => cells.slice(1));
}

test.each([
  [String.raw`m s="C:\ a\,b\=c\"\\"`, 's', 'C:\\ a\\,b\\=c"\\'],
  [String.raw`m a\"b\ c="5i"`, String.raw`a\"b c`, '5i'],
  ['  m   s="x"  ', 's', 'x'],
])('a file and a write agree on %s', (point, field, value) => {
  const line = `${point} 1706601600`;
  expect(isLineProtocol(line)).toBe(true);
  expect(fileRows(line)).toEqual([['m', field, value]]);
  expect(parse(line, 's').readings).toEqual([[`m.${field}`, 1706601600000, 0, value]]);
});

test('a file keeps the spelling of numbers and booleans', () => {
  const rows = fileRows('CREATE DATABASE plant', '# DML', '', 'm a=1.50,b=-3i,c=18446744073709551615u,d=true 1706601600');
  expect(rows.map(([, , value]) => value)).toEqual(['1.50', '-3', '18446744073709551615', 'true']);
});

test('the order of tags does not split a series in a file', () => {
  const rows = fileRows(...['z=1,a=2', 'a=2,z=1', 'b=2,z=1'].map((tags) => `m,${tags} v=1 1706601600`));
  expect(rows.map(([series]) => series)).toEqual(['m,z=1,a=2', 'm,z=1,a=2', 'm,b=2,z=1']);
});

test.each(['m v=1', 'm v=1 12'])('a file refuses %j, whose time is unknown', (line) => {
  expect(isLineProtocol(line)).toBe(false);
  expect(() => fileRows('m v=1 1706601600', line)).toThrow('Line 2 ');
});

test('reads every type, escapes, comments, blanks and line breaks in texts', () => {
  const text = '# note\r\n\n  a\\ b,z=1,k=x\\,y f=1e+21,i=-3i,u=18446744073709551615u,b=T,s="x\n\\"y\\\\" 1706601600123456789\r\nm v=.5';
  const at = [1706601600123, 456789];
  expect(parse(text)).toEqual({
    bad: 0,
    line: null,
    readings: [
      ['a b.f x,y 1', ...at, 1e21],
      ['a b.i x,y 1', ...at, -3],
      ['a b.u x,y 1', ...at, { digits: 18446744073709551615n, exponent: 0 }],
      ['a b.b x,y 1', ...at, 1],
      ['a b.s x,y 1', ...at, 'x\n"y\\'],
      ['m.v', 7, 0, 0.5],
    ],
  });
});

test.each([
  ['us', '1706601600123456', 1706601600123, 456000],
  ['ms', '1706601600123', 1706601600123, 0],
  ['s', '1706601600', 1706601600000, 0],
  ['h', '474056', 1706601600000, 0],
  ['ns', '12', 0, 12],
] as const)('reads a time in %s', (precision, stamp, ms, ns) => {
  expect(parse(`m v=1 ${stamp}`, precision).readings).toEqual([['m.v', ms, ns, 1]]);
});

/** Released versions import these lines from a file, with this last value. A write refuses them. */
const importedValues = new Map([
  ['m v=1,', '1'],
  ['m v=0x10', '0x10'],
  ['m v=1,w=abc', 'abc'],
  ['m v=1.5i', '1.5i'],
  ['m v=-1u', '-1'],
  ...['m,', 'm,t', 'm,t=1,', 'm,t=1,t=2', ',t=1'].map((key) => [`${key} v=1`, '1'] as const),
]);

const badFields = [
  '',
  'v',
  'v=',
  '=1',
  'v=1,',
  'v=0x10',
  'v=1,w=abc',
  'v=1.5i',
  'v=-1u',
  'v="open',
  'v="a"5',
  'v=1 1.5',
  'v=1 1 2',
  'v=1,5',
];
test.each([
  ...badFields.map((fields) => `m ${fields}`),
  'm, v=1',
  'm,t v=1',
  'm,t=1, v=1',
  'm,t=1,t=2 v=1',
  ',t=1 v=1',
  'm,t s="a\nm v=9\n"',
])('stores nothing from the line %j, and keeps the lines around it', (line) => {
  const { readings, ...rest } = parse(`a v=1\n${line}\nb v=2\n`);
  expect([readings.map(([name]) => name), rest]).toEqual([['a.v', 'b.v'], { bad: 1, line: 2 }]);
  const read = () => fileRows('a v=1 1706601600', ...`${line} 1706601600`.split('\n'));
  if (importedValues.has(line)) expect(read().at(-1)).toEqual([line.split(' ')[0], expect.any(String), importedValues.get(line)]);
  else expect(read).toThrow('Line 2 ');
});

const name = fc.string({ unit: fc.constantFrom(...'ab ,="é😀'), minLength: 1, maxLength: 6 });
const text = fc.string({ unit: fc.constantFrom(...'a ,="\\\n#é'), maxLength: 8 });
const double = fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0);
const points = fc.tuple(name, name, name, name, fc.oneof(text, double), fc.bigInt(10n ** 18n, 2n * 10n ** 18n));
const lineOf = ([measurement, tag, tagValue, field, value, time]: typeof points extends fc.Arbitrary<infer Each> ? Each : never) => {
  const point = new Point(measurement).tag(tag, tagValue).timestamp(String(time));
  return (typeof value === 'string' ? point.stringField(field, value) : point.floatField(field, value)).toLineProtocol();
};

test("reads back what InfluxData's client writes", async () => {
  const property = fc.property(fc.array(points, { maxLength: 4 }), (all) => {
    expect(parse(all.map(lineOf).join('\n')).readings).toEqual(
      all.map(([m, , tag, field, value, time]) => [`${m}.${field} ${tag}`, Number(time / 1000000n), Number(time % 1000000n), value]),
    );
  });
  await fc.assert(property, { numRuns: 500 });
});

test('a damaged line never throws, and never changes the line before it', async () => {
  const edits = fc.array(fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom('', ...' ,="\\\n\r\0-ei9')), { maxLength: 5 });
  const property = fc.property(points, edits, (point, changes) => {
    const characters = [...(lineOf(point) as string)];
    for (const [at, count, inserted] of changes) characters.splice(at % (characters.length + 1), count, inserted);
    const { readings, bad, line } = parse(`a v=1\n${characters.join('')}`);
    expect(readings[0]).toEqual(['a.v', 7, 0, 1]);
    expect(line === null).toBe(bad === 0);
    expect(readings.every(([, ms, ns]) => Number.isInteger(ms) && ns >= 0 && ns < 1e6)).toBe(true);
  });
  await fc.assert(property, { numRuns: 3000 });
});

test.each(['\\', '"', ',', '1', ' ', 'a=', 'm v="a\n'])('terminates on a million characters of %j', (unit) => {
  const flood = unit.repeat(1e6 / unit.length);
  for (const body of [`m${flood}x`, `m v=${flood}x y`]) expect(parse(body).readings).toEqual([]);
});
