/** Chooses where a run keeps its homes. */
import { existsSync, mkdtempSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const MEMORY = '/dev/shm';
const ROOM_BYTES = 4e9;

/** Prefers memory unless `TMPDIR` is set, because the databases of twelve validators flush every block. */
export function newRunFolder(): string {
  const memory = process.env.TMPDIR === undefined && existsSync(MEMORY) ? statfsSync(MEMORY) : undefined;
  const hasRoom = memory !== undefined && memory.bavail * memory.bsize > ROOM_BYTES;
  return mkdtempSync(join(hasRoom ? MEMORY : tmpdir(), 'vouchsafe-year-'));
}
