/** Plays the programs at both ends of a feed: the machine that writes readings, and the analyst's tool that reads a table. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parquetReadObjects } from 'hyparquet';
import { poll } from '../adapters/system/polling.ts';

export const HOUR_MS = 3_600_000;
/** A slow machine needs minutes for the proofs. */
export const patience = { everyMs: 250, forMs: 20 * 60_000 };

/** Writes through InfluxDB's API, with times in milliseconds. Returns whether the source has stored the lines. */
export async function writeLines(address: string, token: string, body: string): Promise<boolean> {
  const request = { method: 'POST', headers: { authorization: `Token ${token}` }, body };
  const send = () => fetch(`http://${address}/api/v2/write?precision=ms`, request).catch(() => undefined); // the source is starting
  return (await poll(send, { ...patience, forMs: 60_000 }))?.status === 204;
}

/** Returns the rows of each file, in the order of their names. A demo's table is too small for a compaction, so all files count. */
export async function readParquetFiles(folder: string): Promise<Record<string, unknown>[][]> {
  const found = [];
  for (const name of (await readdir(folder)).filter((file) => /^[^.].*\.parquet$/.test(file)).sort())
    found.push(await parquetReadObjects({ file: new Uint8Array(await readFile(join(folder, name))).buffer }));
  return found;
}
