/**
 * A journal stores the readings that arrive from a machine or folder (docs/spec/sources.md).
 * A `Batch` checks incoming readings, and encodes them as one frame, the unit in which a journal is written. `Frame` decodes it again.
 * A series is the readings of one sensor. A rejected reading is "set aside": it is counted and reported, but not stored.
 * A "held" value says that a series kept one value over a span of time.
 */

import { assert } from '../../../base/assert.ts';
import { PlausibilityCheck } from '../../../dataset/fields/plausibility.ts';
import { EXAMPLE_LENGTH_MAX } from '../../../dataset/readings/messages/values.ts';
import {
  type About,
  type Gap,
  type Held,
  type HoldSink,
  NS_PER_MS,
  type ReadingValue,
  type SeriesName,
  type SetAside,
  textOfReading,
} from '../../../dataset/readings/readings.ts';
import { digestOf } from '../../../dataset/readings/recent-times.ts';
import { NAME_LENGTH_MAX, type SetAsideCounts, TEXT_LENGTH_MAX } from '../../../dataset/readings/set-aside.ts';
import { addGap, type CountedGap, excerpt, type Problem, Problems } from './problems.ts';
import type { KnownSeries, SeriesRegister, StoredSeries } from './series-register.ts';

const AHEAD_MS_MAX = 5 * 60_000;
/** Earlier times are rejected. They come from a machine whose clock is not set, or from seconds that were read as nanoseconds. */
const EARLIEST_MS = Date.UTC(1971, 0);

/**
 * A record has the series' index in the frame (2 bytes), milliseconds (8), nanoseconds with the type in their top byte (4), and the value.
 */
const VALUE_AT = 14;
const DOUBLE = 0;
const TEXT = 1;
const DECIMAL = 2;
/**
 * Flags in the type byte, for a held value and for its withdrawal.
 * Such a record has 8 more bytes after the value, with the end of its time span in nanoseconds.
 */
const HELD = 4;
const WITHDRAWN = 8;
/** Flags a reading whose series has recently had another reading with the same time. */
const REPEATED = 16;
const TYPE_MASK = 3;

export interface FrameHead {
  readonly arrivalMs: number;
  readonly series: readonly StoredSeries[];
  readonly setAside: SetAsideCounts;
  readonly problems?: readonly Problem[] | undefined;
  readonly gaps?: readonly CountedGap[] | undefined;
}

export class Batch implements HoldSink {
  readings = 0;
  readonly series: StoredSeries[] = [];
  readonly counts: SetAsideCounts = {};
  readonly #problems = new Problems();
  readonly #resolved = new Set<Problem>();
  readonly #gaps: CountedGap[] = [];
  readonly #register: SeriesRegister;
  readonly #earlier: Problems;
  readonly #doubtedFromMs: number;
  readonly #latestMs: number;
  #bytes = Buffer.allocUnsafe(2048);
  #view = toDataView(this.#bytes);
  #length = 0;

  /** `behindMs` says how far `nowMs` may be behind the real time. A reading that is ahead by less is stored with a question. */
  constructor(register: SeriesRegister, earlier: Problems, nowMs: number, behindMs = 0) {
    this.#register = register;
    this.#earlier = earlier;
    this.#doubtedFromMs = nowMs + AHEAD_MS_MAX;
    this.#latestMs = this.#doubtedFromMs + behindMs;
  }

  get size(): number {
    return this.#length;
  }

  get isEmpty(): boolean {
    return this.#length === 0 && !this.hasProblems;
  }

  get hasProblems(): boolean {
    return Object.keys(this.counts).length > 0 || !this.#problems.isEmpty || this.#resolved.size > 0 || this.#gaps.length > 0;
  }

  setAside(reason: SetAside, about?: About): void {
    this.counts[reason] = (this.counts[reason] ?? 0) + 1;
    this.#note(reason, about?.series, false, () => about?.example);
  }

  /** Reports a problem with a reading that is stored anyway. */
  doubt(reason: SetAside, about: About): void {
    this.#note(reason, about.series, true, () => about.example);
  }

  /** Records that the readings which were stamped between these times of a wrong clock are too early. */
  noteWrongDate(firstMs: number, lastMs: number, count: number): void {
    const series = [firstMs, lastMs].map((ms) => new Date(ms).toISOString()).join('/');
    this.#problems.merge([{ code: 'wrong-date', series, example: null, count, firstMs, lastMs, isStored: true, isResolved: false }]);
  }

  /** Reports a reading that waits in a kept message. It does not count as set aside. */
  keepBack(reason: SetAside, about: About): void {
    this.#note(reason, about.series, false, () => about.example);
  }

  /**
   * Records a question for the owner about a file.
   * The file's readings are either stored or wait for the answer, so they do not count as set aside.
   */
  askAboutFile(reason: SetAside, about: About, isStored: boolean, count: number, affects: string[]): void {
    // Each scan of the folder reports the same waiting readings again, so count only the new ones.
    const counted = isStored ? 0 : (this.#earlier.get(reason, about.series)?.count ?? 0);
    this.#note(reason, about.series, isStored, () => about.example, Math.max(0, count - counted), affects);
  }

  resolve(reason: SetAside, name: string): void {
    if (this.#problems.isEmpty && this.#earlier.isEmpty) return;
    const series = this.#register.targetOf(name);
    const own = this.#problems.get(reason, series);
    const earlier = this.#earlier.get(reason, series);
    if (own !== undefined) own.isResolved = true;
    else if (earlier?.isResolved === false) this.#resolved.add(earlier);
  }

  known(name: string): StoredSeries | undefined {
    return this.#register.get(name);
  }

  isUnclaimed(name: string): boolean {
    return this.#register.isUnclaimed(name);
  }

  soldOrigin(name: string): string | undefined {
    return this.#register.soldOrigin(name);
  }

  hasSoldPosition(list: string): boolean {
    return this.#register.hasSoldPosition(list);
  }

  isSplit(name: string): boolean {
    return this.#register.isSplit(name);
  }

  gap({ fromMs, toMs, reason, series }: Gap): void {
    addGap(this.#gaps, {
      fromMs: Math.floor(Math.min(fromMs, toMs)),
      toMs: Math.ceil(toMs),
      reason,
      series: series && excerpt(series, NAME_LENGTH_MAX),
      count: 1,
    });
  }

  /** Adds a reading. Returns false if it was rejected, or if it conflicts with another value for the same time. */
  add(given: SeriesName, ms: number, ns: number, value: ReadingValue): boolean {
    let known = this.#admit(given, ms, value);
    if (known === 'other-kind' && this.#adapt(given, ms, value)) known = this.#admit(given, ms, value);
    if (typeof known === 'string') {
      this.#noteReading(known, false, given, ms, value);
      return false;
    }
    // Two values for one time conflict only if the source is a direct connection to a machine.
    // In files and the InfluxDB write API, a later value for the same time overwrites the earlier one.
    const seen = known.times.note(ms, ns, this.#register.isMachine ? digestOf(value) : 0);
    if (seen === 'conflict' && this.#register.isMachine) {
      this.#noteReading('same-time', false, given, ms, value);
      return false;
    }
    if (typeof value === 'number' && this.#isFault(known, value)) {
      this.#noteReading('implausible', false, given, ms, value);
      return false;
    }
    if (ms > this.#doubtedFromMs) this.#noteReading('future', true, given, ms, value);
    this.#write(this.#placeOf(known), ms, ns, value, seen === 'new' ? 0 : REPEATED);
    known.readings++;
    this.readings++;
    return true;
  }

  /** Records that a series kept one value over a span of time, or withdraws such a record. */
  hold(given: SeriesName, { fromNs, toNs, value }: Held, isWithdrawn: boolean): void {
    const ms = Number(fromNs / NS_PER_MS);
    const known = this.#admit(given, isWithdrawn ? Math.min(ms, this.#latestMs) : ms, value);
    // A held value is no reading, so it is not counted as set aside.
    if (typeof known === 'string') return;
    this.#write(this.#placeOf(known), ms, Number(fromNs % NS_PER_MS), value, isWithdrawn ? HELD | WITHDRAWN : HELD);
    this.#view.setBigInt64(this.#length, toNs, true);
    this.#length += 8;
  }

  #write(seriesIndex: number, ms: number, ns: number, value: ReadingValue, flags: number): void {
    const text = typeof value === 'number' ? '' : typeof value === 'string' ? value : `${value.digits}e${value.exponent}`;
    const at = this.#length;
    this.#makeRoom(at + VALUE_AT + 16 + 3 * text.length);
    const view = this.#view;
    view.setUint16(at, seriesIndex, true);
    view.setFloat64(at + 2, ms, true);
    view.setUint32(at + 10, ns | ((flags | (typeof value === 'number' ? DOUBLE : typeof value === 'string' ? TEXT : DECIMAL)) << 24), true);
    if (typeof value === 'number') {
      view.setFloat64(at + VALUE_AT, value, true);
      this.#length += VALUE_AT + 8;
    } else {
      const length = this.#bytes.write(text, at + VALUE_AT + 4);
      view.setUint32(at + VALUE_AT, length, true);
      this.#length += VALUE_AT + 4 + length;
    }
  }

  headAt(arrivalMs: number): FrameHead {
    const problems = [
      ...[...this.#resolved].map((problem) => ({ ...problem, count: 0, isResolved: true })),
      ...this.#problems
        .list()
        .map((problem) => ({ ...problem, firstMs: problem.firstMs ?? arrivalMs, lastMs: problem.lastMs || arrivalMs })),
    ];
    return {
      arrivalMs,
      series: this.series,
      setAside: this.counts,
      problems: problems.length > 0 ? problems : undefined,
      gaps: this.#gaps.length > 0 ? this.#gaps : undefined,
    };
  }

  /** Returns the length of the head (4 bytes), the head as JSON, and the records. */
  encode({ series, ...rest }: FrameHead): Buffer {
    const head = Buffer.from(`0000{"series":[${series.map(jsonOf).join()}],${JSON.stringify(rest).slice(1)}`);
    head.writeUInt32LE(head.length - 4);
    return Buffer.concat([head, this.#bytes.subarray(0, this.#length)]);
  }

  #admit(given: SeriesName, ms: number, value: ReadingValue): KnownSeries | SetAside {
    if (ms > this.#latestMs) return 'future';
    if (!(ms >= EARLIEST_MS)) return 'no-time';
    if (typeof value === 'number' && !Number.isFinite(value)) return 'no-value';
    if (typeof value === 'string' && value.length > TEXT_LENGTH_MAX) return 'long-text';
    if (given.name.length > NAME_LENGTH_MAX) return 'name';
    return this.#register.admit(given, kindOf(value));
  }

  #adapt(given: SeriesName, ms: number, value: ReadingValue): boolean {
    const change = this.#register.adapt(this.#register.targetOf(given.name), kindOf(value), given.unit);
    if (change === undefined) return false;
    this.#note(change.code, given.name, change.code === 'new-unit', () => exampleOf(given, ms, value), change.readings);
    return true;
  }

  /** Whether a value is no reading. The importer has already asked about the values of a folder's files. */
  #isFault(known: KnownSeries, value: number): boolean {
    if (this.#register.isFolder) return false;
    const { name, unit } = known.series;
    if (known.plausibility?.unit !== unit) known.plausibility = new PlausibilityCheck(name, unit);
    return !known.plausibility.accepts(value) && !this.#register.isAccepted('implausible', name);
  }

  #placeOf(known: KnownSeries): number {
    if (this.series[known.batchIndex] !== known.series) {
      known.batchIndex = this.series.push(known.series) - 1;
      assert(known.batchIndex <= 0xffff, 'a batchIndex must fit in two bytes');
    }
    return known.batchIndex;
  }

  #noteReading(code: SetAside, isStored: boolean, given: SeriesName, ms: number, value: ReadingValue): void {
    if (!isStored) this.counts[code] = (this.counts[code] ?? 0) + 1;
    this.#note(code, given.name, isStored, () => exampleOf(given, ms, value));
  }

  #note(
    code: SetAside,
    name: string | undefined,
    isStored: boolean,
    exampleText: () => string | undefined,
    count = 1,
    affects?: string[],
  ): void {
    const target = name ? this.#register.targetOf(name) : null;
    const noted = this.#problems.get(code, target);
    if (noted !== undefined) {
      noted.count += count;
      noted.isResolved = false;
    } else if (!this.#problems.isFull(code) && !this.#register.isAccepted(code, target)) {
      const text = exampleText();
      const series = target && excerpt(target, NAME_LENGTH_MAX);
      const example = text === undefined ? null : excerpt(text, EXAMPLE_LENGTH_MAX);
      this.#problems.merge([{ code, series, example, ...(affects && { affects }), count, lastMs: 0, isStored, isResolved: false }]);
    }
  }

  #makeRoom(length: number): void {
    if (length <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * length);
    this.#bytes.copy(larger, 0, 0, this.#length);
    this.#bytes = larger;
    this.#view = toDataView(larger);
  }
}

/** A decoded frame. Its bytes were authenticated during decryption, so we trust that a {@link Batch} wrote them. */
export class Frame {
  readonly head: FrameHead;
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #first: number;

  /** The writer passes `head`, which it already has, to avoid parsing it again. */
  constructor(bytes: Buffer, head?: FrameHead) {
    this.#bytes = bytes;
    this.#view = toDataView(bytes);
    this.#first = 4 + bytes.readUInt32LE(0);
    this.head = head ?? JSON.parse(bytes.toString('utf8', 4, this.#first));
  }

  /** Visits the records in the order of their arrival. `at` is for {@link nsAt} and {@link valueAt}. */
  each(
    visit: (seriesIndex: number, ms: number, at: number) => void,
    visitHeld: (seriesIndex: number, held: Held, isWithdrawn: boolean) => void,
  ): void {
    const view = this.#view;
    for (let at = this.#first; at < view.byteLength;) {
      const seriesIndex = view.getUint16(at, true);
      const ms = view.getFloat64(at + 2, true);
      const type = view.getUint8(at + 13);
      const end = at + VALUE_AT + ((type & TYPE_MASK) === DOUBLE ? 8 : 4 + view.getUint32(at + VALUE_AT, true));
      if (type & HELD) {
        const fromNs = BigInt(ms) * NS_PER_MS + BigInt(this.nsAt(at));
        visitHeld(seriesIndex, { fromNs, toNs: view.getBigInt64(end, true), value: this.valueAt(at) }, (type & WITHDRAWN) !== 0);
      } else visit(seriesIndex, ms, at);
      at = type & HELD ? end + 8 : end;
    }
  }

  isRepeatedAt(at: number): boolean {
    return (this.#view.getUint8(at + 13) & REPEATED) !== 0;
  }

  msAt(at: number): number {
    return this.#view.getFloat64(at + 2, true);
  }

  nsAt(at: number): number {
    return this.#view.getUint32(at + 10, true) & 0xffffff;
  }

  valueAt(at: number): ReadingValue {
    const type = this.#view.getUint8(at + 13) & TYPE_MASK;
    if (type === DOUBLE) return this.#view.getFloat64(at + VALUE_AT, true);
    const from = at + VALUE_AT + 4;
    const text = this.#bytes.toString('utf8', from, from + this.#view.getUint32(at + VALUE_AT, true));
    if (type === TEXT) return text;
    const [digits = '', exponent] = text.split('e');
    return { digits: BigInt(digits), exponent: Number(exponent) };
  }
}

/** Returns the first and the last millisecond that a held value touches. */
export function millisecondsOf({ fromNs, toNs }: Held): [number, number] {
  return [Number(fromNs / NS_PER_MS), Number((toNs - 1n) / NS_PER_MS)];
}

/**
 * Caches the JSON of each series.
 * Every frame lists its series, and serialising thousands of them each time would cost more than the readings.
 */
const jsonOfSeries = new WeakMap<StoredSeries, string>();

const jsonOf = (series: StoredSeries) => jsonOfSeries.getOrInsertComputed(series, JSON.stringify);

const kindOf = (value: ReadingValue) => (typeof value === 'string' ? 'text' : 'number');

function exampleOf({ unit }: SeriesName, ms: number, value: ReadingValue): string {
  const text = typeof value === 'string' ? `"${excerpt(value, 100)}"` : typeof value === 'number' ? String(value) : textOfReading(value);
  const time: string | null = new Date(ms).toJSON();
  return [text, unit, time && `(${time})`].filter(Boolean).join(' ');
}

function toDataView(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
