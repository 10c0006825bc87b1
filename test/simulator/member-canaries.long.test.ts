/** Shows that the members' simulator finds faults that cost money or data. */
import { expect, test } from 'vitest';
import { canaries } from './members/canaries.ts';
import { simulateMembers } from './members/command.ts';

test.each(canaries)('catches, and prints the story: $name', ({ options, edit, caughtAs }) => {
  const { status, output } = simulateMembers(options, edit);
  expect(output).toMatch(caughtAs);
  expect(output).toMatch(options.startsWith('--alarms') ? /^day 0: /m : /^day 1: /m);
  expect(status).toBe(1);
});
