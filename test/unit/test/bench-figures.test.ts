/** Checks how `npm run bench` rewrites the table in docs/benchmarks.md. */
import { expect, test } from 'vitest';
import { withFigures } from '../../bench/figures.ts';

const page = (...rows: readonly string[]) => ['# Benchmarks', '', ...rows, '', 'A note.', ''].join('\n');
const first = '| a | 1 s | `app` | old |';
const second = '| b | 2 s | `app` | old |';
const other = '| c | 3 s | `app-data` | old |';

test('replaces only the rows of the same command, in their place', () => {
  expect(withFigures(page(first, second, other), '| a | 4 s |\n', 'app', 'new')).toBe(page('| a | 4 s | `app` | new |', other));
});

test('adds the rows of a new command below those of the same benchmark, or at the end', () => {
  const added = (command: string) => withFigures(page(first, other), '| d | 5 s |\n', command, 'new');
  expect(added('app --rows 9')).toBe(page(first, '| d | 5 s | `app --rows 9` | new |', other));
  expect(added('proof')).toBe(page(first, other, '| d | 5 s | `proof` | new |'));
});

test('refuses to remove rows if the benchmark reported none', () => {
  expect(() => withFigures(page(first), '', 'app', 'new')).toThrow('reported no figure');
});
