/** Tests the request form. The form either converts an input exactly, or refuses it and shows an error next to the input's field. */
import { describe, expect, test } from 'vitest';
import { encodeSlots } from '../../../../../core/proofs/conditions/encoding.ts';
import type { Requirement } from '../../../../../core/proofs/conditions/words.ts';
import { contract } from '../../../../../electron/ipc-contract.ts';
import { decimalMarkOf, readCoins, readNumber } from '../../../../../renderer/features/requirements/decimal-input.ts';
import {
  emptyDraft,
  emptyNumberColumn,
  type NumberColumnDraft,
  type RequirementDraft,
  readDraft,
} from '../../../../../renderer/features/requirements/requirement-draft.ts';

const pressure: NumberColumnDraft = { ...emptyNumberColumn(0), name: 'Pressure', unit: 'bar', low: '0', high: '3.5' };
const complete: RequirementDraft = { ...emptyDraft(), columns: [pressure], price: '5' };

describe('numbers', () => {
  test.each([
    ['3.5', '.', '3.5'],
    ['3,5', ',', '3.5'],
    ['3,5', '.', '3.5'],
    ['-0.25', '.', '-0.25'],
    ['−7', '.', '-7'],
    ['1 000', '.', '1000'],
    ['007', '.', '7'],
    ['1,000', ',', '1.000'],
    ['0.001', ',', '0.001'],
  ] as const)('"%s" with the decimal mark %s is %s', (typed, mark, text) => {
    expect(readNumber(typed, mark)).toEqual({ ok: true, text });
  });

  test.each([
    ['1,000', '.', 'ambiguous'],
    ['1.000', ',', 'ambiguous'],
    ['1.000,5', ',', 'ambiguous'],
    ['', '.', 'empty'],
    ['abc', '.', 'notNumber'],
    ['1e3', '.', 'notNumber'],
    ['.5', '.', 'notNumber'],
  ] as const)('"%s" with the decimal mark %s is refused as %s', (typed, mark, problem) => {
    expect(readNumber(typed, mark)).toEqual({ ok: false, problem });
  });

  test('coins are exact to one wei, and negative amounts or fractions of a wei are refused', () => {
    expect(readCoins('0.000000000000000001', '.')).toBe(1n);
    expect(readCoins('12345678901234567890', '.')).toBe(12345678901234567890n * 10n ** 18n);
    expect(readCoins('0.0000000000000000001', '.')).toBeNull();
    expect(readCoins('-1', '.')).toBeNull();
  });

  test('the decimal mark depends on the language', () => {
    expect([decimalMarkOf('en'), decimalMarkOf('de')]).toEqual(['.', ',']);
  });
});

describe('a draft', () => {
  test('produces a request that the IPC schema accepts, once all fields are filled in', () => {
    const { problems, request, price } = readDraft(complete, '.');
    expect([...problems]).toEqual([]);
    expect(price).toBe(5n * 10n ** 18n);
    expect(contract['requirement.publish'].request.parse(request)).toMatchObject({
      price: '5000000000000000000',
      exclusiveDays: 0,
      words: {
        slots: [
          {
            asks: 'Pressure',
            unit: 'bar',
            claims: [
              { fact: 'least', atLeast: '0' },
              { fact: 'greatest', atMost: '3.5' },
              { fact: 'empty', atMost: '0' },
            ],
          },
        ],
      },
    });
  });

  test('reports every missing field, and still produces a preview', () => {
    const { problems, request, words, sketch } = readDraft(emptyDraft(), '.');
    expect([...problems.keys()].sort()).toEqual(['columns.0.name', 'price']);
    expect([request, words]).toEqual([null, null]);
    expect(sketch.slots).toMatchObject([{ asks: '…', kind: 'number' }]);
  });

  test('produces conditions but no request if only the price is missing', () => {
    const reading = readDraft({ ...complete, price: '' }, '.');
    expect(reading.words).not.toBeNull();
    expect(reading.request).toBeNull();
  });

  test.each<[Partial<RequirementDraft>, string, string]>([
    [{ columns: [{ ...pressure, low: '4' }] }, 'columns.0.high', 'order'],
    [{ columns: [{ ...pressure, low: '9007199254740993', high: '9007199254740992' }] }, 'columns.0.high', 'order'],
    [{ columns: [pressure, { ...pressure, key: 1 }] }, 'columns.1.name', 'sameColumn'],
    [{ columns: [{ key: 0, type: 'text', name: 'Site', equals: 'North', share: '101' }] }, 'columns.0.share', 'share'],
    [{ minRows: '0' }, 'minRows', 'whole'],
    [{ price: '0' }, 'price', 'zero'],
    [{ keywords: Array.from({ length: 17 }, (_, index) => `k${index}`).join() }, 'keywords', 'tooManyKeywords'],
    [{ timeUsed: true, from: '2026-02-30' }, 'from', 'date'],
    [{ timeUsed: true, from: '2026-03-02', to: '2026-03-01' }, 'to', 'order'],
    [{ timeUsed: true, longestGapMinutes: '0' }, 'longestGapMinutes', 'notNumber'],
    [{ exclusive: true, exclusiveDays: '4000' }, 'exclusiveDays', 'range'],
  ])('a draft with %j has an error in the field %s: %s', (change, path, problem) => {
    const { problems, request } = readDraft({ ...complete, ...change }, '.');
    expect(problems.get(path)).toBe(problem);
    expect(request).toBeNull();
  });

  test('may omit bounds, and converts dates to whole days in UTC', () => {
    const open = { ...pressure, low: '', unit: '°C' };
    const time = { timeUsed: true, from: '2026-03-01', to: '2026-03-02', minSpanDays: '1.5' };
    const { words } = readDraft({ ...complete, columns: [open], ...time }, '.');
    expect(words?.slots).toEqual([
      {
        asks: 'Pressure',
        kind: 'number',
        unit: 'Cel',
        claims: [
          { fact: 'greatest', atMost: '3.5' },
          { fact: 'empty', atMost: '0' },
        ],
      },
      {
        asks: 'time',
        kind: 'time',
        claims: [
          { fact: 'earliest', atLeast: '2026-03-01T00:00:00Z' },
          { fact: 'latest', atMost: '2026-03-02T23:59:59.999Z' },
          { fact: 'span', atLeast: '129600' },
        ],
      },
    ]);
    expect(() => encodeSlots(words as Requirement)).not.toThrow();
  });

  test('trims and deduplicates keywords', () => {
    const { words } = readDraft({ ...complete, keywords: ' pipeline,Pressure; Pipeline\n\n north ' }, '.');
    expect(words?.keywords).toEqual(['pipeline', 'pressure', 'north']);
  });
});
