/** Runs `vouchsafe demo --fleet`. */
import { expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';

test('a maker invites two customers, and its table marks the overheated hour', async () => {
  const { code, errors, output } = await vouchsafe(['demo', '--fleet', '--json'], { msMax: 1_800_000 });
  expect(code, errors).toBe(0);
  const { checks } = JSON.parse(output);
  expect(checks).toContain('the maker has needed 6 commands');
  expect(checks).toContain('the table holds exactly the 360 rows of both presses, in °C, and without a pressure for Birch');
  expect(checks).toContain('the overheated hour has arrived, and only its rows are marked "outside"');
});
