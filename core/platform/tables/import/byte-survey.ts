/** Searches a whole text file for the bytes that the samples from its two ends may lack: NUL bytes, and characters beyond ASCII. */
import { isAscii, isUtf8 } from 'node:buffer';
import { piecesOf } from './input-bytes.ts';
import type { SourceFile } from './input-file.ts';

const LINES_MAX = 10_000;
const KEPT_BYTES_MAX = 16 * 1024 * 1024;
const LINE_BYTES_MAX = 64 * 1024;
/** NUL bytes after the last line only reserve space, and do not match. */
const NUL_IN_TEXT = /[^\n\0]\0|\0\n?[^\n\0]/;

interface ByteSurvey {
  readonly hasNuls: boolean;
  /** Lines with bytes beyond ASCII. If any line of the file is not UTF-8, one of these is not either. */
  readonly lines: Uint8Array;
}

export async function surveyBytes(file: SourceFile, size: number): Promise<ByteSurvey> {
  const lines: string[] = [];
  let hasNuls = false;
  let isValid = true;
  let done = 0;
  let keptBytes = 0;
  // The last two bytes of the previous piece, and its unfinished line.
  let before = Buffer.alloc(0);
  let unfinished = Buffer.alloc(0);
  for await (const piece of piecesOf(file)) {
    done += piece.length;
    file.onRead(done, size);
    const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.length);
    if (bytes.includes(0) || before.includes(0)) hasNuls ||= NUL_IN_TEXT.test(Buffer.concat([before, bytes]).toString('latin1'));
    before = Buffer.from(bytes.subarray(-2));
    const end = Math.max(bytes.lastIndexOf(0x0a), bytes.lastIndexOf(0x0d)) + 1;
    const hasRoom = lines.length < LINES_MAX && keptBytes < KEPT_BYTES_MAX;
    if (end > 0 && !(isAscii(bytes) && isAscii(unfinished)) && (isValid || hasRoom)) {
      const whole = Buffer.concat([unfinished, bytes.subarray(0, end)]);
      isValid &&= isUtf8(whole);
      const found = !isValid || hasRoom ? whole.toString('latin1').split(/[\r\n]/) : [];
      for (const line of found.filter((each) => /[\x80-\xff]/.test(each))) {
        lines.push(line);
        keptBytes += line.length;
      }
    }
    unfinished = Buffer.concat([end > 0 ? Buffer.alloc(0) : unfinished, bytes.subarray(end)]).subarray(-LINE_BYTES_MAX);
  }
  return { hasNuls, lines: Buffer.from(`${lines.join('\n')}\n`, 'latin1') };
}
