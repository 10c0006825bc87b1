/** Tells the main process which files the user has dropped. If the user drops a folder, this code searches the folder for data files. */
import { type DirectoryDropItem, type DropItem, isDirectoryDropItem, isFileDropItem } from 'react-aria-components';
import type { ErrorCode } from '../../core/base/error-codes/index.ts';
import { isNamedAsArchive, isNamedAsData } from '../../core/dataset/import/formats/file-names.ts';
import { say } from '../../electron/language.ts';
import type { FileView } from '../../electron/views.ts';
import { CallError, dropFile } from '../api/client.ts';

/** The app refuses a drop of more files than this, because such a drop is probably a mistake. */
const FILES_MAX = 500;

/**
 * Registers a single dropped file with the main process, and passes on any error from that process.
 * Throws the CallError `FILE_NOT_ONE` unless the user dropped exactly one file.
 */
export async function droppedFile(items: readonly DropItem[]): Promise<readonly [FileView]> {
  const [item] = items;
  if (items.length === 1 && item !== undefined && isFileDropItem(item)) return [await dropFile(await item.getFile())];
  throw refusal(
    'FILE_NOT_ONE',
    'You dropped a folder or several files, but only one file is accepted here.',
    'Drop a single file that is stored on this computer.',
  );
}

/**
 * Registers all dropped files with the main process, and returns them sorted by name. Passes on any error from the main process.
 * Throws the CallError `FILE_NO_DATA` if there is no file, and `FILES_TOO_MANY` if there are more than `FILES_MAX`.
 */
export async function droppedDataFiles(items: readonly DropItem[]): Promise<readonly [FileView, ...FileView[]]> {
  const files: File[] = [];
  for (const item of items) {
    if (isFileDropItem(item)) files.push(await item.getFile());
    if (isDirectoryDropItem(item)) files.push(...(await dataFilesIn(item, FILES_MAX + 1)));
  }
  if (files.length > FILES_MAX)
    throw refusal(
      'FILES_TOO_MANY',
      say`You dropped more than ${FILES_MAX} files.`,
      'Drop fewer files at a time, or combine them into one file first.',
    );
  const [first, ...others] = files.toSorted((left, right) => left.name.localeCompare(right.name, undefined, { numeric: true }));
  if (first === undefined)
    throw refusal('FILE_NO_DATA', 'None of the dropped items is a data file or contains one.', 'Drop CSV, Excel, Parquet or JSON files.');
  const views: [FileView, ...FileView[]] = [await dropFile(first)];
  for (const file of others) views.push(await dropFile(file));
  return views;
}

/** Returns the data files in a folder and its subfolders. `most` limits the number of files. Skips empty and hidden files. */
async function dataFilesIn(folder: DirectoryDropItem, most: number): Promise<File[]> {
  const files: File[] = [];
  for await (const entry of folder.getEntries()) {
    if (files.length >= most) break;
    if (entry.name.startsWith('.')) continue;
    if (isDirectoryDropItem(entry)) files.push(...(await dataFilesIn(entry, most - files.length)));
    else if (isFileDropItem(entry) && (isNamedAsData(entry.name) || isNamedAsArchive(entry.name))) {
      const file = await entry.getFile();
      if (file.size > 0) files.push(file);
    }
  }
  return files;
}

function refusal(code: ErrorCode, what: CallError['view']['what'], remedy: string): CallError {
  return new CallError({ code, what, consequence: 'Nothing was read and nothing was changed.', remedy, data: {} });
}
