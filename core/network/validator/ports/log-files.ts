/**
 * The file operations of the vote log, in which a validator saves its votes before sending them.
 * Each method performs one operation, so tests can simulate a power failure between any two.
 */

import { constants } from 'node:fs';
import { open, readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { flushFolder, renameDurably, unlessMissing } from '../../../platform/system/atomic-file.ts';

/** An open file that supports only appending and truncating. */
export interface LogFile {
  /** Writes all of `bytes` at the end. */
  append(bytes: Uint8Array): Promise<void>;
  truncate(length: number): Promise<void>;
  /** Resolves when all written bytes are durable. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** The files of a folder. A file's creation, renaming or removal is certain to survive a power failure only after {@link LogFiles.sync}. */
export interface LogFiles {
  /** The path, for error messages. */
  readonly folder: string;
  /** Reads a whole file. Returns null if it does not exist. */
  read(name: string): Promise<Uint8Array | null>;
  /** Opens a file that exists, to append to it. */
  open(name: string): Promise<LogFile>;
  create(name: string): Promise<LogFile>;
  /** Renames a file. Both the source and the target must be closed. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file, if there is one. */
  remove(name: string): Promise<void>;
  sync(): Promise<void>;
}

/** Returns the file operations for a folder on disk. The folder must exist. */
export function filesIn(folder: string): LogFiles {
  const openFile = async (name: string, flags: number): Promise<LogFile> => {
    const handle = await open(join(folder, name), flags, 0o600);
    return {
      append: async (bytes) => {
        for (let offset = 0; offset < bytes.length;) {
          const { bytesWritten } = await handle.write(bytes, offset, bytes.length - offset);
          offset += bytesWritten;
        }
      },
      // Truncate by path, because Windows cannot truncate a file through a handle that was opened for appending.
      truncate: (length) => truncate(join(folder, name), length),
      sync: () => handle.datasync(),
      close: () => handle.close(),
    };
  };
  return {
    folder,
    read: async (name) => {
      const bytes = await readFile(join(folder, name)).catch(unlessMissing);
      return bytes === undefined ? null : new Uint8Array(bytes);
    },
    open: (name) => openFile(name, constants.O_WRONLY | constants.O_APPEND),
    create: (name) => openFile(name, constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_TRUNC),
    rename: (from, to) => renameDurably(join(folder, from), join(folder, to)),
    remove: (name) => rm(join(folder, name), { force: true }),
    sync: () => flushFolder(folder),
  };
}
