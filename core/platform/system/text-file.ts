/**
 * Reads small files whole, and converts system errors to AppErrors. In each function, `what` describes the file in error messages.
 * The limits count the bytes that arrive, so they also hold for a pipe or a device, which has no size.
 */
import { closeSync, constants, createReadStream, openSync, readSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { AppError } from '../../base/app-error.ts';
import { isBoundedJson } from '../../base/json.ts';
import { jsonDepthMax, jsonValuesMax, smallFileBytesMax } from '../../base/limits.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { decodeText } from './encoding.ts';

/** Reads a text. If the text is JSON, it is safe to parse and to validate. @throws AppError `FILE_NOT_READABLE`, `FILE_TOO_LARGE` */
export async function textFile(path: string, what: Sentence): Promise<string> {
  const text = decodeText(await fileBytes(path, what));
  if (isBoundedJson(text)) return text;
  throw tooLarge(path, say`${path}, ${what}, has more than ${jsonValuesMax} values or more than ${jsonDepthMax} levels of nesting.`);
}

/** Reads a file that is not JSON. @throws AppError `FILE_NOT_READABLE`, `FILE_TOO_LARGE` */
export async function fileBytes(path: string, what: Sentence): Promise<Buffer> {
  try {
    // `end` is inclusive, so the one extra byte shows that a file is too large.
    return withinLimit(await buffer(createReadStream(path, { end: smallFileBytesMax })), path, what);
  } catch (cause) {
    throw cause instanceof AppError ? cause : notReadable(path, what, cause);
  }
}

/** Like {@link fileBytes}, but never waits for a pipe, because that would block a running service. */
export function fileBytesSync(path: string, what: Sentence): Buffer {
  const bytes = Buffer.alloc(smallFileBytesMax + 1);
  let file: number | undefined;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    return withinLimit(bytes.subarray(0, readSync(file, bytes)), path, what);
  } catch (cause) {
    throw cause instanceof AppError ? cause : notReadable(path, what, cause);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Reads a text of any size. Use it only for a file that Vouchsafe keeps in a home. @throws AppError `FILE_NOT_READABLE` */
export function storedText(path: string, what: Sentence): Promise<string> {
  return readFile(path, 'utf8').catch((cause: unknown) => Promise.reject(notReadable(path, what, cause)));
}

function withinLimit(bytes: Buffer, path: string, what: Sentence): Buffer {
  if (bytes.length <= smallFileBytesMax) return bytes;
  throw tooLarge(path, say`${path}, ${what}, is larger than ${smallFileBytesMax / 1e6} MB.`);
}

function tooLarge(path: string, what: Sentence): AppError {
  const remedy = 'Check that you chose the right file.';
  return new AppError('FILE_TOO_LARGE', { what, consequence: 'Nothing was done.', remedy }, { data: { path } });
}

export function notReadable(path: string, what: Sentence, cause: unknown): AppError {
  return new AppError(
    'FILE_NOT_READABLE',
    {
      what: say`${path}, ${what}, cannot be read (${(cause as NodeJS.ErrnoException).code ?? say`unknown`}).`,
      consequence: 'Nothing was done.',
      remedy: 'Check the path and that you may read the file.',
    },
    { data: { path }, cause },
  );
}
