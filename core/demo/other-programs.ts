/**
 * Simulates the external programs in the demos: a machine that sends readings to Vouchsafe through InfluxDB's API, and an analysis tool
 * that reads the delivered Parquet files.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parquetReadObjects } from 'hyparquet';
import { poll } from '../platform/system/polling.ts';

export const HOUR_MS = 3_600_000;
/** How often and how long the demos poll for a result. The limit is high, because a slow computer needs minutes for the proofs. */
export const demoPolling = { everyMs: 250, forMs: 20 * 60_000 };

/**
 * Sends readings in InfluxDB's line protocol, with times in milliseconds.
 * Returns whether the source (Vouchsafe's listener at `address`) has stored them.
 */
export async function writeLines(address: string, token: string, body: string): Promise<boolean> {
  const request = { method: 'POST', headers: { authorization: `Token ${token}` }, body };
  const send = () => fetch(`http://${address}/api/v2/write?precision=ms`, request).catch(() => undefined); // the source is starting
  return (await poll(send, { ...demoPolling, forMs: 60_000 }))?.status === 204;
}

/**
 * Returns the rows of each Parquet file in a Delta table's folder, ordered by file name.
 * A demo's table is too small to be compacted, so the folder has no obsolete files to skip.
 */
export async function readParquetFiles(folder: string): Promise<Record<string, unknown>[][]> {
  const names = (await readdir(folder)).filter((file) => /^[^.].*\.parquet$/.test(file)).sort();
  return Array.fromAsync(names, async (name) => parquetReadObjects({ file: new Uint8Array(await readFile(join(folder, name))).buffer }));
}
