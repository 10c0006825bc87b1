/** Plays further seeds of the members' simulator, among them those of the planted faults without the faults. */
import { expect, test } from 'vitest';
import { canaries } from './members/canaries.ts';
import { simulateMembers } from './members/command.ts';

test('an invited fleet survives all its events, and the renewals of its keys', () => {
  const { status, output } = simulateMembers('--invited --days 40 --seed 2');
  expect(status, output).toBe(0);
});

test.each([2, 3])('a machine in trouble is never working, and a healthy one always is: seed %d', (seed) => {
  const { status, output } = simulateMembers(`--alarms --seed ${seed}`);
  expect(status, output).toBe(0);
});

/** Founding a network is half the cost of a short run. So the runs that differ only in their events become the rounds of one run. */
function faultlessRuns(): string[] {
  const runs = new Map<string, string>();
  for (const options of new Set(canaries.map((canary) => canary.options))) {
    const [daysAndSeed = '', events] = options.split(' --events ');
    runs.set(daysAndSeed, `${runs.get(daysAndSeed) ?? daysAndSeed} --events ${events}`);
  }
  return [...runs.values()];
}

/**
 * The other seeds were chosen for a rare scene. Seed 1 is an ordinary one, whose events pass without a fault in the short year and in the
 * runs above. `MEMBERS_ALL_RUNS=1` plays it too.
 */
const isPlayed = (options: string) => process.env.MEMBERS_ALL_RUNS === '1' || !options.includes('--seed 1 ');

test.each(faultlessRuns().filter(isPlayed))('passes the same seed without the fault: %s', (options) => {
  const { status, output } = simulateMembers(options);
  expect(status, output).toBe(0);
});
