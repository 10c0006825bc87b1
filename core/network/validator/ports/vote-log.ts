/**
 * The vote log, a write-ahead log in which a validator saves its votes before sending them, so that it cannot contradict them after a
 * restart. If several appends arrive during one fsync, the next fsync makes them durable together.
 * An append's `done` callback runs once its records are durable, and the callbacks run in the order of the appends.
 * Only one process opens the log, because a validator locks its data folder.
 */
import { AppError } from '../../../base/app-error.ts';
import { fileAdvice, isDiskFull } from '../../../base/file-failure.ts';
import type { Random } from '../../../base/ports.ts';
import { say } from '../../../base/sentence.ts';
import type { DurableRecord } from '../../../consensus/record.ts';
import { neededRecords } from '../../../consensus/record-compaction.ts';
import { encodeRecord } from '../../../consensus/record-encoding.ts';
import type { VoteLog } from '../../../consensus/runtime.ts';
import { partialSuffix } from '../../../platform/system/atomic-file.ts';
import { systemRandom } from '../../../platform/system/system-random.ts';
import type { LogFile, LogFiles } from './log-files.ts';
import { encodeBatch, encodeHeader, logIdBytes, missingLog, readLog } from './vote-log-encoding.ts';

export const voteLogName = 'vote-log';
const partialName = voteLogName + partialSuffix;
/**
 * The name of an empty marker file, which signals that the log may lack votes. The marker file is created when the log is truncated.
 * The marker file is deleted once the validator has recovered its votes from its peers.
 */
const cutMarkerName = `${voteLogName}-cut`;
/** The maximum number of bytes of records per fsync. A larger append is split. */
const batchBytesMax = 33_554_432;
/** The file size that triggers compaction. It is small because each start reads the whole file. */
const compactionBytes = 8_388_608;

interface VoteLogOptions {
  readonly files: LogFiles;
  /** The log id that is stored in the key file. */
  readonly logId: Uint8Array;
  /** Returns the height of the last block that the ledger has stored durably. */
  readonly settledHeight: () => number;
  /** Called once on a disk error. After that, the log calls no more `done` callbacks. */
  readonly onFailure: (error: AppError) => void;
  /** Overrides {@link compactionBytes} in tests. */
  readonly compactionBytes?: number;
  readonly random?: Random;
}

export interface OpenedVoteLog {
  readonly log: FileVoteLog;
  /** The stored records that are still needed, in order. */
  readonly records: readonly DurableRecord[];
  /**
   * Whether the log may lack votes, for example because an invalid last batch was removed.
   * Disk damage looks like an interrupted write. So the removed batch may have been complete, and its votes may have been sent.
   * The validator must recover its votes from its peers before it signs again.
   * The flag stays set, even across restarts, until {@link FileVoteLog.confirmCut} is called.
   */
  readonly isCut: boolean;
}

async function markCut(files: LogFiles): Promise<void> {
  const mark = await files.create(cutMarkerName);
  await mark.close();
  await files.sync();
}

interface Pending {
  readonly records: readonly DurableRecord[];
  readonly encodings: readonly Uint8Array[];
  readonly done: () => void;
}

export class FileVoteLog implements VoteLog {
  readonly #options: VoteLogOptions;
  readonly #random: Random;
  #file: LogFile;
  #marker: Uint8Array;
  #batches: number;
  #bytes: number;
  #compactAt: number;
  /** The records that are already on disk and that compaction must keep. */
  #needed: readonly DurableRecord[];
  #queue: Pending[] = [];
  /** The current or last write loop. */
  #writing: Promise<void> = Promise.resolve();
  #isWriting = false;
  #isClosed = false;
  #hasFailed = false;

  private constructor(
    options: VoteLogOptions,
    file: LogFile,
    position: { marker: Uint8Array; batches: number; bytes: number },
    needed: readonly DurableRecord[],
  ) {
    this.#options = options;
    this.#random = options.random ?? systemRandom;
    this.#file = file;
    this.#marker = position.marker;
    this.#batches = position.batches;
    this.#bytes = position.bytes;
    this.#compactAt = options.compactionBytes ?? compactionBytes;
    this.#needed = needed;
  }

  /**
   * Creates an empty log and returns its id, which the caller stores in the key file.
   * Set `isCut` if the validator's key has signed votes before, because the new log lacks those votes.
   * @throws AppError `VOTE_LOG_EXISTS`, `VOTE_LOG_UNUSABLE`
   */
  static async create(files: LogFiles, random = systemRandom, { isCut = false } = {}): Promise<Uint8Array> {
    return withFileErrors(files, async () => {
      if ((await files.read(voteLogName)) !== null) throw logExistsError(files.folder);
      if (isCut) await markCut(files);
      const logId = random.bytes(logIdBytes);
      await replaceLog(files, logId, random.bytes(logIdBytes), []);
      return logId;
    });
  }

  /**
   * Opens the log, and checks that its id equals `options.logId`.
   * @throws AppError `VOTE_LOG_MISSING`, `VOTE_LOG_OTHER`, `VOTE_LOG_VERSION`, `VOTE_LOG_DAMAGED`, `VOTE_LOG_UNUSABLE`
   */
  static async open(options: VoteLogOptions): Promise<OpenedVoteLog> {
    const { files, logId } = options;
    const path = `${files.folder}/${voteLogName}`;
    return withFileErrors(files, async () => {
      const bytes = await files.read(voteLogName);
      if (bytes === null) throw missingLog(path);
      const { marker, records, batches, length } = readLog(bytes, logId, path);
      const file = await files.open(voteLogName);
      if (length < bytes.length) {
        await markCut(files);
        await file.truncate(length);
      }
      // Sync before relying on the records. After a process crash, the bytes just read may exist only in the page cache.
      await file.sync();
      await files.remove(partialName);
      await files.sync();
      const needed = neededRecords(records, options.settledHeight());
      const log = new FileVoteLog(options, file, { marker, batches, bytes: length }, needed);
      return { log, records: needed, isCut: (await files.read(cutMarkerName)) !== null };
    });
  }

  append(records: readonly DurableRecord[], done: () => void): void {
    // A failed or closed log drops the records and never calls `done`.
    // This is safe, because the messages that depend on the records are sent only after `done` is called.
    if (this.#hasFailed || this.#isClosed) return;
    if (records.length === 0 && !this.#isWriting) {
      done();
      return;
    }
    this.#queue.push({ records, encodings: records.map(encodeRecord), done });
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#writing = this.#write();
  }

  /** Removes the marker file. Call this once the validator has recovered its votes. @throws AppError `VOTE_LOG_UNUSABLE` */
  async confirmCut(): Promise<void> {
    const { files } = this.#options;
    await withFileErrors(files, async () => {
      await files.remove(cutMarkerName);
      await files.sync();
    });
  }

  /**
   * Flushes the log, appends an empty batch, and closes the log. The empty batch ensures that the newest records are not in the last batch.
   * This matters because `open` treats an invalid last batch as an interrupted write, and removes it.
   * If any earlier batch is invalid, `open` reports the damage.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
    if (!this.#hasFailed) await this.#attempt(() => this.#appendBatch([]));
    await this.#file.close();
  }

  async #write(): Promise<void> {
    // Wait a moment, so that other appends from the same turn of the event loop can join the batch.
    await Promise.resolve();
    while (this.#queue.length > 0) {
      const batch = this.#takeBatch();
      const encodings = batch.flatMap((pending) => pending.encodings);
      if (encodings.length > 0 && !(await this.#attempt(() => this.#appendAll(encodings)))) return;
      this.#keep(batch.flatMap(({ records }) => records));
      for (const { done } of batch) done();
      if (this.#bytes >= this.#compactAt && !(await this.#attempt(() => this.#compact()))) return;
    }
    this.#isWriting = false;
  }

  /** Takes as many queued appends as fit into one batch, and at least one. */
  #takeBatch(): Pending[] {
    let bytes = 0;
    const end = this.#queue.findIndex(({ encodings }, index) => {
      for (const { length } of encodings) bytes += length;
      return index > 0 && bytes > batchBytesMax;
    });
    return this.#queue.splice(0, end === -1 ? this.#queue.length : end);
  }

  async #appendAll(encodings: readonly Uint8Array[]): Promise<void> {
    for (const part of splitIntoBatches(encodings)) await this.#appendBatch(part);
  }

  async #appendBatch(encodings: readonly Uint8Array[]): Promise<void> {
    const bytes = encodeBatch(this.#marker, this.#batches, encodings);
    await this.#file.append(bytes);
    await this.#file.sync();
    this.#batches++;
    this.#bytes += bytes.length;
  }

  #keep(records: readonly DurableRecord[]): void {
    this.#needed = [...this.#needed, ...records];
    if (records.some(({ kind }) => kind === 'final')) this.#needed = neededRecords(this.#needed, this.#options.settledHeight());
  }

  /** Rewrites the file with only the records that are still needed. */
  async #compact(): Promise<void> {
    const { files, logId } = this.#options;
    this.#needed = neededRecords(this.#needed, this.#options.settledHeight());
    const marker = this.#random.bytes(logIdBytes);
    // Windows refuses to replace an open file.
    await this.#file.close();
    const { batches, bytes } = await replaceLog(files, logId, marker, this.#needed);
    this.#file = await files.open(voteLogName);
    this.#marker = marker;
    this.#batches = batches;
    this.#bytes = bytes;
    // If the ledger is behind the log, most records are still needed, and compaction removes little.
    // So do not compact again until the file has at least doubled in size.
    this.#compactAt = Math.max(this.#options.compactionBytes ?? compactionBytes, 2 * bytes);
  }

  /**
   * Runs a disk operation and returns whether it succeeded. Errors are fatal, because the file's content is unknown after a failed
   * fsync.
   */
  async #attempt(step: () => Promise<void>): Promise<boolean> {
    try {
      await step();
      return true;
    } catch (error) {
      if (!isSystemError(error)) throw error;
      this.#hasFailed = true;
      this.#queue = [];
      this.#options.onFailure(writeFailedError(this.#options.files.folder, error));
      return false;
    }
  }
}

/** Replaces the log atomically, by writing a new file and renaming it. */
async function replaceLog(
  files: LogFiles,
  logId: Uint8Array,
  marker: Uint8Array,
  records: readonly DurableRecord[],
): Promise<{ readonly batches: number; readonly bytes: number }> {
  const file = await files.create(partialName);
  const header = encodeHeader({ logId, marker });
  let batches = 0;
  let bytes = header.length;
  try {
    await file.append(header);
    for (const part of splitIntoBatches(records.map(encodeRecord))) {
      const batch = encodeBatch(marker, batches++, part);
      bytes += batch.length;
      await file.append(batch);
    }
    await file.sync();
  } finally {
    await file.close();
  }
  await files.rename(partialName, voteLogName);
  await files.sync();
  return { batches, bytes };
}

function splitIntoBatches(encodings: readonly Uint8Array[]): Uint8Array[][] {
  const parts: Uint8Array[][] = [];
  let bytes = batchBytesMax;
  for (const encoding of encodings) {
    if (bytes + encoding.length > batchBytesMax) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(encoding);
    bytes += encoding.length;
  }
  return parts;
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'code' in error && !(error instanceof AppError);
}

/** Runs `step` and converts system errors to VOTE_LOG_UNUSABLE. */
async function withFileErrors<T>(files: LogFiles, step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (cause) {
    if (!isSystemError(cause)) throw cause;
    throw new AppError(
      'VOTE_LOG_UNUSABLE',
      {
        what: say`The vote log in ${files.folder} cannot be used (${cause.code ?? 'unknown'}).`,
        consequence: 'The validator did not start. The log is unchanged.',
        remedy: say`${fileAdvice(cause)} Then start the validator again.`,
      },
      { data: { folder: files.folder, reason: cause.code ?? 'unknown' }, cause },
    );
  }
}

function logExistsError(folder: string): AppError {
  return new AppError(
    'VOTE_LOG_EXISTS',
    {
      what: say`There is a vote log in ${folder} already.`,
      consequence: 'The existing vote log was not changed.',
      remedy: 'Start the validator that owns this vote log, or choose another folder.',
    },
    { data: { folder } },
  );
}

function writeFailedError(folder: string, cause: NodeJS.ErrnoException): AppError {
  return new AppError(
    'VOTE_LOG_FAILED',
    {
      what: isDiskFull(cause)
        ? say`There is no room on the disk for the vote log in ${folder}.`
        : say`The vote log in ${folder} could not be written (${cause.code ?? 'unknown'}).`,
      consequence: 'The validator stops voting at once. All votes that it has sent are saved.',
      remedy: say`${fileAdvice(cause)} Then start the validator again.`,
    },
    { data: { folder, reason: cause.code ?? 'unknown' }, cause },
  );
}
