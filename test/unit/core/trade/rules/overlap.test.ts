/** Tests whether two datasets have readings in common, which decides whether an exclusive sale of one forbids selling the other. */
import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { correctionReading, type Footprint, type Overlap, overlapOf } from '../../../../../core/trade/rules/overlap.ts';

const period = (firstMs: number, lastMs: number) => ({ period: { firstMs, lastMs } });
const sold: Footprint = { root: '0x01', files: ['0xa1'], reading: 'plain', hasOriginal: false, columns: [null, 'heat'], ...period(10, 20) };
const links: Record<Hex, Hex[]> = { '0xa1': ['0xa3'], '0xa3': ['0xa1'] };

test.each<[string, Overlap, Partial<Footprint>]>([
  ['starts with its last reading', 'yes', period(20, 30)],
  ['starts after its last reading', 'no', period(21, 30)],
  ['has no times', 'yes', { period: null }],
  ['has only the time column in common', 'no', { columns: [null, 'speed'] }],
  ['has other columns and the original file', 'yes', { columns: ['speed'], hasOriginal: true }],
  ['has the same root and unknown files', 'yes', { files: [], reading: null }],
  ['has another root and unknown files', 'unknown', { root: '0x02', files: [] }],
  ['comes from another file', 'no', { root: '0x02', files: ['0xa2'] }],
  ['comes from a file with common rows', 'yes', { root: '0x02', files: ['0xa3'] }],
  ['is a second import of later rows', 'no', { root: '0x02', ...period(21, 30) }],
  ['is a second import with other settings', 'unknown', { root: '0x02', reading: 'shifted' }],
  ['is a second import with other settings and the original file', 'yes', { root: '0x02', reading: 'shifted', hasOriginal: true }],
  ['corrects it', 'yes', { root: '0x02', reading: correctionReading('0x02'), ...period(21, 30) }],
])('compares a dataset with one that %s: %s', (_, expected, change) => {
  const other = { ...sold, ...change };
  const linkedTo = (file: Hex) => links[file] ?? [];
  expect([overlapOf(sold, other, linkedTo), overlapOf(other, sold, linkedTo)]).toEqual([expected, expected]);
});

test('cannot compare two imports of one file if the settings of both are unknown', () => {
  expect(overlapOf({ ...sold, reading: null }, { ...sold, root: '0x02', reading: null }, () => [])).toBe('unknown');
});
