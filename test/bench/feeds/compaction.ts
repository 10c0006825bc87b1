/** Measures how long `deltalake` reads a compacted year of hourly deliveries, beside one Parquet file with the same rows. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { REPLACED_MS } from '../../../core/features/feeds/tables/delta-properties.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { deliver, firstHours, maintain, numbers, targetAt, times } from '../../kit/tables/delivered-tables.ts';
import { tableOf } from '../../kit/tables/small-table.ts';
import { readInPython } from '../../kit/tables/table-readers.ts';

export const HOURS = 8760;
export const ROWS = 360;
const SERIES = ['temperature', 'pressure', 'flow', 'power'];
/** The table ends as it is just before a merge, with the most single files that it can have. */
const UNMERGED = 9;

const script = `import time
delta = lambda: deltalake.DeltaTable(path).to_pandas()
single = lambda: pandas.read_parquet(path + ".parquet")
frame = delta().sort_values("time")
assert len(frame) == ${HOURS * ROWS} and frame.time.is_unique
frame.to_parquet(path + ".parquet", index=False)
def seconds(read):
  start = time.process_time()
  read()
  return time.process_time() - start
runs = [[seconds(delta), seconds(single)] for _ in range(21)]
result = [sorted(times)[10] for times in zip(*runs)] + [len(deltalake.DeltaTable(path).file_uris())]`;

export async function compaction(): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'compaction-'));
  let skippedMs = 0;
  const clock = mock.method(systemClock, 'nowMs', () => Date.now() + skippedMs);
  try {
    const target = { ...targetAt(join(root, 'year')), columns: [], compact: true };
    const hours = firstHours(HOURS);
    // Halving steps leave a file of each size, as a year of single deliveries does at worst.
    for (let left = HOURS; left > UNMERGED;) {
      left = Math.max(UNMERGED, left - 2400, Math.floor(left / 2.1));
      await deliver(target, hours.slice(0, -left), hourOf);
      // These merges stand for many days, so the files that the last one has replaced are deleted by now.
      skippedMs += REPLACED_MS;
      await maintain(target);
    }
    await deliver(target, hours, hourOf);
    const [delta, single, files] = (await readInPython(target.path, script)) as [number, number, number];
    const what = 'Processor time for `deltalake` to read a compacted year of 3.2 million rows';
    const result = `${delta.toFixed(2)} s for ${files} files; one Parquet file: ${single.toFixed(2)} s; ratio ${(delta / single).toFixed(1)}`;
    console.log(`${what}: ${result}. Goal: ratio 3`);
  } finally {
    clock.mock.restore();
    rmSync(root, { recursive: true });
  }
}

export function hourOf(period: number) {
  const seconds = Array.from({ length: ROWS }, (_, row) => 3600 * period + (3600 / ROWS) * row);
  const values = (shift: number) => seconds.map((second) => BigInt(Math.round(5000 + 2000 * Math.sin(second / 500 + shift))));
  return tableOf([times(0, ...seconds.map(BigInt)), ...SERIES.map((title, shift) => numbers(title, '', 2, ...values(shift)))]);
}
