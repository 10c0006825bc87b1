/** Runs Python with deltalake, DuckDB and pandas. They come from conda-forge, and are kept in build/table-readers. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../tidy/project.ts';

const folder = join(projectRoot, 'build', 'table-readers');
const python = join(folder, 'bin', 'python');
const packages = ['python=3.12', 'python-duckdb', 'deltalake', 'pandas', 'pyarrow'];
const run = promisify(execFile);

/** Runs a script in which `path` is set, and returns the value of its variable `result`. */
export async function readInPython(path: string, script: string): Promise<unknown> {
  if (!existsSync(python))
    await run('micromamba', [
      'create',
      '--quiet',
      '--yes',
      '--prefix',
      folder,
      '--override-channels',
      '--channel',
      'conda-forge',
      ...packages,
    ]);
  const lines = ['import deltalake, duckdb, json, os, pandas, sys', 'path = sys.argv[1]', script];
  // The threads of pyarrow and deltalake can abort a regular exit.
  const end = ['print(json.dumps(result), flush=True)', 'os._exit(0)'];
  return JSON.parse((await run(python, ['-c', [...lines, ...end].join('\n'), path])).stdout);
}
