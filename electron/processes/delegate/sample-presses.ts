/** Invents the readings of the presses in the sample's fleet. One press overheats once, just after the user has asked for the fleet. */
import { sampleFleet } from '../../views.ts';
import type { Simulation } from './simulated-source.ts';

const MINUTE_MS = 60_000;
const HISTORY_MS = 360 * MINUTE_MS;
/** The oil takes this long from its limit to its peak, and as long back. */
const RISE_MINUTES = 30;
const DEGREES_PER_MINUTE = 0.5;
const presses = sampleFleet.customers.flatMap(({ machines }) => machines);

/** Returns a value between -1 and 1 that drifts like a sensor's. Each `seed` gives another curve. */
function drift(minute: number, seed: number): number {
  return 0.7 * Math.sin(minute / 70 + 2 * seed) + 0.2 * Math.sin(minute / 13 + 5 * seed) + 0.1 * Math.sin(7 * minute + seed);
}

/** `minute` counts from the moment at which the hot press reaches its limit. */
function describeReadings(press: string, index: number, minute: number): string {
  const usual = 62 + 4 * index + 3 * drift(minute, index);
  const overheated = sampleFleet.oilLimit + DEGREES_PER_MINUTE * (RISE_MINUTES - Math.abs(minute - RISE_MINUTES));
  const oil = press === sampleFleet.hotMachine ? Math.max(usual, overheated) : usual;
  const pressure = 180 + 8 * drift(minute, index + presses.length);
  return `${press} oil=${oil.toFixed(1)},pressure=${pressure.toFixed(1)}`;
}

export const samplePresses: Simulation = {
  name: sampleFleet.source,
  historyStartMs: (nowMs) => nowMs - HISTORY_MS,
  async open(firstMs) {
    const hotFromMs = firstMs + HISTORY_MS + MINUTE_MS / 2;
    return (atMs) => presses.map((press, index) => `${describeReadings(press, index, (atMs - hotFromMs) / MINUTE_MS)} ${atMs}`).join('\n');
  },
};
