/**
 * Finds the UTC offset of each row's local time. When summer time ends, one hour of local time occurs twice. The order of the rows shows
 * which of the two is meant: either the clock is set back, or the rows are sorted and each time stands twice, the earlier reading first.
 * Only a whole pass over the rows tells these cases apart, so sorted rows need a second pass with the result of `settle`.
 */

import type { Zone } from './zones.ts';

/** When summer time ends, one hour occurs twice. If the file has that hour only once, the user chooses which occurrence is meant. */
export type RepeatedHour = 'summer' | 'standard';

interface Sensor {
  /** The time of the previous row, local and in UTC. */
  clock: number;
  utc: number;
  /** The most recent non-zero difference between consecutive times, in seconds. */
  step: number;
  /** How many rows in a row have had the time `clock`. */
  run: number;
  hour: Hour | null;
}

/** One sensor's rows in a repeated hour. */
interface Hour {
  readonly key: string;
  readonly sensor: Sensor;
  /** The step with which the rows entered the hour. It is 0 if they begin in it. */
  readonly entry: number;
  /** How many rows had the last time before the hour. It is more than 1 if, for example, machines share a table. */
  readonly usualRun: number;
  /** How many rows in a row have each time. */
  readonly runs: Map<number, number>;
  isSetBack: boolean;
}

export class ZoneClock {
  /** Whether the newest rows come first. */
  isDescending = false;
  /** The number of rows whose local time does not exist, because clocks skip that hour when summer time begins. */
  skipped = 0;
  /** The offset without summer time, if such rows contradict the zone. A lone 02:00 does not: it may end an interval at the change. */
  standardOffset: number | undefined;
  readonly #zone: Zone;
  readonly #settled: ReadonlyMap<string, RepeatedHour>;
  readonly #sensors = new Map<string, Sensor>();
  readonly #hours = new Map<string, Hour>();

  /** @param settled the result of {@link settle} after an earlier pass over the same rows */
  constructor(zone: Zone, settled: ReadonlyMap<string, RepeatedHour>) {
    this.#zone = zone;
    this.#settled = settled;
  }

  /** Whether the file has times without a zone. */
  get isUsed(): boolean {
    return this.#sensors.size > 0;
  }

  /** For each repeated hour that needs the user's answer, one local time that stands there only once. */
  get unclear(): number[] {
    const open = [...this.#hours.values()].filter(({ key, isSetBack }) => !isSetBack && !this.#settled.has(key));
    return open.flatMap(({ runs, usualRun }) => runs.keys().find((clock) => runs.get(clock) !== 2 * usualRun) ?? []);
  }

  /** Returns what a second pass needs: the first reading of each time that stands twice, and `answer` for the other times. */
  settle(answer: RepeatedHour | undefined): Map<string, RepeatedHour> {
    const settled = new Map<string, RepeatedHour>();
    for (const { key, sensor, entry, usualRun, runs, isSetBack } of this.#hours.values()) {
      if (isSetBack) continue;
      if (answer !== undefined) settled.set(key, answer);
      const first = (entry || sensor.step) < 0 ? 'standard' : 'summer';
      for (const [clock, run] of runs) if (run === 2 * usualRun) settled.set(`${clock} ${key}`, first);
    }
    return settled;
  }

  /** Returns the UTC offset of a row's local time, in seconds. Call this method for each row in order, with the fraction of its second. */
  offsetOf(clock: number, name: string): number {
    const { 0: summer, 1: standard } = this.#zone.offsetsOf(clock);
    const sensor = this.#sensors.get(name) ?? this.#sensors.getOrInsert(name, { clock, utc: 0, step: 0, run: 0, hour: null });
    const step = clock - sensor.clock;
    let offset = summer;
    if (summer === undefined || standard === undefined) sensor.hour = null;
    else if (!this.#isSummer(sensor, clock, `${this.#zone.changeNear(clock)} ${name}`, summer - standard)) offset = standard;
    const utc = clock - (offset ?? this.#zone.offsetOf(clock));
    const isMoved = offset === undefined && utc !== this.#zone.changeNear(clock);
    if (isMoved || (step !== 0 && utc === sensor.utc))
      this.standardOffset = this.#zone.offsetOf(isMoved ? clock : Math.min(clock, sensor.clock));
    sensor.utc = utc;
    sensor.clock = clock;
    sensor.run = step === 0 ? sensor.run + 1 : 1;
    if (step !== 0) sensor.step = step;
    if (offset === undefined) this.skipped++;
    return offset ?? this.#zone.offsetOf(clock);
  }

  /** `length` is the time by which the clocks are set back. */
  #isSummer(sensor: Sensor, clock: number, key: string, length: number): boolean {
    const step = clock - sensor.clock;
    if (sensor.hour?.key !== key) {
      sensor.hour = { key, sensor, entry: step || sensor.step, usualRun: sensor.run || 1, runs: new Map(), isSetBack: false };
      this.#hours.set(key, sensor.hour);
      this.isDescending = sensor.hour.entry < 0;
    } else sensor.hour.isSetBack ||= isSetBack(sensor.hour, step, length);
    const { hour } = sensor;
    const run = step === 0 ? sensor.run + 1 : 1;
    hour.runs.set(clock, run);
    const first = this.#settled.get(`${clock} ${key}`);
    if (first !== undefined) return (first === 'summer') === run <= hour.usualRun;
    const answer = this.#settled.get(key);
    // Hourly readings need no second pass, because the hour has only one time.
    const isSecond = hour.isSetBack || (run > hour.usualRun && Math.abs(sensor.step) > length / 2);
    return answer === undefined ? isSecond === hour.entry < 0 : answer === 'summer';
  }
}

/** Whether a step within the hour shows that the clock was set back. With hourly readings, that step can be small. */
function isSetBack({ sensor, entry }: Hour, step: number, length: number): boolean {
  const back = entry < 0 ? step : -step;
  return back >= length / 2 || (back > 0 && Math.abs(sensor.step) > length / 2);
}
