/** Measures commands on very many small files, and on very many columns of values and qualities. It needs Linux. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from '../../core/base/assert.ts';
import { vouchsafeProcess } from '../kit/commands/command-line.ts';
import { zipOf } from '../kit/tables/zip.ts';
import { measure } from './trade/meter.ts';

const passphrase = 'the passphrase of the benchmark';
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));
const at = (name: string) => join(folder, name);
const range = (count: number) => [...Array(count).keys()];
const minute = (count: number) => new Date(Date.UTC(2026, 0, 1, 0, count)).toISOString();

function writeInputs(): void {
  const log = (file: number) =>
    range(10).map((row) => `${minute(10 * file + row)},${20 + ((file + row) % 50) / 10},${(file * row) % 97}\n`);
  const logs = range(10_000).map((file) => [`log${file}.csv`, `time,temperature (°C),power (kW)\n${log(file).join('')}`] as const);
  mkdirSync(at('logs'));
  for (const [name, text] of logs) writeFileSync(join(at('logs'), name), text);
  writeFileSync(at('logs.zip'), zipOf(Object.fromEntries(logs)));
  writeFileSync(at('too-many.zip'), zipOf(Object.fromEntries(range(60_000).map((file) => [`log${file}.csv`, '']))));

  const tags = range(10_000);
  const cellsOf = (row: number) => tags.map((tag) => `${20 + ((tag + row) % 50) / 10},${(tag + row) % 13 === 0 ? 'Bad' : 'Good'}`);
  const rows = range(20).map((row) => `${minute(row)},${cellsOf(row)}\n`);
  writeFileSync(at('wide.csv'), `time,${tags.map((tag) => `T${tag},T${tag}.Quality`)}\n${rows.join('')}`);
}

/** Runs `dataset inspect` or `dataset import`, and prints its times. */
async function time(command: 'inspect' | 'import', input: string, outcome: 'read' | 'refused'): Promise<void> {
  const home = command === 'import' ? ['--home', at('ada')] : [];
  const { result, wall, processor } = await measure(() => vouchsafeProcess(['dataset', command, at(input), ...home], { passphrase }));
  assert(outcome === 'read' ? result.code === 0 : result.errors.includes('DATASET_TOO_LARGE'), result.errors);
  console.log(`${command} ${input}: ${outcome} after ${wall.toFixed(1)} s, with ${processor.toFixed(1)} s of processor time`);
}

try {
  writeInputs();
  await vouchsafeProcess(['network', 'create', '--home', at('net'), '--first-port', '0'], { passphrase });
  // The network does not run, so the application fails. The home exists all the same, and an import works offline.
  await vouchsafeProcess(['join', '--home', at('ada'), '--network', at('net/network.json'), '--name', 'Ada'], { passphrase });

  console.log('Goals: 10,000 files are read within 20 s, and a refusal comes within 2 s.');
  await time('import', 'logs.zip', 'read');
  await time('import', 'logs', 'read');
  await time('inspect', 'wide.csv', 'read');
  await time('import', 'too-many.zip', 'refused');
  await time('import', 'wide.csv', 'refused');
} finally {
  rmSync(folder, { recursive: true });
}
