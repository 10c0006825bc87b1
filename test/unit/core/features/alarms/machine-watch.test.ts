/** Tests which required column a maker misses if it has only the deliveries. */
import { expect, test } from 'vitest';
import { findMissingColumn } from '../../../../../core/features/alarms/machine-watch.ts';
import { type Latest, updateLatest } from '../../../../../core/features/alarms/rules/latest.ts';
import { effectiveLimits } from '../../../../../core/features/alarms/rules/limits.ts';
import type { Template } from '../../../../../core/features/feeds/rules/template.ts';

const HOUR_MS = 3_600_000;
const FIRST = 1000;
const template = {
  columns: [{ title: 'heat' }, { title: 'speed' }, { title: 'oil' }, { title: 'extra', optional: true }].map((column) => ({
    kind: 'number',
    ...column,
  })),
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'heat', low: '0', high: '110' }] },
} as unknown as Template;

/** Each hour lists the first letters of the columns that have a value at minute 59. The last hour has its own minute. */
test.each([
  ['a column with limits that stops', ['hso', 'hso', 'so'], 59, 'heat'],
  ['one that stops after a night without readings', ['hso', '', '', 'hso', 'so'], 59, 'heat'],
  ['one that has never had a value', ['so'], 59, 'heat'],
  ['nothing in a slow column', ['hso', 'so', 'so', 'hso', 'so', 'so'], 59, null],
  ['nothing in a machine that stops early in the hour', ['hso', 'so'], 0, null],
  ['nothing in a column without limits that rests', ['hso', ...Array(25).fill('ho')], 59, null],
  ['that column after 26 hours', ['hso', ...Array(28).fill('ho')], 59, 'speed'],
])('misses %s', (_, hours: string[], lastMinute, expected) => {
  let latest: Latest[] = [];
  for (const [hour, letters] of hours.entries()) {
    const atMs = (FIRST + hour) * HOUR_MS + 60_000 * (hour === hours.length - 1 ? lastMinute : 59);
    const samples = [...letters].map((letter) => ({ position: 'hso'.indexOf(letter), value: 1, atMs, summary: 1 }));
    latest = updateLatest(latest, { period: FIRST + hour, samples, outside: [] }, template.cadence);
  }
  expect(findMissingColumn(template, effectiveLimits(template), latest, FIRST + hours.length - 1, FIRST * HOUR_MS)).toBe(expected);
});
