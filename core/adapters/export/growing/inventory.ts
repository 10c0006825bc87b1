/** Compares the files of a Delta table with its log, and finds out which periods they hold. It writes nothing. */
import type { HeldColumn } from './columns.ts';
import { type DataFile, hashOf, hasWholePeriods, periodInName, scanFile } from './data-files.ts';
import type { Add } from './delta-actions.ts';
import type { DeltaLog } from './delta-log.ts';
import { type Note, periodsIn } from './delta-note.ts';
import { rowsIn } from './delta-schema.ts';
import type { GrowingTarget } from './shapes.ts';
import type { StoredFile, TableStore } from './store.ts';

type Content = Pick<DataFile, 'periods' | 'sha256'>;
/** What a file held when it had this stamp. A damaged file has no content. */
type Verdicts = Map<string, { readonly stamp: string; readonly content: Content | null }>;
const verdictsOfTables = new Map<string, Verdicts>();

export interface FoundTable {
  readonly store: TableStore;
  readonly target: GrowingTarget;
  readonly log: DeltaLog;
  readonly listing: Map<string, StoredFile>;
  readonly note: Note | undefined;
  readonly columns: readonly HeldColumn[];
}

export class Inventory {
  /** The sound files of the table. */
  readonly files = new Map<string, DataFile>();
  /** The files of the table that are missing or damaged. */
  readonly damaged = new Set<string>();
  /** The periods that have all their rows in sound files. */
  readonly periods = new Set<number>();
  checkedMs: number;
  readonly #table: FoundTable;
  readonly #verdicts: Verdicts;

  private constructor(table: FoundTable) {
    this.#table = table;
    this.checkedMs = table.note?.checkedMs ?? 0;
    this.#verdicts = verdictsOfTables.get(table.store.location) ?? new Map();
    verdictsOfTables.set(table.store.location, this.#verdicts);
    for (const name of this.#verdicts.keys()) if (!table.listing.has(name)) this.#verdicts.delete(name);
  }

  static async take(table: FoundTable): Promise<Inventory> {
    const inventory = new Inventory(table);
    await (table.log.isComplete ? inventory.#followLog() : inventory.#salvage());
    return inventory;
  }

  include(file: DataFile): void {
    const { stored, periods, sha256 } = file;
    this.files.set(stored.name, file);
    this.#verdicts.set(stored.name, { stamp: stored.stamp, content: { periods, sha256 } });
    for (const period of periods) this.periods.add(period);
  }

  /** Makes the next inventory report the file. */
  markDamaged({ name, stamp }: StoredFile): void {
    this.#verdicts.set(name, { stamp, content: null });
  }

  /** Whether the table has all periods of a file that is not a part of it. */
  async covers(stored: StoredFile): Promise<boolean> {
    const { store, target } = this.#table;
    const { name, stamp } = stored;
    const known = this.#known(name);
    if (known === null && this.#verdicts.get(name)?.stamp !== stamp)
      this.#verdicts.set(name, { stamp, content: await scanFile(store, stored, [], target.cadence) });
    return (known ?? this.#verdicts.get(name)?.content)?.periods.every((period) => this.periods.has(period)) ?? false;
  }

  async #followLog(): Promise<void> {
    const { log, listing } = this.#table;
    for (const add of log.files.values()) {
      const stored = listing.get(add.path);
      const content = stored && (await this.#check(stored, add));
      if (stored && content) this.include({ stored, add, periods: content.periods, sha256: content.sha256 });
      else this.damaged.add(add.path);
    }
    const foreign = [...this.files.values()].filter(({ add }) => !hasWholePeriods(add.path));
    // The lost file of another program may have had a part of any period that is in such files.
    for (const name of [...this.damaged].filter((each) => !hasWholePeriods(each)))
      for (const period of this.#known(name)?.periods ?? foreign.flatMap(({ periods }) => periods)) this.periods.delete(period);
  }

  /** Without a complete log, the table is made of the largest sound files that share no period. */
  async #salvage(): Promise<void> {
    const { store, target, log, listing, columns } = this.#table;
    const sound: DataFile[] = [];
    for (const stored of [...listing.values()].filter(({ name }) => hasWholePeriods(name))) {
      const add = log.files.get(stored.name);
      const content = add && (await this.#check(stored, add));
      const file = add ? content && { ...content, stored, add } : await scanFile(store, stored, columns, target.cadence);
      if (file && this.#isAsKnown(file)) sound.push(file);
      else this.damaged.add(stored.name);
    }
    for (const file of sound.sort((left, right) => right.periods.length - left.periods.length))
      if (!file.periods.some((period) => this.periods.has(period))) this.include(file);
  }

  /** Reads a file only if it is unknown, or has been modified. Returns null if it is damaged. */
  async #check(stored: StoredFile, add: Add): Promise<Content | null> {
    const { store, target, note, columns } = this.#table;
    const verdict = this.#verdicts.get(stored.name);
    const known = this.#known(stored.name);
    const isNewer = stored.modifiedMs > Math.max(add.modificationTime, note?.checkedMs ?? 0);
    if (stored.size !== add.size) return null;
    if (isNewer) this.checkedMs = Math.max(this.checkedMs, stored.modifiedMs);
    if (verdict?.stamp === stored.stamp) return verdict.content;
    if (known !== null && verdict === undefined && !isNewer) return known;
    if (known?.sha256) return known.sha256 === (await hashOf(store, stored)) ? known : null;
    const file = await scanFile(store, stored, columns, target.cadence);
    if (file === null || !this.#isAsKnown(file)) return null;
    return (add.tags.sha256 ?? file.sha256) === file.sha256 && (rowsIn(add) ?? rowsIn(file.add)) === rowsIn(file.add) ? file : null;
  }

  #isAsKnown(file: DataFile): boolean {
    const { sha256, periods } = this.#known(file.stored.name) ?? file;
    return (sha256 ?? file.sha256) === file.sha256 && periods.join() === file.periods.join();
  }

  /** Returns what the name, the log and the note say about a file. */
  #known(name: string): Content | null {
    const { log, note } = this.#table;
    const period = periodInName(name);
    if (period !== null) return { periods: [period], sha256: log.files.get(name)?.tags.sha256 ?? null };
    const noted = note?.files[name];
    return noted === undefined ? null : { periods: periodsIn(noted.runs), sha256: noted.sha256 };
  }
}
