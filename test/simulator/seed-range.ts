/** Runs the simulator with several seeds, for use in tests. */
import type { Coverage } from './coverage.ts';
import { runSeed } from './run.ts';

/** Returns the violations, each with its replay command. `onCoverage` receives each seed's counters. */
export function violationsOf(seeds: readonly number[], onCoverage: (coverage: Coverage) => void): string[] {
  return seeds.flatMap((seed) => {
    const { violation, coverage } = runSeed(seed);
    onCoverage(coverage);
    return violation === null ? [] : [`npm run simulate -- --seed ${seed} --trace: ${violation}`];
  });
}
