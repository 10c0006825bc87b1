/**
 * `npm run bench [NAME ...] [OPTIONS]` runs the benchmarks one at a time, each in its own process.
 * They print all details and goals. If the machine was quiet, their figures also replace the rows in docs/benchmarks.md.
 * Most figures depend on the machine, so only compare figures that come from the same run.
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isolated } from '../kit/nodes/network-namespaces.ts';
import { mosquittoProgram } from '../kit/sources/mosquitto.ts';
import { type BenchRun, FIGURES_VARIABLE, type Figure, withFigure } from './figures.ts';
import { watchOtherLoad } from './other-load.ts';

interface Bench {
  readonly title: string;
  readonly arguments: readonly string[];
  /** The name of the benchmark's file, if it differs from the benchmark's name. `npm run bench FILE` runs all benchmarks in that file. */
  readonly file?: string;
  readonly window?: true;
  /** Whether the benchmark makes network namespaces, which need Linux and nftables. */
  readonly namespaces?: true;
  /** Installs a compared program beforehand, because those namespaces reach no registry. */
  readonly install?: () => Promise<unknown>;
}

const benches: Readonly<Record<string, Bench>> = {
  proof: { title: 'Proving, compared with snarkjs and rapidsnark', arguments: [] },
  ceremony: { title: 'The ceremony: first keys, contributions and checks', arguments: [] },
  're-encryption': { title: 'Re-encryption: noble, mcl, Umbral', arguments: [] },
  'file-encryption': { title: 'Encrypting a 1 GB file, compared with the tool age', arguments: [] },
  ledger: { title: 'The ledger without its consensus, compared with anvil', arguments: [] },
  'consensus-simulated': { title: 'RBFT, compared with PBFT in simulated time', arguments: [] },
  'consensus-protocols': { title: 'RBFT, compared with flat PBFT and flat Raft', arguments: ['protocols'], file: 'consensus' },
  'consensus-transfers': {
    title: 'Twelve validators with real transfers, compared with anvil',
    arguments: ['transfers'],
    file: 'consensus',
  },
  'consensus-recovery': { title: 'Recovery after a leader or a group fails', arguments: ['recovery'], file: 'consensus' },
  authorities: { title: 'A key from 3 of 5 authorities', arguments: [] },
  'first-demo': { title: 'The first and second demo of a fresh checkout', arguments: [] },
  demo: { title: 'The processor time of a repeated demo', arguments: [] },
  'command-start': { title: 'The processor time of a command', arguments: [] },
  rest: { title: 'A network and a node at rest', arguments: [] },
  'silent-company': { title: 'Commands while the founder is silent', arguments: [] },
  link: { title: 'Members behind a satellite link', arguments: [], namespaces: true },
  'chain-token': { title: 'A read of the chain, with and without a token', arguments: [] },
  trade: { title: 'Trades at the size of a plant, compared with DuckDB', arguments: [] },
  tables: { title: 'Every job on a table, compared with DuckDB', arguments: [] },
  'wide-import': { title: 'Imports of very many files and columns', arguments: [] },
  quality: { title: 'Quality tests on large tables, compared with Pecos', arguments: [] },
  feeds: { title: 'Sources, feeds and subscriptions, compared with InfluxDB', arguments: [] },
  channels: {
    title: 'Hours sent through a channel, compared with sales and with Mosquitto',
    arguments: [],
    namespaces: true,
    install: () => mosquittoProgram('mosquitto'),
  },
  traffic: { title: "An hour of customers' traffic, and alarms behind a NAT", arguments: [], namespaces: true },
  sources: { title: 'MQTT and OPC UA sources, compared with mosquitto_sub', arguments: [] },
  names: { title: 'A catalogue of 1,000 listings, with and without names', arguments: [] },
  age: { title: 'Starting, joining, restoring and backing up after many sales', arguments: [] },
  app: { title: 'The app, compared with an empty Electron app', arguments: [], window: true },
  library: { title: 'Opening, sorting and searching 2,000 datasets in the app', arguments: [], window: true },
  'app-data-file': {
    title: 'Window responsiveness: importing 1 GB and scrolling a million rows',
    arguments: ['file'],
    file: 'app-data',
    window: true,
  },
  'app-data-viewer': { title: 'The viewer on a month and a year of a subscription', arguments: ['viewer'], file: 'app-data', window: true },
};

const documentPath = fileURLToPath(new URL('../../docs/benchmarks.md', import.meta.url));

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
  const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-figures-'));
  const reported = join(folder, 'figures');
  try {
    writeFileSync(reported, '');
    await benches[name]?.install?.();
    const endWatch = process.platform === 'linux' ? watchOtherLoad() : () => null;
    await run(name, reported);
    const conditions = { otherCores: endWatch(), command: [name, ...options].join(' '), measured: dateAndMachine() };
    for (const line of readFileSync(reported, 'utf8').split('\n').filter(Boolean)) writeRow(JSON.parse(line), conditions);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function dateAndMachine(): string {
  const date = new Date().toISOString().slice(0, 10);
  const machine = `${cpus().length} x ${cpus()[0]?.model.trim() ?? 'unknown processor'}`;
  return readFileSync(documentPath, 'utf8').includes(`**${machine}**`) ? date : `${date}, ${machine}`;
}

function writeRow(figure: Figure, conditions: BenchRun): void {
  const outcome = withFigure(readFileSync(documentPath, 'utf8'), figure, conditions);
  if ('page' in outcome) writeFileSync(documentPath, outcome.page);
  const verdict = 'page' in outcome ? 'is rewritten' : `stays as it is, because ${outcome.refusal}`;
  process.stdout.write(`In docs/benchmarks.md, "${figure.name}" ${verdict}.\n`);
}

/** Runs a benchmark, which reports its figures to the file `reported`. */
function run(name: string, reported: string): Promise<void> {
  const file = fileURLToPath(new URL(`./${benches[name]?.file ?? name}.ts`, import.meta.url));
  const program = [process.execPath, file, ...(benches[name]?.arguments ?? []), ...options];
  const command = benches[name]?.namespaces ? isolated(program) : program;
  // A window needs a display. Use a virtual display if there is none.
  if (benches[name]?.window && process.platform === 'linux' && !process.env.DISPLAY) command.unshift('xvfb-run', '-a');
  process.stdout.write(`\n${benches[name]?.title}\n`);
  const child = spawn(command[0] as string, command.slice(1), {
    // The benchmarks give the app temporary profiles, and no keychain.
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', VOUCHSAFE_TRUST_ELECTRON_FALLBACK: '1', [FIGURES_VARIABLE]: reported },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => (code === 0 ? resolve() : reject(new Error(`the benchmark ${name} ended with code ${code}`))));
  });
}
