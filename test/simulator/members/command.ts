/** Runs the members' simulator for a test. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryIn } from '../../kit/runner/platform.ts';
import type { Edit } from '../canaries.ts';
import { newRunFolder } from './folder.ts';

export function simulateMembers(options: string, edit?: Edit): { readonly status: number | null; readonly output: string } {
  const canaries = JSON.stringify(new URL('./canaries.ts', import.meta.url));
  const preload = `import { installEdit } from ${canaries}; installEdit(${JSON.stringify(edit)});`;
  const flags = edit === undefined ? [] : [`--import=data:text/javascript,${encodeURIComponent(preload)}`];
  // A failing run keeps its homes.
  const folder = newRunFolder();
  try {
    const run = spawnSync(process.execPath, [...flags, join(import.meta.dirname, 'main.ts'), '--members', ...options.split(' ')], {
      encoding: 'utf8',
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', ...temporaryIn(folder) },
    });
    return { status: run.status, output: run.stdout + run.stderr };
  } finally {
    rmSync(folder, { recursive: true, maxRetries: 5 });
  }
}
