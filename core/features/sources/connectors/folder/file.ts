/**
 * Reads one file of a watched folder, or each file in an archive, and stores the new readings. The normal importer parses the file, so a
 * cell means the same as in a manual import. A file's *mark* records how far it has been read (marks.ts).
 */

import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { AppError, isAppError } from '../../../../base/app-error.ts';
import { release } from '../../../../base/release.ts';
import { say } from '../../../../base/sentence.ts';
import { isNamedAsArchive } from '../../../../dataset/import/formats/file-names.ts';
import { partialSuffix } from '../../../../platform/system/atomic-file.ts';
import { KeyedFile, randomKey } from '../../../../platform/system/keyed-file.ts';
import { unpacked } from '../../../../platform/tables/import/archives.ts';
import type { InputFile } from '../../../../platform/tables/import/input-file.ts';
import { readHeader } from '../../../../platform/tables/import/inspect.ts';
import { copyLines, type Extent } from './copy.ts';
import type { Folder } from './history.ts';
import type { FileMark } from './marks.ts';
import { ingestTable, warnOfStored } from './table.ts';

/**
 * A file to read. `version` is its size and modification time, and `splits` is a checksum of the owner's decisions to separate machines.
 */
interface FolderFile {
  readonly path: string;
  readonly version: string;
  readonly splits: number;
  readonly extent: Extent;
}

/** Why a file, or a file in an archive, was not read. `error` is null if the file waits for a decision of the owner, or has no rows yet. */
export interface Refusal {
  readonly name: string;
  readonly error: unknown;
}

/** Stores the file's new readings, and returns the reasons for anything that was not read. @throws AppError `JOURNAL_*`, `DISK_*` */
export async function ingestFile(folder: Folder, { path, version, splits, extent }: FolderFile): Promise<Refusal[]> {
  const { context, marks } = folder;
  const name = basename(path);
  // The importer reads a file several times, while a machine may still append to it.
  // The importer therefore gets an encrypted copy, which does not change.
  const copy = { path: join(context.location.folder, `.copy${partialSuffix}`), key: randomKey(), name };
  try {
    await rm(copy.path, { force: true });
    const target = await KeyedFile.create(copy.path, copy.key);
    const mark = marks.get(name);
    const { hasGrown, hasRowChanged, ...copied } = await copyLines(path, extent, mark, target).finally(() => target.close());
    if (hasRowChanged && mark !== undefined) {
      const affects = mark.stretch?.series.filter((series) => context.journal.series.isSold(series)) ?? [];
      await warnOfStored(context.journal, 'changed-row', name, 1, affects);
      marks.set(name, { ...mark, line: mark.line - 1, lastRow: undefined });
    }
    if (copied.length === 0) return await refuseFile(folder, path);
    const after = { ...copied, version, splits, release };
    if (!isNamedAsArchive(name)) return await ingestIfChanged(folder, name, copy, after, hasGrown);
    const refusals: Refusal[] = [];
    for (const member of (await unpacked(copy)).files)
      refusals.push(...(await ingestIfChanged(folder, `${name}/${member.name}`, member, after, false)));
    if (refusals.length === 0) marks.set(name, { ...after, line: 0 });
    return refusals;
  } catch (error) {
    return [refusalOf(folder, name, error)];
  } finally {
    await rm(copy.path, { force: true });
  }
}

/**
 * Explains why a file that has an unsupported format, or no complete line, is not read.
 * No copy is needed, because the importer recognises a format by its first bytes. An incomplete first line is not an error.
 */
export async function refuseFile(folder: Folder, path: string): Promise<Refusal[]> {
  const name = basename(path);
  return readHeader(path).then(
    () => [{ name, error: null }],
    (error: unknown) => [isAppError(error, 'DATASET_NOT_TEXT') ? refusalOf(folder, name, error) : { name, error: null }],
  );
}

async function ingestIfChanged(
  folder: Folder,
  name: string,
  file: InputFile,
  after: Omit<FileMark, 'line'>,
  hasGrown: boolean,
): Promise<Refusal[]> {
  const mark = folder.marks.get(name);
  const isSame = mark?.sha256 === after.sha256;
  if (isSame && mark.version !== '' && mark.splits === after.splits && mark.release === release && mark.lastRow === after.lastRow) {
    folder.marks.set(name, { ...mark, ...after });
    return [];
  }
  try {
    return (await ingestTable(folder, { name, file, before: hasGrown || isSame ? mark : undefined, after })) ? [] : [{ name, error: null }];
  } catch (error) {
    if (!isAppError(error, 'DATASET_EMPTY')) return [refusalOf(folder, name, error)];
    // An empty table is not an error. The file of an idle day has no rows, and a logger's new file has none at first.
    folder.marks.set(name, { ...after, line: 0 });
    return [];
  }
}

function refusalOf({ context }: Folder, name: string, error: unknown): Refusal {
  if (isAppError(error) && /^(JOURNAL|DISK)_/.test(error.code)) throw error;
  return { name, error: isAppError(error, 'DATASET_EMPTY') ? null : notRead(name, error, context.settings().preset) };
}

function notRead(name: string, error: unknown, preset: string | undefined): unknown {
  if (!isAppError(error)) return error;
  const { what, remedy } = error.sentences;
  return new AppError(
    error.code,
    {
      what: say`The file ${name} was not read. ${what}`,
      consequence: 'Its new readings are not stored yet. The other files are still read.',
      remedy:
        preset !== undefined && error.code === 'DATASET_NO_COLUMN'
          ? say`The preset "${preset}" is for files with other columns. To read this file, add the folder as a new source without that preset.`
          : remedy,
    },
    { data: error.data },
  );
}
