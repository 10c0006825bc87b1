/** The clocks that write times without a zone. */
import { readOffset } from './times.ts';

/** Offsets change at quarters of an hour only. */
const QUARTER = 900;
const DAY = 86_400;

/** A zone by an offset such as `+01:00`, or by a name such as `Europe/Berlin`. Times and offsets are in seconds. */
export class Zone {
  readonly name: string;
  readonly #format: Intl.DateTimeFormat | null;
  readonly #fixed: readonly [number];
  /** Caches the offset by UTC time: one entry a day, and one a quarter of an hour on days with a change. */
  readonly #offsets = new Map<number, number>();

  private constructor(name: string, format: Intl.DateTimeFormat | null, fixed = 0) {
    this.name = name;
    this.#format = format;
    this.#fixed = [fixed];
  }

  /** Null for a text that names no zone. */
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

  /** The offsets that a time on the clock may have: two where the clock was set back, summer time first; none where it was set forward. */
  offsetsOf(clock: number): readonly number[] {
    if (this.#format === null) return this.#fixed;
    const [before, after] = [this.offsetAt(clock - DAY), this.offsetAt(clock + DAY)];
    return before === after ? [before] : [before, after].filter((offset) => this.offsetAt(clock - offset) === offset);
  }

  /** The offset of the clock at a time in UTC. */
  offsetAt(utc: number): number {
    if (this.#format === null) return this.#fixed[0];
    const midnight = Math.floor(utc / DAY) * DAY;
    const offset = this.#lookUp(this.#format, midnight);
    return offset === this.#lookUp(this.#format, midnight + DAY) ? offset : this.#lookUp(this.#format, Math.floor(utc / QUARTER) * QUARTER);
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

  /** The offset of a time that stands alone. One that the clock left out counts from before. */
  offsetOf(clock: number): number {
    return this.offsetsOf(clock)[0] ?? this.offsetAt(clock - DAY);
  }
}
