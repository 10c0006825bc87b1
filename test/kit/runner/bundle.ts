/** Finds the bundled command line, which the set-up builds before any test runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const project = join(import.meta.dirname, '../../..');

/** Returns the folder of the latest build, whose name is in the entry file. */
export function findBundle(): string {
  const builds = join(project, 'build/cli');
  const [build = ''] = /\d+/.exec(readFileSync(join(builds, 'main.js'), 'utf8')) ?? [];
  return join(builds, build);
}
