/** Lets the disk under a folder look nearly full. Small writes still succeed, as they do with this much room. */
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

const FREE_BYTES = 228e6;

export const fullDisks = new Set<string>();

const { statfs } = fs;
fs.statfs = (async (path) => {
  const disk = await statfs(path);
  if ([...fullDisks].some((folder) => String(path).startsWith(folder))) disk.bavail = Math.floor(FREE_BYTES / disk.bsize);
  return disk;
}) as typeof statfs;
syncBuiltinESMExports();
