/**
 * The stored index: its tables and its cursor.
 * Invariant: the tables hold exactly the events up to the cursor, because one transaction writes both.
 */
import { applyEvent, type Subjects } from './event-effects.ts';
import type { BlockMark, StoredEvent } from './final-events.ts';
import { faultOf, removeIndexFile } from './index-file.ts';
import { IndexTables, type Progress } from './index-tables.ts';

/** While no block arrives, the time of the last check is saved only this often. */
const SAVE_CHECK_MS = 30_000;

export class IndexStore {
  readonly tables: IndexTables;
  #progress: Progress;
  #savedCheckMs = 0;

  private constructor(tables: IndexTables, progress: Progress) {
    this.tables = tables;
    this.#progress = progress;
  }

  /** Opens the index of `source`. Replaces a file with any other content, and uses memory if the disk cannot be used. */
  static open(path: string | null, source: string, isReplaced = false): IndexStore {
    let tables: IndexTables | undefined;
    try {
      if (path !== null && isReplaced) removeIndexFile(path);
      tables = new IndexTables(path);
      const progress = tables.item('progress') ?? { source, cursor: null, checkedAtMs: null };
      if (progress.source === source && (progress.cursor !== null || tables.eventUpTo(Number.MAX_SAFE_INTEGER) === undefined))
        return new IndexStore(tables, progress);
    } catch (error) {
      tables?.file.close();
      if (path === null || faultOf(error) === undefined) throw error;
      return IndexStore.open(isReplaced || faultOf(error) === 'disk' ? null : path, source, true);
    }
    tables.file.close();
    return IndexStore.open(path, source, true);
  }

  get progress(): Progress {
    return this.#progress;
  }

  /** Adds the events of the blocks up to `cursor`. Returns what they concern. */
  append(events: readonly StoredEvent[], cursor: BlockMark): Subjects[] {
    return this.#save({ cursor }, () => events.flatMap((event) => applyEvent(this.tables, event, this.tables.addEvent(event))));
  }

  /** Drops the blocks above `cursor`, and derives the state again from the remaining events. */
  rewind(cursor: BlockMark | null): void {
    this.#save({ cursor, checkedAtMs: null }, () => {
      for (const [event, seq] of this.tables.cutAt(cursor?.number ?? -1)) applyEvent(this.tables, event, seq);
    });
  }

  /** Records that the cursor is the newest final block. */
  markChecked(checkedAtMs: number): void {
    if (this.#progress.checkedAtMs === null || Math.abs(checkedAtMs - this.#savedCheckMs) >= SAVE_CHECK_MS) {
      this.#save({ checkedAtMs }, () => undefined);
      this.#savedCheckMs = checkedAtMs;
    }
    this.#progress = { ...this.#progress, checkedAtMs };
  }

  #save<Result>(change: Partial<Progress>, work: () => Result): Result {
    const progress = { ...this.#progress, ...change };
    const result = this.tables.file.inTransaction(() => {
      const done = work();
      this.tables.putItem('progress', '', progress);
      return done;
    });
    this.#progress = progress;
    return result;
  }
}
