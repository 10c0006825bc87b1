/** One file holds the summaries of all series of a chunk or group. Each entry has a name, a length and its encrypted bytes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { unlessMissing } from '../system/atomic-file.ts';

export const NAME_BYTES = 8;
const HEADER_BYTES = NAME_BYTES + 4;
/** Each new entry rewrites the file, so the oldest entries go beyond this number. */
const ENTRIES_MAX = 64;

/** Returns the entries by their hexadecimal names. Damage shows when an entry is decrypted. */
export function readEntries(path: string): Map<string, Uint8Array> {
  const entries = new Map<string, Uint8Array>();
  try {
    for (let rest = readFileSync(path); rest.length >= HEADER_BYTES; ) {
      const end = HEADER_BYTES + rest.readUInt32BE(NAME_BYTES);
      entries.set(rest.toString('hex', 0, NAME_BYTES), rest.subarray(HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
  } catch (error) {
    unlessMissing(error as NodeJS.ErrnoException);
  }
  return entries;
}

export function writeEntries(path: string, entries: ReadonlyMap<string, Uint8Array>): void {
  const parts = [...entries].slice(-ENTRIES_MAX).flatMap(([name, bytes]) => {
    const header = Buffer.alloc(HEADER_BYTES);
    header.write(name, 'hex');
    header.writeUInt32BE(bytes.length, NAME_BYTES);
    return [header, bytes];
  });
  writeFileSync(path, Buffer.concat(parts), { mode: 0o600 });
}
