/** Finds the bundled command line, which the set-up builds before any test runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const builds = join(import.meta.dirname, '../../../build/cli');

/** Returns the folder of the latest build, whose name is in the entry file. */
export function findBundle(): string {
  const [build = ''] = /\d+/.exec(readFileSync(join(builds, 'main.js'), 'utf8')) ?? [];
  return join(builds, build);
}
