/** Tests the readers of typed numbers, times and zones. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { english } from '../../../../core/base/sentence.ts';
import { zoneNote, zoneQuestions } from '../../../../core/dataset/import/time/doubtful-zone.ts';
import { Zone } from '../../../../core/dataset/import/time/zones.ts';
import { readCoins, readCount, readNumber, readWhole } from '../../../../core/dataset/typed/numbers.ts';
import { readStart, readTime } from '../../../../core/dataset/typed/times.ts';
import { readZone } from '../../../../core/dataset/typed/zones.ts';

const refused = (problem: string, suggestions: readonly string[] = []) => ({ ok: false, problem, suggestions });

describe('numbers', () => {
  test.each([
    ['-12.50', '.', '-12.50'],
    ['−3,5', '.', '-3.5'],
    ['+007', '.', '7'],
    ['1.000', '.', '1.000'],
    ['1,000', ',', '1.000'],
    ['0,001', '.', '0.001'],
    ["1'234\u202f567.5", '.', '1234567.5'],
    ['\u200e１２．５\n', '.', '12.5'],
    ['۱۲', '.', '12'],
  ] as const)('reads %j with the decimal mark %s as %s', (typed, mark, value) => {
    expect(readNumber(typed, mark)).toEqual({ ok: true, value });
  });

  test.each([
    [' ', '.', refused('empty')],
    ['1,000', '.', refused('ambiguous', ['1000', '1'])],
    ['2.500', ',', refused('ambiguous', ['2500', '2,5'])],
    ['1,234.5', '.', refused('ambiguous', ['1234.5'])],
    ['1.234,5', '.', refused('ambiguous', ['1234.5'])],
    ['1e3', '.', refused('invalid', ['1000'])],
    ['7.8e-8', '.', refused('invalid', ['0.000000078'])],
    ['.5', '.', refused('invalid', ['0.5'])],
    ['1e999', '.', refused('invalid')],
    ['0x10', '.', refused('invalid')],
    ['10²', '.', refused('invalid')],
    ['1 5', '.', refused('invalid')],
    ['Infinity', '.', refused('invalid')],
  ] as const)('refuses %j with the decimal mark %s', (typed, mark, refusal) => {
    expect(readNumber(typed, mark)).toEqual(refusal);
  });

  test('reads coins exactly, and refuses negative amounts and fractions of a wei', () => {
    expect(readCoins('0.000000000000000001')).toEqual({ ok: true, value: 1n });
    expect(readCoins('0.0000000000000000001')).toEqual(refused('decimals'));
    expect(readCoins('-1')).toEqual(refused('range'));
    expect(readCoins('1,000')).toEqual(refused('ambiguous', ['1000', '1']));
  });

  test("reads a count with the language's thousands separator, but not with its decimal separator", () => {
    expect([readCount('1.500', ','), readCount('1,500', '.')]).toEqual(Array(2).fill({ ok: true, value: 1500 }));
    expect(readCount('1,500', ',')).toEqual(refused('ambiguous', ['1500']));
    expect(readCount('1.50', ',').ok).toBe(false);
    expect(readCount('2.000.000', ',', 1_000_000)).toEqual(refused('range'));
  });

  test('reads whole numbers within their range', () => {
    expect(readWhole('10 000')).toEqual({ ok: true, value: 10_000 });
    expect(readWhole('1.000')).toEqual(refused('ambiguous', ['1000', '1']));
    expect(readWhole('1.5')).toEqual(refused('decimals'));
    expect(readWhole('8', 1, 7)).toEqual(refused('range'));
    expect(readWhole('9007199254740993')).toEqual(refused('range'));
  });
});

describe('zones', () => {
  test.each([
    ['europe/berlin', 'Europe/Berlin'],
    ['Asia/Kolkata', 'Asia/Kolkata'],
    ['US/Eastern', 'US/Eastern'],
    ['EST5EDT', 'EST5EDT'],
    ['JST', 'JST'],
    ['GMT', 'GMT'],
    ['z', 'UTC'],
    ['UTC+1', '+01:00'],
    ['GMT−0330', '-03:30'],
  ])('reads %s as %s', (typed, name) => {
    expect(readZone(typed)).toMatchObject({ value: { name } });
  });

  test.each([
    ['bst', refused('ambiguous', ['Europe/London', '+01:00', 'Asia/Dhaka'])],
    ['EST', refused('ambiguous', ['America/New_York', '-05:00'])],
    ['CET', refused('ambiguous', ['Europe/Berlin', '+01:00'])],
    ['ECT', refused('ambiguous', ['Europe/Paris'])],
    ['Etc/GMT+1', refused('ambiguous', ['+01:00', '-01:00'])],
    ['new york', refused('invalid', ['America/New_York'])],
    ['+23:00', refused('invalid')],
  ])('refuses %s', (typed, refusal) => {
    expect(readZone(typed)).toEqual(refusal);
  });
});

test('a stored zone with several meanings keeps its meaning, and causes a question and a note', () => {
  const stored = Zone.named('BST') as Zone;
  expect(stored.offsetAt(1_800_000_000)).toBe(6 * 3600);
  expect(zoneQuestions(stored).map(({ suggested, answers }) => [english(suggested), answers])).toEqual([
    ['Asia/Dhaka', [{ zone: 'Asia/Dhaka' }, { zone: 'Europe/London' }, { zone: '+01:00' }]],
  ]);
  expect(english(zoneNote('Etc/GMT+1') ?? '')).toContain('"Etc/GMT+1" was read as -01:00');
  expect([zoneQuestions(Zone.named('Asia/Dhaka') as Zone), zoneNote('+01:00'), zoneNote(undefined)]).toEqual([[], null, null]);
});

describe('the start of a measurement', () => {
  const berlin = { zone: 'Europe/Berlin' };

  test.each([
    ['30.01.2026 8:00', '2026-01-30T08:00:00'],
    ['2026-01-30_08-00-00', '2026-01-30T08:00:00'],
    ['2026-01-30T08:00:00.123456', '2026-01-30T08:00:00.123456'],
    ['2026-01-30 08:00 America/New_York', '2026-01-30T08:00:00-05:00'],
  ])('reads %s as %s', (typed, value) => {
    expect(readStart(typed, berlin)).toEqual({ ok: true, value });
  });

  test('must be one moment in the zone of the import', () => {
    expect(readStart('2026-03-29T02:30', berlin)).toMatchObject({ problem: 'nonexistent' });
    expect(readStart('2026-10-25T02:30', berlin)).toMatchObject({ problem: 'ambiguous' });
    expect(readStart('2026-10-25T02:30', { ...berlin, repeatedHour: 'standard' })).toEqual({
      ok: true,
      value: '2026-10-25T02:30:00+01:00',
    });
  });
});

describe('times', () => {
  test.each([
    ['2024-03-31', '2024-03-31T00:00:00Z'],
    ['2024/3/31 8:05', '2024-03-31T08:05:00Z'],
    ['31.03.2024', '2024-03-31T00:00:00Z'],
    ['03.04.2024', '2024-04-03T00:00:00Z'],
    ['03.31.2024', '2024-03-31T00:00:00Z'],
    ['03/31/2024 12:30 AM', '2024-03-31T00:30:00Z'],
    ['March 31, 2024', '2024-03-31T00:00:00Z'],
    ['2024-03-31T24:00', '2024-04-01T00:00:00Z'],
    ['2024-03-31T14:00:00.123456+02:00', '2024-03-31T12:00:00.123Z'],
    ['2024-03-31 14:00 America/New_York', '2024-03-31T18:00:00Z'],
    ['Sun, 31 Mar 2024 14:00:00 +0200', '2024-03-31T12:00:00Z'],
    ['Sun Mar 31 14:00:00 UTC 2024', '2024-03-31T14:00:00Z'],
    ['Sun Mar 31 2024 14:00:00 GMT+0200 (Central European Summer Time)', '2024-03-31T12:00:00Z'],
    ['0001-01-01', '0001-01-01T00:00:00Z'],
  ])('reads %s as %s', (typed, text) => {
    expect(readTime(typed)).toMatchObject({ value: { text, atMs: Date.parse(text) } });
  });

  test('a date at the end of a period includes that whole day, and a time stays as it is', () => {
    expect(readTime('2024-03-31', 'end')).toMatchObject({ value: { text: '2024-03-31T23:59:59.999Z', isDay: true } });
    expect(readTime('2024-03-31', 'end', Zone.named('Europe/Berlin') as Zone)).toMatchObject({
      value: { text: '2024-03-31T21:59:59.999Z' },
    });
    expect(readTime('2024-03-31T00:00', 'end')).toMatchObject({ value: { text: '2024-03-31T00:00:00Z', isDay: false } });
  });

  test.each([
    ['2026-02-30', refused('nonexistent', ['2026-02-28'])],
    ['2026-13-01', refused('nonexistent')],
    ['Mon, 31 Mar 2024', refused('nonexistent', ['2024-03-31'])],
    ['03/04/2026 08:00', refused('ambiguous', ['2026-04-03 08:00', '2026-03-04 08:00'])],
    ['2024-02', refused('ambiguous', ['2024-02-01', '2024-02-29'])],
    ['2024-03-31T25:00', refused('nonexistent')],
    ['2024-03-31 13:00 am', refused('nonexistent')],
    ['2024-03-31T02:30 Europe/Berlin', refused('nonexistent', ['2024-03-31T02:30:00+01:00', '2024-03-31T02:30:00+02:00'])],
    ['2024-10-27T02:30 Europe/Berlin', refused('ambiguous', ['2024-10-27T02:30:00+02:00', '2024-10-27T02:30:00+01:00'])],
    ['2024-07-01 12:00 EST', refused('ambiguous', ['2024-07-01T12:00:00 America/New_York', '2024-07-01T12:00:00-05:00'])],
    ['03/04/26', refused('invalid')],
    ['90', refused('invalid')],
    ['tomorrow', refused('invalid')],
  ])('refuses %s', (typed, refusal) => {
    expect(readTime(typed)).toEqual(refusal);
  });
});

test('no reader throws, and each accepts its own suggestions', async () => {
  const pieces = '2024 0000 9999 02 30 3 000 1 - - / . , : T e + Z BST Etc/GMT-14 Europe/Berlin 2024-10-27 02:30 24:00 May'.split(' ');
  const texts = fc.array(fc.constantFrom(...pieces, ' '), { maxLength: 6 }).map((parts) => parts.join(''));
  await fc.assert(
    fc.property(texts, (text) => {
      for (const read of [readNumber, readCoins, readWhole, readZone, readTime]) {
        const result = read(text);
        if (!result.ok) expect(result.suggestions.filter((spelling) => !read(spelling).ok)).toEqual([]);
      }
    }),
    { seed: 1, numRuns: 2000 },
  );
});
