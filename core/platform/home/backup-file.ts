/**
 * Writes and reads the backup of a home, the folder with the keys and data of a member or service (docs/spec/formats-files.md, "Backups").
 * A backup is a tar archive, encrypted by core/crypto/file-stream.ts. The file starts with its random encryption key, which is sealed
 * (encrypted and authenticated) with a passphrase. Only the manifest (the list of files) and one chunk of data are in memory at a time.
 * Invariant: the reader validates the manifest first. Each tar entry must then have the name, position, size and SHA-256 listed there.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { type FileHandle, open } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { extract as extractTar, type Header, type Pack, pack as packTar } from 'tar-stream';
import { z } from 'zod';
import { AppError, isAppError } from '../../base/app-error.ts';
import { concatBytes, equalBytes, fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { Decoder, Encoder } from '../../base/codec.ts';
import { fileAdvice, reasonOf } from '../../base/file-failure.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { tryParseJsonBytes } from '../../base/json.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { aeadTagBytes } from '../../crypto/aead.ts';
import {
  decodeFileHeader,
  encodeFileHeader,
  type FileDefect,
  FileOpener,
  FileSealer,
  fileHeaderBytes,
  plaintextBytesMax,
} from '../../crypto/file-stream.ts';
import { openDocument, type PassphraseCost, requireAcceptablePassphrase, sealDocument } from '../../crypto/sealed-document.ts';
import { withAtomicOutput } from '../system/atomic-file.ts';
import { readFully } from '../system/encrypted-file.ts';
import { nodeAead } from '../system/node-aead.ts';
import { systemRandom } from '../system/system-random.ts';
import { systemSealing } from './argon2id.ts';
import {
  type BackupEntry,
  type BackupManifest,
  entryBytes,
  type HomeKind,
  manifestShape,
  manifestVersionMax,
  tarBytes,
} from './backup-manifest.ts';

const magic = utf8('vouchbak');
const formatVersion = 1;
const prefixBytes = magic.length + 2 + 4;
const sealedKeyBytesMax = 4096;
const sealedKeyName = 'backup-key';
const chunkBytes = 1 << 20;

const manifestName = 'manifest.json';
/** Room for about 2.5 million files. The manifest is parsed as one string, and a string holds less than 512 MiB. */
const manifestBytesMax = 480 << 20;
/** The JSON of a file's entry, without its path, has at most this length. */
const entryBytesMax = 110;
/** The kind of home, and the keys that decrypt the home's documents. */
export interface BackupOwner {
  readonly kind: HomeKind;
  readonly homeKey: Hex;
  /** Only in a backup of a whole network: maps the folder of each home to that home's key. */
  readonly homes?: Readonly<Record<string, Hex>>;
  /** Only in a person's backup: the further names of files. */
  readonly links?: Readonly<Record<string, string>>;
}

/** A file to include in the backup. Every call of `bytes` must return the same content. */
export interface BackupInput extends BackupEntry {
  bytes(): AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** `onProgress` reports how many bytes of the backed-up files have been processed, and their total size. */
export interface BackupOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

export interface BackupSink {
  /** Called with the validated manifest, before the first file. */
  begin(manifest: BackupManifest): Promise<void>;
  /**
   * Called for each file. Always read `bytes` to the end. The iterator checks the file's hash after the last byte, and throws if the
   * hash does not match the manifest.
   */
  file(entry: BackupEntry, bytes: AsyncIterable<Uint8Array>, manifest: BackupManifest): Promise<void>;
}

/**
 * Writes a backup to `path`. An existing file is replaced only when the new file is complete.
 * If the caller cancels, this function throws `signal.reason`.
 * @throws AppError `BACKUP_SOURCE_CHANGED`, `BACKUP_TOO_LARGE`, `PASSPHRASE_TOO_SHORT`, `PASSPHRASE_TOO_LONG`, `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function writeBackup(
  path: string,
  passphrase: string,
  { kind, ...manifestFields }: BackupOwner & Pick<BackupManifest, 'createdAtMs'>,
  inputs: readonly BackupInput[],
  options: BackupOptions & { readonly cost?: PassphraseCost } = {},
): Promise<{ bytes: number }> {
  requireAcceptablePassphrase(passphrase);
  const sorted = [...inputs].sort((left, right) => (left.path < right.path ? -1 : 1));
  const files = sorted.map(({ path: name, size, sha256 }) => ({ path: name, size, sha256 }));
  const paths = [...files.map((file) => file.path), ...Object.keys(manifestFields.links ?? {})];
  const listedBytes = paths.reduce((sum, name) => sum + name.length + entryBytesMax, chunkBytes);
  if (listedBytes > manifestBytesMax || tarBytes(files) + listedBytes > plaintextBytesMax) throw tooLarge();
  const manifest = manifestShape.parse({ version: kind === 'network' ? 3 : 2, kind, ...manifestFields, files });
  const key = systemRandom.bytes(32);
  const { cost } = options;
  const lock = { passphrase, ...(cost ? { cost } : {}) };
  const sealedKey = await sealDocument(systemSealing, sealedKeyName, lock, { version: 1, key: toHex(key) });
  const prefix = concatBytes(new Encoder().fixed(magic, magic.length).uint(formatVersion, 2).bytes(sealedKey).finish());
  return withAtomicOutput(path, async (file) => {
    const header = encodeFileHeader({ chunkBytes });
    await file.write(prefix);
    await file.write(header);
    let bytes = prefix.length + header.length;
    for await (const sealed of sealChunks(packArchive(manifest, sorted, options), new FileSealer(nodeAead, key, prefix, { chunkBytes }))) {
      await file.write(sealed);
      bytes += sealed.length;
    }
    options.signal?.throwIfAborted();
    return { bytes };
  }).finally(() => key.fill(0));
}

/**
 * Streams a backup to `sink`. If this function returns, every byte was authenticated and every file matched the manifest.
 * The function rethrows errors from the sink. If the caller cancels, it throws `signal.reason`.
 * @throws AppError `BACKUP_NOT_A_BACKUP`, `BACKUP_NEWER_VERSION`, `BACKUP_WRONG_PASSPHRASE`, `BACKUP_DAMAGED`,
 * `BACKUP_CONTENT_INVALID`, `FILE_NOT_READABLE`
 */
export async function readBackup(path: string, passphrase: string, sink: BackupSink, options: BackupOptions = {}): Promise<BackupManifest> {
  await using input = await open(path, 'r').catch((cause: unknown) => Promise.reject(notReadable(path, cause)));
  const { size } = await input.stat();
  const { prefix, key } = await readPrefix(input, passphrase);
  const start = prefix.length + fileHeaderBytes;
  const opener = new FileOpener(nodeAead, key, prefix, readFileHeader(await readAt(input, prefix.length, fileHeaderBytes)));
  return await unpack(openChunks(input, start, size, opener, options.signal), sink, options);
}

function headerOf(name: string, size: number): Header {
  return { name, size, mode: 0o600, mtime: new Date(0), type: 'file' };
}

/** Yields the tar archive: first the manifest, then every file. */
async function* packArchive(manifest: BackupManifest, inputs: readonly BackupInput[], options: BackupOptions): AsyncGenerator<Uint8Array> {
  const { signal, onProgress } = options;
  const total = inputs.reduce((sum, { size }) => sum + size, 0);
  let done = 0;
  const tar = packTar();
  const fill = async (): Promise<void> => {
    const encoded = Buffer.from(JSON.stringify(manifest));
    await addEntry(tar, headerOf(manifestName, encoded.length), [encoded]);
    for (const input of inputs) {
      const checked = checkedBytes(
        input,
        () => input.bytes(),
        () => sourceChanged(input.path),
      );
      await addEntry(tar, headerOf(input.path, input.size), checked, (bytes) => {
        signal?.throwIfAborted();
        done += bytes;
        onProgress?.(done, total);
      }).catch((error: unknown) => {
        throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? sourceChanged(input.path) : error;
      });
    }
    tar.finalize();
  };
  const filling = fill().catch((error: unknown) => {
    tar.destroy(error instanceof Error ? error : new Error(String(error)));
    throw error;
  });
  filling.catch(() => undefined); // the error is rethrown below
  try {
    yield* tar as AsyncIterable<Uint8Array>;
  } catch (error) {
    // If `fill` failed and aborted the stream, the next line throws the error of `fill`. That error is the real cause.
    await filling;
    throw error;
  } finally {
    tar.destroy();
  }
  await filling;
}

async function addEntry(
  tar: Pack,
  header: Header,
  bytes: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  onWritten: (bytes: number) => void = () => undefined,
): Promise<void> {
  const sink = tar.entry(header);
  const ended = new Promise<void>((resolve, reject) => {
    sink.once('finish', resolve);
    sink.once('error', reject);
    sink.once('close', () => reject(new Error('the archive was abandoned')));
  });
  ended.catch(() => undefined); // awaited below; this avoids an unhandled rejection
  for await (const piece of bytes) {
    if (!sink.write(piece)) await Promise.race([once(sink, 'drain'), ended]);
    onWritten(piece.length);
  }
  sink.end();
  await ended;
}

/**
 * Yields the bytes of an entry and checks them. Throws `refusal()` as soon as there are more than `size` bytes.
 * Also throws `refusal()` at the end if there were too few bytes, or if their SHA-256 is wrong.
 */
async function* checkedBytes(
  { size, sha256 }: Pick<BackupEntry, 'size' | 'sha256'>,
  open: BackupInput['bytes'],
  refusal: () => AppError,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let read = 0;
  for await (const piece of open()) {
    read += piece.length;
    if (read > size) throw refusal();
    hash.update(piece);
    yield piece;
  }
  if (read !== size || `0x${hash.digest('hex')}` !== sha256) throw refusal();
}

/** Yields the sealed chunks. All chunks share one buffer, so a chunk is valid only until the caller asks for the next one. */
async function* sealChunks(plaintext: AsyncIterable<Uint8Array>, sealer: FileSealer): AsyncGenerator<Uint8Array> {
  const chunk = new Uint8Array(chunkBytes);
  const buffer = new Uint8Array(chunkBytes + aeadTagBytes);
  let filled = 0;
  const seal = (last: boolean): Uint8Array => {
    const sealed = buffer.subarray(0, filled + aeadTagBytes);
    sealer.seal(sealed, chunk.subarray(0, filled), last);
    filled = 0;
    return sealed;
  };
  for await (const piece of plaintext)
    for (let offset = 0; offset < piece.length;) {
      // The last chunk is sealed with a special flag. A full chunk may turn out to be the last, so we seal it only when more data arrives.
      if (filled === chunkBytes) yield seal(false);
      const part = piece.subarray(offset, offset + chunkBytes - filled);
      chunk.set(part, filled);
      filled += part.length;
      offset += part.length;
    }
  yield seal(true);
}

async function* openChunks(
  input: FileHandle,
  start: number,
  end: number,
  opener: FileOpener,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array> {
  // Reuse one buffer. Allocating one per chunk would cost more than the decryption.
  const buffer = new Uint8Array(chunkBytes + aeadTagBytes);
  let offset = start;
  do {
    signal?.throwIfAborted();
    const chunk = opener.nextChunk;
    const sealed = await readAt(input, offset, Math.min(buffer.length, end - offset), buffer);
    offset += sealed.length;
    if (sealed.length < aeadTagBytes) throw damaged('truncated', chunk);
    const plaintext = new Uint8Array(sealed.length - aeadTagBytes);
    const defect = opener.open(plaintext, sealed, offset === end);
    if (defect !== null) throw damaged(defect, chunk);
    yield plaintext;
  } while (offset < end);
}

/** Reads the tar archive, checks each entry against the manifest, and passes the entries to `sink`. */
async function unpack(plaintext: AsyncIterable<Uint8Array>, sink: BackupSink, options: BackupOptions): Promise<BackupManifest> {
  let read = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const piece of plaintext) {
      read += piece.length;
      yield piece;
    }
  };
  const tar = extractTar();
  const source = Readable.from(counted(), { objectMode: false, highWaterMark: chunkBytes });
  let failure: unknown;
  source.once('error', (error) => {
    failure = error;
    tar.destroy(error);
  });
  source.pipe(tar);
  let manifest: BackupManifest | undefined;
  let manifestBytes = 0;
  let position = 0;
  let done = 0;
  let total = 0;
  const withProgress = async function* (bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of bytes) {
      options.signal?.throwIfAborted();
      yield piece;
      done += piece.length;
      options.onProgress?.(done, total);
    }
  };
  try {
    for await (const entry of tar) {
      const { name, size, type, pax, linkname } = entry.header;
      if (type !== 'file' || (pax ?? null) !== null || (linkname ?? null) !== null)
        throw contentInvalid(say`the entry ${quoteName(name)} is not a plain file`);
      if (manifest === undefined) {
        manifest = await readManifest(entry.header, entry);
        manifestBytes = size;
        total = manifest.files.reduce((sum, file) => sum + file.size, 0);
        await sink.begin(manifest);
        continue;
      }
      const expected = manifest.files[position];
      if (expected === undefined) throw contentInvalid(say`it has ${quoteName(name)} after the last file of its manifest`);
      if (expected.path !== name || expected.size !== size)
        throw contentInvalid(say`its manifest expects ${expected.path}, but the entry ${quoteName(name)} differs in name or size`);
      position++;
      const bytes = checkedBytes(
        expected,
        () => entry,
        () => contentInvalid(say`the SHA-256 of ${expected.path} differs from the manifest`),
      );
      await sink.file(expected, withProgress(bytes), manifest);
    }
  } catch (error) {
    // A decryption error also makes the tar parser fail. Throw the decryption error, because it is the real cause.
    if (failure !== undefined) throw failure;
    if (error instanceof Error && !isAppError(error) && isTarRefusal(error)) throw contentInvalid(say`the archive is incomplete`);
    throw error;
  } finally {
    source.destroy();
    tar.destroy();
  }
  if (failure !== undefined) throw failure;
  if (manifest === undefined) throw contentInvalid(say`it has no manifest`);
  const missing = manifest.files[position];
  if (missing !== undefined) throw contentInvalid(say`it ends before ${missing.path}`);
  if (read !== tarBytes(manifest.files) + entryBytes(manifestBytes))
    throw contentInvalid(say`it has bytes that belong to none of its files`);
  return manifest;
}

/** Whether tar-stream refused the bytes as an invalid archive. */
function isTarRefusal({ message }: Error): boolean {
  return /^(Invalid tar header|Invalid header|Header exceeds max size|Unexpected end of data)/.test(message);
}

async function readManifest({ name, size }: Header, bytes: AsyncIterable<Uint8Array>): Promise<BackupManifest> {
  if (name !== manifestName || size > manifestBytesMax) throw contentInvalid(say`it does not begin with a manifest`);
  const pieces = await Array.fromAsync(bytes);
  const value = tryParseJsonBytes(Buffer.concat(pieces.splice(0)));
  if (value === undefined) throw contentInvalid(say`its manifest is not JSON`);
  const version = z.looseObject({ version: z.int() }).safeParse(value);
  if (version.success && version.data.version > manifestVersionMax) throw newerVersion(version.data.version, manifestVersionMax);
  const parsed = manifestShape.safeParse(value);
  if (parsed.success) return parsed.data;
  // The manifest holds the home's key. To keep that key out of the error, the message gives the invalid field's name but not its value.
  const [issue] = parsed.error.issues;
  throw contentInvalid(say`its manifest is invalid (${issue?.path.join('.') || (issue?.message ?? 'malformed')})`);
}

async function readPrefix(input: FileHandle, passphrase: string): Promise<{ prefix: Uint8Array; key: Uint8Array }> {
  const fixed = await readAt(input, 0, prefixBytes);
  if (fixed.length < magic.length || !equalBytes(fixed.subarray(0, magic.length), magic)) throw notABackup();
  if (fixed.length < prefixBytes) throw damaged('truncated', 0);
  const fields = new Decoder(fixed.subarray(magic.length));
  const version = fields.count(2);
  if (version > formatVersion) throw newerVersion(version);
  const length = fields.count(4);
  if (version !== formatVersion || length > sealedKeyBytesMax) throw damaged('changed', 0);
  const sealedKey = await readAt(input, prefixBytes, length);
  if (sealedKey.length < length) throw damaged('truncated', 0);
  try {
    const value = await openDocument(systemSealing, sealedKeyName, { passphrase }, sealedKey);
    const parsed = z.strictObject({ version: z.literal(1), key: hexOfLength(32) }).safeParse(value);
    if (!parsed.success) throw damaged('changed', 0);
    return { prefix: concatBytes(fixed, sealedKey), key: fromHex(parsed.data.key) };
  } catch (error) {
    if (isAppError(error, 'SEALED_WRONG_PASSPHRASE')) throw wrongPassphrase();
    if (isAppError(error, 'SEALED_NEWER_VERSION')) throw newerVersion(Number(error.data.version));
    if (isAppError(error) && error.code.startsWith('SEALED_')) throw damaged('changed', 0, error);
    throw error;
  }
}

function readFileHeader(bytes: Uint8Array): ReturnType<typeof decodeFileHeader> {
  if (bytes.length < fileHeaderBytes) throw damaged('truncated', 0);
  try {
    const header = decodeFileHeader(bytes);
    if (header.chunkBytes === chunkBytes) return header;
  } catch (error) {
    if (!isAppError(error)) throw error;
    throw damaged('changed', 0, error);
  }
  throw damaged('changed', 0);
}

/** Reads `length` bytes from `position`, or fewer if the file ends first. `buffer` is an optional buffer to read into. */
async function readAt(input: FileHandle, position: number, length: number, buffer?: Uint8Array): Promise<Uint8Array> {
  const bytes = buffer?.subarray(0, Math.max(0, length)) ?? new Uint8Array(Math.max(0, length));
  try {
    return bytes.subarray(0, await readFully(input, bytes, position));
  } catch (cause) {
    throw notReadable('The backup', cause);
  }
}

/** Makes an untrusted name safe to display. */
function quoteName(name: string): string {
  return JSON.stringify(name.slice(0, 100));
}

const untouched = say`Nothing was restored, and the backup was not changed.`;
const anotherCopy = say`Use another copy of the backup, or an earlier backup. With your recovery phrase, you can also restore the data that is stored in the network.`;

function notReadable(path: string, cause: unknown): AppError {
  const reason = reasonOf(cause);
  return new AppError(
    'FILE_NOT_READABLE',
    {
      what: say`${path} cannot be read (${reason}).`,
      consequence: untouched,
      remedy: fileAdvice(cause),
    },
    { data: { path, reason }, cause },
  );
}

function notABackup(): AppError {
  return new AppError('BACKUP_NOT_A_BACKUP', {
    what: 'The file is not a backup of Vouchsafe.',
    consequence: untouched,
    remedy: 'Choose the file that was saved as a backup.',
  });
}

function newerVersion(version: number, known = formatVersion): AppError {
  return new AppError(
    'BACKUP_NEWER_VERSION',
    {
      what: say`The backup was written by a newer version of Vouchsafe (format ${version}; this program knows ${known}).`,
      consequence: untouched,
      remedy: 'Update Vouchsafe and restore the backup again.',
    },
    { data: { version } },
  );
}

function wrongPassphrase(): AppError {
  return new AppError('BACKUP_WRONG_PASSPHRASE', {
    what: 'The passphrase does not open this backup.',
    consequence: untouched,
    remedy: 'Enter the passphrase that you chose for this backup. Check capital letters and the keyboard layout.',
  });
}

function damaged(defect: FileDefect, chunk: number, cause?: unknown): AppError {
  const what = {
    truncated: say`The backup ends early: a part of the file is missing.`,
    trailing: say`The backup is too long: something was appended to the file.`,
    changed: say`The backup was changed after it was saved, or its disk is failing. The damage is in part ${chunk} of the file.`,
  }[defect];
  return new AppError('BACKUP_DAMAGED', { what, consequence: untouched, remedy: anotherCopy }, { data: { defect, chunk }, cause });
}

function contentInvalid(reason: Sentence): AppError {
  return new AppError('BACKUP_CONTENT_INVALID', {
    what: say`The backup was decrypted, but its content is invalid: ${reason}.`,
    consequence: untouched,
    remedy: say`If somebody gave it to you, do not trust it. ${anotherCopy}`,
  });
}

function tooLarge(): AppError {
  return new AppError('BACKUP_TOO_LARGE', {
    what: 'The Vouchsafe data folder (home) is too large to back up. A backup holds at most 1 TiB, or about 2.5 million files.',
    consequence: 'No backup was made. An existing backup with this name is unchanged.',
    remedy:
      'If you have subscriptions, let Vouchsafe run until it has archived their deliveries. Otherwise leave out the encrypted datasets, or stop Vouchsafe and copy the folder of the home.',
  });
}

function sourceChanged(path: string): AppError {
  return new AppError(
    'BACKUP_SOURCE_CHANGED',
    {
      what: say`The file ${path} changed while the backup was being written.`,
      consequence: 'No backup was made. An existing backup with this name is unchanged.',
      remedy: 'Save the backup again. If the error repeats, first stop the programs that use this Vouchsafe data folder (home).',
    },
    { data: { path } },
  );
}
