/** Throttles progress reports, because each report passes through several processes. */

/** The minimum interval between two reports. */
const PACE_MS = 100;

/** Drops reports that come too quickly, but always forwards the first and the last report. */
export function paced(report: (done: number, total: number) => void): typeof report {
  let lastMs = Number.NEGATIVE_INFINITY;
  return (done, total) => {
    const nowMs = performance.now();
    if (done < total && nowMs - lastMs < PACE_MS) return;
    lastMs = nowMs;
    report(done, total);
  };
}
