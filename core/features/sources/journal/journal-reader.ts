/**
 * Reads a journal, the store of the readings from one machine or folder, while another process appends to it (docs/spec/sources.md). A
 * journal consists of segment files, and a cursor is a position in them. Each segment has a summary of its series and hours, so the reader
 * opens only the segments that it needs. A series is one sensor's readings. When it is reset, it begins a new "epoch", and its older
 * readings are ignored. A "held" record says that a series kept one value over a span of time, and a later record can withdraw it.
 */

import { open, readdir, readFile } from 'node:fs/promises';
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { overlay } from '../../../dataset/readings/held-values.ts';
import type { Pace } from '../../../dataset/readings/pace.ts';
import {
  type Cursor,
  type Held,
  type JournalReader,
  type MinuteArrivals,
  NS_PER_MS,
  READINGS_MAX,
  type ReadingValue,
  type SeriesReadings,
  type SeriesSummary,
} from '../../../dataset/readings/readings.ts';
import type { SetAsideCounts } from '../../../dataset/readings/set-aside.ts';
import { unlessMissing } from '../../../platform/system/atomic-file.ts';
import type { KeyedFolder } from '../../../platform/tables/keyed-folder.ts';
import { summariesIn } from '../../../platform/tables/viewer/summaries.ts';
import { type Frame, millisecondsOf } from './batch.ts';
import type { CountedGap, Problem } from './problems.ts';
import {
  cursorAt,
  HEADER_BYTES,
  type JournalLocation,
  lastRestoredIn,
  offsetOf,
  SegmentCipher,
  segmentOf,
  segmentPath,
  segmentsIn,
  summaryName,
  summaryPath,
} from './segment.ts';
import { HOUR_MS, Summary } from './summary.ts';

const MINUTE_MS = 60_000;

interface Segment {
  readonly end: number;
  readonly writtenMs: number;
  readonly hours: ReadonlySet<number> | null;
  readonly extent: ReturnType<Summary['extent']>;
  /** The summary so far. Set only while the segment is unfinished. */
  readonly growing?: Summary;
}

export interface JournalContents {
  readonly series: readonly SeriesSummary[];
  readonly bytes: number;
  readonly lastArrivalMs: number | null;
  readonly setAside: SetAsideCounts;
  readonly problems: readonly Problem[];
  readonly gaps: readonly CountedGap[];
  readonly origins: ReadonlyMap<string, string>;
  readonly paces: ReadonlyMap<string, Pace | undefined>;
}

/** A time range in which one segment has readings. `bytes`, and the number of `readings` of its fastest series, are estimates. */
export interface JournalSpan {
  readonly from: number;
  readonly to: number;
  readonly bytes: number;
  readonly readings: number;
  /** The segment's end. */
  readonly cursor: Cursor;
  readonly isGrowing: boolean;
}

export interface JournalLayout {
  readonly spans: readonly JournalSpan[];
  /** The journal's end. */
  readonly cursor: Cursor;
  /** Changes whenever a series begins a new epoch. */
  readonly epochs: string;
  readonly summaries: KeyedFolder;
}

interface FrameQuery {
  readonly series: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  readonly since: Cursor;
  readonly until: Cursor;
}

export class Journal implements JournalReader {
  /**
   * The current epoch of each series that was reset.
   * The caller must set this, because the journal's files show a reset only with the series' next reading.
   */
  resets: ReadonlyMap<string, number> = new Map();
  readonly #location: JournalLocation;
  readonly #mutex = createQueue();
  /**
   * Lets only one caller at a time load a segment into memory.
   * Many callers read at the same moment, because each feed (a regular sale of these readings) sends its data at the end of an hour.
   */
  readonly #reading = createQueue();
  readonly #segments = new Map<number, Segment>();
  /** The merged summaries of all finished segments. */
  #finished = new Summary();
  #lastRestored = -1;
  #oldest: { readonly number: number; readonly arrivalMs: number } | undefined;

  constructor(location: JournalLocation) {
    this.#location = location;
  }

  contents(): Promise<JournalContents> {
    return this.#mutex(async () => {
      await this.#catchUp();
      const all = new Summary();
      all.merge(this.#finished);
      let bytes = 0;
      for (const { end, growing } of this.#segments.values()) {
        bytes += end;
        if (growing !== undefined) all.merge(growing);
      }
      // Skip series without values. After old segments were deleted, a series may only have a record that withdraws a value.
      const filled = [...all.series.values()].filter(({ name, lastMs, epoch = 0 }) => lastMs > 0 && epoch >= (this.resets.get(name) ?? 0));
      const series = filled
        .map(({ origin: _origin, epoch: _epoch, newest: _newest, pace: _pace, ...each }) => each)
        .sort((a, b) => (a.name < b.name ? -1 : 1));
      const origins = new Map(filled.map(({ name, origin }) => [name, origin]));
      return {
        series,
        bytes,
        lastArrivalMs: all.lastArrivalMs,
        setAside: all.setAside,
        problems: all.problems.list(),
        gaps: all.gaps,
        origins,
        paces: new Map(filled.map(({ name, pace }) => [name, pace])),
      };
    });
  }

  async series(recentMs?: number): Promise<readonly SeriesSummary[]> {
    const { series } = await this.contents();
    if (recentMs === undefined) return series;
    const segments = await this.#mutex(async () => [...this.#segments]);
    const sinceMs = segments.reduce((newest, [, { writtenMs }]) => Math.max(newest, writtenMs), 0) - recentMs;
    const recent = segments.filter(([, { writtenMs }]) => writtenMs >= sinceMs);
    if (recent.length === segments.length) return series;

    const merged = new Summary();
    for (const [number, { growing }] of recent) merged.merge(growing ?? (await this.#storedSummary(number)) ?? new Summary());
    return series.flatMap((each) => {
      const firstMs = merged.series.get(each.name)?.firstMs ?? Infinity;
      return firstMs > each.lastMs ? [] : { ...each, firstMs: Math.max(each.firstMs, firstMs) };
    });
  }

  /**
   * Returns the arrival time from which the journal has every batch, or null if there is none. Earlier batches may have been deleted.
   * Batches from a backup do not count, because those that arrived after the backup are lost.
   */
  oldestArrivalMs(): Promise<number | null> {
    return this.#mutex(async () => {
      await this.#catchUp();
      for (const [number, { end }] of this.#segments) {
        if (number <= this.#lastRestored) continue;
        if (this.#oldest?.number === number) return this.#oldest.arrivalMs;
        const [first] = (await this.#framesOf(number, HEADER_BYTES, end)) ?? [];
        if (first === undefined) continue;
        this.#oldest = { number, arrivalMs: first.frame.head.arrivalMs };
        return this.#oldest.arrivalMs;
      }
      return null;
    });
  }

  /** Returns the time ranges that have readings, without loading the readings. */
  layout(): Promise<JournalLayout> {
    return this.#mutex(async () => {
      await this.#catchUp();
      const spans = [...this.#segments].flatMap(([number, segment]) => spansOf(number, segment));
      const epochs = [...this.#epochsOf([...this.#finished.series.keys(), ...this.resets.keys()])].filter(([, epoch]) => epoch > 0);
      const summaries = summariesIn({ path: this.#location.folder, key: this.#location.key });
      return { spans, cursor: spans.at(-1)?.cursor ?? 0, epochs: JSON.stringify(epochs.sort()), summaries };
    });
  }

  async arrivals(series: readonly string[], since: Cursor, fromMs = 0, toMs = Infinity): ReturnType<JournalReader['arrivals']> {
    const minutes = new Map<number, { -readonly [Field in keyof MinuteArrivals]: MinuteArrivals[Field] }>();
    const cursor = await this.#visit({ series, fromMs, toMs, since, until: Infinity }, (frame, isWanted, firstCursor) => {
      const minuteAt = (ms: number, isRepeated = false) => {
        const index = Math.floor(ms / MINUTE_MS);
        const minute = minutes.getOrInsertComputed(index, () => ({ minuteMs: index * MINUTE_MS, count: 0, lastArrivalMs: 0, firstCursor }));
        if (!isRepeated) minute.lastArrivalMs = frame.head.arrivalMs;
        return minute;
      };
      frame.each(
        (seriesIndex, ms, at) => {
          if (isWanted[seriesIndex] && ms >= fromMs && ms < toMs) minuteAt(ms, frame.isRepeatedAt(at)).count++;
        },
        (seriesIndex, held, isWithdrawn) => {
          if (!isWanted[seriesIndex] || isWithdrawn) return;
          const [firstMs, lastMs] = millisecondsOf(held);
          for (let ms = Math.max(firstMs, fromMs); ms <= lastMs; ms += MINUTE_MS - (ms % MINUTE_MS)) minuteAt(ms).hasHeld = true;
        },
      );
    });
    return { cursor, minutes: [...minutes.values()].sort((left, right) => left.minuteMs - right.minuteMs) };
  }

  async read(
    series: readonly string[],
    fromMs: number,
    toMs: number,
    until: Cursor = Infinity,
    since: Cursor = 0,
    isWrong?: (name: string, arrivalMs: number, ms: number) => boolean,
  ): Promise<readonly SeriesReadings[]> {
    const found = new Map(series.map((name) => [name, { ms: [], ns: [], values: [], held: [], leftOut: 0 } as Unsorted]));
    let count = 0;
    await this.#visit({ series, fromMs, toMs, since, until }, (frame, isWanted) => {
      const targets = frame.head.series.map(({ name }, seriesIndex) => (isWanted[seriesIndex] ? found.get(name) : undefined));
      const isWrongAt = (seriesIndex: number, ms: number) =>
        isWrong?.(frame.head.series[seriesIndex]?.name ?? '', frame.head.arrivalMs, ms);
      frame.each(
        (seriesIndex, ms, at) => {
          const target = targets[seriesIndex];
          if (target === undefined || ms < fromMs || ms >= toMs) return;
          if (isWrongAt(seriesIndex, ms)) return void target.leftOut++;
          if (++count > READINGS_MAX) throw tooLarge();
          target.ms.push(ms);
          target.ns.push(frame.nsAt(at));
          target.values.push(frame.valueAt(at));
        },
        (seriesIndex, held, isWithdrawn) => {
          const target = targets[seriesIndex];
          if (target === undefined) return;
          const [firstMs, lastMs] = millisecondsOf(held);
          if (lastMs < fromMs || firstMs >= toMs || (isWrongAt(seriesIndex, firstMs) && !isWithdrawn)) return;
          if (++count > READINGS_MAX) throw tooLarge();
          const fromNs = firstMs < fromMs ? BigInt(Math.ceil(fromMs)) * NS_PER_MS : held.fromNs;
          const toNs = lastMs >= toMs ? BigInt(Math.ceil(toMs)) * NS_PER_MS : held.toNs;
          if (fromNs < toNs) overlay(target.held, { fromNs, toNs, value: held.value }, isWithdrawn);
        },
      );
    });
    return series.map((name) => ({ name, ...sorted(found.get(name) as Unsorted) }));
  }

  /**
   * Visits the frames (batches of readings) that may match the query, in the order of their arrival.
   * Returns the cursor of the journal's end.
   */
  async #visit(
    { series, fromMs, toMs, since, until }: FrameQuery,
    visit: (frame: Frame, isWanted: readonly boolean[], cursor: Cursor) => void,
  ): Promise<Cursor> {
    const isWanted = (hour: number) => (hour + 1) * HOUR_MS > fromMs && hour * HOUR_MS < toMs;
    const { segments, epochs } = await this.#mutex(async () => {
      await this.#catchUp();
      return { segments: [...this.#segments], epochs: this.#epochsOf(series) };
    });
    let last = 0;
    for (const [number, { end, hours }] of segments) {
      if (end === HEADER_BYTES) continue;
      last = cursorAt(number, end);
      if (last <= since || cursorAt(number, 0) >= until || (hours !== null && ![...hours].some(isWanted))) continue;
      await this.#reading(async () => {
        let reached = Math.max(HEADER_BYTES, segmentOf(since) === number ? offsetOf(since) : 0);
        const frames = await this.#framesOf(number, reached, end);
        if (frames === undefined) return;
        for (const each of frames) {
          const wanted = each.frame.head.series.map(({ name, epoch = 0 }) => epochs.get(name) === epoch);
          if (wanted.includes(true) && cursorAt(number, each.start) < until) visit(each.frame, wanted, cursorAt(number, each.start));
          reached = each.end;
        }
        if (reached < end) throw damaged(segmentPath(this.#location, number));
      });
    }
    return last;
  }

  #epochsOf(names: readonly string[]): Map<string, number> {
    const summaries = [this.#finished, ...[...this.#segments.values()].flatMap(({ growing }) => growing ?? [])];
    const epochOf = (name: string) => Math.max(this.resets.get(name) ?? 0, ...summaries.map(({ series }) => series.get(name)?.epoch ?? 0));
    return new Map(names.map((name) => [name, epochOf(name)]));
  }

  async #catchUp(): Promise<void> {
    const names = (await readdir(this.#location.folder).catch(unlessMissing)) ?? [];
    const numbers = segmentsIn(names);
    const files = new Set(names);
    this.#lastRestored = lastRestoredIn(names);
    const known = [...this.#segments.keys()];
    if (known.some((number, index) => numbers[index] !== number)) {
      this.#segments.clear();
      this.#finished = new Summary();
    }
    for (const number of numbers) {
      const segment = this.#segments.get(number);
      if (segment !== undefined && segment.growing === undefined) continue;
      const stored = files.has(summaryName(number)) ? await this.#storedSummary(number) : undefined;
      const summary = stored ?? segment?.growing ?? new Summary();
      if (stored) this.#finished.merge(stored);
      else for (const { frame, end } of (await this.#framesOf(number, summary.end, Infinity)) ?? []) summary.add(frame, end);
      this.#segments.set(number, {
        end: summary.end,
        writtenMs: summary.writtenMs,
        hours: summary.hours,
        extent: summary.extent(),
        ...(stored ? {} : { growing: summary }),
      });
    }
  }

  async #storedSummary(number: number): Promise<Summary | undefined> {
    const sealed = await readFile(summaryPath(this.#location, number)).catch(unlessMissing);
    return sealed && Summary.open(this.#location.key, number, sealed);
  }

  /** Decrypts a segment's frames between two offsets. Returns undefined if the writer has just deleted the segment. */
  async #framesOf(number: number, from: number, to: number): Promise<ReturnType<SegmentCipher['frames']> | undefined> {
    await using file = await open(segmentPath(this.#location, number)).catch(unlessMissing);
    if (file === undefined) return undefined;
    const bytesAt = async (position: number, length: number) => {
      const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
      return buffer.subarray(0, bytesRead);
    };
    const length = Math.max(0, Math.min(to, (await file.stat()).size) - from);
    return new SegmentCipher(this.#location.key, number, await bytesAt(0, HEADER_BYTES)).frames(await bytesAt(from, length), from);
  }
}

function spansOf(number: number, { end, hours, extent, growing }: Segment): JournalSpan[] {
  const timeIn = (hour: number) => {
    const whole = { from: hour * HOUR_MS, to: (hour + 1) * HOUR_MS };
    const filled = { from: Math.max(whole.from, extent.from), to: Math.min(whole.to, extent.to) };
    // Use the whole hour if it lies outside the readings' range. It then has a record that withdraws a value, which changes the data too.
    return filled.from < filled.to ? filled : whole;
  };
  const times = hours === null ? [extent] : [...hours].map(timeIn);
  const lengthMs = times.reduce((sum, { from, to }) => sum + to - from, 0);
  const cursor = cursorAt(number, end);
  return times.map(({ from, to }) => {
    const fraction = (to - from) / lengthMs;
    return { from, to, bytes: fraction * end, readings: fraction * extent.readings, cursor, isGrowing: growing !== undefined };
  });
}

interface Unsorted {
  readonly ms: number[];
  readonly ns: number[];
  readonly values: ReadingValue[];
  readonly held: Held[];
  leftOut: number;
}

/** Sorts readings by time. Of several with the same time, it keeps the one that arrived last, which relies on the sort being stable. */
function sorted({ ms, ns, values, held, leftOut }: Unsorted): Omit<SeriesReadings, 'name'> {
  const compare = (a: number, b: number) => (ms[a] as number) - (ms[b] as number) || (ns[a] as number) - (ns[b] as number);
  const order = ms.map((_, index) => index).sort(compare);
  const kept = order.filter((index, rank) => rank === order.length - 1 || compare(index, order[rank + 1] as number) !== 0);
  const timesNs = new BigInt64Array(kept.length);
  for (const [rank, index] of kept.entries()) timesNs[rank] = BigInt(ms[index] as number) * NS_PER_MS + BigInt(ns[index] as number);
  return {
    timesNs,
    values: kept.map((index) => values[index] as ReadingValue),
    ...(held.length > 0 && { held }),
    ...(leftOut > 0 && { leftOut }),
  };
}

function tooLarge(): AppError {
  return new AppError('JOURNAL_STRETCH_TOO_LARGE', {
    what: say`This stretch of time has more than ${READINGS_MAX} readings.`,
    consequence: 'Nothing was read.',
    remedy: 'Choose a shorter time or fewer series.',
  });
}

function damaged(path: string): AppError {
  return new AppError(
    'JOURNAL_DAMAGED',
    {
      what: say`The file ${path}, in which a source stores its readings, is damaged.`,
      consequence: 'The readings that are stored in this file cannot be read.',
      remedy: 'Check the disk, and delete that file. Its readings are then missing, and the others can be read again.',
    },
    { data: { path } },
  );
}
