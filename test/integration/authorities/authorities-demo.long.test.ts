/** Runs `vouchsafe demo --authorities`. */
import { expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';

test('in a demo with five companies, only the three companies that act as judges can read the data', async () => {
  const { code, errors, output } = await vouchsafe(['demo', '--authorities', '5', '--rows', '50', '--json'], { msMax: 1_800_000 });
  expect(code, errors).toBe(0);
  expect(JSON.parse(output).checks).toContain('exactly 3 companies received the key');
  const readers = errors.split('\n').filter((line) => line.includes('could have read the data'));
  expect(readers.map((line) => line.split('as a judge').length - 1)).toEqual([0, 0, 0, 0, 0, 0, 0, 3]);
});

test('refuses too few authorities', async () => {
  expect((await vouchsafe(['demo', '--authorities', '4'])).errors).toContain('--authorities takes 5 to 7');
});
