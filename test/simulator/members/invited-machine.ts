/** An invited machine's readings, and what its customer has agreed to send of them. */
import { ok } from 'node:assert';
import { readingTimes, SERIES, UNIT } from './people.ts';
import type { Row } from './tables.ts';
import { dayAt, HOUR_MS, MINUTE_MS, startOfDay } from './time.ts';

export const CUSTOMER = 'Acme';
export const TOO_HOT = 150;

/** One version of a day. */
export interface Version {
  readonly times: readonly number[];
  /** The series of each column, by its title. */
  readonly series: Readonly<Record<string, string>>;
}

export class InvitedMachine {
  readonly name: string;
  /** The series to which the customer has agreed, by the column's title. The machine sends all series. */
  readonly series: Record<string, string>;
  readonly hotTimes = new Set<number>();
  /** The days of the pauses, which must never leave. */
  readonly skippedDays = new Set<number>();
  isPaused = false;
  listingId = '';
  /** The versions of each day that may leave, oldest first. The maker must get the last one. */
  readonly owed = new Map<number, Version[]>();
  /** What a restored customer knows of a day. It may leave, but must not replace the whole day. */
  readonly fragments = new Map<number, Version>();
  /** The newest version of each day that the table has had, as a position in `owed`. */
  readonly reached = new Map<number, number>();

  constructor(name: string, titles: readonly string[]) {
    this.name = name;
    this.series = Object.fromEntries(titles.map((title) => [title, title]));
  }

  get nameInFleet(): string {
    return `${CUSTOMER}/${this.name}`;
  }

  match(title: string) {
    return title in this.series ? { title, series: `${this.name}.${this.series[title]}`, unit: UNIT } : { title, series: null };
  }

  lines(times: readonly number[]): string {
    const fieldsAt = (ms: number) => SERIES.map((series) => `${series}=${this.#reading(ms, series)}`).join();
    return times.map((ms) => `${this.name} ${fieldsAt(ms)} ${ms / 1000}\n`).join('');
  }

  rows({ times, series }: Version): Row[] {
    const cellsAt = (ms: number) => Object.fromEntries(Object.entries(series).map(([title, name]) => [title, this.#reading(ms, name)]));
    return times.map((ms) => ({ ms, cells: cellsAt(ms) }));
  }

  owe(day: number): void {
    this.owed.set(day, [{ times: readingTimes(day), series: { ...this.series } }]);
  }

  newest(day: number): Version {
    const version = this.owed.get(day)?.at(-1);
    ok(version, `${this.name} has run on day ${day}`);
    return version;
  }

  /** Returns a time of the day after all its readings. */
  nextTime(day: number): number {
    return Math.max(...this.newest(day).times) + 15 * MINUTE_MS;
  }

  revise(day: number, change: Partial<Version>): void {
    this.owed.get(day)?.push({ ...this.newest(day), ...change });
  }

  #reading(ms: number, series: string): number {
    if (this.hotTimes.has(ms)) return TOO_HOT;
    const day = dayAt(ms);
    return 20 + (day % 50) + (ms - startOfDay(day)) / HOUR_MS + SERIES.indexOf(series) + (this.name.endsWith('1') ? 0.25 : 0.5);
  }
}
