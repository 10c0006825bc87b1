/**
 * Preserves where the data in a subscriber's Delta Lake table came from.
 * The commit of each delivery records its origin: the offer, the dataset's root hash and the terms of use.
 * Other programs delete commits after 30 days by default, so this code copies the origins into separate JSON files.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { systemClock } from '../../system/system-clock.ts';
import { COMMIT, commitName, type DeltaLog, LOG, versionOf } from './delta-log.ts';
import { logRetentionMs } from './delta-properties.ts';
import { jsonLines } from './files.ts';
import { lookUp, type TableStore } from './store.ts';

/** The folder of the copies. Delta readers skip a folder whose name begins with `_`. So does VACUUM, except in Trino. */
export const ORIGINS = '_vouchsafe';
const STEP_COMMITS = 500;

const deliveryCommit = z.object({
  commitInfo: z.object({
    timestamp: z.int(),
    machine: z.string().optional(),
    listing: z.string(),
    period: z.int(),
    offer: z.string(),
    root: z.string(),
    terms: z.string().nullable(),
    ownerName: z.string().optional(),
  }),
});

/** File names include a hash of the table's id, because after the loss of a whole log the versions restart under a new id. */
const prefixOf = ({ metaData }: DeltaLog) => `${ORIGINS}/deliveries-${hash('sha256', metaData?.id ?? '').slice(0, 8)}-`;
const padded = (version: number) => String(version).padStart(10, '0');
export const originsName = (log: DeltaLog, first: number, last: number) => `${prefixOf(log)}${padded(first)}-${padded(last)}.json`;

export class Origins {
  /** The origins of all commits before this version have been copied. */
  uncopied = 0;
  #copiedMs: number;
  readonly #log: DeltaLog;

  private constructor(log: DeltaLog) {
    this.#log = log;
    this.#copiedMs = log.metaData?.createdTime ?? systemClock.nowMs();
  }

  static async read(store: TableStore, log: DeltaLog): Promise<Origins> {
    const origins = new Origins(log);
    if (log.version < 0) return origins;
    const prefix = prefixOf(log);
    for await (const { name, modifiedMs } of store.list(`${ORIGINS}/`)) {
      const last = Number(/(\d+)\.json$/.exec(name)?.[1] ?? -1);
      if (!name.startsWith(prefix) || last < origins.uncopied) continue;
      // The log may have lost its last commits.
      origins.uncopied = Math.min(last, log.version) + 1;
      origins.#copiedMs = modifiedMs;
    }
    return origins;
  }

  get isDue(): boolean {
    const waiting = this.#log.version + 1 - this.uncopied;
    const pauseMs = Math.min(DAY_MS, logRetentionMs(this.#log) / 2);
    return waiting >= STEP_COMMITS || (waiting > 0 && Math.abs(systemClock.nowMs() - this.#copiedMs) >= pauseMs);
  }

  async copy(store: TableStore): Promise<void> {
    const first = await this.#firstUncopied(store);
    const last = Math.min(this.#log.version, first + STEP_COMMITS - 1);
    let lines = '';
    for (let version = first; version <= last; version++) {
      const commit = deliveryCommit.safeParse(jsonLines(await store.read(commitName(version)))[0]).data;
      if (commit !== undefined) lines += `${JSON.stringify({ version, ...commit.commitInfo })}\n`;
    }
    if (lines !== '') await store.write(originsName(this.#log, first, last), [utf8(lines)]);
    this.uncopied = last + 1;
    if (last === this.#log.version) this.#copiedMs = systemClock.nowMs();
  }

  /** Skips the commits that are deleted already. */
  async #firstUncopied(store: TableStore): Promise<number> {
    const next = commitName(this.uncopied);
    if ((await lookUp(store, [next])).has(next)) return this.uncopied;
    let first = this.#log.version;
    for await (const { name } of store.list(`${LOG}/`, next)) if (COMMIT.test(name)) first = Math.min(first, versionOf(name));
    return first;
  }
}
