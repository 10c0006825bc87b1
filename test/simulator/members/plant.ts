/** A plant with a weekly shift, a counter, and a gateway that sends every second shift late. It meets only the faults of the network. */
import { isDeepStrictEqual } from 'node:util';
import { Zone } from '../../../core/dataset/import/time/zones.ts';
import type { WorkingHours } from '../../../core/dataset/working-hours.ts';
import { typedHours } from '../../kit/feeds/working-hours.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { Computer, type Environment } from './computer.ts';
import { COIN } from './network.ts';
import { AMPLE_BUDGET, KEEP_DAYS } from './people.ts';
import { type Row, readTable } from './tables.ts';
import { HOUR_MS, MINUTE_MS, startOfDay } from './time.ts';

const NAME = 'mill';
/** Day 1 is a Tuesday, and summer time begins before day 8. */
const SHIFTS = 'Tue 07:30-07:45';
/** The first and the last day of each holiday. */
type Holidays = readonly (readonly [number, number])[];
const HOLIDAYS: Holidays = [[274, 281]];
/** These leave one shift in winter time, and the first ones of the next summer time. */
const SHORT_YEAR_HOLIDAYS: Holidays = [
  [57, 260],
  [274, 365],
];
const dateOf = (day: number) => new Date(startOfDay(day)).toISOString().slice(0, 10);
/** A shift is one period, because each delivery lengthens the run. */
const SHIFT_MINUTES = 15;
const ROW_MINUTES = 5;

/** How the time passes. */
interface Clock {
  /** Fires no timer. */
  skipTo(ms: number): Promise<void>;
  settle(): Promise<void>;
}

export class Plant {
  readonly owner: Computer;
  readonly buyer: Computer;
  readonly #table: string;
  /** What the buyer must get. */
  readonly #rows: Row[] = [];
  readonly #holidays: Holidays;
  readonly #hours: WorkingHours;
  #source: InfluxSource = { port: 0, token: '' };

  constructor(environment: Environment, isShortYear: boolean) {
    this.#holidays = isShortYear ? SHORT_YEAR_HOLIDAYS : HOLIDAYS;
    this.#hours = typedHours(SHIFTS, this.#holidays.map((days) => days.map(dateOf).join('..')).join());
    this.owner = new Computer('mill-owner', environment);
    this.buyer = new Computer('mill-buyer', environment);
    this.#table = `${this.buyer.home}.csv`;
  }

  async begin(): Promise<void> {
    const { address, token } = await this.owner.call('source.add', { name: NAME, url: 'influx://127.0.0.1:0' });
    this.#source = { port: Number(new URL(address).port), token: token as string };
    const { link } = await this.owner.call('feed.add', {
      name: NAME,
      source: NAME,
      columns: ['parts', 'kw'].map((title) => ({ series: `${NAME}.${title}`, title })),
      every: { ms: ROW_MINUTES * MINUTE_MS, take: 'mean' },
      periodSeconds: 60 * SHIFT_MINUTES,
      hours: this.#hours,
      between: [],
      coverage: 95,
      graceSeconds: 0,
      waitSeconds: 0,
      keepDays: KEEP_DAYS,
      price: String(COIN / 10n),
      checkOnDelivery: true,
      admits: 'all',
      pseudonymIndex: 0,
    });
    const limits = { budget: String(AMPLE_BUDGET), untilMs: startOfDay(10_000) };
    await this.buyer.call('subscription.add', { listing: link, ...limits, path: this.#table, keepDays: 1, pseudonymIndex: 0 });
  }

  hasShift(day: number): boolean {
    return day % 7 === 1 && !this.#holidays.some(([first, last]) => first <= day && day <= last);
  }

  /** Works the shift of this day, if it has one. The counter starts again with each shift. */
  async work(day: number, clock: Clock): Promise<void> {
    if (!this.hasShift(day)) return;
    const onClockMs = startOfDay(day) + 7.5 * HOUR_MS;
    const startMs = onClockMs - 1000 * (Zone.named(this.#hours.zone) as Zone).offsetOf(onClockMs / 1000);
    const buffer: string[] = [];
    for (let minute = 0; minute < SHIFT_MINUTES; minute++) {
      const ms = startMs + minute * MINUTE_MS;
      const lines = [`${NAME} parts=${minute} ${ms / 1000}`];
      const isCutOff = day % 14 === 1 && minute >= ROW_MINUTES;
      (isCutOff ? buffer : lines).push(`${NAME} kw=${day + minute} ${ms / 1000}`);
      await clock.skipTo(ms);
      await sendLines(this.#source, lines.join('\n'));
      if (minute % ROW_MINUTES === 0) this.#rows.push({ ms, cells: { parts: minute + 4, kw: day + minute + 2 } });
    }
    await clock.skipTo(startMs + SHIFT_MINUTES * MINUTE_MS);
    await clock.settle();
    if (buffer.length === 0) return;
    await sendLines(this.#source, buffer.join('\n'));
    await clock.settle();
  }

  /** The checks run at night. Only the network and a delivery that it holds up may then need attention. */
  async *falseAlarms(trades: readonly { readonly buyer: string; readonly state: string; readonly day: number | null }[]) {
    const paid = trades.filter(({ buyer, state, day }) => day !== null && buyer === this.buyer.address && state === 'paid');
    const isDelivered = paid.length * SHIFT_MINUTES === this.#rows.length * ROW_MINUTES;
    const excused = isDelivered ? ['offline', 'error'] : ['offline', 'overdue', 'error'];
    for (const { name, call } of [this.owner, this.buyer])
      for (const { health } of await call('health.list', {}))
        if (health.needsAttention && !excused.includes(health.cause)) yield `${name} sees ${JSON.stringify(health)}`;
  }

  async *wrongRows() {
    const rows = (await readTable(this.#table)).sort((left, right) => left.ms - right.ms);
    const wrong = this.#rows.find((row, index) => !isDeepStrictEqual(row, rows[index])) ?? rows[this.#rows.length];
    if (wrong !== undefined) yield `the table of ${this.buyer.name} differs at ${JSON.stringify(wrong)}`;
  }
}
