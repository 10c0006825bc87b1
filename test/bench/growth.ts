/**
 * Measures what a member's screens and commands cost in a small network and in one that is ten times as large.
 * Exits with 1 if a count of calls or bytes misses its goal. Processor time is noisy, so a missed time is only printed.
 * `--requests N` (default 500) is the small size. `--folder F` keeps the filled networks, and a later run measures them again.
 * `--index` measures only the index.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { fill, REQUESTS_PER_OPEN_ONE } from './growth/fill.ts';
import { type Figures, report } from './growth/goals.ts';
import { measureIndex } from './growth/index-costs.ts';
import { withLedger, withServices } from './growth/network.ts';

const { values } = parseArgs({
  options: { requests: { type: 'string', default: '500' }, folder: { type: 'string' }, index: { type: 'boolean' } },
});
const small = Number(values.requests);
if (!(small > 0 && small % REQUESTS_PER_OPEN_ONE === 0)) {
  process.stderr.write(`usage: npm run bench -- growth [--requests MULTIPLE_OF_${REQUESTS_PER_OPEN_ONE}] [--folder FOLDER] [--index]\n`);
  process.exit(2);
}
const large = 10 * small;
const root = values.folder === undefined ? mkdtempSync(join(tmpdir(), 'vouchsafe-bench-growth-')) : resolve(values.folder);
const folderOf = (requests: number) => join(root, String(requests));

try {
  await grow(0, small);
  await grow(small, large);
  const isIndexMet = await measureIndex(folderOf(large));
  const isRestMet = values.index || report([small, large], measure(small), measure(large));
  process.exitCode = isIndexMet && isRestMet ? 0 : 1;
} finally {
  if (values.folder === undefined) rmSync(root, { recursive: true, force: true });
}

async function grow(from: number, to: number): Promise<void> {
  if (existsSync(folderOf(to))) return;
  const folder = join(root, 'filling');
  rmSync(folder, { recursive: true, force: true });
  if (from === 0) mkdirSync(folder, { recursive: true });
  else cpSync(folderOf(from), folder, { recursive: true });
  await withLedger(folder, 'http', () => withServices(folder, () => fill(folder, from, to)));
  renameSync(folder, folderOf(to));
}

/** Each size gets a new process, so that neither profits from code that the other has warmed up. */
function measure(requests: number): Figures {
  const program = [join(import.meta.dirname, 'growth/measure.ts'), folderOf(requests), String(requests)];
  return JSON.parse(execFileSync(process.execPath, program, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }));
}
