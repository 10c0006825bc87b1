/** Shows that the members' simulator finds faults that cost money or data. */
import { expect, test } from 'vitest';
import { canaries } from './members/canaries.ts';
import { simulateMembers } from './members/command.ts';

test.each(canaries)('catches, and prints the story: $name', ({ options, edit, caughtAs }) => {
  const { status, output } = simulateMembers(options, edit);
  expect(output).toMatch(caughtAs);
  expect(output).toMatch(/^day 1: /m);
  expect(status).toBe(1);
});

test.each([...new Set(canaries.map(({ options }) => options))])('passes the same seed without the fault: %s', (options) => {
  const { status, output } = simulateMembers(options);
  expect(status, output).toBe(0);
});
