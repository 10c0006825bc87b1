/** Runs the simulator on a canary, a deliberately broken variant of the consensus. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { makeBrokenCopy } from './broken-copy.ts';
import type { Canary } from './canaries.ts';

/** If a canary needs more than this number of seeds, it runs in canaries.long.test.ts. */
export const quickSeedsMax = 50;

/** Returns the first violation that the simulator finds. If there is no violation, returns the simulator's output. */
export function violationIn({ edits, seedsMax, network, loss }: Canary): string {
  const folder = makeBrokenCopy(edits);
  try {
    const options = ['--seeds', String(seedsMax), '--failures', '1', ...(network === undefined ? [] : ['--network', network])];
    if (loss !== undefined) options.push(loss);
    const run = spawnSync(process.execPath, [path.join(folder, 'test/simulator/main.ts'), ...options], {
      encoding: 'utf8',
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
    });
    const [, violation = `nothing was caught: ${run.stdout}${run.stderr}`] = /^seed \d+: (.*)$/m.exec(run.stdout) ?? [];
    return violation;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
