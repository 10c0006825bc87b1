/**
 * Times trades at the size of a real plant, and compares the import with DuckDB. Needs Linux's /proc.
 * Members type commands, so the times include starting the program and unlocking the home. A buyer's request is not counted.
 * `--only ROW,ROW` chooses rows, and `--scale 0.1` multiplies the number of rows in each file.
 *
 * The ratio to DuckDB varies widely between runs, so the figure is the median of three.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { provingFiles } from '../circuits/readings-example.ts';
import { vouchsafeProcess } from '../kit/commands/command-line.ts';
import { duckdb } from './duckdb.ts';
import { figure } from './figures.ts';
import { type Market, type Member, passphrase, startMarket } from './trade/market.ts';
import { type Measured, measure, together } from './trade/meter.ts';
import { timeOfRow, writePlantFile } from './trade/plant-file.ts';

/** The import and the demo need no running network and come last, so idle services do not disturb them. */
const rows = { large, part, tenfold, import: importing, demo };
const { values } = parseArgs({
  options: { only: { type: 'string', default: Object.keys(rows).join() }, scale: { type: 'string', default: '1' } },
});
const only = values.only.split(',');
const scale = Number(values.scale);
if (!(scale >= 0.001) || only.some((name) => !Object.hasOwn(rows, name))) {
  process.stderr.write(`usage: npm run bench -- trade [--only ${Object.keys(rows).join()}] [--scale NUMBER, at least 0.001]\n`);
  process.exit(2);
}

const scaled = (count: number) => Math.ceil(count * scale);
const LARGE_ROWS = scaled(1_500_000);
const IMPORT_RUNS = 3;
const run = promisify(execFile);
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-trade-'));
let network: Promise<Market> | undefined;
let pair: { readonly owner: Member; readonly buyer: Member } | undefined;
let largeImport: Measured<{ datasetId: string }> | undefined;

try {
  print('', 'wall', 'processor', 'largest process');
  for (const [name, row] of Object.entries(rows)) {
    if (!only.includes(name)) continue;
    // A failed row must not cost the figures of the others.
    await row().catch((error: unknown) => {
      process.exitCode = 1;
      console.error(`The row "${name}" failed:`, error);
    });
  }
} finally {
  await stopNetwork();
  rmSync(folder, { recursive: true });
}

async function large(): Promise<void> {
  const what = `${count(LARGE_ROWS)} rows of 15 columns, from file to paid, checked on delivery`;
  const whole = await sellOnDelivery(what, importLarge);
  figure('1.5 million rows of 15 columns, from file to paid', result(timeAndMemory(whole), '100 s; 600 MB'));
}

/** Memory depends on the rows, not on the columns. `--only large --scale 10` takes all 15 columns, ten minutes and 20 GB of disk. */
async function tenfold(): Promise<void> {
  const what = `${count(10 * LARGE_ROWS)} rows of 3 columns, from file to paid, checked on delivery`;
  const whole = await sellOnDelivery(what, async () => importFile((await members()).owner, plantFile(10 * LARGE_ROWS, 3)));
  figure('15 million rows of 3 columns, from file to paid', result(timeAndMemory(whole), '600 MB'));
}

async function sellOnDelivery(what: string, importIt: typeof importLarge): Promise<Measured> {
  const { owner, buyer } = await members();
  heading(what);
  const requestId = await ask(buyer, '--check-on-delivery');
  const imported = await step('dataset import', importIt());
  const { datasetId } = imported.result;
  const recorded = await command(owner, 'dataset publish --no-proofs', datasetId);
  const offered = await command(owner, 'offer make --whole', requestId, datasetId);
  return together([imported, recorded, offered, ...(await buy(buyer, offered.result.offerId))]);
}

async function part(): Promise<void> {
  const { owner, buyer } = await members();
  const { datasetId } = (await importLarge()).result;
  const day = scaled(86_400);
  const period = ['--time-from', timeOfRow(day), '--time-to', timeOfRow(2 * day - 1)];
  const sell = async (what: string, to: Member) => {
    heading(what);
    const offered = await command(owner, 'offer make', await ask(to, ...period), datasetId);
    const whole = together([offered, ...(await buy(to, offered.result.offerId))]);
    return { offered, text: `offered in ${seconds(offered.wall)}, paid after ${seconds(whole.wall)}` };
  };
  const what = `${count(day)} rows of one column out of that table, every reading proved`;
  const first = await sell(what, buyer);
  figure('86,400 readings of that table, every one proved', result(first.text, '90 s'));
  const second = await sell('The same part for a second buyer', await (await market()).admit());
  assert.equal(second.offered.result.datasetId, first.offered.result.datasetId, 'the second buyer must get the same part');
  figure('Those readings for a second buyer', result(second.text, '5 s'));
}

/** Runs the bundled command, as a user does. The home has no network, because an import needs none. */
async function importing(): Promise<void> {
  await stopNetwork();
  const file = plantFile(LARGE_ROWS, 15);
  const database = await duckdb();
  const home = join(folder, 'importer');
  const cli = async (...args: string[]) => {
    const { code, output, errors } = await vouchsafeProcess([...args, '--home', home, '--json'], { passphrase });
    assert.equal(code, 0, errors);
    return JSON.parse(output);
  };
  await cli('init');
  heading(`Importing ${count(LARGE_ROWS)} rows of 15 columns, over DuckDB's reading`);
  const ours: Measured[] = [];
  const theirs: Measured[] = [];
  for (let round = 0; round < IMPORT_RUNS; round++) {
    const imported = await step(
      'dataset import',
      measure(() => cli('dataset', 'import', file)),
    );
    assert.equal(imported.result.rows, LARGE_ROWS);
    ours.push(imported);
    if ('missing' in database) return console.log(database.missing);
    const query = `CREATE TABLE plant AS FROM read_csv('${file}'); SELECT count(*) FROM plant`;
    const read = await step(
      'DuckDB',
      measure(() => run(...database.command(query))),
    );
    assert.match(read.result.stdout, new RegExp(`${LARGE_ROWS} rows`));
    theirs.push(read);
  }
  const median = (runs: Measured[]) => runs.map(({ wall }) => wall).toSorted((left, right) => left - right)[IMPORT_RUNS >> 1] as number;
  const memory = Math.max(...ours.map(({ megabytes }) => megabytes));
  const text = `${seconds(median(ours))}, ${(median(ours) / median(theirs)).toFixed(2)} times as long as DuckDB; all processes ${memory} MB`;
  const peer = `DuckDB reads the file into a table in ${seconds(median(theirs))}`;
  result(`${text}. ${peer}`, '3.3 times; 600 MB');
}

async function demo(): Promise<void> {
  await stopNetwork();
  const what = 'The demo, with keys at hand';
  // Makes the keys if they are missing.
  for (const circuit of ['requirement', 'readings']) await provingFiles(circuit);
  const show = async () => {
    const { code, errors } = await vouchsafeProcess(['demo', ...(scale < 1 ? ['--rows', String(scaled(22_695))] : [])]);
    assert.equal(code, 0, errors);
  };
  heading(what);
  await step('demo', measure(show));
}

function market(): Promise<Market> {
  network ??= startMarket(mkdtempSync(join(folder, 'market-')));
  return network;
}

async function stopNetwork(): Promise<void> {
  const running = network;
  network = undefined;
  await (await running)?.stop();
}

async function members() {
  const { admit } = await market();
  pair ??= { owner: await admit(), buyer: await admit() };
  return pair;
}

function plantFile(length: number, columns: number): string {
  const path = join(folder, `plant-${length}-${columns}.csv`);
  if (!existsSync(path)) writePlantFile(path, length, columns);
  return path;
}

/** Several rows need the large table, which is imported once. */
async function importLarge() {
  largeImport ??= await importFile((await members()).owner, plantFile(LARGE_ROWS, 15));
  return largeImport;
}

function importFile(owner: Member, file: string): Promise<Measured<{ datasetId: string }>> {
  return measure(() => owner.cli('dataset', 'import', file));
}

async function ask(buyer: Member, ...options: readonly string[]): Promise<string> {
  const conditions = ['--column', 'sensor 1', '--unit', 'bar', '--between', '0', '1000'];
  return (await buyer.cli('request', 'publish', ...conditions, '--price', '1', ...options)).requestId;
}

async function buy(buyer: Member, offerId: string): Promise<Measured[]> {
  const accepted = await command(buyer, 'purchase accept', offerId);
  const confirmed = await command(buyer, 'purchase confirm', offerId);
  assert.equal(confirmed.result.outcome, 'paid');
  return [accepted, confirmed];
}

function command(member: Member, words: string, ...ids: readonly string[]) {
  return step(
    words,
    measure(() => member.cli(...words.split(' '), ...ids)),
  );
}

async function step<Result>(name: string, measuring: Promise<Measured<Result>>): Promise<Measured<Result>> {
  const measured = await measuring;
  const { wall, processor, largest } = measured;
  print(`  ${name}`, seconds(wall), seconds(processor), `${largest.megabytes} MB, ${largest.name}`);
  return measured;
}

function heading(what: string): void {
  process.stdout.write(`\n${what}\n`);
}

/** Prints a result with its goal, and returns the result. */
function result(text: string, goal: string): string {
  process.stdout.write(`  RESULT: ${text}. Goal: ${goal}\n`);
  return text;
}

function timeAndMemory({ wall, largest }: Measured): string {
  return `${seconds(wall)}; largest process ${largest.megabytes} MB`;
}

function print(name: string, wall = '', processor = '', memory = ''): void {
  process.stdout.write(`${`${name.padEnd(40)}${wall.padStart(10)}${processor.padStart(12)}   ${memory}`.trimEnd()}\n`);
}

function count(number: number): string {
  return number.toLocaleString('en');
}

function seconds(value: number): string {
  return `${value.toFixed(1)} s`;
}
