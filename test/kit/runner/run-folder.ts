/** A temporary folder that the test files of one vitest run share. Vitest calls `setup` before it starts its workers. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';

/** Undefined in programs that vitest has not started, such as benchmarks. */
export const runFolder = process.env.VOUCHSAFE_TEST_RUN;

export function setup(project: TestProject): (() => void) | undefined {
  // Every project inherits this set-up.
  if (!project.isRootProject()) return;
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-run-'));
  process.env.VOUCHSAFE_TEST_RUN = folder;
  const remove = () => rmSync(folder, { recursive: true, maxRetries: 5 });
  project.onTestsRerun(() => {
    remove();
    mkdirSync(folder);
  });
  return remove;
}
