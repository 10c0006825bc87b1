/**
 * Appends readings to a journal, which stores what arrives from one machine or folder (a "source"). Feeds later read the journal, and send
 * the readings to buyers or partners. The journal consists of encrypted segment files, each with a summary of its content. The oldest are
 * deleted when they exceed the limits for age or size. The caller must ensure that there is only one writer. All file calls are
 * synchronous, so a slow disk slows the source down instead of filling a queue.
 */
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from 'node:fs';
import { uptime } from 'node:os';
import { dirname } from 'node:path';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { LONG_JUMP_MS } from '../../../base/clock-jump.ts';
import type { Cursor } from '../../../dataset/readings/readings.ts';
import { cannotFlush, writeFailure } from '../../../platform/system/atomic-file.ts';
import { deleteSummaries, summariesIn } from '../../../platform/tables/viewer/summaries.ts';
import { Batch, Frame } from './batch.ts';
import { Problems } from './problems.ts';
import {
  cursorAt,
  HEADER_BYTES,
  type JournalLocation,
  SEGMENT_BYTES_MAX,
  SegmentCipher,
  segmentOf,
  segmentPath,
  segmentsIn,
  summaryPath,
} from './segment.ts';
import { SeriesRegister } from './series-register.ts';
import { HOUR_MS, Summary } from './summary.ts';

export interface Retention {
  /** Null if the readings have no age limit. */
  readonly keepDays: number | null;
  readonly keepBytes: number;
  /** Feeds still need the data from this position on, so it is never deleted. Null if no feed uses the journal. */
  readonly neededFrom: Cursor | null;
}

export interface JournalClocks {
  wallMs(): number;
  /** A monotonic clock that keeps running while the computer sleeps. */
  steadyMs(): number;
}

const systemClocks: JournalClocks = { wallMs: () => Date.now(), steadyMs: () => uptime() * 1000 };
/** The journal keeps this much of the disk free for Vouchsafe's other files, or a twentieth of a small disk. */
const RESERVE_BYTES = 256 * 2 ** 20;

interface OpenSegment {
  readonly file: number;
  readonly cipher: SegmentCipher;
  readonly sinceMs: number;
  size: number;
  /** Undefined after a failed flush. The summary must then be rebuilt from the file. */
  summary: Summary | undefined;
}

interface FinishedSegment {
  readonly number: number;
  readonly end: number;
  readonly bytes: number;
  readonly writtenMs: number;
  /** All its readings lie before this time. */
  readonly toMs: number;
}

export class JournalWriter {
  readonly series = new SeriesRegister();
  retention: Retention;
  /** When the last batch with readings or held values was written, also before a restart. */
  lastArrivalMs: number | null = null;
  /** Set while the computer lacks the date after a boot. A machine's correct time then seems to lie in the future. */
  isDateUnset = false;
  /** Called after a new problem, a resolved problem or a gap in the readings has been written. */
  onProblem: () => void = () => undefined;
  /** `onStored` is called when readings have reached the disk. `onRefused` is called with each error that prevents this. */
  onStored: () => void = () => undefined;
  onRefused: (error: unknown) => void = () => undefined;
  readonly #location: JournalLocation;
  readonly #clocks: JournalClocks;
  readonly #startMs: number;
  readonly #problems = new Problems();
  readonly #finished: FinishedSegment[] = [];
  #finishedBytes = 0;
  /** The journal's size when the disk became low. */
  #diskLimitBytes: number | null = null;
  /** The latest time at which an earlier process wrote. A clock with an empty battery can start years before it. */
  #newestMs = 0;
  #number = 0;
  #open: OpenSegment | null = null;
  #waiting: PromiseWithResolvers<void> | null = null;
  #hasReadings = false;

  /** @throws AppError `DISK_*` */
  constructor(location: JournalLocation, retention: Retention, clocks = systemClocks) {
    this.#location = location;
    this.retention = retention;
    this.#clocks = clocks;
    this.#startMs = clocks.wallMs() - clocks.steadyMs();
    this.#writing(() => {
      mkdirSync(location.folder, { recursive: true, mode: 0o700 });
      for (const folder of [dirname(location.folder), dirname(dirname(location.folder))]) flushFolder(folder);
      for (const number of segmentsIn(readdirSync(location.folder))) this.#restore(number, this.#takeIn(number));
    });
  }

  batch(): Batch {
    // Use the later of the two clocks. Otherwise, after our clock is set back, correct readings would be rejected as lying in the future.
    const nowMs = Math.max(this.#clocks.wallMs(), this.#unjumpedMs());
    return new Batch(this.series, this.#problems, nowMs, this.isDateUnset ? Math.max(0, this.#newestMs - nowMs) + LONG_JUMP_MS : 0);
  }

  /**
   * Writes the batch at once. The promise resolves when it is on disk; all batches of one turn of the event loop share one fsync.
   * @throws AppError `JOURNAL_FULL`, `DISK_FULL`, `DISK_NOT_WRITABLE`, at once or through the promise
   */
  store(batch: Batch): Promise<void> {
    if (batch.isEmpty) return Promise.resolve();
    this.requireRoom();
    const open = this.#open ?? this.#writing(() => this.#begin());
    const head = batch.headAt(this.#clocks.wallMs());
    const plain = batch.encode(head);
    const frame = open.cipher.seal(open.size, plain);
    for (const series of batch.series) this.series.noteStored(series, this.#number);
    try {
      this.#writing(() => writeFileSync(open.file, frame));
    } catch (error) {
      this.finishSegment();
      throw error;
    }
    open.size += frame.length;
    open.summary?.add(new Frame(plain, head), open.size);
    if (batch.size > 0) this.lastArrivalMs = head.arrivalMs;
    this.#problems.merge(head.problems ?? []);
    if (batch.hasProblems) this.onProblem();
    this.#hasReadings ||= batch.size > 0;
    if (this.#waiting === null) {
      this.#waiting = Promise.withResolvers();
      setImmediate(() => this.#flush() || this.finishSegment());
    }
    const { promise } = this.#waiting;
    if (open.size >= Math.min(SEGMENT_BYTES_MAX, this.retention.keepBytes / 8)) this.finishSegment();
    return promise;
  }

  /** Drops the oldest readings that no feed needs, until there is room. @throws AppError `JOURNAL_FULL` */
  requireRoom(): void {
    const isFull = () => this.#finishedBytes + (this.#open?.size ?? 0) >= this.retention.keepBytes;
    this.#dropWhile(isFull);
    if (!isFull()) return;
    const error = new AppError('JOURNAL_FULL', {
      what: 'This source has no storage space left, and a feed still needs all of its stored readings.',
      consequence:
        'The source takes no new readings. If you send them with Telegraf, Telegraf keeps them for a while and sends them again.',
      remedy: "Resume or end the feeds of this source, or raise the source's size limit.",
    });
    this.onRefused(error);
    throw error;
  }

  /**
   * Deletes the segments that are older than `keepDays`. Call this about once a minute, with a time that ignores jumps of the system clock.
   */
  tidy(trustedMs = this.#clocks.wallMs()): void {
    if (this.#open !== null && this.#clocks.steadyMs() - this.#open.sinceMs >= HOUR_MS) this.finishSegment();
    if (this.retention.keepDays === null) return;
    const oldestMs = trustedMs - this.retention.keepDays * 24 * HOUR_MS;
    this.#dropWhile((writtenMs) => writtenMs < oldestMs);
  }

  /** Closes the open segment. The next batch begins a new one. */
  finishSegment(): void {
    const open = this.#open;
    if (open === null) return;
    this.#flush();
    this.#open = null;
    try {
      this.#writing(() => {
        closeSync(open.file);
        this.#takeIn(this.#number, open.summary);
      });
    } catch (error) {
      // `onRefused` has reported the error. The segment stays readable, and the next start registers it.
      if (!isAppError(error)) throw error;
    }
  }

  #unjumpedMs(): number {
    return this.#startMs + this.#clocks.steadyMs();
  }

  #flush(): boolean {
    const waiting = this.#waiting;
    const open = this.#open;
    const hasReadings = this.#hasReadings;
    this.#waiting = null;
    this.#hasReadings = false;
    if (waiting === null || open === null) return true;
    try {
      this.#writing(() => fdatasyncSync(open.file));
    } catch (error) {
      open.summary = undefined;
      waiting.reject(error);
      return false;
    }
    waiting.resolve();
    if (hasReadings) this.onStored();
    return true;
  }

  /**
   * While the disk is low, the journal keeps its size, and new readings replace the oldest that no feed needs.
   * It does not shrink, so another program that fills the disk cannot empty it. A folder's files can wait, so they replace nothing.
   */
  #requireDiskRoom(): void {
    const isLow = diskRoomBytes(this.#location.folder) < 0;
    this.#diskLimitBytes = isLow ? (this.#diskLimitBytes ?? this.#finishedBytes) : null;
    const isFull = () => this.#finishedBytes >= (this.#diskLimitBytes ?? Infinity);
    if (!this.series.isFolder) this.#dropWhile(isFull);
    if (isFull()) throw Object.assign(new Error('no room'), { code: 'ENOSPC' });
  }

  #begin(): OpenSegment {
    this.#requireDiskRoom();
    // Each feed saves its position in the journal, and a backup may contain these positions without the journal.
    // We derive the segment's number from the time, so new segments come after the saved positions even after a restore.
    const byTime = Math.min(Math.floor(this.#clocks.wallMs() / 10_000), 2 ** 28 + 2 ** 27);
    this.#number = Math.max(this.#number + 1, byTime, segmentOf(this.retention.neededFrom ?? 0) + 1);
    const cipher = new SegmentCipher(this.#location.key, this.#number);
    const path = segmentPath(this.#location, this.#number);
    const file = openSync(path, 'wx', 0o600);
    try {
      writeFileSync(file, cipher.header);
      flushFolder(this.#location.folder);
    } catch (error) {
      closeSync(file);
      rmSync(path);
      throw error;
    }
    this.#open = { file, cipher, sinceMs: this.#clocks.steadyMs(), size: HEADER_BYTES, summary: new Summary() };
    return this.#open;
  }

  /** Registers a finished segment, and writes its summary file if that is missing. An empty segment is deleted. */
  #takeIn(number: number, written?: Summary): Summary {
    const path = summaryPath(this.#location, number);
    const sealed = existsSync(path) ? readFileSync(path) : new Uint8Array();
    const stored = Summary.open(this.#location.key, number, sealed);
    const summary = stored ?? written ?? this.#summarise(number);
    this.#number = number;
    if (summary.end === HEADER_BYTES) {
      this.#remove(number);
      return summary;
    }
    const fresh = stored ? sealed : summary.seal(this.#location.key, number);
    this.#finished.push({
      number,
      end: summary.end,
      bytes: summary.end + fresh.length,
      writtenMs: summary.writtenMs,
      toMs: summary.extent().to,
    });
    this.#finishedBytes += summary.end + fresh.length;
    if (stored) return summary;
    try {
      writeFileSync(path, fresh, { mode: 0o600 });
    } catch (error) {
      // Readers manage without a summary, and a full disk must not keep the source from starting.
      this.onRefused(writeFailure(path, error));
    }
    return summary;
  }

  #restore(number: number, summary: Summary): void {
    this.lastArrivalMs = summary.lastArrivalMs ?? this.lastArrivalMs;
    this.#newestMs = Math.max(this.#newestMs, summary.writtenMs);
    this.#problems.merge(summary.problems.list());
    for (const { name, kind, unit, origin, epoch, readings, newest } of summary.series.values()) {
      const known = this.series.noteStored({ name, kind, unit, origin, epoch }, number);
      if (known === undefined) continue;
      known.readings += readings;
      if (newest !== undefined) known.times.note(newest.ms, newest.ns, newest.digest);
    }
  }

  #summarise(number: number): Summary {
    const file = openSync(segmentPath(this.#location, number), 'r+');
    try {
      // Flush first, because a killed writer's last frames may not be on disk yet.
      // The summary must not include frames that a power cut could lose.
      fdatasyncSync(file);
      const bytes = readFileSync(file);
      const cipher = new SegmentCipher(this.#location.key, number, bytes.subarray(0, HEADER_BYTES));
      const summary = new Summary();
      for (const { frame, end } of cipher.frames(bytes.subarray(HEADER_BYTES), HEADER_BYTES)) summary.add(frame, end);
      return summary;
    } finally {
      closeSync(file);
    }
  }

  #dropWhile(isDue: (writtenMs: number) => boolean): void {
    const { neededFrom } = this.retention;
    for (let [oldest] = this.#finished; oldest !== undefined && isDue(oldest.writtenMs); [oldest] = this.#finished) {
      const { number, end, bytes, toMs } = oldest;
      if (neededFrom !== null && neededFrom < cursorAt(number, end)) return;
      this.#writing(() => {
        deleteSummaries(summariesIn({ path: this.#location.folder, key: this.#location.key }), 0, toMs / HOUR_MS);
        this.#remove(number);
      });
      this.#finished.shift();
      this.#finishedBytes -= bytes;
      this.series.forgetUpTo(number);
    }
  }

  #remove(number: number): void {
    for (const path of [summaryPath(this.#location, number), segmentPath(this.#location, number)]) rmSync(path, { force: true });
  }

  #writing<Result>(step: () => Result): Result {
    try {
      return step();
    } catch (cause) {
      const error = writeFailure(this.#location.folder, cause);
      this.onRefused(error);
      throw error;
    }
  }
}

/** Returns how much journals may still grow on the folder's disk. It is negative if the reserve is in use. */
export function diskRoomBytes(folder: string): number {
  const { bavail, blocks, bsize } = statfsSync(folder);
  return bavail * bsize - Math.min(RESERVE_BYTES, (blocks * bsize) / 20);
}

function flushFolder(folder: string): void {
  let file: number | undefined;
  try {
    // Windows needs a writable handle to flush.
    file = openSync(folder, process.platform === 'win32' ? 'r+' : 'r');
    fsyncSync(file);
  } catch (error) {
    if (!cannotFlush.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
