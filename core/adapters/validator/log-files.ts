/** The file operations of the vote log, one per method. This lets tests simulate a power failure between any two operations. */

import { constants } from 'node:fs';
import { open, readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { flushFolder, renameDurably } from '../system/atomic-file.ts';

/** An open file that supports only appending and truncating. */
export interface LogFile {
  /** Writes all of `bytes` at the end. */
  append(bytes: Uint8Array): Promise<void>;
  truncate(length: number): Promise<void>;
  /** Resolves when all written bytes are durable. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** The files of a folder. Creating, renaming or removing a file is durable after {@link LogFiles.sync}. */
export interface LogFiles {
  /** The path, for error messages. */
  readonly folder: string;
  /** Reads a whole file. Returns null if it does not exist. */
  read(name: string): Promise<Uint8Array | null>;
  /** Opens a file that exists, to append to it. */
  open(name: string): Promise<LogFile>;
  /** Creates or overwrites a file. */
  create(name: string): Promise<LogFile>;
  /** Renames a file. Both the source and the target must be closed. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file, if there is one. */
  remove(name: string): Promise<void>;
  sync(): Promise<void>;
}

/** The folder must exist. */
export function filesIn(folder: string): LogFiles {
  const openFile = async (name: string, flags: number): Promise<LogFile> => {
    const handle = await open(join(folder, name), flags, 0o600);
    return {
      append: async (bytes) => {
        for (let offset = 0; offset < bytes.length; ) {
          const { bytesWritten } = await handle.write(bytes, offset, bytes.length - offset);
          offset += bytesWritten;
        }
      },
      // Truncate by path, because Windows cannot truncate through an append handle.
      truncate: (length) => truncate(join(folder, name), length),
      sync: () => handle.datasync(),
      close: () => handle.close(),
    };
  };
  return {
    folder,
    read: async (name) => {
      try {
        return new Uint8Array(await readFile(join(folder, name)));
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
        throw error;
      }
    },
    open: (name) => openFile(name, constants.O_WRONLY | constants.O_APPEND),
    create: (name) => openFile(name, constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_TRUNC),
    rename: (from, to) => renameDurably(join(folder, from), join(folder, to)),
    remove: (name) => rm(join(folder, name), { force: true }),
    sync: () => flushFolder(folder),
  };
}
