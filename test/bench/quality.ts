/**
 * Measures the quality tests on encrypted tables on disk, as a judge reads them. Each sensor has a daily wave with noise, and a reading
 * each minute. Pecos gets one of these columns in memory.
 * `--rows N` sets the length of the table for the memory, by default 100 million.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { assert } from '../../core/base/assert.ts';
import { BLOCK_ROWS, ROWS_MAX } from '../../core/dataset/table/constants.ts';
import type { Column } from '../../core/dataset/table/table.ts';
import { type KeyedFolder, temporaryFolder } from '../../core/platform/tables/keyed-folder.ts';
import { withTable, writeTableFolder } from '../../core/platform/tables/table-folder.ts';
import { testColumn } from '../../core/proofs/quality/evaluate.ts';
import { HEALTHY, type QualityTest } from '../../core/proofs/quality/tests.ts';
import { pythonWith } from '../kit/runner/python.ts';
import { figure } from './figures.ts';

const YEAR_ROWS = 525_600;
const SENSORS = 20;
const options = parseArgs({ options: { rows: { type: 'string', default: String(ROWS_MAX) } } }).values;
const root = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-'));

/** In hundredths, between 60 and 81. */
function readingAt(sensor: number, row: number): number {
  const noise = Math.imul(row + sensor, Math.imul(row, 0x9e3779b1) >>> 15) >>> 26;
  return 7000 + Math.round(1000 * Math.sin(sensor + row / 229)) + noise;
}

/** The time column follows the sensors. */
async function writeTable(name: string, sensors: number, rows: number): Promise<KeyedFolder> {
  const columns = Array.from(
    { length: sensors },
    (_, at): Column => ({ kind: 'number', title: `${at}`, unit: '', decimals: 2, rounded: false }),
  );
  columns.push({ kind: 'time', title: 'time', unit: 's', decimals: 0, rounded: false });
  const folder = temporaryFolder(join(root, name));
  const blockAt = (position: number, start: number) => {
    const block = new BigInt64Array(Math.min(BLOCK_ROWS, rows - start));
    for (let at = 0; at < block.length; at++)
      block[at] = BigInt(position === sensors ? 60 * (start + at) : readingAt(position, start + at));
    return block;
  };
  const fill: Parameters<typeof writeTableFolder>[1] = async ({ put }) => {
    for (let start = 0; start < rows; start += BLOCK_ROWS) {
      put(columns.map((_, position) => blockAt(position, start)));
      await new Promise(setImmediate);
    }
    return { columns, rows };
  };
  await writeTableFolder(folder, fill, null, undefined);
  return folder;
}

/** Returns the processor seconds for a test that holds on the first `sensors` columns. `while` reads the second column. */
async function secondsFor(folder: KeyedFolder, test: QualityTest, sensors: number): Promise<number> {
  const before = process.cpuUsage();
  await withTable(folder, async (table) => {
    for (let position = 0; position < sensors; position++) {
      const result = await testColumn(table, { test, position, unit: '', gate: { position: 1, unit: '' } });
      assert(result.holds, `the sensors pass ${test.test}`);
    }
  });
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const counterparts: [QualityTest, string][] = [
  [{ test: 'range', from: '0', to: '110', atLeast: '100%' }, 'check_range([0, 110])'],
  [{ test: 'jumps', above: '20', atMost: 0 }, 'check_increment([None, 20])'],
  [{ test: 'flat', readings: 60 }, 'check_increment([1e-9, None], min_failures=60)'],
  [{ test: 'stuck', readings: 60, band: '0.05', seconds: 3600 }, 'check_delta([0.05, None], window=3600)'],
  [{ test: 'hole', seconds: 600 }, 'check_missing(min_failures=10)'],
];

const pecosScript = `
import json, sys, time
import pandas as pd
import pecos
# check_delta relies on stack() to drop missing values, which pandas 3 does not do. It would then flag every row, very slowly.
stack = pd.DataFrame.stack
pd.DataFrame.stack = lambda frame: stack(frame).dropna()
values = json.load(sys.stdin)
monitor = pecos.monitoring.PerformanceMonitoring()
monitor.add_dataframe(pd.DataFrame({"x": values}, index=pd.date_range("2026-01-01", periods=len(values), freq="min")))
seconds = []
for call in sys.argv[1:]:
    before = time.process_time()
    eval("monitor." + call)
    seconds.append(time.process_time() - before)
assert monitor.test_results.empty
print(json.dumps(seconds))
`;

async function compareWithPecos(year: KeyedFolder): Promise<void> {
  const input = JSON.stringify(Array.from({ length: YEAR_ROWS }, (_, row) => readingAt(0, row) / 100));
  const args = ['-c', pecosScript, ...counterparts.map(([, call]) => call)];
  const theirs = JSON.parse(execFileSync(await pythonWith('pecos'), args, { input, encoding: 'utf8' })) as number[];
  const totals = { ours: 0, pecos: 0 };
  for (const [index, [test, call]] of counterparts.entries()) {
    const ours = (await secondsFor(year, test, SENSORS)) / SENSORS;
    const pecos = theirs[index] as number;
    console.log(
      `${test.test}: ${ours.toFixed(4)} s for each sensor; ${call}: ${pecos.toFixed(4)} s; ratio ${(ours / pecos).toPrecision(2)}`,
    );
    totals.ours += ours;
    totals.pecos += pecos;
  }
  const result = `${totals.ours.toFixed(3)} s, ${(totals.ours / totals.pecos).toPrecision(2)} times as long as Pecos`;
  figure('Five single tests on one of those sensors', result, `Pecos needs ${totals.pecos.toFixed(2)} s`);
}

try {
  const rows = Number(options.rows);
  const large = await writeTable('large', 2, rows);
  const peak = () => `${Math.round((process.resourceUsage().maxRSS * 1024) / 1e6)} MB`;
  console.log(`Goal: at most 1 GiB, and 8 bytes for each row. After writing ${rows} rows, the process has used at most ${peak()}.`);
  const seconds = await secondsFor(large, { ...HEALTHY, while: { slot: 1, above: '65' } }, 1);
  console.log(`healthy with while: ${seconds.toFixed(1)} s of processor time, and at most ${peak()}`);

  const year = await writeTable('year', SENSORS, YEAR_ROWS);
  const healthy = `${(await secondsFor(year, HEALTHY, SENSORS)).toFixed(1)} s of processor time`;
  console.log(`Goal: at most 10 s for healthy on a year of ${SENSORS} sensors. It takes ${healthy}.`);
  figure('`healthy` on a year of minutes from 20 sensors', healthy);
  await compareWithPecos(year);
} finally {
  rmSync(root, { recursive: true });
}
