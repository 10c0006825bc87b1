/** Where the files of a Delta table are: in a folder, or in a bucket. Names are relative to the table, with `/` after a folder. */
import type { Pieces } from './files.ts';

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
  list(folder: string, after?: string): Promise<Map<string, StoredFile>>;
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
