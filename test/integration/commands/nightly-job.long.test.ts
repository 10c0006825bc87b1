/** Runs the nightly job of docs/manual/subscribe.md#buckets-and-nightly-jobs on the tables of a feed and of a fleet. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { commitPath, DeltaLog } from '../../../core/features/feeds/tables/delta-log.ts';
import { folderStore } from '../../../core/features/feeds/tables/folder-store.ts';
import { sectionText } from '../../kit/commands/manual-commands.ts';
import { shiftDate } from '../../kit/runner/shifted-clock.ts';
import {
  deliver,
  FIRST,
  firstHours,
  id,
  machineOf,
  maintain,
  numbers,
  type Sent,
  send,
  targetAt,
  texts,
  times,
} from '../../kit/tables/delivered-tables.ts';
import { tableOf } from '../../kit/tables/small-table.ts';
import { readInPython } from '../../kit/tables/table-readers.ts';

const [setUp = '', job = ''] = sectionText('docs/manual/subscribe.md', 'Get each row once').match(/(?<=```python\n)[^`]+/g) ?? [];
const DAY_MS = 86_400_000;
const LATE = FIRST + 1;

/** Two equal rows, which the job must not take for one. Later hours have a further column. */
function hourOf(period: number) {
  const start = BigInt(period) * 3600n;
  const columns = [times(0, start, start), numbers('oil (in), °C', 'Cel', 0, start, start), texts('Time', 'on', 'on')];
  if (period > FIRST + 5) columns.push(numbers('power', 'kW', 0, 7n, 7n));
  return tableOf(columns);
}

const checkedJob = `import io
sys.stderr = printed = io.StringIO()
try: exec(${JSON.stringify(job)}, {})
finally: sys.stderr = sys.__stderr__
expected = deltalake.DeltaTable("press").to_pyarrow_table()
db = duckdb.connect("warehouse.duckdb")
assert len(db.sql("FROM expected EXCEPT ALL FROM readings")) == 0
result = {"rows": len(db.table("readings")), "printed": printed.getvalue()}`;

test.each([
  ['a feed', [null]],
  ['a fleet', ['SN-17', 'Presse "Süd"']],
])('the job gets each row of %s once', { timeout: 1_800_000 }, async (_, machines) => {
  const folder = mkdtempSync(join(tmpdir(), 'nightly-job-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'press');
  const targets = machines.map((machine, at) => {
    const target = { ...targetAt(path), compact: true, listingId: id(`1${at}`) };
    return machine === null ? target : machineOf(target, machine);
  });
  const python = (code: string) => readInPython(folder, `os.chdir(path)\nresult = None\n${code}`);
  const readLog = () => DeltaLog.read(folderStore(path));
  const fill = async (hours: number, late?: number) => {
    await maintain(targets[0]!);
    for (const target of targets) {
      const periods = firstHours(hours).filter((period) => period !== late || target !== targets[0]);
      await deliver(target, periods, hourOf);
      await maintain(target);
    }
  };
  const rowsOf = (hours: number) => 2 * hours * machines.length;
  const night = () => python(checkedJob);

  await fill(3, LATE);
  await python(setUp);
  expect(await night(), 'the first run').toMatchObject({ rows: rowsOf(3) - 2 });

  await fill(12);
  expect((await readLog()).tombstones.size).toBeGreaterThan(0);
  shiftDate(6 * DAY_MS);
  await fill(12);
  expect(await night(), 'a late period and compaction').toMatchObject({ rows: rowsOf(12), printed: '' });

  await fill(13);
  await expect(python(job.replace('db.execute("UPDATE', 'os._exit(9)\n$&'))).rejects.toMatchObject({ code: 9 });
  await fill(14);
  expect(await night(), 'a crash').toMatchObject({ rows: rowsOf(14), printed: '' });

  for (const [hours, position] of [
    [15, -1],
    [16, 0],
  ] as const) {
    await fill(hours);
    rmSync(join(path, [...(await readLog()).files.keys()].at(position)!));
    await fill(hours);
    expect(await night(), 'a repair').toMatchObject({ rows: rowsOf(hours) });
  }

  await fill(28);
  shiftDate(8 * DAY_MS);
  await fill(28);
  expect(await night(), 'a long pause').toMatchObject({ rows: rowsOf(28), printed: expect.stringMatching(/whole table.*not found/s) });

  await fill(30);
  rmSync(commitPath(path, (await readLog()).version - 1));
  await fill(30);
  expect(await night(), 'a lost commit').toMatchObject({ rows: rowsOf(30) });

  rmSync(path, { recursive: true });
  await fill(31);
  expect(await night(), 'a new table').toMatchObject({ rows: rowsOf(31), printed: expect.stringContaining('whole table') });
});

test('deltalake and the job follow replaced and emptied hours', { timeout: 1_800_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'nightly-job-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fleet = machineOf({ ...targetAt(join(folder, 'press')), compact: true }, null);
  const python = (code: string) => readInPython(folder, `os.chdir(path)\n${code}`);
  // A row's value is its revision, and the revisions 0 to 4 have 2, 3, 0, 1 and 2 rows.
  const query = `SELECT machine, epoch(time)::BIGINT // 3600 - ${FIRST}, oil_in_C, count(*) FROM readings WHERE oil_in_C > 0 GROUP BY ALL ORDER BY ALL`;
  const night = (after = '') => python(`${checkedJob}\nresult["revised"] = db.sql("${query}").fetchall()\n${after}`);

  await send(fleet, ...['A', 'B'].flatMap((machine) => firstHours(6).map((period): Sent => [machine, period, 0])));
  await maintain(fleet);
  expect(await python(`${setUp}\n${checkedJob}`)).toMatchObject({ rows: 24 });
  const { version } = await DeltaLog.read(folderStore(fleet.path));

  await send(fleet, ['A', FIRST, 1], ['A', FIRST + 1, 1], ['B', FIRST + 2, 4]);
  await send(fleet, ['A', FIRST, 3], ['A', FIRST + 1, 2]);
  const countAndOptimize = `table = deltalake.DeltaTable("press")
result["changes"] = table.load_cdf(${version + 1}).read_all().num_rows
table.optimize.compact()
table.create_checkpoint()`;
  const revised = [
    ['A', 0, 3, 1],
    ['B', 2, 4, 2],
  ];
  expect(await night(countAndOptimize)).toEqual({ rows: 21, revised, changes: 6 + 8 + 6 + 1, printed: '' });

  await send(fleet, ['A', FIRST, 1], ['A', FIRST + 1, 0], ['B', FIRST + 3, 4]);
  revised.push(['B', 3, 4, 2]);
  expect(await night(), 'old revisions after OPTIMIZE').toEqual({ rows: 21, revised, printed: '' });

  await send(fleet, ['B', FIRST + 4, 4]);
  revised.push(['B', 4, 4, 2]);
  rmSync(join(fleet.path, '_delta_log'), { recursive: true });
  await maintain(fleet);
  expect(await night(), 'a lost log').toEqual({ rows: 21, revised, printed: expect.stringContaining('whole table') });
});
