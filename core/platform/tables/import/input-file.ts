/** Checks the input files of an import. Also provides the "original": a copy of the input that is stored with the dataset. */

import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { ZipFile } from 'yazl';
import { isNamedAsArchive, isNamedAsData } from '../../../dataset/import/formats/file-names.ts';
import { isNamedAsMeasurement } from '../../../dataset/import/formats/unread-formats.ts';
import { ENTRIES_MAX, FILES_MAX } from '../../../dataset/import/limits.ts';
import { noDataFiles, noFile, tooManyFiles, unreadable } from '../../../dataset/import/refusals.ts';
import { KeyedFile } from '../../system/keyed-file.ts';
import { headOf, type InputLocation, storedPieces, withContent } from './input-bytes.ts';

export interface InputFile extends InputLocation {
  readonly name: string;
  /** For a `.dat` in an archive, the `.cfg` of the same name. */
  readonly settings?: InputLocation | undefined;
}

/** A file that is being read. */
export interface SourceFile extends InputLocation {
  /** Receives the progress of reading. `done` and `total` may use any unit. If this callback throws, reading stops. */
  readonly onRead: (done: number, total: number) => void;
}

/** One file, or several files of the same kind. A plain string is the path of an unencrypted file or of a folder. */
export type Inputs = string | InputFile | readonly (string | InputFile)[];

/** Files that describe the data, such as a README. They are not imported. */
const DESCRIPTION = /(^|\/)((readme|liesmich|licen[cs]e)[^/]*|datapackage\.json)$|\.about\.txt$/i;
const HIDDEN = /(^|\/)(\.[^.]|~\$|thumbs\.db$|desktop\.ini$)/i;

/** The files to import. `skipped` names the files of a folder or an archive that do not look like data files. */
export interface Listing<File = InputFile> {
  readonly files: readonly File[];
  readonly skipped: readonly string[];
}

/** Checks the inputs, and replaces each folder with its data files. @throws AppError `DATASET_SOURCE_UNREADABLE`, `DATASET_TOO_LARGE` */
export async function listInputs(inputs: Inputs): Promise<Listing> {
  const listings: Listing[] = [];
  const all = [inputs].flat();
  const hasDuplicateNames = new Set(all.map((input) => (typeof input === 'string' ? basename(input) : input))).size < all.length;
  for (const input of all) {
    const file = typeof input === 'string' ? { path: input, key: null, name: nameOf(input, hasDuplicateNames) } : input;
    try {
      const found = await stat(file.path);
      if (found.isFile()) listings.push({ files: [file], skipped: [] });
      else if (found.isDirectory()) listings.push(dataAmong(file.path, await filesBelow(file.path, all.length > 1 ? `${file.name}/` : '')));
      else throw noFile(file.path);
    } catch (error) {
      throw unreadable(file.path, error);
    }
  }
  const files = listings.flatMap((listing) => listing.files);
  if (files.length > FILES_MAX) throw tooManyFiles(FILES_MAX);
  return { files, skipped: listings.flatMap(({ skipped }) => skipped) };
}

/** Works like {@link listInputs}. If there are several files, it also reads the small ones into memory. */
export async function loadInputs(inputs: Inputs, signal: AbortSignal | undefined): Promise<Listing> {
  const listed = await listInputs(inputs);
  if (listed.files.length === 1) return listed;
  const files = await Array.fromAsync(listed.files, (file) => {
    signal?.throwIfAborted();
    return withContent(file).catch((error: unknown) => Promise.reject(unreadable(file.path, error)));
  });
  return { ...listed, files };
}

/** Returns the names that the `.cfg` beside a `.dat` may have. Returns none for any other file. */
export function settingsNames(name: string): string[] {
  return /\.dat$/i.test(name) ? ['cfg', 'CFG'].map((ending) => name.slice(0, -'dat'.length) + ending) : [];
}

/** Returns the first bytes of the `.cfg` that lies beside a `.dat`, or an empty text if there is none. */
export async function headOfSettings({ path, unpack, settings }: InputFile): Promise<string> {
  if (unpack !== undefined) return settings === undefined ? '' : headOf(settings);
  for (const beside of settingsNames(path)) {
    // Most `.dat` files have no such neighbour, and one that cannot be read must not stop their import.
    const head = await stat(beside)
      .then((found) => (found.isFile() ? headOf({ path: beside, key: null }) : ''))
      .catch(() => '');
    if (head !== '') return head;
  }
  return '';
}

/** Returns a file's name. `withFolder` adds its folder, which distinguishes `press1/log.csv` from `press2/log.csv`. */
function nameOf(path: string, withFolder: boolean): string {
  const full = resolve(path);
  return [withFolder ? basename(dirname(full)) : '', basename(full)].filter((part) => part !== '').join('/');
}

/** Lists all files below a folder. Links to folders are not followed, because they can form a cycle. */
async function filesBelow(folder: string, prefix: string, files: InputFile[] = []): Promise<readonly InputFile[]> {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (HIDDEN.test(entry.name)) continue;
    if (entry.isDirectory()) await filesBelow(path, `${prefix}${entry.name}/`, files);
    else if (entry.isFile() || entry.isSymbolicLink()) files.push({ path, key: null, name: prefix + entry.name });
    if (files.length > ENTRIES_MAX) throw tooManyFiles(FILES_MAX);
  }
  return files;
}

/** Picks the data files of a folder or an archive, in the order of their names. @throws AppError `DATASET_*` */
export function dataAmong<File extends { readonly name: string }>(
  container: string,
  all: readonly File[],
  filesMax = FILES_MAX,
): Listing<File> {
  const naturalOrder = new Intl.Collator('en', { numeric: true });
  const isData = ({ name }: File) => (isNamedAsData(name) || isNamedAsArchive(name)) && !DESCRIPTION.test(name);
  const visible = all.filter(({ name }) => !HIDDEN.test(name));
  if (visible.filter(isData).length > filesMax) throw tooManyFiles(filesMax);
  visible.sort((left, right) => naturalOrder.compare(left.name, right.name));
  // If there is no readable data, keep the files in a measurement program's own format.
  // Reading them fails with an error that says how to export them.
  const files = visible.some(isData) ? visible.filter(isData) : visible.filter(({ name }) => isNamedAsMeasurement(name));
  if (files.length === 0) throw noDataFiles(container);
  return { files, skipped: visible.filter((file) => !isData(file)).map(({ name }) => name) };
}

export interface FileBytes {
  readonly name: string;
  pieces(): AsyncIterable<Uint8Array>;
}

/** Returns the original to store with the dataset. With one file, this is that file. With several, it is a ZIP archive of them. */
export function originalOf(inputs: readonly InputFile[], earlier: readonly FileBytes[] = [], zipOptions = {}): FileBytes {
  const [input] = inputs as [InputFile];
  const { name } = earlier[0] ?? input;
  const count = earlier.length + inputs.length;
  if (count === 1) return { name: basename(name), pieces: () => (input.content ? storedPieces(input) : KeyedFile.transientPieces(input)) };
  const pieces = () => {
    const zip = new ZipFile();
    const output = zip.outputStream as Readable;
    const taken = new Set<string>();
    for (const [index, file] of [...earlier, ...inputs].entries()) {
      // The ZIP library yazl ignores errors of its input streams, so we forward them to the output.
      const fail = (error: Error) => output.destroy(unreadable('path' in file ? file.path : file.name, error) as Error);
      const open = () => Readable.from('path' in file ? storedPieces(file) : file.pieces()).on('error', fail);
      zip.addReadStreamLazy(taken.has(file.name) ? `${index + 1}/${file.name}` : file.name, zipOptions, (done) => done(null, open()));
      taken.add(file.name);
    }
    zip.end();
    return output;
  };
  return { name: `${basename(name).replace(/\.[^.]+$/, '')} (${count} files).zip`, pieces };
}
