/**
 * Reads a dataset's original, and extends it by the files that a new version adds. Such a version shares the earlier files with the
 * version before (segments.ts), so their ZIP archive is made only when it is read.
 */
import { KeyedFile, type KeyedPath } from '../system/keyed-file.ts';
import { packedFiles } from './import/archives.ts';
import { hashedFiles } from './import/file-hashes.ts';
import { storedPieces } from './import/input-bytes.ts';
import { type FileBytes, type InputFile, originalOf } from './import/input-file.ts';
import { fileIn, type KeyedFolder } from './keyed-folder.ts';
import { linkOrCopy, segmentedFile, shareBeginning } from './segments.ts';
import { type TableDocument, truncateFileName } from './table-folder.ts';

type Originals = Pick<TableDocument, 'original' | 'joined'>;
type Joined = NonNullable<TableDocument['joined']>;

const originalName = 'original';
const addedName = 'added';
/** Gives an archive the same bytes each time, so that its stored hash stays true. */
const reproducible = { compress: false, mtime: new Date(1980, 0, 2), forceDosTimestamp: true };

export async function* originalPieces(folder: KeyedFolder, { joined }: Originals): AsyncGenerator<Uint8Array> {
  yield* joined ? (await archiveOf(folder, joined)).pieces() : KeyedFile.pieces(fileIn(folder, originalName));
}

async function archiveOf(folder: KeyedFolder, { first, files, segments }: Joined): Promise<FileBytes> {
  const added = segmentedFile(folder, addedName, segments);
  const all = await packedFiles({ ...fileIn(folder, originalName), ...first });
  let end = 0;
  for (const { name, size } of files) {
    const begin = end;
    end += size;
    all.push({ name, pieces: () => piecesAt(added, begin, size) });
  }
  return originalOf([], all, reproducible);
}

async function* piecesAt(location: KeyedPath, begin: number, size: number): AsyncGenerator<Uint8Array> {
  await using file = await KeyedFile.open(location);
  yield* file.pieces(begin, begin + size);
}

/** Gives `target`, which must have the key of `source`, the same original files. Returns the fields for its description. */
export async function linkOriginals(source: KeyedFolder, { original, joined }: Originals, target: KeyedFolder): Promise<Originals> {
  const added = joined ? [addedName, ...joined.segments.map((_, index) => `${addedName}-${index}`)] : [];
  for (const name of original ? [originalName, ...added] : []) await linkOrCopy(fileIn(source, name).path, fileIn(target, name).path);
  return { original, ...(joined && { joined }) };
}

/** Gives `target` the original files of `source`, if it has any, followed by `inputs`. Returns the fields for its description. */
export async function joinOriginals(
  source: KeyedFolder,
  { original, joined: earlier }: Originals,
  target: KeyedFolder,
  inputs: readonly InputFile[],
  signal: AbortSignal | undefined,
): Promise<Originals> {
  if (original === null) return { original };
  const firstFile = fileIn(source, originalName);
  await linkOrCopy(firstFile.path, fileIn(target, originalName).path);
  const files = [...(earlier?.files ?? [])];
  const { path, key } = fileIn(target, addedName);
  const segments = await KeyedFile.write(path, key, async (file) => {
    const linked = earlier ? await shareBeginning(segmentedFile(source, addedName, earlier.segments), file) : [];
    for (const input of inputs) {
      const begin = file.size;
      for await (const piece of storedPieces(input)) {
        signal?.throwIfAborted();
        file.append(piece);
      }
      files.push({ name: input.name, size: file.size - begin });
    }
    return linked;
  });
  const joined = { first: earlier?.first ?? { name: original.name, key: firstFile.key }, files, segments };
  const { file } = await hashedFiles([], await archiveOf(target, joined), signal);
  return { original: { ...file, name: truncateFileName(file.name) }, joined };
}
