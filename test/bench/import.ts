/**
 * Compares `dataset inspect` and `dataset import` with DuckDB on a CSV file with five columns. Each program is timed from start to exit.
 * VOUCHSAFE_BENCH_ROWS sets the sizes of the test files, as a comma-separated list of row counts.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { vouchsafe } from '../kit/commands/command-line.ts';
import { createStoryNetwork } from '../kit/networks/story-network.ts';
import { duckdb } from './duckdb.ts';
import { figure } from './figures.ts';

const PIECE_ROWS = 100_000;
const { VOUCHSAFE_BENCH_ROWS: sizes = '2000000' } = process.env;
const program = fileURLToPath(new URL('../../core/cli/main.ts', import.meta.url));
const passphrase = 'the passphrase of a benchmark';
const folder = mkdtempSync(join(tmpdir(), 'bench-import-'));
const file = join(folder, 'readings.csv');
const home = join(folder, 'person');

const reportUsage = `data:text/javascript,process.on('exit', () => console.error('usage', JSON.stringify(process.resourceUsage())))`;
/** Makes DuckDB compute the same statistics as `dataset inspect`. */
const query = `SELECT count(*), count(COLUMNS(*)), min(COLUMNS(*)), max(COLUMNS(*)), sum(COLUMNS(* EXCLUDE (time, state))) FROM read_csv('${file}')`;
const database = await duckdb();

function writeRows(rows: number): void {
  writeFileSync(file, 'time,temperature (°C),pressure (kPa),flow,state\n');
  for (let from = 0; from < rows; from += PIECE_ROWS) {
    const lines = Array.from({ length: Math.min(PIECE_ROWS, rows - from) }, (_, step) => {
      const row = from + step;
      const time = new Date(Date.UTC(2026, 0, 1, 0, 0, row)).toISOString().replace('.000', '');
      return `${time},${(20 + 5 * Math.sin(row / 977)).toFixed(2)},${(101 + Math.cos(row)).toFixed(3)},${(row * 7919) % 5003},${row % 50 < 40 ? 'on' : 'off'}\n`;
    });
    appendFileSync(file, lines.join(''));
  }
}

function measure(name: string, rows: number, args: readonly string[]) {
  const begin = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', reportUsage, ...args], {
    cwd: folder,
    input: `${passphrase}\n`,
    encoding: 'utf8',
  });
  const wall = (performance.now() - begin) / 1000;
  if (status !== 0 || !new RegExp(`${rows} rows|rows +${rows}`).test(stdout))
    throw new Error(`${name} ended with ${status}:\n${stdout}${stderr}`);
  const usage = JSON.parse(stderr.slice(stderr.lastIndexOf('usage ') + 6)) as NodeJS.ResourceUsage;
  const processor = (usage.userCPUTime + usage.systemCPUTime) / 1e6;
  const memory = `${Math.round((usage.maxRSS * 1024) / 1e6)} MB`;
  print(name, `${wall.toFixed(1)} s`, `${processor.toFixed(1)} s`, memory);
  return { wall, memory };
}

function print(name: string, ...cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(32)}${cells.map((cell) => cell.padStart(14)).join('')}\n`);
}

try {
  await createStoryNetwork(folder, passphrase);
  // The network is not running, but `join` still creates the member's home folder. An import needs only that folder.
  await vouchsafe(['join', '--home', home, '--network', join(folder, 'network', 'network.json'), '--name', 'Ada'], { passphrase });
  for (const rows of sizes.split(',').map(Number)) {
    writeRows(rows);
    print(`${rows} rows, ${Math.round(statSync(file).size / 1e6)} MB`, 'wall', 'processor', 'peak memory');
    const ours = measure('inspect', rows, [program, 'dataset', 'inspect', file]);
    const imported = measure('import, including unlocking', rows, [
      program,
      'dataset',
      'import',
      file,
      '--home',
      home,
      '--passphrase-fd',
      '0',
    ]);
    const results = [`inspect ${ours.wall.toFixed(1)} s`, `import ${imported.wall.toFixed(1)} s and ${imported.memory}`];
    if ('missing' in database) print(database.missing);
    else {
      const begin = performance.now();
      execFileSync(...database.command(query));
      const wall = (performance.now() - begin) / 1000;
      print('DuckDB', `${wall.toFixed(1)} s`);
      print('inspect / DuckDB', (ours.wall / wall).toFixed(1));
      results.push(`DuckDB ${wall.toFixed(1)} s`);
    }
    figure(`CSV file, ${rows} rows, ${Math.round(statSync(file).size / 1e6)} MB`, results.join(', '));
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
