/** Measures how often new readings of a series arrive (docs/spec/health.md). All times follow this computer's clock. */

const MINUTE_MS = 60_000;
const PAUSES_KEPT = 16;
/** Arrivals that have lasted this long are more than one burst. */
const BURST_MS = 5000;

export interface Pace {
  readonly firstMs: number;
  readonly lastMs: number;
  /** The pause before the first arrival of each recent minute, oldest first. So a burst counts once. */
  readonly pausesMs: readonly number[];
}

/** A held value is written once a minute, but confirmed all the time. It therefore has no pause. */
export function withArrival(pace: Pace | undefined, atMs: number, isHeld: boolean): Pace {
  if (pace === undefined) return { firstMs: atMs, lastMs: atMs, pausesMs: [] };
  const { firstMs, lastMs, pausesMs } = pace;
  const isNewMinute = Math.floor(atMs / MINUTE_MS) > Math.floor(lastMs / MINUTE_MS);
  const isSampled = pausesMs.length === 0 ? atMs - firstMs >= BURST_MS : isNewMinute;
  return { firstMs, lastMs: atMs, pausesMs: isSampled ? [...pausesMs, isHeld ? 0 : atMs - lastMs].slice(-PAUSES_KEPT) : pausesMs };
}

export function joinPaces(earlier: Pace | undefined, later: Pace): Pace {
  if (earlier === undefined) return later;
  const pausesMs = [...withArrival(earlier, later.firstMs, false).pausesMs, ...later.pausesMs].slice(-PAUSES_KEPT);
  return { firstMs: earlier.firstMs, lastMs: later.lastMs, pausesMs };
}

/** Returns a long pause but not the longest, so an uneven pace counts and an outage does not. Null if no pause is known. */
export function usualPauseMs({ pausesMs }: Pace): number | null {
  return pausesMs.toSorted((left, right) => left - right)[Math.floor(0.9 * (pausesMs.length - 1))] ?? null;
}
