/** A short soak test. It runs twelve validators under load and injects each kind of fault once. */
import { expect, it } from 'vitest';
import { soak } from '../../soak/soak-run.ts';

it('twelve validators agree and lose no data despite process and disk faults', async () => {
  const notes: string[] = [];
  const report = await soak({ seed: 1, onNote: (note) => notes.push(note) });
  expect(report.violations, notes.join('\n')).toEqual([]);
  // A soak in which nothing happened would prove nothing.
  expect(report.byKind.size).toBeGreaterThanOrEqual(3);
  expect(report.kills).toBeGreaterThan(0);
  expect(report.viewChanges + report.leaderChanges).toBeGreaterThan(0);
  expect(report.acknowledged).toBeGreaterThan(100);
  expect(report.tradeSteps).toBeGreaterThan(0);
  expect(report.aftermath.transactions).toBeGreaterThanOrEqual(report.acknowledged);
  expect(report.aftermath.certificates).toBe(12 * report.aftermath.blocks);
});
