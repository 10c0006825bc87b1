/**
 * Compares the files of a subscriber's Delta Lake table with its log, to find missing and damaged files.
 * It also determines which periods of the feed (such as hours of readings) the intact, or "sound", files hold.
 * To avoid reading every file, it uses their names and the "note", our metadata file in the table. It writes nothing.
 */
import type { HeldColumn } from './columns.ts';
import {
  type Content,
  type DataFile,
  hashOf,
  hasWholePeriods,
  isMerged,
  isPeriodFile,
  periodsInName,
  revisionInName,
  scanFile,
} from './data-files.ts';
import type { Add } from './delta-actions.ts';
import type { DeltaLog } from './delta-log.ts';
import { NOTE, type Note, notedContents } from './delta-note.ts';
import { rowsIn } from './delta-schema.ts';
import { type FilePeriods, type MachinePeriod, MachinePeriods } from './machine-periods.ts';
import { StaleTable } from './refusals.ts';
import type { Revisions } from './revisions.ts';
import { periodFileName } from './shapes.ts';
import { PAGE_FILES, requireUnchanged, type StoredFile, type TableAccess, type TableStore } from './store.ts';

/**
 * Cached results of checking files, by name. A result is valid while the file has the same `stamp`, which changes with each modification.
 * `content` is null for a damaged file.
 */
type CheckResults = Map<string, { readonly stamp: string; readonly content: Content | null }>;
const checkResultsByTable = new Map<string, CheckResults>();

interface FoundTable {
  readonly log: DeltaLog;
  readonly listing: Map<string, StoredFile>;
  readonly note: Note | undefined;
  readonly columns: readonly HeldColumn[];
  readonly revisions: Revisions;
}

export class Inventory {
  /** All files in the table's folder, as they were found or written. */
  readonly listing: Map<string, StoredFile>;
  /** The sound files of the table. */
  readonly files = new Map<string, DataFile>();
  /** The files of the table that are missing or damaged. */
  readonly damaged = new Set<string>();
  /** Intact files that a repair must rewrite, each with the periods to keep. */
  readonly partial = new Map<DataFile, FilePeriods>();
  /** The periods that have all their rows in sound files. */
  readonly periods = new MachinePeriods();
  readonly revisions: Revisions;
  checkedMs: number;
  /** Whether the note lacks a revision, or saving it again would spare us from reading some files next time. */
  isNoteOutdated = false;
  readonly #log: DeltaLog;
  readonly #columns: readonly HeldColumn[];
  readonly #noted: ReadonlyMap<string, Content>;
  readonly #notedMs: number;
  readonly #verdicts: CheckResults;
  /** The names of the files that `checkPage` still has to check in this round, in ascending order. */
  #unchecked: string[] = [];

  private constructor(location: string, { log, listing, note, columns, revisions }: FoundTable) {
    this.revisions = revisions;
    this.listing = listing;
    this.checkedMs = note?.checkedMs ?? 0;
    this.#log = log;
    this.#columns = columns;
    this.#noted = notedContents(note);
    this.#notedMs = this.checkedMs;
    this.#verdicts = checkResultsByTable.getOrInsert(location, new Map());
    for (const name of this.#verdicts.keys()) if (!listing.has(name)) this.#verdicts.delete(name);
  }

  static async take(access: TableAccess, table: FoundTable): Promise<Inventory> {
    const inventory = new Inventory(access.store.location, table);
    for (const name of (table.log.isComplete ? table.log.files : table.listing).keys())
      if (revisionInName(name) > 0) for (const period of periodsInName(name).values()) table.revisions.raise(period, revisionInName(name));
    await (table.log.isComplete ? inventory.#followLog(access) : inventory.#salvage(access));
    return inventory;
  }

  include(file: DataFile): void {
    const { stored, periods, sha256 } = file;
    this.files.set(stored.name, file);
    this.#verdicts.set(stored.name, { stamp: stored.stamp, content: { periods, sha256 } });
    this.periods.add(periods.values());
  }

  exclude(name: string): void {
    this.files.delete(name);
    if (!isMerged(name)) this.#verdicts.delete(name);
  }

  /** Call this after a file was deleted or renamed. */
  forget(name: string): void {
    this.listing.delete(name);
    this.#verdicts.delete(name);
  }

  /** Makes the next inventory report the file as damaged. */
  markDamaged({ name, stamp }: StoredFile): void {
    this.#verdicts.set(name, { stamp, content: null });
  }

  /** @throws StaleTable if one of the named files has changed since it was listed */
  requireUnchanged(store: TableStore, names: Iterable<string>): Promise<void> {
    return requireUnchanged(store, names, this.listing);
  }

  /** Checks the next page of files for changes. One page at a time keeps the cost constant as the table grows. @throws StaleTable */
  async checkPage(store: TableStore): Promise<void> {
    if (this.#unchecked.length === 0) this.#unchecked = [NOTE, ...this.files.keys()].sort();
    const page = await store.lookUpPage(this.#unchecked.slice(0, PAGE_FILES));
    const names = this.#unchecked.splice(0, page.length);
    if (names.some((name, index) => page[index]?.stamp !== this.listing.get(name)?.stamp)) throw new StaleTable();
  }

  /** Returns the table's files that hold one of these periods, and possibly others of the same time. */
  filesAround(wanted: FilePeriods): string[] {
    const names = wanted
      .values()
      .map(([machine, period]) => periodFileName(period, machine, this.revisions.of([machine, period]).revision));
    const found = [...names.filter((name) => this.files.has(name))];
    if (found.length === wanted.size) return found;
    for (const [name, { periods }] of this.files)
      if (periods.first <= wanted.last && periods.last >= wanted.first && !isPeriodFile(name)) found.push(name);
    return found;
  }

  /** Whether the table has all rows of a period. A corrected period may have none. */
  holds(period: MachinePeriod): boolean {
    return this.periods.has(period) || this.revisions.of(period).isEmpty;
  }

  covers(periods: FilePeriods): boolean {
    return periods.values().every((period) => this.holds(period));
  }

  /** Whether this is the file of one delivery, which a revision has replaced. */
  isSuperseded(name: string): boolean {
    return periodsInName(name)
      .values()
      .some((period) => !this.#isNewest(name, period));
  }

  /**
   * Whether the table may hold all periods of a file that was replaced, for example by a merge.
   * Returns false if the file is known to be damaged, or to have a period that the table lacks.
   */
  mayCover(stored: StoredFile): boolean {
    const content = this.#contentOfReplaced(stored);
    return content === undefined || (content !== null && this.covers(content.periods));
  }

  /** Returns the periods in a file that was replaced, or undefined if the file is damaged. */
  async periodsOfReplaced(access: TableAccess, stored: StoredFile): Promise<FilePeriods | undefined> {
    if (this.#contentOfReplaced(stored) === undefined)
      this.#verdicts.set(stored.name, { stamp: stored.stamp, content: await scanFile(access, stored) });
    return this.#contentOfReplaced(stored)?.periods;
  }

  #contentOfReplaced({ name, stamp }: StoredFile): Content | null | undefined {
    const verdict = this.#verdicts.get(name);
    return this.#known(name) ?? (verdict?.stamp === stamp ? verdict.content : undefined);
  }

  async #followLog(access: TableAccess): Promise<void> {
    for (const name of this.#log.files.keys()) {
      const file = await this.#soundFile(access, name);
      if (file === null) this.damaged.add(name);
      else this.include(file);
    }
    const lost = [...this.damaged].filter((name) => !hasWholePeriods(name));
    if (lost.length === 0) return;
    const foreign = [...this.files.values()].filter(({ stored }) => !hasWholePeriods(stored.name));
    // Other programs may rewrite the table, and spread one period over several files. If one of those files is lost, its periods are
    // incomplete, so we drop them. If we do not know which periods the lost file held, we drop all periods in the files of other programs.
    for (const { periods } of new Set(lost.flatMap((name) => this.#known(name) ?? foreign)))
      for (const [machine, period] of periods.values()) this.periods.of(machine).delete(period);
    for (const file of foreign.filter(({ periods }) => !this.covers(periods))) {
      this.files.delete(file.stored.name);
      this.partial.set(
        file,
        file.periods.filter((period) => this.periods.has(period)),
      );
    }
  }

  /** Rebuilds the list of the table's files when the log is incomplete. Each period is taken from the largest intact file that has it. */
  async #salvage(access: TableAccess): Promise<void> {
    // Use another program's files only if all are intact, because a period may be spread over them.
    const foreign: (DataFile | null)[] = [];
    for (const name of this.#noted.keys()) if (!hasWholePeriods(name)) foreign.push(await this.#soundFile(access, name));
    if (foreign.every((file) => file !== null)) for (const file of foreign) this.#keep(file, this.#newestIn(file));
    const names = [...this.listing.keys()];
    const merged = names.filter((name) => isMerged(name) && !this.#log.tombstones.has(name));
    await this.#salvageFrom(access, merged);
    const single = names.filter((name) => isPeriodFile(name) && !this.isSuperseded(name) && !this.covers(periodsInName(name)));
    await this.#salvageFrom(access, single);
  }

  async #salvageFrom(access: TableAccess, names: readonly string[]): Promise<void> {
    const sound: { file: DataFile; newest: FilePeriods }[] = [];
    for (const name of names) {
      const file = await this.#soundFile(access, name);
      if (file === null) this.damaged.add(name);
      else sound.push({ file, newest: this.#newestIn(file) });
    }
    sound.sort((left, right) => right.newest.size - left.newest.size || left.file.periods.size - right.file.periods.size);
    for (const { file, newest } of sound) {
      const lacking = newest.filter((period) => !this.periods.has(period));
      this.#keep(file, lacking);
    }
  }

  #keep(file: DataFile, periods: FilePeriods): void {
    if (periods.size === file.periods.size) this.include(file);
    else this.partial.set(file, periods);
    this.periods.add(periods.values());
  }

  #newestIn({ stored, periods }: DataFile): FilePeriods {
    return periods.filter((period) => this.#isNewest(stored.name, period));
  }

  /** Whether a file is known, without the log, to have the newest revision of one of its periods. */
  #isNewest(name: string, period: MachinePeriod): boolean {
    const { revision } = this.revisions.of(period);
    if (revision === 0) return true;
    return isPeriodFile(name) ? revisionInName(name) >= revision : this.#noted.has(name) && this.revisions.wasNoted(period);
  }

  /** Checks a file and returns its description, or null if the file is missing or damaged. */
  async #soundFile(access: TableAccess, name: string): Promise<DataFile | null> {
    const stored = this.listing.get(name);
    const add = this.#log.files.get(name);
    if (stored === undefined) return null;
    if (add === undefined) return this.#scan(access, stored, this.#columns);
    const content = await this.#check(access, stored, add);
    return content && { stored, add, periods: content.periods, sha256: content.sha256 };
  }

  /** Returns a file's hash and periods, or null if it is damaged. Reads the file only if it is unknown or has been modified. */
  async #check(access: TableAccess, stored: StoredFile, add: Add): Promise<Content | null> {
    const verdict = this.#verdicts.get(stored.name);
    const known = this.#known(stored.name);
    const isNewer = stored.modifiedMs > Math.max(add.modificationTime, this.#notedMs);
    if (stored.size !== add.size) return null;
    if (isNewer) this.checkedMs = Math.max(this.checkedMs, stored.modifiedMs);
    this.isNoteOutdated ||= isNewer || known === null;
    if (verdict?.stamp === stored.stamp) return verdict.content;
    if (known !== null && verdict === undefined && !isNewer) return known;
    if (known?.sha256) return known.sha256 === (await hashOf(access.store, stored)) ? known : null;
    const file = await this.#scan(access, stored, add.tags.sha256 ? undefined : this.#columns);
    if (file === null) return null;
    return (add.tags.sha256 ?? file.sha256) === file.sha256 && (rowsIn(add) ?? rowsIn(file.add)) === rowsIn(file.add) ? file : null;
  }

  async #scan(access: TableAccess, stored: StoredFile, columns: readonly HeldColumn[] | undefined): Promise<DataFile | null> {
    const file = await scanFile(access, stored, columns);
    if (file === null) return null;
    const { sha256, periods } = this.#known(stored.name) ?? file;
    return (sha256 ?? file.sha256) === file.sha256 && periods.text === file.periods.text ? file : null;
  }

  /**
   * Returns a file's periods and hash as its name, the log or the note state them, without reading the file.
   * Returns null if they are unknown.
   */
  #known(name: string): Content | null {
    if (isPeriodFile(name)) return { periods: periodsInName(name), sha256: this.#log.files.get(name)?.tags.sha256 ?? null };
    return this.#noted.get(name) ?? null;
  }
}
