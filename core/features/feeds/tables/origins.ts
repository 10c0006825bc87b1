/**
 * Preserves where the data in a subscriber's Delta Lake table came from.
 * The commit of each delivery records its origin: the offer, the dataset's root hash and the terms of use.
 * Other programs delete commits after 30 days by default, so this code copies the origins into separate JSON files.
 */
import { hash } from 'node:crypto';
import { z } from 'zod';
import { type Hex, utf8 } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { COMMIT, commitName, type DeltaLog, LOG, versionOf } from './delta-log.ts';
import { logRetentionMs } from './delta-properties.ts';
import { jsonLines } from './files.ts';
import { lookUp, type StoredFile, type TableStore } from './store.ts';

/** The folder of the copies. Delta readers skip a folder whose name begins with `_`. So does VACUUM, except in Trino. */
export const ORIGINS = '_vouchsafe';
const STEP_COMMITS = 500;
/** A copy ends early at this size, because one commit can have hundreds of deliveries. */
const STEP_BYTES = 4 << 20;

const originShape = z.object({
  machine: z.string().optional(),
  listing: z.string(),
  period: z.int(),
  offer: z.string(),
  root: hexOfLength(32),
  terms: z.string().nullable(),
  ownerName: z.string().optional(),
  /** Only a period that was sent without a sale has a revision. */
  revision: z.int().optional(),
  empty: z.boolean().optional(),
});
export type Origin = z.infer<typeof originShape>;

const commitShape = z.object({ commitInfo: z.looseObject({ timestamp: z.int(), deliveries: z.array(z.unknown()).optional() }) });
const textOf = (bytes: Uint8Array | null) => new TextDecoder().decode(bytes ?? undefined);
const parseOrigins = (values: readonly unknown[]) => values.flatMap((value) => originShape.safeParse(value).data ?? []);
const lastVersionIn = (name: string) => Number(/(\d+)\.json$/.exec(name)?.[1] ?? -1);

function originsInCommit(text: string) {
  const info = commitShape.safeParse(jsonLines(text.split('\n', 1)[0])[0]).data?.commitInfo;
  return info === undefined ? [] : parseOrigins(info.deliveries ?? [info]).map((origin) => ({ timestamp: info.timestamp, ...origin }));
}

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
      const last = lastVersionIn(name);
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
    const lastMax = Math.min(this.#log.version, first + STEP_COMMITS - 1);
    let last = first - 1;
    let lines = '';
    while (last < lastMax && lines.length < STEP_BYTES) {
      last++;
      for (const origin of originsInCommit(textOf(await store.read(commitName(last)))))
        lines += `${JSON.stringify({ version: last, ...origin })}\n`;
    }
    if (lines !== '') await store.write(originsName(this.#log, first, last), [utf8(lines)]);
    this.uncopied = last + 1;
    if (last === this.#log.version) this.#copiedMs = systemClock.nowMs();
  }

  /** Returns the root of a delivery, or undefined if its origin is lost. */
  async rootOf(store: TableStore, listing: string, period: number, revision: number): Promise<Hex | undefined> {
    for await (const origin of this.search(store, new RegExp(`"period":${period},`)))
      if (origin.listing === listing && origin.period === period && (origin.revision ?? 0) === revision) return origin.root;
    return undefined;
  }

  /**
   * Yields at least the origins from the version `first` on whose JSON matches `pattern`, beginning with the newest files.
   * The pattern saves parsing the others, of which a large fleet has millions.
   */
  async *search(store: TableStore, pattern: RegExp, first = 0): AsyncGenerator<Origin> {
    for (let version = this.#log.version; version >= Math.max(first, this.uncopied); version--) {
      const text = textOf(await store.read(commitName(version)));
      if (pattern.test(text)) yield* originsInCommit(text);
    }
    const copies: StoredFile[] = [];
    for await (const file of store.list(`${ORIGINS}/`)) if (lastVersionIn(file.name) >= first) copies.push(file);
    for (const { name } of copies.sort((left, right) => right.modifiedMs - left.modifiedMs))
      for (const line of textOf(await store.read(name)).split('\n')) if (pattern.test(line)) yield* parseOrigins(jsonLines(line));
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
