/** Shortens the column titles and units of an imported file, so that they fit the byte limits of the stored table format. */
import { utf8 } from '../../../base/bytes.ts';

export const TITLE_BYTES_MAX = 300;

/** Truncates a text until its JSON encoding is at most `bytes` bytes long. */
export function cutTo(text: string, bytes: number): string {
  let cut = text.toWellFormed().normalize('NFC').trim();
  while (utf8(JSON.stringify(cut)).length > bytes) cut = cut.slice(0, -1).toWellFormed();
  return cut;
}
