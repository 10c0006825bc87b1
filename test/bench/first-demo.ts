/** Times the first and the second `npm run demo` of a checkout that has only its packages: nothing is built, and no keys are cached. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../tidy/project.ts';
import { type Measured, measure } from './trade/meter.ts';

const run = promisify(execFile);
const times = ({ wall, processor }: Measured) => `${wall.toFixed(1)} s (processor ${processor.toFixed(0)} s)`;

// The copy is on the checkout's file system, so hard links can stand in for installing the packages.
const folder = mkdtempSync(join(projectRoot, 'build', 'first-demo-'));
try {
  const { files } = JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')) as { files: string[] };
  for (const part of ['package.json', ...files]) cpSync(join(projectRoot, part), join(folder, part), { recursive: true });
  await run('cp', ['-al', join(projectRoot, 'node_modules'), folder]);
  const env = {
    ...process.env,
    NODE_COMPILE_CACHE: undefined,
    XDG_CACHE_HOME: join(folder, 'cache'),
  };
  const demo = () => run('npm', ['run', 'demo'], { cwd: folder, env });
  const first = await measure(demo);
  const second = await measure(demo);
  const result = `first ${times(first)}, second ${times(second)}; ${(first.wall / second.wall).toFixed(2)} times`;
  console.log(`The demo in a fresh checkout: ${result}`);
} finally {
  rmSync(folder, { recursive: true });
}
