/**
 * Summarises a segment, one file of the journal that stores a source's readings: which series and hours it has, and which problems
 * occurred. Readers use summaries to avoid decrypting whole segments.
 * The summary of a finished segment is saved in a file, which can always be rebuilt from the segment.
 */

import type { Hex } from '../../../base/bytes.ts';
import { joinPaces, type Pace, withArrival } from '../../../dataset/readings/pace.ts';
import { type Held, NS_PER_MS, type SeriesSummary, type SetAside, textOfReading } from '../../../dataset/readings/readings.ts';
import { digestOf } from '../../../dataset/readings/recent-times.ts';
import type { SetAsideCounts } from '../../../dataset/readings/set-aside.ts';
import { openBytes, sealBytes } from '../../../platform/system/keyed-file.ts';
import { type Frame, millisecondsOf } from './batch.ts';
import { addGap, type CountedGap, Problems } from './problems.ts';
import { HEADER_BYTES } from './segment.ts';
import { isUnclaimed, type StoredSeries } from './series-register.ts';

export const HOUR_MS = 3_600_000;
const HOURS_MAX = 2000;
const LAST_LENGTH_MAX = 100;

type Tally = { -readonly [Field in keyof SeriesSummary]: SeriesSummary[Field] } & Pick<StoredSeries, 'origin' | 'epoch'> & {
    newest?: { ms: number; ns: number; digest: number };
    /** How often the series' readings arrive. Only arrivals that bring a newer timestamp count. */
    pace?: Pace;
  };

export class Summary {
  /** The offset after the last whole frame. */
  end = HEADER_BYTES;
  /** When the last frame was written, and the last one that had readings. */
  writtenMs = 0;
  lastArrivalMs: number | null = null;
  /** The hours since 1970 that have readings, or null if there are too many to list. */
  hours: Set<number> | null = new Set();
  readonly series = new Map<string, Tally>();
  readonly setAside: SetAsideCounts = {};
  readonly problems = new Problems();
  readonly gaps: CountedGap[] = [];

  add(frame: Frame, end: number): void {
    const { arrivalMs, series, setAside, problems = [], gaps = [] } = frame.head;
    this.end = end;
    this.writtenMs = arrivalMs;
    if (series.length > 0) this.lastArrivalMs = arrivalMs;
    this.#count(setAside);
    this.problems.merge(problems);
    for (const gap of gaps) addGap(this.gaps, gap);
    const tallies = series.map((each) => this.#tallyOf(each));
    const earlierMs = tallies.map(({ lastMs }) => lastMs);
    // For each series, the offset of its newest reading in the frame, or its newest held value (one that applies to a span of time).
    const newest = new Array<number | Held | undefined>(series.length);
    let lastHour = -1;
    const note = (seriesIndex: number, firstMs: number, lastMs: number, found: number | Held) => {
      const tally = tallies[seriesIndex] as Tally;
      if (firstMs < tally.firstMs) tally.firstMs = firstMs;
      if (lastMs < tally.lastMs) return;
      tally.lastMs = lastMs;
      newest[seriesIndex] = found;
    };
    frame.each(
      (seriesIndex, ms, at) => {
        (tallies[seriesIndex] as Tally).readings++;
        note(seriesIndex, ms, ms, at);
        const hour = Math.floor(ms / HOUR_MS);
        if (hour !== lastHour) this.#noteHour(hour);
        lastHour = hour;
      },
      (seriesIndex, held, isWithdrawn) => {
        const [firstMs, lastMs] = millisecondsOf(held);
        // A held value's record is written after the reading that ends its span.
        // We round the span's end down, so the held value does not replace that reading as the newest.
        if (!isWithdrawn) note(seriesIndex, firstMs, Number(held.toNs / NS_PER_MS) - 1, held);
        for (let hour = Math.floor(firstMs / HOUR_MS); hour * HOUR_MS <= lastMs && this.hours !== null; hour++) this.#noteHour(hour);
      },
    );
    for (const [seriesIndex, found] of newest.entries()) {
      if (found === undefined) continue;
      const value = typeof found === 'number' ? frame.valueAt(found) : found.value;
      const tally = tallies[seriesIndex] as Tally;
      if (tally.lastMs > (earlierMs[seriesIndex] as number)) tally.pace = withArrival(tally.pace, arrivalMs, typeof found !== 'number');
      if (typeof found === 'number') {
        tally.newest ??= { ms: 0, ns: 0, digest: 0 };
        tally.newest.ms = frame.msAt(found);
        tally.newest.ns = frame.nsAt(found);
        tally.newest.digest = digestOf(value);
      }
      tally.last = typeof value === 'number' ? String(value) : truncateText(textOfReading(value));
    }
  }

  /** Adds the series and counts of a later segment's summary. */
  merge(later: Summary): void {
    this.lastArrivalMs = later.lastArrivalMs ?? this.lastArrivalMs;
    this.#count(later.setAside);
    this.problems.merge(later.problems.list());
    for (const gap of later.gaps) addGap(this.gaps, gap);
    for (const each of later.series.values()) {
      const tally = this.#tallyOf(each);
      tally.readings += each.readings;
      tally.firstMs = Math.min(tally.firstMs, each.firstMs);
      // Summaries that older versions of Vouchsafe saved have no `pace`, so we restart the estimate from their last arrival.
      if (each.lastMs > tally.lastMs)
        tally.pace = each.pace ? joinPaces(tally.pace, each.pace) : withArrival(undefined, later.lastArrivalMs ?? 0, false);
      if (each.lastMs >= tally.lastMs) Object.assign(tally, { lastMs: each.lastMs, last: each.last });
    }
  }

  /** Returns the time range of all readings, and the highest number of readings in one series. */
  extent(): { from: number; to: number; readings: number } {
    const extent = { from: Infinity, to: 0, readings: 0 };
    for (const { firstMs, lastMs, readings } of this.series.values()) {
      extent.from = Math.min(extent.from, firstMs);
      extent.to = Math.max(extent.to, lastMs + 1);
      extent.readings = Math.max(extent.readings, readings);
    }
    return extent;
  }

  /** Serialises and encrypts the summary for its file. */
  seal(key: Hex, segment: number): Uint8Array {
    const stored = {
      ...this,
      segment,
      hours: this.hours && [...this.hours],
      series: [...this.series.values()],
      problems: this.problems.list(),
    };
    return sealBytes(key, Buffer.from(JSON.stringify(stored)));
  }

  /** Decrypts a saved summary. Returns undefined if the bytes are incomplete, were changed, or belong to another segment. */
  static open(key: Hex, number: number, sealed: Uint8Array): Summary | undefined {
    const plain = openBytes(key, sealed);
    if (plain === undefined) return undefined;
    const { segment, hours, series, problems = [], ...rest } = JSON.parse(Buffer.from(plain).toString());
    if (segment !== number) return undefined;
    const byName = new Map((series as Tally[]).map((each) => [each.name, each]));
    const summary = new Summary();
    summary.problems.merge(problems);
    return Object.assign(summary, rest, { hours: hours && new Set(hours), series: byName });
  }

  /** Returns the counters of a series. A reset begins a new epoch with new counters, and counters for an older epoch are discarded. */
  #tallyOf({ name, kind, unit, origin, epoch }: StoredSeries): Tally {
    const known = this.series.get(name);
    if (known !== undefined && (known.epoch ?? 0) === (epoch ?? 0)) {
      known.unit ??= unit;
      if (isUnclaimed(known)) Object.assign(known, { origin, epoch });
      return known;
    }
    const tally = { name, kind, unit, origin, epoch, readings: 0, firstMs: Number.MAX_SAFE_INTEGER, lastMs: 0, last: '' };
    if ((epoch ?? 0) >= (known?.epoch ?? 0)) this.series.set(name, tally);
    return tally;
  }

  #noteHour(hour: number): void {
    if (this.hours !== null && this.hours.add(hour).size > HOURS_MAX) this.hours = null;
  }

  #count(counts: SetAsideCounts): void {
    for (const [reason, count] of Object.entries(counts) as [SetAside, number][])
      this.setAside[reason] = (this.setAside[reason] ?? 0) + count;
  }
}

function truncateText(text: string): string {
  return text.length <= LAST_LENGTH_MAX ? text : structuredClone(`${text.slice(0, LAST_LENGTH_MAX).toWellFormed()}…`);
}
