/**
 * The storage interface for the files of a subscriber's Delta Lake table. It is implemented for a local folder and for an S3 bucket.
 * File names are relative to the table, and use `/` as the separator.
 */
import type { Pieces } from './files.ts';
import { StaleTable } from './refusals.ts';
import type { GrowingTarget } from './shapes.ts';

/** As many files as a bucket lists in one response. */
export const PAGE_FILES = 1000;

export interface StoredFile {
  readonly name: string;
  readonly size: number;
  /** The modification time, by the clock of the store. */
  readonly modifiedMs: number;
  /** Changes whenever the content may have changed. */
  readonly stamp: string;
}

export interface TableStore {
  /** The path or address that the user has given. */
  readonly location: string;
  /** Lists a folder without the content of its subfolders. `folder` is empty or ends in `/`. Only names that sort after `after` count. */
  list(folder: string, after?: string): AsyncIterable<StoredFile>;
  /**
   * Looks up as many of the sorted `names` as one request can cover, beginning with the first.
   * Returns at least one entry, with undefined for a missing file.
   */
  lookUpPage(names: readonly string[]): Promise<(StoredFile | undefined)[]>;
  /** Returns null if the file is missing. */
  read(name: string): Promise<Uint8Array | null>;
  readRange(name: string, start: number, end: number): Promise<Uint8Array>;
  /** Creates or replaces a file. No reader sees a part of it. */
  write(name: string, pieces: Pieces): Promise<StoredFile>;
  /** Like `write`, but returns false if the file exists. */
  create(name: string, bytes: Uint8Array): Promise<boolean>;
  rename(name: string, newName: string): Promise<void>;
  remove(name: string): Promise<void>;
}

/** What one call on a Delta table works with. */
export interface TableAccess {
  readonly store: TableStore;
  readonly target: GrowingTarget;
  readonly signal: AbortSignal | undefined;
}

/** Returns those of the files that exist. */
export async function lookUp(store: TableStore, names: Iterable<string>): Promise<Map<string, StoredFile>> {
  const sorted = [...names].sort();
  const files = new Map<string, StoredFile>();
  for (let done = 0; done < sorted.length;) {
    const page = await store.lookUpPage(sorted.slice(done, done + PAGE_FILES));
    for (const file of page) if (file !== undefined) files.set(file.name, file);
    done += page.length;
  }
  return files;
}

/** Throws if one of these files was created, changed or deleted, compared with `known`. @throws StaleTable */
export async function requireUnchanged(store: TableStore, names: Iterable<string>, known: ReadonlyMap<string, StoredFile>): Promise<void> {
  const wanted = [...names];
  const found = await lookUp(store, wanted);
  if (wanted.some((name) => found.get(name)?.stamp !== known.get(name)?.stamp)) throw new StaleTable();
}
