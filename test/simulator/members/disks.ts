/** The disks of all computers. One can look nearly full. Small writes still succeed then, as they do with this much room. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const FREE_BYTES = 228e6;

/** Holds the folders of the computers. */
export const fullDisks = new Set<string>();

const { statfsSync } = fs;
fs.statfsSync = ((path) => {
  const disk = statfsSync(path);
  if ([...fullDisks].some((folder) => String(path).startsWith(folder))) disk.bavail = Math.floor(FREE_BYTES / disk.bsize);
  return disk;
}) as typeof statfsSync;

// Node's thread pool costs more than these calls themselves.
for (const name of ['lstat', 'mkdir', 'readdir', 'readFile', 'rename', 'stat', 'statfs'] as const)
  fs.promises[name] = async (...args: unknown[]) => Reflect.apply(fs[`${name}Sync`], fs, args);
syncBuiltinESMExports();

// No computer loses power here, so nothing needs a flush.
const handle = await fs.promises.open(import.meta.filename);
Object.assign(Object.getPrototypeOf(handle), { sync: async () => undefined, datasync: async () => undefined });
await handle.close();
