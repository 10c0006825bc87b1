/**
 * `npm run bench [NAME ...] [OPTIONS]` runs the benchmarks one at a time, each in its own process.
 * It writes their output to docs/benchmarks.md, together with a description of the machine, the date and the command.
 * The figures depend on the machine, so only compare figures that come from the same run.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';

interface Bench {
  readonly title: string;
  readonly arguments: readonly string[];
  /** The name of the benchmark's file, if it differs from the benchmark's name. `npm run bench FILE` runs all benchmarks in that file. */
  readonly file?: string;
  readonly window?: true;
}

const benches: Readonly<Record<string, Bench>> = {
  proof: { title: 'Proving, compared with snarkjs and rapidsnark', arguments: [] },
  ceremony: { title: 'The ceremony: first keys, contributions and checks', arguments: [] },
  're-encryption': { title: 'Re-encryption: noble, mcl, Umbral', arguments: [] },
  'file-encryption': { title: 'Encrypting a 1 GB file, compared with the tool age', arguments: [] },
  import: { title: 'Inspecting and importing a CSV file, compared with DuckDB', arguments: [] },
  ledger: { title: 'The ledger without its consensus, compared with anvil', arguments: [] },
  'consensus-protocols': { title: 'RBFT, compared with flat PBFT and flat Raft', arguments: ['protocols'], file: 'consensus' },
  'consensus-transfers': {
    title: 'Twelve validators with real transfers, compared with anvil',
    arguments: ['transfers'],
    file: 'consensus',
  },
  'consensus-recovery': { title: 'Recovery after a leader or a group fails', arguments: ['recovery'], file: 'consensus' },
  authorities: { title: 'A key from 3 of 5 authorities', arguments: [] },
  demo: { title: 'The demo on twelve validators, compared with anvil, a single-node chain', arguments: [] },
  trade: { title: 'Trades: first sale, second sale, and a large file', arguments: [] },
  growth: { title: 'Screens and commands as a network grows tenfold', arguments: [] },
  app: { title: 'The app, compared with an empty Electron app', arguments: [], window: true },
  'app-data': { title: 'Window responsiveness: importing 1 GB and scrolling a million rows', arguments: [], window: true },
};

const documentPath = fileURLToPath(new URL('../../docs/benchmarks.md', import.meta.url));
const begin = (name: string) => `<!-- begin ${name} -->`;
const end = (name: string) => `<!-- end ${name} -->`;

const asked = process.argv.slice(2);
const firstOption = asked.findIndex((word) => word.startsWith('--'));
/** The options are passed on to the benchmarks. */
const options = firstOption === -1 ? [] : asked.splice(firstOption);
const namesOf = (word: string) => Object.keys(benches).filter((name) => name === word || benches[name]?.file === word);
const unknown = asked.find((word) => namesOf(word).length === 0);
if (unknown !== undefined) {
  process.stderr.write(`There is no benchmark "${unknown}"; there are ${Object.keys(benches).join(', ')}.\n`);
  process.exit(2);
}
for (const name of asked.length > 0 ? asked.flatMap(namesOf) : Object.keys(benches)) {
  const load = (loadavg()[0] ?? 0).toFixed(1);
  record(name, await run(name), load);
}

/** Runs a benchmark, shows its output live, and returns that output. */
function run(name: string): Promise<string> {
  const file = fileURLToPath(new URL(`./${benches[name]?.file ?? name}.ts`, import.meta.url));
  const command = [process.execPath, file, ...(benches[name]?.arguments ?? []), ...options];
  // A window needs a display. Use a virtual display if there is none.
  if (benches[name]?.window && process.platform === 'linux' && !process.env.DISPLAY) command.unshift('xvfb-run', '-a');
  const child = spawn(command[0] as string, command.slice(1), {
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.stdout.write(`\n${benches[name]?.title}\n`);
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString();
    process.stdout.write(chunk);
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => (code === 0 ? resolve(text) : reject(new Error(`the benchmark ${name} ended with code ${code}`))));
  });
}

/** Replaces the benchmark's previous result in docs/benchmarks.md. */
function record(name: string, text: string, load: string): void {
  const machine = `${cpus().length} x ${cpus()[0]?.model ?? 'unknown processor'}, ${Math.round(totalmem() / 2 ** 30)} GiB, ${process.platform}, Node ${process.versions.node}`;
  const section = [
    begin(name),
    `## ${benches[name]?.title}`,
    '',
    `\`npm run bench -- ${[name, ...options].join(' ')}\` on ${new Date().toISOString().slice(0, 10)}; ${machine}; load average ${load} at the start.`,
    '',
    '```',
    text.trimEnd(),
    '```',
    end(name),
  ].join('\n');
  const before = existsSync(documentPath) ? readFileSync(documentPath, 'utf8') : '# Benchmarks\n';
  const [from, to] = [before.indexOf(begin(name)), before.indexOf(end(name))];
  const after =
    from >= 0 && to > from ? before.slice(0, from) + section + before.slice(to + end(name).length) : `${before.trimEnd()}\n\n${section}\n`;
  writeFileSync(documentPath, after);
}
