/**
 * Finds the UTC offset of each row's local time. When summer time ends, one hour of local time occurs twice.
 * For a row in that hour, the order of the rows shows whether the row is in summer time or standard time.
 */

import { DAY_SECONDS } from '../../../base/durations.ts';
import type { Zone } from './zones.ts';

/** When summer time ends, one hour occurs twice. If the file has that hour only once, the user chooses which occurrence is meant. */
export type RepeatedHour = 'summer' | 'standard';

const HALF_HOUR = 1800;

/**
 * The state of one sensor. `clock` is the local time of the sensor's previous row.
 * `hour`, `isDescending` and `isSecond` track the sensor's rows in the hour that occurs twice when summer time ends.
 */
interface SensorState {
  clock: number;
  /** The most recent non-zero difference between consecutive times, in seconds. */
  step: number;
  hour: string | null;
  isDescending: boolean;
  isSecond: boolean;
}

export class ZoneClock {
  /** The ambiguous hours. Each of them occurs twice on the clock when summer time ends, but the file has it only once. */
  readonly single = new Set<string>();
  /** Whether the newest rows come first. */
  isDescending = false;
  /** The number of rows whose local time does not exist, because clocks skip that hour when summer time begins. */
  skipped = 0;
  readonly #zone: Zone;
  readonly #settled: ReadonlyMap<string, RepeatedHour>;
  readonly #sensors = new Map<string, SensorState>();

  /** @param settled the user's choice for each ambiguous hour. An earlier pass over the file listed these hours in {@link single}. */
  constructor(zone: Zone, settled: ReadonlyMap<string, RepeatedHour>) {
    this.#zone = zone;
    this.#settled = settled;
  }

  /** Whether the file has times without a zone. */
  get isUsed(): boolean {
    return this.#sensors.size > 0;
  }

  /** Returns the UTC offset of a row's local time, in seconds. Call this method for each row, in file order. */
  offsetOf(clock: number, sensor: string): number {
    const possible = this.#zone.offsetsOf(clock);
    let last = this.#sensors.get(sensor);
    if (last === undefined) {
      last = { clock, step: 0, hour: null, isDescending: false, isSecond: false };
      this.#sensors.set(sensor, last);
    }
    const step = clock - last.clock;
    last.clock = clock;
    let offset = possible[0];
    if (possible.length === 2) offset = possible[this.#isSummer(last, step, `${Math.floor(clock / DAY_SECONDS)} ${sensor}`) ? 0 : 1];
    else last.hour = null;
    if (step !== 0) last.step = step;
    if (offset !== undefined) return offset;
    this.skipped++;
    return this.#zone.offsetOf(clock);
  }

  #isSummer(last: SensorState, step: number, hour: string): boolean {
    if (last.hour !== hour) {
      last.hour = hour;
      last.isSecond = false;
      last.isDescending = (step || last.step) < 0;
      this.single.add(hour);
      this.isDescending = last.isDescending;
    } else if (!last.isSecond && beginsAgain(last, last.isDescending ? -step : step)) {
      last.isSecond = true;
      this.single.delete(hour);
    }
    const settled = this.#settled.get(hour);
    return settled === undefined ? last.isSecond === last.isDescending : settled === 'summer';
  }
}

/**
 * Returns whether the time difference `step` shows that the clock was set back.
 * With hourly readings, setting the clock back makes the same time appear twice, so `step` is 0.
 */
function beginsAgain({ step: usual }: SensorState, step: number): boolean {
  return step <= -HALF_HOUR || (step <= 0 && Math.abs(usual) > HALF_HOUR);
}
