/** Runs the members' simulator for a test. */
import assert from 'node:assert';
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryIn } from '../../kit/runner/platform.ts';
import { runFolder } from '../../kit/runner/run-folder.ts';
import type { Edit } from '../canaries.ts';
import { newRunFolder } from './folder.ts';

interface Result {
  readonly status: number | null;
  readonly output: string;
}

/** A run with a planted fault (`edit`) starts from a copy of a network that was founded without one. Other runs found their own. */
export function simulateMembers(options: string, edit?: Edit): Result {
  if (edit === undefined) return runSimulator(options.split(' '));
  const canaries = JSON.stringify(new URL('./canaries.ts', import.meta.url));
  const preload = `import { installEdit } from ${canaries}; installEdit(${JSON.stringify(edit)});`;
  const flags = [`--import=data:text/javascript,${encodeURIComponent(preload)}`];
  return runSimulator(options.split(' '), flags, { VOUCHSAFE_SIMULATED_NETWORK: foundOnce() });
}

/** Returns the folder of the original network. Each worker has its own, because a copy keeps the original's ports. */
function foundOnce(): string {
  assert(runFolder !== undefined, 'vitest must run this file');
  const original = join(runFolder, `companies-${process.env.VITEST_POOL_ID}`);
  if (existsSync(original)) return original;
  const { status, output } = runSimulator(['--save-network', original]);
  assert(status === 0, output);
  return original;
}

function runSimulator(args: readonly string[], flags: readonly string[] = [], env: NodeJS.ProcessEnv = {}): Result {
  // A failing run keeps its homes.
  const folder = newRunFolder();
  try {
    const run = spawnSync(process.execPath, [...flags, join(import.meta.dirname, 'main.ts'), '--members', ...args], {
      encoding: 'utf8',
      env: { ...process.env, ...env, ELECTRON_RUN_AS_NODE: '1', ...temporaryIn(folder) },
    });
    return { status: run.status, output: run.stdout + run.stderr };
  } finally {
    rmSync(folder, { recursive: true, maxRetries: 5 });
  }
}
