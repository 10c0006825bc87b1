/**
 * Deletes the expired part of a Delta log, as "Metadata Cleanup" in Delta's PROTOCOL.md describes.
 * Invariant: a commit is deleted only after the origin of its delivery has been copied.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { systemClock } from '../../system/system-clock.ts';
import { COMMIT, checkpointName, commitName, type DeltaLog, LOG, versionOf } from './delta-log.ts';
import { logRetentionMs } from './delta-properties.ts';
import { jsonLines } from './files.ts';
import { lookUp, type TableStore } from './store.ts';

/** Readers and VACUUM skip a folder whose name begins with `_`. */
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

export class LogCleanup {
  readonly #log: DeltaLog;
  /** The version of the oldest commit. It is undefined until the whole log has been listed. */
  #oldest: number | undefined;
  /** The origins of all commits before this version have been copied. */
  #uncopied = 0;
  /** Other programs' checksums, compacted commits and parts of checkpoints. */
  readonly #others = new Set<string>();

  constructor(log: DeltaLog) {
    this.#log = log;
  }

  get isDue(): boolean {
    if (logRetentionMs(this.#log) === Infinity) return false;
    return this.#oldest === undefined || this.#uncopied < this.#log.checkpointVersion || this.#oldest < this.#cutoff();
  }

  /** Origins are copied as soon as a checkpoint covers them, because other programs clean the same log. */
  async step(store: TableStore): Promise<void> {
    this.#oldest ??= await this.#list(store);
    if (this.#uncopied < this.#log.checkpointVersion) return this.#copy(store);
    const { checkpoints } = this.#log;
    const cutoff = this.#cutoff();
    if (cutoff <= this.#oldest) return;
    if ((await lookUp(store, [checkpointName(cutoff)])).size === 0) {
      checkpoints.delete(cutoff);
      return;
    }
    const end = Math.min(cutoff, this.#oldest + STEP_COMMITS);
    for (; this.#oldest < end; this.#oldest++) await store.remove(commitName(this.#oldest));
    for (const name of [...this.#others, ...checkpoints.keys().map(checkpointName)]) {
      if (versionOf(name) >= end) continue;
      await store.remove(name);
      this.#others.delete(name);
      checkpoints.delete(versionOf(name));
    }
  }

  /** Returns the newest expired checkpoint. It stays with its commit, so all later versions can be read. */
  #cutoff(): number {
    const untilMs = systemClock.nowMs() - logRetentionMs(this.#log);
    return Math.max(-1, ...[...this.#log.checkpoints].flatMap(([version, modifiedMs]) => (modifiedMs <= untilMs ? version : [])));
  }

  /** After the loss of a whole log, the versions begin again under a new id. */
  get #prefix(): string {
    return `${ORIGINS}/deliveries-${hash('sha256', this.#log.metaData?.id ?? '').slice(0, 8)}-`;
  }

  async #list(store: TableStore): Promise<number> {
    const prefix = this.#prefix;
    let oldest = this.#log.version;
    for await (const { name, modifiedMs } of store.list(`${LOG}/`)) {
      const version = versionOf(name);
      if (COMMIT.test(name)) oldest = Math.min(oldest, version);
      else if (name === checkpointName(version) && version <= this.#log.checkpointVersion) this.#log.checkpoints.set(version, modifiedMs);
      else if (/\/\d{20}\.(crc|checkpoint\.[\d.]+parquet|\d{20}\.compacted\.json)$/.test(name)) this.#others.add(name);
    }
    this.#uncopied = oldest;
    for await (const { name } of store.list(`${ORIGINS}/`)) {
      const last = Number.parseInt(name.slice(prefix.length), 10);
      if (name.startsWith(prefix) && last >= this.#uncopied) this.#uncopied = last + 1;
    }
    return oldest;
  }

  async #copy(store: TableStore): Promise<void> {
    const end = Math.min(this.#log.checkpointVersion, this.#uncopied + STEP_COMMITS);
    let lines = '';
    for (let version = this.#uncopied; version < end; version++) {
      const commit = deliveryCommit.safeParse(jsonLines(await store.read(commitName(version)))[0]).data;
      if (commit !== undefined) lines += `${JSON.stringify({ version, ...commit.commitInfo })}\n`;
    }
    if (lines !== '') await store.write(`${this.#prefix}${String(end - 1).padStart(10, '0')}.json`, [utf8(lines)]);
    this.#uncopied = end;
  }
}
