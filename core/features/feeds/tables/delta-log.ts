/**
 * Reads and appends to the transaction log of the Delta Lake table in which a subscriber collects its data.
 * The log consists of numbered commits, and of checkpoints, which summarise all earlier commits.
 * Other programs, such as Spark, may write to the same log. Methods then throw `StaleTable`, and the caller reads the table again.
 */
import { join } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { systemClock } from '../../../platform/system/system-clock.ts';
import { heldColumn } from './columns.ts';
import { type Action, type Add, decodeCheckpoint, decodeCommit, encodeCheckpoint, encodeCommit, type Remove } from './delta-actions.ts';
import { fileRetentionMs, logRetentionMs } from './delta-properties.ts';
import { totalRows } from './delta-schema.ts';
import { jsonLines } from './files.ts';
import { StaleTable } from './refusals.ts';
import { lookUp, requireUnchanged, type StoredFile, type TableStore } from './store.ts';

export const LOG = '_delta_log';
const POINTER = `${LOG}/_last_checkpoint`;
const numbered = (version: number) => `${LOG}/${String(version).padStart(20, '0')}`;
export const commitName = (version: number) => `${numbered(version)}.json`;
export const commitPath = (folder: string, version: number) => join(folder, commitName(version));
export const checkpointName = (version: number) => `${numbered(version)}.checkpoint.parquet`;
export const versionOf = (name: string) => Number.parseInt(name.slice(LOG.length + 1), 10);
export const COMMIT = /\/\d{20}\.json$/;
/** Matches a checkpoint's file. If a checkpoint has several parts, each name includes the number of parts, which this pattern captures. */
const CHECKPOINT = /\/\d{20}\.checkpoint\.(?:\d{10}\.(\d{10})\.)?parquet$/;
const NEWER_CHECKPOINT = /\/\d{20}\.checkpoint\.[\da-f-]{36}\./;
/**
 * We store the table's row count as the `version` of a Delta `txn` action with this id.
 * Unlike `commitInfo`, such an action survives other programs' checkpoints.
 */
const ROW_COUNT = 'vouchsafe-rows';
/** In the same way, we store the version of the last commit that has changed the table's revisions (revisions.ts). */
const REVISED = 'vouchsafe-revised';
export const revisedAt = (version: number): Action => ({ txn: { appId: REVISED, version: BigInt(version) } });
/** At most this many of the log's newest files are replayed, because a table with many machines can have millions. */
const NEWEST_FILES = 20_000;

const pointerShape = z.object({ version: z.int().min(0), previous: z.int().optional() });
/** The part of `commitInfo` by which Vouchsafe knows its own commits. */
export const ownInfo = z.object({
  listing: z.string().optional(),
  fleet: z.string().optional(),
  vouchsafe: z.object({ version: z.int(), columns: z.array(heldColumn) }),
});

export class DeltaLog {
  /** -1 if there is no log. */
  version = -1;
  checkpointVersion = -1;
  protocol: Action['protocol'];
  metaData: Action['metaData'];
  /** The table's current data files, by name. The `path` in an action is the same name, encoded as a URI. */
  readonly files = new Map<string, Add>();
  readonly tombstones = new Map<string, Remove>();
  /** When each known checkpoint was written, by its version. */
  readonly checkpoints = new Map<number, number>();
  /** The files of the log that a reader needs, and that are missing or damaged. */
  readonly damaged = new Set<string>();
  /** False if damage hides which files the table has. */
  isComplete = true;
  lastOwn: z.infer<typeof ownInfo> | undefined;
  /** Whether another program has changed the log's format, or has changed rows since our last commit (`lastOwn`). */
  isChangedByOthers = false;
  readonly #transactions = new Map<string, Action>();
  /** The log's files from the last checkpoint on, as we read or wrote them. They serve to detect changes by other programs. */
  readonly #tail = new Map<string, StoredFile>();
  #pointer: z.infer<typeof pointerShape> | undefined;
  /** The cached row count, which saves adding up all files for each commit. */
  #rows: number | null | undefined;

  static async read(store: TableStore): Promise<DeltaLog> {
    const bytes = await store.read(POINTER);
    const pointer = pointerShape.safeParse(jsonLines(bytes)[0]).data;
    const from = async (version: number) => new DeltaLog().#replay(store, await newestFiles(store, Math.max(0, version)));
    // The log can be very long, so start at its last checkpoint.
    // Read further back only if that part is damaged, or has no commit of Vouchsafe.
    let log = await from(pointer?.version ?? 0);
    if (pointer !== undefined && (log.damaged.size > 0 || log.lastOwn === undefined)) log = await from(log.version - NEWEST_FILES);
    if (bytes !== null && (pointer === undefined || pointer.version > log.checkpointVersion)) log.damaged.add(POINTER);
    log.#pointer = pointer;
    return log;
  }

  /** The table's row count, or null if another program has dropped the statistics of a file. */
  get rows(): number | null {
    if (this.#rows === undefined) this.#rows = totalRows(this.files.values());
    return this.#rows;
  }

  /** What {@link rows} was after Vouchsafe's last commit. Undefined if an older release wrote the log without this count. */
  get committedRows(): number | null | undefined {
    const rows = this.#transactions.get(ROW_COUNT)?.txn?.version;
    if (rows === undefined) return undefined;
    return rows < 0n ? null : Number(rows);
  }

  /** The version that {@link revisedAt} has stored, or -1. Undefined if the log has none of our `txn` actions. */
  get lastRevising(): number | undefined {
    return this.#transactions.has(ROW_COUNT) ? Number(this.#transactions.get(REVISED)?.txn?.version ?? -1) : undefined;
  }

  /** Returns the action that records the new row count. Each of Vouchsafe's commits must include it. */
  rowCountAfter(removed: readonly Add[], added: readonly Add[]): Action {
    const rows = this.rows === null ? -1 : this.rows - (totalRows(removed) ?? 0) + (totalRows(added) ?? 0);
    return { txn: { appId: ROW_COUNT, version: BigInt(rows) } };
  }

  /**
   * Throws if the log has a new commit or a changed file.
   * `end` checks only the last commit, and `tail` all files from the last checkpoint on.
   * @throws StaleTable
   */
  async requireUnchanged(store: TableStore, extent: 'end' | 'tail'): Promise<void> {
    if (this.version < 0) throw new StaleTable();
    const last = commitName(this.version);
    const names = extent === 'end' && this.#tail.has(last) ? [last] : this.#tail.keys();
    await requireUnchanged(store, [...names, ...this.damaged, commitName(this.version + 1)], this.#tail);
  }

  /** Appends a commit. @throws StaleTable if another program has committed first */
  async commit(store: TableStore, actions: readonly Action[]): Promise<void> {
    const name = commitName(this.version + 1);
    const [stored] = (await store.create(name, encodeCommit(actions))) ? await store.lookUpPage([name]) : [];
    if (stored === undefined) throw new StaleTable();
    this.#tail.set(name, stored);
    this.version++;
    this.#apply(actions);
    this.#rows = this.committedRows;
  }

  /**
   * Writes a checkpoint. Readers start from the last checkpoint, so this also repairs a damaged log. The previous checkpoint is kept for
   * readers that are still using it. The tombstones (removal records) of files that still exist are kept too, because VACUUM needs them.
   */
  async checkpoint(store: TableStore, existing: ReadonlyMap<string, StoredFile>): Promise<void> {
    const expiredMs = systemClock.nowMs() - fileRetentionMs(this);
    const actions: Action[] = [{ protocol: this.protocol }, { metaData: this.metaData }, ...this.#transactions.values()];
    for (const add of this.files.values()) actions.push({ add });
    for (const [name, remove] of this.tombstones)
      if (existing.has(name) || (remove.deletionTimestamp ?? 0) > expiredMs) actions.push({ remove });
      else this.tombstones.delete(name);
    const pointer = { version: this.version, size: actions.length, previous: this.checkpointVersion };
    const stored = await store.write(checkpointName(this.version), [encodeCheckpoint(actions)]);
    this.#tail.set(POINTER, await store.write(POINTER, [utf8(JSON.stringify(pointer))]));
    await this.#removeCheckpoint(store, this.#pointer?.previous ?? -1);
    for (const name of this.damaged) if (versionOf(name) < this.version) await store.remove(name);
    for (const name of this.#tail.keys()) if (versionOf(name) < this.version) this.#tail.delete(name);
    this.#tail.set(stored.name, stored);
    this.checkpoints.set(this.version, stored.modifiedMs);
    this.damaged.clear();
    this.#pointer = pointer;
    this.checkpointVersion = this.version;
  }

  /**
   * Deletes an old checkpoint, unless it is still needed. A clean-up deletes expired commits, and the oldest remaining version must then
   * have a checkpoint. If clean-ups are enabled, the last checkpoint of each day is therefore kept too.
   */
  async #removeCheckpoint(store: TableStore, version: number): Promise<void> {
    if (version < 0 || version >= this.checkpointVersion) return;
    const before = commitName(Math.max(0, version - 1));
    const found = await lookUp(store, [before, checkpointName(version), checkpointName(this.checkpointVersion)]);
    const dayOf = (each: number) => Math.floor((found.get(checkpointName(each))?.modifiedMs ?? 0) / DAY_MS);
    if (!found.has(before) || (logRetentionMs(this) < Infinity && dayOf(version) !== dayOf(this.checkpointVersion))) return;
    await store.remove(checkpointName(version));
    this.checkpoints.delete(version);
  }

  async #replay(store: TableStore, newestFirst: readonly StoredFile[]): Promise<this> {
    const commits = newestFirst.filter(({ name }) => COMMIT.test(name));
    const checkpoints = newestFirst.filter(({ name }) => CHECKPOINT.test(name));
    this.version = Math.max(...[commits, checkpoints].map(([last]) => (last === undefined ? -1 : versionOf(last.name))));
    this.isChangedByOthers = newestFirst.some(({ name }) => NEWER_CHECKPOINT.test(name));
    await this.#applyCheckpoint(store, checkpoints);
    let next = this.checkpointVersion + 1;
    for (const file of commits.filter(({ name }) => versionOf(name) >= this.checkpointVersion).reverse()) {
      const actions = await actionsOf(store, file);
      if (actions === null) this.damaged.add(file.name);
      else if (versionOf(file.name) > this.checkpointVersion) this.#apply(actions);
      if (actions !== null && versionOf(file.name) === next) next++;
    }
    if (next <= this.version) this.damaged.add(commitName(next));
    this.isComplete = next > this.version && !!this.protocol && !!this.metaData;
    await this.#findOwn(store, commits);
    for (const file of newestFirst)
      if (file.name === POINTER || versionOf(file.name) >= this.checkpointVersion) this.#tail.set(file.name, file);
    return this;
  }

  async #applyCheckpoint(store: TableStore, newestFirst: readonly StoredFile[]): Promise<void> {
    for (const [version, parts] of Map.groupBy(newestFirst, ({ name }) => versionOf(name))) {
      if (parts.length < Number(CHECKPOINT.exec(parts[0]?.name ?? '')?.[1] ?? 1)) continue;
      const contents = await Array.fromAsync(parts, (part) => actionsOf(store, part));
      if (contents.every((actions) => actions !== null)) {
        this.#apply(contents.flat());
        this.checkpointVersion = version;
        return;
      }
      for (const { name } of parts) this.damaged.add(name);
    }
  }

  async #findOwn(store: TableStore, newestFirst: readonly StoredFile[]): Promise<void> {
    for (const file of newestFirst) {
      const actions = (await actionsOf(store, file)) ?? [];
      this.lastOwn = ownInfo.safeParse(actions[0]?.commitInfo).data;
      if (this.lastOwn !== undefined) return;
      this.isChangedByOthers ||= actions.some(({ add, remove }) => add?.dataChange || remove?.dataChange);
    }
  }

  #apply(actions: readonly Action[]): void {
    for (const { protocol, metaData, txn, add, remove } of actions) {
      this.protocol = protocol ?? this.protocol;
      this.metaData = metaData ?? this.metaData;
      if (txn) this.#transactions.set(txn.appId, { txn });
      if (remove) {
        const name = nameOf(remove);
        this.files.delete(name);
        this.tombstones.set(name, remove);
      }
      if (add) {
        const name = nameOf(add);
        this.files.set(name, add);
        this.tombstones.delete(name);
      }
    }
  }
}

const nameOf = ({ path }: Add | Remove) => (path.includes('%') ? percentDecoded(path) : path);

/** Lists the log from a version on, newest first. */
async function newestFiles(store: TableStore, version: number): Promise<StoredFile[]> {
  let files: StoredFile[] = [];
  const newest = () => files.sort((left, right) => (left.name < right.name ? 1 : -1)).slice(0, NEWEST_FILES);
  for await (const file of store.list(`${LOG}/`, numbered(version))) {
    files.push(file);
    if (files.length >= 2 * NEWEST_FILES) files = newest();
  }
  return newest();
}

/** Returns null for a damaged file. */
async function actionsOf(store: TableStore, { name }: StoredFile): Promise<readonly Action[] | null> {
  const bytes = await store.read(name);
  // The file was listed but has disappeared, so another program is cleaning up the log.
  if (bytes === null) throw new StaleTable();
  return COMMIT.test(name) ? decodeCommit(bytes) : decodeCheckpoint(bytes);
}
