/**
 * Writes and reads the ZIP container of an evidence file, with which an auditor verifies a trade offline.
 * The reader treats the file as hostile, and never uses an entry's name as a path on disk.
 */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Entry } from 'yauzl';
import { ZipFile } from 'yazl';
import { say } from '../../base/sentence.ts';
import { VerificationError } from '../../ledger/chain-verifier.ts';
import type { RandomBytes } from '../../platform/tables/import/input-bytes.ts';
import { isZipBomb, Zip } from '../../platform/tables/import/zip.ts';
import { DOCUMENT_BYTES_MAX, PROOFS_MAX } from './rules/document.ts';
import { DOCUMENT_NAME, TABLE_NAME } from './rules/files.ts';
import { unreadableEvidence } from './rules/refusals.ts';
import { isUnambiguousZip } from './zip-layout.ts';

/** The most entries that an archive may have: two files for each proof, and ten other files. */
const ENTRIES_MAX = 2 * PROOFS_MAX + 10;
const NAME_BYTES_MAX = 200;
/** A larger archive would need the extra fields of ZIP64, which the reader refuses. */
export const TABLE_BYTES_MAX = 4e9;

export function packEvidence(files: ReadonlyMap<string, string>, table: AsyncIterable<Uint8Array> | null): AsyncIterable<Uint8Array> {
  const zip = new ZipFile();
  const output = zip.outputStream as Readable;
  zip.on('error', (error: Error) => output.destroy(error));
  // Compress only the main document.
  // The library compresses all buffers at once, which would take much memory for thousands of small proofs.
  for (const [name, text] of files) zip.addBuffer(Buffer.from(text), name, { compress: name === DOCUMENT_NAME, forceDosTimestamp: true });
  if (table !== null) {
    const frames = Readable.from(table, { objectMode: false });
    frames.on('error', (error) => output.destroy(error));
    output.on('close', () => frames.destroy());
    zip.addReadStream(frames, TABLE_NAME, { compress: false, forceDosTimestamp: true });
  }
  zip.end();
  return output;
}

/** The methods throw the AppError `EVIDENCE_UNREADABLE` for a damaged container. */
export class EvidenceArchive {
  readonly #zip: Zip;
  readonly #entries: ReadonlyMap<string, Entry>;

  private constructor(zip: Zip, entries: ReadonlyMap<string, Entry>) {
    this.#zip = zip;
    this.#entries = entries;
  }

  static async open(file: RandomBytes): Promise<EvidenceArchive> {
    try {
      const zip = await Zip.open(file);
      const entries = new Map<string, Entry>();
      for await (const entry of zip.entries()) {
        const name = entry.fileNameRaw.toString();
        if (entries.size >= ENTRIES_MAX || !isPlain(entry) || entries.has(name)) throw new Error('the directory has an unexpected entry');
        entries.set(name, entry);
      }
      if (!(await isUnambiguousZip(file, [...entries.values()]))) throw new Error('the layout is ambiguous');
      return new EvidenceArchive(zip, entries);
    } catch (cause) {
      throw unreadableEvidence(say`it is not a ZIP file as Vouchsafe writes it`, cause);
    }
  }

  async document(): Promise<string> {
    if (this.#entry(DOCUMENT_NAME).uncompressedSize > DOCUMENT_BYTES_MAX) throw unreadableEvidence(say`${DOCUMENT_NAME} is too large`);
    return (await buffer(this.#pieces(DOCUMENT_NAME))).toString();
  }

  /** Checks that the archive has exactly these text files, and otherwise only the table. @throws VerificationError */
  async compare(files: ReadonlyMap<string, string>, hasTable: boolean): Promise<void> {
    for (const name of this.#entries.keys()) {
      const isExpected = files.has(name) || (hasTable && name === TABLE_NAME);
      if (!isExpected) throw new VerificationError(say`the file ${JSON.stringify(name)} was added to it`);
    }
    for (const [name, text] of files) {
      const expected = Buffer.from(text);
      if (this.#entry(name).uncompressedSize !== expected.length || !expected.equals(await buffer(this.#pieces(name))))
        throw new VerificationError(say`the file ${name} was changed`);
    }
  }

  table(): AsyncGenerator<Buffer> {
    const { uncompressedSize, compressedSize } = this.#entry(TABLE_NAME);
    if (isZipBomb(uncompressedSize, compressedSize)) throw unreadableEvidence(say`${TABLE_NAME} is too large`);
    return this.#pieces(TABLE_NAME);
  }

  #entry(name: string): Entry {
    const entry = this.#entries.get(name);
    if (entry === undefined) throw unreadableEvidence(say`it lacks the file ${name}`);
    return entry;
  }

  /** The ZIP reader stops as soon as a file exceeds its stated size. */
  async *#pieces(name: string): AsyncGenerator<Buffer> {
    const entry = this.#entry(name);
    try {
      if (!entry.canDecodeFileData()) throw new Error('the file is encrypted, or has an unknown compression');
      yield* this.#zip.piecesOf(entry);
    } catch (cause) {
      throw unreadableEvidence(say`the file ${name} cannot be unpacked`, cause);
    }
  }
}

function isPlain({ fileNameLength, extraFieldLength, fileCommentLength }: Entry): boolean {
  return fileNameLength <= NAME_BYTES_MAX && extraFieldLength + fileCommentLength === 0;
}
