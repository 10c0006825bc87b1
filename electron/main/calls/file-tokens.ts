/**
 * Tracks the files that the user chose or dropped.
 * A window refers to each file by a token (a random id) instead of its path, so the window cannot reach other files.
 */
import { open, stat } from 'node:fs/promises';
import { basename, isAbsolute } from 'node:path';
import { AppError } from '../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../core/base/error-codes/index.ts';
import { fileAdvice } from '../../../core/base/file-failure.ts';
import { type Sentence, say } from '../../../core/base/sentence.ts';
import type { FileView } from '../../views.ts';
import { newLocalId } from '../services/tasks.ts';

/** The maximum number of tokens. When it is exceeded, the oldest token becomes invalid. */
const tokensMax = 1000;

export class ChosenFiles {
  readonly #files = new Map<string, { readonly view: FileView; text?: Promise<string> }>();

  /**
   * Checks a file and gives it a token. @throws AppError `FILE_MISSING`, `FILE_IS_FOLDER`, `FILE_NOT_PLAIN`, `FILE_UNREADABLE`,
   * `FILE_EMPTY`
   */
  async add(path: string): Promise<FileView> {
    const bytes = await checkedSize(path);
    const file = await open(path).catch((error: NodeJS.ErrnoException) => {
      throw unreadable(basename(path), error);
    });
    await file.close();
    return this.#keep({ token: newLocalId(), name: basename(path).slice(0, 255), path, bytes });
  }

  /**
   * Gives a token to a file that is embedded in another file, such as the network file in an invitation.
   * The embedded file has no path, so only {@link text} can read it.
   */
  addText(name: string, text: string): FileView {
    return this.#keep({ token: newLocalId(), name, path: '', bytes: Buffer.byteLength(text) }, text);
  }

  #keep(view: FileView, text?: string): FileView {
    this.#files.set(view.token, { view, ...(text !== undefined && { text: Promise.resolve(text) }) });
    for (const token of this.#files.keys()) {
      if (this.#files.size <= tokensMax) break;
      this.#files.delete(token);
    }
    return view;
  }

  /** @throws AppError `FILE_TOKEN_UNKNOWN` */
  get(token: string): FileView {
    return this.#chosen(token).view;
  }

  /**
   * Reads the file once and caches its text.
   * If the file changes after the user has reviewed it, the app still uses the reviewed text.
   * @throws AppError `FILE_TOKEN_UNKNOWN`, or the error of `read`
   */
  text(token: string, read: (path: string) => Promise<string>): Promise<string> {
    const file = this.#chosen(token);
    file.text ??= read(file.view.path);
    file.text.catch(() => delete file.text); // the caller gets the error, and the next call retries
    return file.text;
  }

  #chosen(token: string) {
    const file = this.#files.get(token);
    if (file !== undefined) return file;
    throw refusal('FILE_TOKEN_UNKNOWN', say`The file is no longer selected.`, say`Choose it again.`);
  }

  /** Returns the files on disk whose tokens occur in `text`. */
  namedIn(text: string): FileView[] {
    const tokens = new Set(text.match(/\b[0-9a-f]{20}\b/g));
    return [...this.#files.values()].map(({ view }) => view).filter(({ token, path }) => tokens.has(token) && path !== '');
  }

  /** Makes the tokens of files valid again that {@link namedIn} has returned. */
  restore(views: readonly FileView[]): void {
    for (const view of views) if (!this.#files.has(view.token)) this.#keep(view);
  }

  /** Invalidates all tokens when the app locks. */
  clear(): void {
    this.#files.clear();
  }
}

async function checkedSize(path: string): Promise<number> {
  const name = basename(path);
  if (!isAbsolute(path))
    throw refusal('FILE_MISSING', say`The dropped item is not a file on this computer.`, say`Choose a file from a folder.`);
  const status = await stat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT')
      throw refusal('FILE_MISSING', say`The file ${name} is not there any more.`, say`Choose the file in its new location.`);
    throw unreadable(name, error);
  });
  if (status.isDirectory())
    throw refusal('FILE_IS_FOLDER', say`${name} is a folder, not a file.`, say`Open the folder and choose the file in it.`);
  if (!status.isFile()) throw refusal('FILE_NOT_PLAIN', say`${name} is not a regular file.`, say`Choose a file with data in it.`);
  if (status.size === 0) throw refusal('FILE_EMPTY', say`The file ${name} is empty.`, say`Choose a file with data in it.`);
  return status.size;
}

export function unreadable(name: string, error: NodeJS.ErrnoException): AppError {
  return refusal('FILE_UNREADABLE', say`The file ${name} cannot be read (${error.code ?? say`unknown reason`}).`, fileAdvice(error));
}

function refusal(code: ErrorCode, what: Sentence, remedy: Sentence): AppError {
  return new AppError(code, { what, consequence: 'Nothing was read from it and nothing was changed.', remedy });
}
