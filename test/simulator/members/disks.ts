/**
 * The disks of all computers. One can look nearly full. Small writes still succeed then, as they do with this much room.
 * On a read-only disk, no file can be opened for writing. Databases that are open already do not notice it.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const FREE_BYTES = 228e6;

/** These hold the folders of the computers. */
export const fullDisks = new Set<string>();
export const readOnlyDisks = new Set<string>();
/** Each hears of the files that get their final name on its computer. */
export const writeListeners = new Map<string, (path: string) => void>();

const isOn = (disks: ReadonlySet<string>, path: fs.PathLike) => [...disks].some((folder) => String(path).startsWith(folder));

const { open } = fs.promises;
fs.promises.open = async (path, flags = 'r', mode) => {
  if (flags === 'r' || !isOn(readOnlyDisks, path)) return open(path, flags, mode);
  throw Object.assign(new Error(`EROFS: read-only file system, open '${path}'`), { code: 'EROFS', syscall: 'open', path });
};

const { statfsSync } = fs;
fs.statfsSync = ((path) => {
  const disk = statfsSync(path);
  if (isOn(fullDisks, path)) disk.bavail = Math.floor(FREE_BYTES / disk.bsize);
  return disk;
}) as typeof statfsSync;

// Node's thread pool costs more than these calls themselves.
for (const name of ['lstat', 'mkdir', 'readdir', 'readFile', 'stat', 'statfs'] as const)
  fs.promises[name] = async (...args: unknown[]) => Reflect.apply(fs[`${name}Sync`], fs, args);
for (const name of ['link', 'rename'] as const)
  fs.promises[name] = async (from, to) => {
    fs[`${name}Sync`](from, to);
    for (const [folder, listener] of writeListeners) if (String(to).startsWith(folder)) listener(String(to));
  };
syncBuiltinESMExports();

// No computer loses power here, so nothing needs a flush.
const handle = await fs.promises.open(import.meta.filename);
Object.assign(Object.getPrototypeOf(handle), { sync: async () => undefined, datasync: async () => undefined });
await handle.close();
