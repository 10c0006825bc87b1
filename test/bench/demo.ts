/** Measures how much time consensus adds to a trade. Runs the demo alternately on twelve validators and on anvil, and times each stage. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { launchAnvil } from './anvil.ts';
import { figure } from './figures.ts';

const ROUNDS = Number(process.argv[2] ?? 3);
const rows = 100;
const program = fileURLToPath(new URL('../../core/cli/main.ts', import.meta.url));

/** Runs the demo. Returns a map from the headline of each stage to the stage's duration in seconds. */
async function runDemo(...options: readonly string[]): Promise<Map<string, number>> {
  const child = spawn(process.execPath, [program, 'demo', '--rows', String(rows), ...options], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  if (code !== 0) throw new Error(`the demo ended with ${code}:\n${output}`);
  const stages = [...output.matchAll(/^Stage (\d+: .+)$[\s\S]*?^ {2}\((\d+\.\d) s\)$/gm)];
  return new Map(stages.map(([, name, seconds]) => [name as string, Number(seconds)]));
}

async function runDemoOnAnvil(): Promise<Map<string, number>> {
  const { child, url } = await launchAnvil(31_337, 10);
  try {
    return await runDemo('--chain', url);
  } finally {
    child.kill('SIGTERM');
    await once(child, 'exit');
  }
}

const found = { validators: [] as Map<string, number>[], anvil: [] as Map<string, number>[] };
for (let round = 0; round < ROUNDS; round++) {
  found.validators.push(await runDemo());
  found.anvil.push(await runDemoOnAnvil());
}
const median = (runs: readonly Map<string, number>[], stage: string) =>
  runs.map((run) => run.get(stage) ?? Number.NaN).sort((left, right) => left - right)[Math.floor(runs.length / 2)] ?? Number.NaN;
const row = (...cells: readonly [string, string, string]) =>
  process.stdout.write(`${cells[0].padEnd(36)}${cells[1].padStart(18)}${cells[2].padStart(12)}\n`);
row(`${rows} rows, medians of ${ROUNDS}`, 'twelve validators', 'anvil');
for (const stage of found.validators[0]?.keys() ?? [])
  row(stage, `${median(found.validators, stage).toFixed(1)} s`, `${median(found.anvil, stage).toFixed(1)} s`);
const total = (runs: readonly Map<string, number>[]) =>
  [...(runs[0]?.keys() ?? [])].reduce((sum, stage) => sum + median(runs, stage), 0).toFixed(1);
figure(`The demo's stages, ${rows} rows`, `twelve validators ${total(found.validators)} s, anvil ${total(found.anvil)} s`);
