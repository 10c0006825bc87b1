/** Where the files of a Delta table are: in a folder, or in a bucket. Names are relative to the table, with `/` after a folder. */
import type { Pieces } from './files.ts';
import { StaleTable } from './refusals.ts';
import type { GrowingTarget } from './shapes.ts';

/** As many files as a bucket lists in one response. */
export const PAGE_FILES = 1000;

export interface StoredFile {
  readonly name: string;
  readonly size: number;
  /** By the clock of the store. */
  readonly modifiedMs: number;
  /** Changes whenever the content may have changed. */
  readonly stamp: string;
}

export interface TableStore {
  /** The path or address that the user has given. */
  readonly location: string;
  /** Lists a folder without the content of its subfolders. `folder` is empty or ends in `/`. Only names that sort after `after` count. */
  list(folder: string, after?: string): AsyncIterable<StoredFile>;
  /** Looks up the first of these ascending names, and as many further ones as one request covers. A missing file is undefined. */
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
  for (let done = 0; done < sorted.length; ) {
    const page = await store.lookUpPage(sorted.slice(done, done + PAGE_FILES));
    for (const file of page) if (file !== undefined) files.set(file.name, file);
    done += page.length;
  }
  return files;
}

/** A file that `known` lacks must be missing. @throws StaleTable */
export async function requireUnchanged(store: TableStore, names: Iterable<string>, known: ReadonlyMap<string, StoredFile>): Promise<void> {
  const wanted = [...names];
  const found = await lookUp(store, wanted);
  if (wanted.some((name) => found.get(name)?.stamp !== known.get(name)?.stamp)) throw new StaleTable();
}
