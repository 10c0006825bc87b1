/** Finds DuckDB, with which the benchmarks compare the import. It comes from conda-forge, and is kept in build/duckdb. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../tidy/project.ts';

const folder = join(projectRoot, 'build', 'duckdb');
const python = join(folder, 'bin', 'python');
const install = ['create', '--quiet', '--yes', '--prefix', folder, '--override-channels', '--channel', 'conda-forge', 'python-duckdb'];
const run = promisify(execFile);

/** Returns the command that runs an SQL query and prints the first value of its result, or a sentence that says why DuckDB is missing. */
export async function duckdb(): Promise<{ command(query: string): [string, string[]] } | { readonly missing: string }> {
  try {
    if (!existsSync(python)) await run('micromamba', install);
    await run(python, ['-c', 'import duckdb']);
  } catch (error) {
    const reason = (error as Error).message.split('\n')[0];
    return { missing: `DuckDB is missing, so it is not measured (${reason}). To install it, run: micromamba ${install.join(' ')}` };
  }
  return { command: (query) => [python, ['-c', 'import duckdb, sys; print(duckdb.execute(sys.argv[1]).fetchone()[0], "rows")', query]] };
}
