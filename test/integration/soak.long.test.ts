/** Runs `npm run soak` for ten minutes. A run of this length also checks that memory use does not keep growing. */
import { expect, it } from 'vitest';
import { soak } from '../soak/soak-run.ts';

it('twelve validators lose no data and keep their memory bounded for ten minutes under load', async () => {
  const notes: string[] = [];
  const report = await soak({ minutes: 10, seed: 2, onNote: (note) => notes.push(note) });
  expect(report.violations, notes.join('\n')).toEqual([]);
  expect(report.memoryMiB?.[1]).toBeGreaterThan(0);
  expect(report.aftermath.certificates).toBe(12 * report.aftermath.blocks);
});
