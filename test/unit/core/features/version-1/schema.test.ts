/** Tests the validation and hashing of schemas and keywords. */

import { describe, expect, test } from 'vitest';
import { normalizeKeyword } from '../../../../../core/dataset/keywords.ts';
import { isPlainFileName } from '../../../../../core/features/version-1/description.ts';
import {
  type CommittedColumn,
  columnHash,
  committedColumns,
  keywordHash,
  keywordTags,
  parseSchema,
} from '../../../../../core/features/version-1/schema.ts';

const value = { source: 1, name: 'value', unit: '°C', type: 'number', scale: 3, width: 32 } as const;
const time = { source: 0, name: 'time', unit: 'ms', type: 'time', scale: 0, width: 64 } as const;

describe('schema', () => {
  test('text columns are left out of the commitment', () => {
    const schema = parseSchema({ columns: [time, value, { source: 4, name: 'note', type: 'text' }] });
    expect(committedColumns(schema)).toEqual([time, value]);
  });

  const refused: readonly (readonly [string, readonly unknown[], RegExp])[] = [
    ['no column', [], /columns/],
    ['only text', [{ source: 0, name: 'note', type: 'text' }], /no number, time or category column/],
    ['one column twice', [value, { ...value, source: 2 }], /two columns are called "value"/],
    ['two time columns', [time, { ...time, source: 3 }], /two columns are called "time"/],
    ['a number column called "time"', [{ ...value, name: 'time' }], /reserved for the time column/],
    ['a time column not called "time"', [{ ...time, name: 'when' }], /columns\.0\.name/],
    ['a width of 24 bits', [{ ...value, width: 24 }], /columns\.0\.width/],
    ['a negative scale', [{ ...value, scale: -1 }], /columns\.0\.scale/],
    ['19 decimal places', [{ ...value, scale: 19 }], /columns\.0\.scale/],
    ['an empty name', [{ ...value, name: '' }], /columns\.0\.name/],
    ['a name with white space around it', [{ ...value, name: ' value' }], /NFC/],
    ['a name with a control character', [{ ...value, name: 'a\u0007b' }], /NFC/],
    ['a lone surrogate', [{ ...value, name: '\ud800' }], /NFC/],
    ['an unknown field', [{ ...value, salt: 1 }], /columns\.0/],
    [
      'a column order that differs from the file',
      [
        { ...value, source: 2 },
        { ...value, name: 'b', source: 1 },
      ],
      /order of the file/,
    ],
    [
      'a schema with 17 committed columns',
      Array.from({ length: 17 }, (_, source) => ({ ...value, name: `c${source}`, source })),
      /there are 17 /,
    ],
  ];
  test.each(refused)('%s is refused', (_, columns, message) => {
    expect(() => parseSchema({ columns })).toThrow(
      expect.objectContaining({ code: 'DATASET_SCHEMA_INVALID', message: expect.stringMatching(message) }),
    );
  });

  test('the hash of a column depends only on its name, unit, type, width and scale', () => {
    const hash = columnHash(value);
    const changed = [{ name: 'values' }, { unit: 'K' }, { type: 'category' as const }, { width: 64 as const }, { scale: 2 }];
    for (const change of changed) expect(columnHash({ ...value, ...change })).not.toBe(hash);
    const elsewhere: CommittedColumn = { ...value, source: 9 };
    expect(columnHash(elsewhere)).toBe(hash);
    expect(columnHash({ ...value, name: 'value°', unit: 'C' })).not.toBe(hash);
  });
});

describe('keywords', () => {
  test('are normalized, deduplicated and sorted by hash', () => {
    const tags = keywordTags([' Temperature', 'MACHINE', 'temperature', 'fa\u0301brica']);
    expect(new Set(tags.map((tag) => tag.keyword))).toEqual(new Set(['temperature', 'machine', 'fábrica']));
    expect(tags.every((tag, index) => index === 0 || (tags[index - 1]?.hash as bigint) < tag.hash)).toBe(true);
    expect(keywordHash('Fábrica')).toBe(keywordHash('fa\u0301brica '));
    expect(normalizeKeyword(normalizeKeyword('İSTANBUL'))).toBe(normalizeKeyword('İSTANBUL'));
  });

  test.each([[['']], [['   ']], [['x'.repeat(65)]], [['a\nb']], [['\udc00']], [Array.from({ length: 17 }, (_, index) => `k${index}`)]])(
    '%j are refused',
    (keywords) => {
      expect(() => keywordTags(keywords)).toThrow(expect.objectContaining({ code: 'DATASET_KEYWORDS_INVALID' }));
    },
  );
});

describe('file names', () => {
  test.each(['data.csv', 'Messung Süd (2).csv', '.data', '数据.csv'])('%s is a plain name', (name) => {
    expect(isPlainFileName(name)).toBe(true);
  });

  test.each([
    '',
    '.',
    '..',
    '../x',
    'a/b',
    'a\\b',
    'C:x',
    'a\u0000b',
    'nul',
    'COM1.csv',
    'x.',
    'x ',
    'a\u202Ecsv.exe',
    'x'.repeat(256),
    'ü'.repeat(128),
    '\ud800',
  ])('"%s" is refused', (name) => {
    expect(isPlainFileName(name)).toBe(false);
  });
});
