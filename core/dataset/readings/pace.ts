/**
 * Measures the *pace* of a series, which is how often its new readings usually arrive.
 * The health checks use the pace to notice a sensor that has gone silent (docs/spec/health.md). All times follow this computer's clock.
 */

const MINUTE_MS = 60_000;
const PAUSES_KEPT = 16;
/** The first pause is measured only after this time, so that an initial burst of readings does not set the pace. */
const BURST_MS = 5000;

export interface Pace {
  readonly firstMs: number;
  readonly lastMs: number;
  /** The pause before the first arrival of each recent minute, oldest first. So a burst counts once. */
  readonly pausesMs: readonly number[];
}

/**
 * Returns the pace after another arrival. `isHeld` marks an unchanged value of a machine that reports only changes.
 * Such a value is written once a minute but confirmed continuously, so its pause counts as 0.
 */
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

/** Whether the middle half of the known pauses is about equally long. That is rare for a series that is sent only when it changes. */
export function isEven({ pausesMs }: Pace): boolean {
  const sorted = pausesMs.toSorted((left, right) => left - right);
  const quarter = Math.floor((sorted.length - 1) / 4);
  return sorted.length >= 2 && Number(sorted.at(-1 - quarter)) <= 1.25 * Number(sorted[quarter]) + MINUTE_MS;
}

/**
 * Returns the 90th percentile of the recent pauses, which allows for an uneven pace but ignores an outage.
 * Returns null if no pause is known.
 */
export function usualPauseMs({ pausesMs }: Pace): number | null {
  return pausesMs.toSorted((left, right) => left - right)[Math.floor(0.9 * (pausesMs.length - 1))] ?? null;
}
