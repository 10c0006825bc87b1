/** The assertions shared by the crash tests. */
import { expect } from 'vitest';
import { crash } from './crash-run.ts';

/** Runs the crash test and checks that no acknowledged data was lost. */
export async function crashAndCheck({ kills, seed }: { readonly kills: number; readonly seed: string }): Promise<void> {
  const { aftermath, ...report } = await crash({ kills, seed, rows: 20, onNote: () => undefined });
  expect(aftermath.violations).toEqual([]);
  expect(report.kills).toBe(kills);
  // Each trade sends at least ten transactions, from enrolling the members to withdrawing the coins.
  expect(aftermath.transactions).toBeGreaterThanOrEqual(10 * report.stories);
  expect(aftermath.identityKeys).toBe(2 * report.stories);
  expect(aftermath.ciphertexts).toBeGreaterThanOrEqual(2 * report.stories);
}
