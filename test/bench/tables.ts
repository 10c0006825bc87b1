/**
 * Times every job on a table by its processor time, beside DuckDB. The tables have a reading each minute from noisy sensors. Needs Linux.
 * Each job runs as a whole command, and again inside this process, which calls the same operations with warm code, as the app does.
 * Both include unlocking the home, which the first line shows alone. `--only year` chooses tables, and `--only trade` times a sale.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { vouchsafe, vouchsafeProcess } from '../kit/commands/command-line.ts';
import { duckdb } from './duckdb.ts';
import { figure } from './figures.ts';
import { passphrase, startMarket } from './trade/market.ts';
import { measure } from './trade/meter.ts';

const DAY_ROWS = 1440;
const shapes = {
  small: { rows: 5000, sensors: 19 },
  wide: { rows: 5000, sensors: 500 },
  year: { rows: 365 * DAY_ROWS, sensors: 19 },
};
const { values } = parseArgs({ options: { only: { type: 'string', default: 'small,wide,year,trade' } } });
const only = values.only.split(',');
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-tables-'));
const at = (name: string) => join(folder, name);
const database = await duckdb();

/** A job's arguments may depend on the run, because a command overwrites no file. */
interface Job {
  /** The job's row in docs/benchmarks.md. */
  readonly figure: string;
  args(run: string): string[];
  readonly query?: string;
}

function writeCsv(name: string, firstRow: number, rows: number, sensors: number): string {
  const all = [...Array(sensors).keys()];
  writeFileSync(at(name), `time,${all.map((sensor) => `sensor ${sensor + 1} [bar]`)}\n`);
  const line = (row: number) => {
    const noise = (sensor: number) => (Math.imul(row + sensor, Math.imul(row, 0x9e3779b1) >>> 15) >>> 24) / 100;
    const readings = all.map((sensor) => (50 + 9 * Math.sin(sensor + row / 229) + noise(sensor)).toFixed(2));
    return `${new Date(Date.UTC(2025, 0, 1, 0, row)).toISOString().replace('.000', '')},${readings}\n`;
  };
  for (let from = 0; from < rows; from += DAY_ROWS)
    appendFileSync(at(name), Array.from({ length: Math.min(DAY_ROWS, rows - from) }, (_, row) => line(firstRow + from + row)).join(''));
  return at(name);
}

async function command(home: string, args: readonly string[], run = vouchsafeProcess) {
  const unlocks = !(args[0] === 'evidence' && args[1] === 'verify');
  const { code, output, errors } = await run([...args, '--home', home, '--json'], unlocks ? { passphrase } : {});
  assert.equal(code, 0, `${args.join(' ')}: ${errors}`);
  return JSON.parse(output);
}

async function duckdbSeconds(query: string): Promise<number | undefined> {
  if ('missing' in database) return undefined;
  return (await measure(() => promisify(execFile)(...database.command(`${query}; SELECT 1`)))).processor;
}

/** Counts a file with several names once. */
function megabytesIn(home: string): number {
  const files = readdirSync(home, { recursive: true, encoding: 'utf8' }).map((name) => statSync(join(home, name)));
  return new Map(files.map(({ ino, size }) => [ino, size])).values().reduce((sum, size) => sum + size, 0) / 1e6;
}

async function timeJobs(name: keyof typeof shapes): Promise<void> {
  const { rows, sensors } = shapes[name];
  console.log(`\n${rows} rows of ${sensors} sensors`);
  const home = at(`${name}-home`);
  const file = (extension: string) => at(`${name}.${extension}`);
  const csv = writeCsv(`${name}.csv`, 0, rows, sensors);
  const days = { command: 0, warm: DAY_ROWS };
  const dayFile = (run: string) => writeCsv(`day-${run}.csv`, rows + days[run as keyof typeof days], DAY_ROWS, sensors);
  await command(home, ['init']);
  const { datasetId } = await command(home, ['dataset', 'import', csv]);
  const view = ['view', 'dataset', datasetId];
  await command(home, [...view, '--out', file('xlsx')]);
  const attach = `ATTACH '${file('duckdb')}' AS stored`;
  const copies = `COPY stored.t TO '${file('parquet')}'; COPY stored.t TO '${file('json')}' (ARRAY true)`;
  await duckdbSeconds(`SET TimeZone = 'UTC'; ${attach}; CREATE TABLE stored.t AS FROM '${csv}'; ${copies}`);

  const oneDay = ['--from', '2025-01-02', '--until', '2025-01-02'];
  const hourly = "SELECT time_bucket(INTERVAL 1 HOUR, time), avg(COLUMNS('sensor')) FROM stored.t GROUP BY 1";
  const exporting = (format: string) => ({
    args: (run: string) => [...view, '--out', file(`${run}.${format}`)],
    query: `${attach}; COPY stored.t TO '${file(`peer.${format}`)}'`,
  });
  const importing = (format: string) => ({
    args: () => ['dataset', 'import', file(format)],
    query: `CREATE TABLE t AS FROM '${file(format)}'`,
  });
  const onFilesOfDuckdb: Job[] = [
    { figure: 'Import of .parquet', ...importing('parquet') },
    { figure: 'Import of .json', ...importing('json') },
  ];
  const jobs: Job[] = [
    { figure: 'Unlocking alone', args: () => ['dataset', 'list'] },
    { figure: 'Export as .csv', ...exporting('csv') },
    { figure: 'Export as .parquet', ...exporting('parquet') },
    { figure: 'Import of .csv', ...importing('csv') },
    ...('missing' in database ? [] : onFilesOfDuckdb),
    { figure: 'Import of .xlsx', args: importing('xlsx').args },
    {
      figure: 'A part of hourly means',
      args: (run) => ['dataset', 'cut', datasetId, '--every', '1h', '--take', run === 'warm' ? 'max' : 'mean'],
      query: `${attach}; CREATE TABLE t AS ${hourly}`,
    },
    { figure: 'A view of one day', args: () => [...view, ...oneDay] },
    { figure: 'A part of one day', args: (run) => ['dataset', 'cut', datasetId, ...oneDay, '--rename', `sensor 1 [bar]=${run}`] },
    { figure: 'Import of one day', args: (run) => ['dataset', 'import', dayFile(run)] },
    { figure: 'Adding one day', args: (run) => ['dataset', 'add', datasetId, dayFile(run)] },
  ];
  for (const job of jobs) {
    const [args, warmArgs] = [job.args('command'), job.args('warm')];
    const megabytes = megabytesIn(home);
    const { processor, largest } = await measure(() => command(home, args));
    const disk = job.figure === 'Adding one day' ? `; ${(megabytesIn(home) - megabytes).toFixed(1)} MB more disk` : '';
    const before = process.cpuUsage();
    const children = (await measure(() => command(home, warmArgs, vouchsafe))).processor;
    const { user, system } = process.cpuUsage(before);
    const peer = job.query === undefined ? undefined : await duckdbSeconds(job.query);
    const result = `${processor.toFixed(1)} s, ${largest.megabytes} MB${disk}`;
    const compared = peer === undefined ? '' : `DuckDB ${peer.toFixed(1)} s, so ${(processor / peer).toFixed(1)} times`;
    console.log(`  ${job.figure.padEnd(24)}${result}; warm ${((user + system) / 1e6 + children).toFixed(1)} s   ${compared}`);
    if (name === 'year') figure(job.figure, result, compared);
  }
}

async function timeTrade(): Promise<void> {
  console.log('\nA sale of the year, checked on delivery');
  const market = await startMarket(mkdtempSync(at('market-')));
  try {
    const [owner, buyer] = [await market.admit(), await market.admit()];
    const step = async (name: string, home: string, ...args: string[]) => {
      const { result, processor, wall } = await measure(() => command(home, args));
      console.log(`  ${name.padEnd(24)}${processor.toFixed(1)} s, and ${wall.toFixed(1)} s of wall time`);
      return result;
    };
    const { datasetId } = await owner.cli('dataset', 'import', writeCsv('sold.csv', 0, shapes.year.rows, shapes.year.sensors));
    const conditions = ['--column', 'sensor 1', '--unit', 'bar', '--between', '0', '1000', '--check-on-delivery'];
    const { requestId } = await buyer.cli('request', 'publish', ...conditions, '--price', '1');
    await step('Publishing', owner.home, 'dataset', 'publish', '--no-proofs', datasetId);
    const { offerId } = await owner.cli('offer', 'make', '--whole', requestId, datasetId);
    await step('Receiving', buyer.home, 'purchase', 'accept', offerId);
    await buyer.cli('purchase', 'confirm', offerId);
    await buyer.cli('evidence', 'save', offerId, at('evidence.zip'), '--with-data');
    await step('Verifying evidence', buyer.home, 'evidence', 'verify', at('evidence.zip'));
  } finally {
    await market.stop();
  }
}

try {
  if ('missing' in database) console.log(database.missing);
  for (const name of Object.keys(shapes) as (keyof typeof shapes)[]) if (only.includes(name)) await timeJobs(name);
  if (only.includes('trade')) await timeTrade();
} finally {
  rmSync(folder, { recursive: true });
}
