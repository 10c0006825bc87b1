/** Chooses the lines of a log that go into the diagnostics bundle. */
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { verbatim } from '../../base/sentence.ts';
import { unicodeOf } from '../../platform/system/encoding.ts';
import { notReadable } from '../../platform/system/text-file.ts';
import { asAccount, findOwner } from '../system-service/account.ts';
import { locateService } from '../system-service/system.ts';

const LINES_MAX = 2000;
const LINE_LENGTH_MAX = 2000;
const TAIL_BYTES = 2 ** 20;

/** Returns the last lines of a log. Notices lose their text, because an alarm quotes readings. */
export function shareableLines(log: string): string[] {
  const lines = log.split(/\r?\n/).filter((line) => line !== '');
  return lines.slice(-LINES_MAX).map((line) => line.replace(/( notice(?= \{)|"event":"notice").*/s, '$1 <text>').slice(0, LINE_LENGTH_MAX));
}

/** Returns the end of the log of a home's service, or no text if none is installed. The current file may have only just begun. */
export async function serviceLog(home: string): Promise<string> {
  const { folder } = locateService(home);
  if (!existsSync(folder.path)) return '';
  return asAccount(findOwner(folder.path), async () => {
    let log = '';
    for (const file of [folder.earlierLogFile, folder.logFile]) if (existsSync(file)) log += await fileTail(file);
    return log;
  });
}

/** Reads the whole lines at the end of a file of any size. @throws AppError `FILE_NOT_READABLE` */
export async function fileTail(path: string): Promise<string> {
  try {
    await using file = await open(path);
    const position = Math.max(0, (await file.stat()).size - TAIL_BYTES);
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(TAIL_BYTES), position });
    const text = new TextDecoder(unicodeOf(buffer)).decode(buffer.subarray(0, bytesRead));
    return position === 0 ? text : text.replace(/^[^\n]*/, '');
  } catch (cause) {
    throw notReadable(path, verbatim('the log'), cause);
  }
}
