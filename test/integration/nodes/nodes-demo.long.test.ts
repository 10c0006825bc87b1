/** Runs `vouchsafe demo --companies`. */
import { expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';

test('four companies found a network, and it outlives its first founder', async () => {
  const { code, errors, output } = await vouchsafe(['demo', '--companies', '4', '--json'], { msMax: 1_800_000 });
  expect(code, errors).toBe(0);
  const { checks } = JSON.parse(output);
  expect(checks).toContain('the founding took 9 commands and one round of approval');
  expect(checks).toContain('Birch, Cedar, Dogwood, Elm each run one authority, group of validators, storage node and chain endpoint');
  expect(checks).toContain('the new member has paid 0.1 coins for hour 1');
});
