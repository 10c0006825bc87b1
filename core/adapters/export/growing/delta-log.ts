/** Replays and extends the log of a Delta table. Other programs may write to the same log. */
import { join } from 'node:path';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { heldColumn } from './columns.ts';
import { type Action, type Add, decodeCheckpoint, decodeCommit, encodeCheckpoint, encodeCommit } from './delta-actions.ts';
import { jsonLines } from './files.ts';
import { StaleTable } from './refusals.ts';
import type { StoredFile, TableStore } from './store.ts';

export const LOG = '_delta_log';
const POINTER = `${LOG}/_last_checkpoint`;
const numbered = (version: number) => `${LOG}/${String(version).padStart(20, '0')}`;
export const commitName = (version: number) => `${numbered(version)}.json`;
export const commitPath = (folder: string, version: number) => join(folder, commitName(version));
const checkpointName = (version: number) => `${numbered(version)}.checkpoint.parquet`;
const versionOf = (name: string) => Number.parseInt(name.slice(LOG.length + 1), 10);
const COMMIT = /\/\d{20}\.json$/;
/** A checkpoint is one file, or has as many parts as their names say. */
const CHECKPOINT = /\/\d{20}\.checkpoint\.(?:\d{10}\.(\d{10})\.)?parquet$/;
const NEWER_CHECKPOINT = /\/\d{20}\.checkpoint\.[\da-f-]{36}\./;

const pointerShape = z.object({ version: z.int().min(0), previous: z.int().optional() });
/** The part of `commitInfo` by which Vouchsafe knows its own commits. */
export const ownInfo = z.object({ listing: z.string(), vouchsafe: z.object({ version: z.int(), columns: z.array(heldColumn) }) });

type Decoded = Map<string, { readonly stamp: string; readonly actions: readonly Action[] | null }>;
/** For each table, the files of its log that were read last time. The check of an unchanged table reads none of them again. */
const decoded = new Map<string, Decoded>();

export class DeltaLog {
  /** -1 if there is no log. */
  version = -1;
  checkpointVersion = -1;
  protocol: Action['protocol'];
  metaData: Action['metaData'];
  readonly files = new Map<string, Add>();
  /** When each file was removed from the table. */
  readonly tombstones = new Map<string, number>();
  /** The files of the log that a reader needs, and that are missing or damaged. */
  readonly damaged = new Set<string>();
  /** False if damage hides which files the table has. */
  isComplete = true;
  lastOwn: z.infer<typeof ownInfo> | undefined;
  /** Whether another program has changed rows since `lastOwn`, or the format of the log. */
  isChangedByOthers = false;
  readonly #transactions = new Map<string, Action>();
  readonly #store: TableStore;
  readonly #decoded: Decoded = new Map();
  #pointer: z.infer<typeof pointerShape> | undefined;

  private constructor(store: TableStore) {
    this.#store = store;
  }

  static async read(store: TableStore): Promise<DeltaLog> {
    const bytes = await store.read(POINTER);
    const pointer = pointerShape.safeParse(jsonLines(bytes)[0]).data;
    // The log grows with each delivery, and its end is usually enough.
    let log = await new DeltaLog(store).#replay(await store.list(`${LOG}/`, pointer && numbered(pointer.version)));
    if (pointer !== undefined && (log.damaged.size > 0 || log.lastOwn === undefined))
      log = await new DeltaLog(store).#replay(await store.list(`${LOG}/`));
    if (bytes !== null && (pointer === undefined || pointer.version > log.checkpointVersion)) log.damaged.add(POINTER);
    log.#pointer = pointer;
    decoded.set(store.location, log.#decoded);
    return log;
  }

  /** @throws StaleTable */
  async commit(actions: readonly Action[]): Promise<void> {
    if (!(await this.#store.create(commitName(this.version + 1), encodeCommit(actions)))) throw new StaleTable();
    this.version++;
    this.#apply(actions);
  }

  /**
   * Readers start from the last checkpoint, so a new one also mends a damaged log. The one before stays for readers that are at work.
   * VACUUM needs the tombstones of the files that still exist.
   */
  async checkpoint(exists: (name: string) => boolean): Promise<void> {
    const actions: Action[] = [{ protocol: this.protocol }, { metaData: this.metaData }, ...this.#transactions.values()];
    for (const add of this.files.values()) actions.push({ add });
    for (const [path, deletionTimestamp] of this.tombstones)
      if (exists(path)) actions.push({ remove: { path, deletionTimestamp, dataChange: false } });
    const pointer = { version: this.version, size: actions.length, previous: this.checkpointVersion };
    await this.#store.write(checkpointName(this.version), [encodeCheckpoint(actions)]);
    await this.#store.write(POINTER, [utf8(JSON.stringify(pointer))]);
    const outdated = this.#pointer?.previous ?? -1;
    if (outdated >= 0 && outdated < this.checkpointVersion) await this.#store.remove(checkpointName(outdated));
    for (const name of this.damaged) if (versionOf(name) < this.version) await this.#store.remove(name);
    this.damaged.clear();
    this.#pointer = pointer;
    this.checkpointVersion = this.version;
  }

  async #replay(listing: ReadonlyMap<string, StoredFile>): Promise<this> {
    const newestFirst = [...listing.values()].sort((left, right) => (left.name < right.name ? 1 : -1));
    const commits = newestFirst.filter(({ name }) => COMMIT.test(name));
    const checkpoints = newestFirst.filter(({ name }) => CHECKPOINT.test(name));
    this.version = Math.max(...[commits, checkpoints].map(([last]) => (last === undefined ? -1 : versionOf(last.name))));
    this.isChangedByOthers = newestFirst.some(({ name }) => NEWER_CHECKPOINT.test(name));
    await this.#applyCheckpoint(checkpoints);
    let next = this.checkpointVersion + 1;
    for (const file of commits.filter(({ name }) => versionOf(name) >= this.checkpointVersion).reverse()) {
      const actions = await this.#actionsOf(file);
      if (actions === null) this.damaged.add(file.name);
      else if (versionOf(file.name) > this.checkpointVersion) this.#apply(actions);
      if (actions !== null && versionOf(file.name) === next) next++;
    }
    if (next <= this.version) this.damaged.add(commitName(next));
    this.isComplete = next > this.version && !!this.protocol && !!this.metaData;
    await this.#findOwn(commits);
    return this;
  }

  async #applyCheckpoint(newestFirst: readonly StoredFile[]): Promise<void> {
    for (const [version, parts] of Map.groupBy(newestFirst, ({ name }) => versionOf(name))) {
      if (parts.length < Number(CHECKPOINT.exec(parts[0]?.name ?? '')?.[1] ?? 1)) continue;
      const contents = [];
      for (const part of parts) contents.push(await this.#actionsOf(part));
      if (contents.every((actions) => actions !== null)) {
        this.#apply(contents.flat());
        this.checkpointVersion = version;
        return;
      }
      for (const { name } of parts) this.damaged.add(name);
    }
  }

  async #findOwn(newestFirst: readonly StoredFile[]): Promise<void> {
    for (const file of newestFirst) {
      const actions = (await this.#actionsOf(file)) ?? [];
      this.lastOwn = ownInfo.safeParse(actions[0]?.commitInfo).data;
      if (this.lastOwn !== undefined) return;
      this.isChangedByOthers ||= actions.some(({ add, remove }) => add?.dataChange || remove?.dataChange);
    }
  }

  async #actionsOf({ name, stamp }: StoredFile): Promise<readonly Action[] | null> {
    let known = this.#decoded.get(name) ?? decoded.get(this.#store.location)?.get(name);
    if (known?.stamp !== stamp) {
      const bytes = await this.#store.read(name);
      // Another program is cleaning up the log.
      if (bytes === null) throw new StaleTable();
      known = { stamp, actions: COMMIT.test(name) ? decodeCommit(bytes) : await decodeCheckpoint(bytes) };
    }
    this.#decoded.set(name, known);
    return known.actions;
  }

  #apply(actions: readonly Action[]): void {
    for (const { protocol, metaData, txn, add, remove } of actions) {
      this.protocol = protocol ?? this.protocol;
      this.metaData = metaData ?? this.metaData;
      if (txn) this.#transactions.set(txn.appId, { txn });
      if (remove) {
        this.files.delete(remove.path);
        this.tombstones.set(remove.path, remove.deletionTimestamp ?? 0);
      }
      if (add) {
        this.files.set(add.path, add);
        this.tombstones.delete(add.path);
      }
    }
  }
}
