/** Finds a Python that has a package. It comes from PATH, or from conda-forge into a folder of `build`. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../tidy/project.ts';

const run = promisify(execFile);

export async function pythonWith(name: 'asyncua' | 'pecos'): Promise<string> {
  const isOnPath = () => run('python', ['-c', `import ${name}`]).then(Boolean, () => false); // it is then installed below
  const prefix = join(projectRoot, 'build', name);
  const own = join(prefix, 'bin', 'python');
  if (existsSync(own)) return own;
  if (await isOnPath()) return 'python';
  await run('micromamba', ['create', '-q', '-y', '--prefix', prefix, '--override-channels', '-c', 'conda-forge', 'python=3.12', name]);
  return own;
}
