/** Looks up the UTC offsets of time zones. */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { readOffset } from './times.ts';

/** A quarter of an hour, in seconds. Offsets change only at multiples of a quarter of an hour. */
const QUARTER = 900;

/** A fixed offset such as `+01:00`, or a named zone such as `Europe/Berlin`. Times and offsets are in seconds. */
export class Zone {
  readonly name: string;
  readonly #format: Intl.DateTimeFormat | null;
  readonly #fixed: readonly [number];
  /** Caches offsets by UTC time. A day needs more than one entry only if the clocks change on that day. */
  readonly #offsets = new Map<number, number>();

  private constructor(name: string, format: Intl.DateTimeFormat | null, fixed = 0) {
    this.name = name;
    this.#format = format;
    this.#fixed = [fixed];
  }

  /** Looks up a zone by name or offset. Returns null for an unknown zone. */
  static named(name: string): Zone | null {
    const minutes = /^(?:utc|z)$/i.test(name) ? 0 : readOffset(name);
    if (minutes !== null) return new Zone(name.trim(), null, minutes * 60);
    try {
      const parts = { year: 'numeric', month: 'numeric', day: 'numeric', hour: 'numeric', minute: 'numeric', second: 'numeric' } as const;
      return new Zone(name, new Intl.DateTimeFormat('en-US', { timeZone: name, hourCycle: 'h23', ...parts }));
    } catch {
      return null;
    }
  }

  /** Whether the zone was given as an offset or as `UTC`, and not by the name of a place. */
  get isFixed(): boolean {
    return this.#format === null;
  }

  /** The name to show to people. For an abbreviation, this is the zone to which the system resolves it, such as `Asia/Dhaka` for `BST`. */
  get place(): string {
    if (/^Etc\/GMT[+-][1-9]/i.test(this.name)) return offsetText(this.offsetAt(0));
    return /^[a-z]{3}$/i.test(this.name) ? (this.#format?.resolvedOptions().timeZone ?? this.name) : this.name;
  }

  /**
   * Returns the possible offsets of a local time.
   * When summer time ends, one hour repeats. That hour has two offsets, and the summer offset comes first.
   * When summer time begins, one hour is skipped. That hour has no offset.
   */
  offsetsOf(clock: number): readonly number[] {
    if (this.#format === null) return this.#fixed;
    const before = this.offsetAt(clock - DAY_SECONDS);
    const after = this.offsetAt(clock + DAY_SECONDS);
    return before === after ? [before] : [before, after].filter((offset) => this.offsetAt(clock - offset) === offset);
  }

  /** Returns the zone's offset at the given UTC time. */
  offsetAt(utc: number): number {
    if (this.#format === null) return this.#fixed[0];
    const midnight = Math.floor(utc / DAY_SECONDS) * DAY_SECONDS;
    const offset = this.#lookUp(this.#format, midnight);
    return offset === this.#lookUp(this.#format, midnight + DAY_SECONDS)
      ? offset
      : this.#lookUp(this.#format, Math.floor(utc / QUARTER) * QUARTER);
  }

  #lookUp(format: Intl.DateTimeFormat, at: number): number {
    let offset = this.#offsets.get(at);
    if (offset === undefined) {
      const parts = new Map(format.formatToParts(at * 1000).map(({ type, value }) => [type, Number(value)] as const));
      const part = (type: Intl.DateTimeFormatPartTypes) => parts.get(type) ?? 0;
      offset = Date.UTC(part('year'), part('month') - 1, part('day'), part('hour'), part('minute'), part('second')) / 1000 - at;
      this.#offsets.set(at, offset);
    }
    return offset;
  }

  /**
   * Returns the offset of a local time without looking at neighbouring rows.
   * If a clock change repeats or skips that local time, returns the offset from before the change.
   */
  offsetOf(clock: number): number {
    return this.offsetsOf(clock)[0] ?? this.offsetAt(clock - DAY_SECONDS);
  }
}

/** Formats an offset in seconds as `+01:00`. */
export function offsetText(seconds: number): string {
  return `${seconds < 0 ? '-' : '+'}${new Date(Math.abs(seconds) * 1000).toISOString().slice(11, 16)}`;
}
