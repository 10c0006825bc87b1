/**
 * The file format of the data viewer's cache (summaries.ts). One file holds the downsampled readings of all series for one section of the
 * data. Each entry consists of an 8-byte name, a 4-byte length, and the encrypted bytes.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { unlessMissing } from '../../system/atomic-file.ts';

export const NAME_BYTES = 8;
const HEADER_BYTES = NAME_BYTES + 4;
/** The maximum number of entries, beyond which the oldest are dropped. It is small, because each new entry rewrites the file. */
const ENTRIES_MAX = 64;

/** Returns the entries by their hexadecimal names. Damage shows when an entry is decrypted. */
export function readEntries(path: string): Map<string, Uint8Array> {
  const entries = new Map<string, Uint8Array>();
  try {
    for (let rest = readFileSync(path); rest.length >= HEADER_BYTES;) {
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
