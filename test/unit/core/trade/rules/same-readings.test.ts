import { expect, test } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import type { Footprint } from '../../../../../core/trade/rules/overlap.ts';
import {
  comparableFootprint,
  footprintOfSeries,
  haveSameReadings,
  readingOfStretch,
} from '../../../../../core/trade/rules/same-readings.ts';

const id = (digit: string): Hex => `0x${digit.repeat(64)}`;
const imported: Footprint = { root: id('1'), files: [id('a')], reading: 'one', hasOriginal: false, columns: [null, 'Heat'], period: null };
const heat = (fromMs: number, untilMs: number | null) => footprintOfSeries('press', ['heat'], { fromMs, untilMs });

test('readings overlap if they are from the same series of the same source, and their times overlap', () => {
  expect(haveSameReadings(heat(0, 100), heat(99, null))).toBe(true);
  expect(haveSameReadings(heat(0, 100), heat(100, null))).toBe(false);
  expect(haveSameReadings(heat(0, null), heat(100, 50))).toBe(false);
  expect(haveSameReadings(heat(0, null), footprintOfSeries('press', ['force'], { fromMs: 0, untilMs: null }))).toBe(false);
  expect(haveSameReadings(heat(0, null), footprintOfSeries('kiln', ['heat'], { fromMs: 0, untilMs: null }))).toBe(false);
});

test('readings overlap if they are from one file with any import options', () => {
  const other = { ...imported, root: id('2'), files: [id('b')] };
  expect(haveSameReadings(imported, { ...imported, root: id('2'), reading: 'two', columns: ['Wärme'] })).toBe(true);
  expect(haveSameReadings(imported, other)).toBe(false);
  expect(haveSameReadings(imported, { ...other, files: [] })).toBe(false);
});

test("a part of a source's dataset overlaps the original series, and each row covers its whole interval", () => {
  const reading = readingOfStretch({ source: 'press', series: [['Heat', 'heat']], fromMs: 0, untilMs: 1000, everyMs: 100 });
  const whole = { ...imported, files: [], reading };
  const part = comparableFootprint({ ...whole, period: { firstMs: 0, lastMs: 200 } });
  expect(haveSameReadings(comparableFootprint(whole), heat(999, null))).toBe(true);
  expect(haveSameReadings(part, heat(299, null))).toBe(true);
  expect(haveSameReadings(part, heat(300, null))).toBe(false);
});
