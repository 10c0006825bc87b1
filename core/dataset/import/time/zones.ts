/** Looks up the UTC offsets of time zones with Temporal, and caches them, because an import or export asks once for each row. */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { readOffset } from './times.ts';

/** A zone's offsets on one UTC day. `change` is the time from which `after` applies. It is undefined if the clocks do not change. */
interface Day {
  readonly before: number;
  readonly change: number | undefined;
  readonly after: number;
}

/** A fixed offset such as `+01:00`, or a named zone such as `Europe/Berlin`. Times and offsets are in seconds. */
export class Zone {
  readonly name: string;
  /** The runtime's own name for the zone, such as `Asia/Dhaka` for `BST`. */
  readonly id: string;
  readonly #fixed: readonly [offset: number] | null;
  readonly #days = new Map<number, Day>();
  readonly #starts = new Map<number, number>();

  private constructor(name: string, id: string, fixed: number | null) {
    this.name = name;
    this.id = id;
    this.#fixed = fixed === null ? null : [fixed];
  }

  /** Looks up a zone by name or offset. Returns null for an unknown zone. */
  static named(name: string): Zone | null {
    const minutes = /^(?:utc|z)$/i.test(name) ? 0 : readOffset(name);
    if (minutes !== null) return new Zone(name.trim(), offsetText(minutes * 60), minutes * 60);
    try {
      // Stored datasets can have names such as `BST`, which only `Intl` knows.
      const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions();
      return new Zone(name, new Temporal.ZonedDateTime(0n, timeZone).timeZoneId, null);
    } catch {
      return null;
    }
  }

  /** Whether the zone was given as an offset or as `UTC`, and not by the name of a place. */
  get isFixed(): boolean {
    return this.#fixed !== null;
  }

  /** The name to show to people. For an abbreviation, this is the zone to which the system resolves it. */
  get place(): string {
    if (/^Etc\/GMT[+-][1-9]/i.test(this.name)) return offsetText(this.offsetAt(0));
    return !this.isFixed && /^[a-z]{3}$/i.test(this.name) ? this.id : this.name;
  }

  offsetAt(utc: number): number {
    if (this.#fixed !== null) return this.#fixed[0];
    const { before, change, after } = this.#dayOf(utc);
    return change !== undefined && utc < change ? before : after;
  }

  /**
   * Returns the possible offsets of a local time.
   * When summer time ends, one hour repeats. That hour has two offsets, and the summer offset comes first.
   * When summer time begins, one hour is skipped. That hour has no offset.
   */
  offsetsOf(clock: number): readonly number[] {
    if (this.#fixed !== null) return this.#fixed;
    const before = this.offsetAt(clock - DAY_SECONDS);
    const after = this.offsetAt(clock + DAY_SECONDS);
    return before === after ? [before] : [before, after].filter((offset) => this.offsetAt(clock - offset) === offset);
  }

  /**
   * Returns the offset of a local time without looking at neighbouring rows.
   * If a clock change repeats or skips that local time, returns the offset from before the change.
   */
  offsetOf(clock: number): number {
    return this.offsetsOf(clock)[0] ?? this.offsetAt(clock - DAY_SECONDS);
  }

  /** Returns the UTC time at which the clocks change on the day of `at`, or on a day next to it. */
  changeNear(at: number): number | undefined {
    return this.#dayOf(at).change ?? this.#dayOf(at - DAY_SECONDS).change ?? this.#dayOf(at + DAY_SECONDS).change;
  }

  /** Returns the UTC time at which a local day begins. Days are numbered from 1970. */
  startOfDay(day: number): number {
    const lookUp = () => new Temporal.PlainDate(1970, 1, 1).add({ days: day }).toZonedDateTime(this.id).epochMilliseconds / 1000;
    return this.#starts.getOrInsertComputed(day, lookUp);
  }

  #dayOf(utc: number): Day {
    const day = Math.floor(utc / DAY_SECONDS);
    return this.#days.get(day) ?? this.#days.getOrInsert(day, lookUpDay(this.id, day));
  }
}

function lookUpDay(id: string, day: number): Day {
  const start = Temporal.Instant.fromEpochMilliseconds(day * DAY_SECONDS * 1000).toZonedDateTimeISO(id);
  const before = start.offsetNanoseconds / 1e9;
  const after = start.add({ hours: 24 }).offsetNanoseconds / 1e9;
  const change = before === after ? null : start.getTimeZoneTransition('next');
  return { before, change: change === null ? undefined : change.epochMilliseconds / 1000, after };
}

/** Formats an offset in seconds as `+01:00`. */
export function offsetText(seconds: number): string {
  return `${seconds < 0 ? '-' : '+'}${new Date(Math.abs(seconds) * 1000).toISOString().slice(11, 16)}`;
}
