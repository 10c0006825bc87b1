/**
 * Lists the data files in a ZIP or gzip archive that a user imports.
 * A file is unpacked as a stream each time that it is read, so nothing is written to disk.
 */

import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { crc32, createGunzip } from 'node:zlib';
import { type Entry, getFileNameLowLevel } from 'yauzl';
import { say } from '../../../base/sentence.ts';
import { endingOf } from '../../../dataset/import/formats/file-names.ts';
import { isNamedAsMeasurement } from '../../../dataset/import/formats/unread-formats.ts';
import { ENTRIES_MAX, UNPACKED_BYTES_MAX } from '../../../dataset/import/limits.ts';
import { notATable, tooMuchPacked } from '../../../dataset/import/refusals.ts';
import { decodingFailure, wrongChecksum } from './format-refusals.ts';
import { headOf, piecesOf, type RandomBytes, reopenedBytes, storedPieces } from './input-bytes.ts';
import { dataAmong, type FileBytes, type InputFile, type Listing, settingsNames } from './input-file.ts';
import { isZipBomb, Zip } from './zip.ts';

const UTF8_NAME = 0x800;
/** Workbooks and other office documents are ZIP files too. These entries distinguish them from a plain archive. */
const DOCUMENT_PART = /^\/?(\[content_types\]\.xml|_rels\/\.rels|xl\/workbook\.\w+|meta-inf\/manifest\.xml|index\/document\.iwa)$/i;

/**
 * Returns the data files in an archive, or the file itself if it is not an archive. Refuses more than `filesMax` files.
 * @throws AppError `DATASET_*`
 */
export async function unpacked(file: InputFile, filesMax = ENTRIES_MAX): Promise<Listing> {
  const head = await headOf(file);
  const itself = { files: [file], skipped: [] };
  if (head.startsWith('\x1f\x8b')) return { files: [gunzipped(file)], skipped: [] };
  if (!head.startsWith('PK\x03\x04') || isNamedAsMeasurement(file.name)) return itself;
  const archive = await reopenedBytes(file);
  const directory = await directoryOf(archive).catch((error: unknown) => {
    // If the name does not end in .zip, the file is more likely a damaged workbook, and the workbook reader reports that.
    if (endingOf(file.name) === 'zip') throw decodingFailure(say`ZIP`, error);
    return null;
  });
  if (directory === null || directory.entries.some(({ name }) => DOCUMENT_PART.test(name))) return itself;
  const entries = withoutTopFolder(directory.entries);
  const { files, skipped } = dataAmong(file.name, entries, filesMax);
  let totalBytes = 0;
  const addBytes = (bytes: number): void => {
    totalBytes += bytes;
    refuseZipBomb(totalBytes, archive.size);
  };
  for (const { entry } of files) addBytes(entry.uncompressedSize);
  const memberOf = ({ name, entry }: NamedEntry) => ({ ...file, name, unpack: () => entryPieces(directory.zip, entry) });
  const byName = new Map(entries.map((each) => [each.name, each]));
  const members = files.map((each) => {
    const settings = settingsNames(each.name).flatMap((name) => byName.get(name) ?? []);
    return { ...memberOf(each), settings: settings.map(memberOf)[0] };
  });
  return { files: members.map((member) => (endingOf(member.name) === 'gz' ? gunzipped(member, addBytes) : member)), skipped };
}

/**
 * Returns the files of a dataset's original. If `originalOf` has packed several, they are taken out, so that archives never nest deeper.
 * @throws AppError `DATASET_*`
 */
export async function packedFiles(file: InputFile): Promise<FileBytes[]> {
  const itself = [{ name: file.name, pieces: () => storedPieces(file) }];
  const count = / \((\d+) files\)\.zip$/.exec(file.name)?.[1];
  if (count === undefined) return itself;
  const { zip, entries } = await directoryOf(await reopenedBytes(file)).catch((error: unknown) => {
    throw decodingFailure(say`ZIP`, error);
  });
  if (entries.reduce((sum, { entry }) => sum + entry.uncompressedSize, 0) > UNPACKED_BYTES_MAX) throw tooMuchPacked();
  // A user's own archive can have such a name too.
  return entries.length === Number(count) ? entries.map(({ name, entry }) => ({ name, pieces: () => entryPieces(zip, entry) })) : itself;
}

function refuseZipBomb(bytes: number, packedBytes: number): void {
  if (bytes > UNPACKED_BYTES_MAX || isZipBomb(bytes, packedBytes)) throw tooMuchPacked();
}

interface NamedEntry {
  readonly name: string;
  readonly entry: Entry;
}

async function directoryOf(bytes: RandomBytes): Promise<{ readonly zip: Zip; readonly entries: readonly NamedEntry[] }> {
  const zip = await Zip.open(bytes);
  const entries: NamedEntry[] = [];
  for await (const entry of zip.entries()) {
    // macOS writes file names in UTF-8 without setting the ZIP flag for it.
    const flags = isUtf8(entry.fileNameRaw) ? UTF8_NAME : entry.generalPurposeBitFlag;
    const name = getFileNameLowLevel(flags, entry.fileNameRaw, entry.extraFields, false);
    if (!name.endsWith('/') && !name.startsWith('__MACOSX/')) entries.push({ name: posix.normalize(name), entry });
  }
  return { zip, entries };
}

/**
 * Strips a top folder that contains all files, because it would become part of each sensor's name.
 * A folder name with digits is kept, because it may hold the date.
 */
function withoutTopFolder(entries: readonly NamedEntry[]): readonly NamedEntry[] {
  const top = /^[^/\d]+\//.exec(entries[0]?.name ?? '')?.[0] ?? '';
  if (!entries.every(({ name }) => name.startsWith(top))) return entries;
  return entries.map(({ name, entry }) => ({ name: name.slice(top.length), entry }));
}

async function* entryPieces(zip: Zip, entry: Entry): AsyncGenerator<Uint8Array> {
  if (!entry.canDecodeFileData())
    throw notATable('The archive has a password, or a compression that Vouchsafe cannot read.', 'Unpack it and import the table in it.');
  let checksum = 0;
  try {
    for await (const piece of zip.piecesOf(entry)) {
      checksum = crc32(piece, checksum);
      yield piece;
    }
  } catch (error) {
    throw decodingFailure(say`ZIP`, error);
  }
  if (checksum !== entry.crc32) throw wrongChecksum(say`The checksum is wrong, so the archive is damaged.`);
}

/**
 * Wraps a gzip file, so it is decompressed while it is read. `addBytes` counts each unpacked byte once, however often the file is read.
 * A ZIP archive around the file uses it to check both layers of compression, and all its files, together.
 */
function gunzipped(file: InputFile, addBytes?: (bytes: number) => void): InputFile {
  let countedBytes = 0;
  const unpack = async function* (): AsyncGenerator<Uint8Array> {
    // The callback can ignore errors, because the loop below receives the errors of both streams.
    const stream = pipeline(Readable.from(piecesOf(file), { objectMode: false }), createGunzip({ chunkSize: 1 << 16 }), () => undefined);
    let bytes = 0;
    try {
      for await (const piece of stream as AsyncIterable<Buffer>) {
        bytes += piece.length;
        refuseZipBomb(bytes, stream.bytesWritten);
        addBytes?.(Math.max(0, bytes - countedBytes));
        countedBytes = Math.max(countedBytes, bytes);
        yield piece;
      }
    } catch (error) {
      throw decodingFailure(say`gzip`, error);
    }
  };
  return { ...file, unpack };
}
