/**
 * Tracks what went wrong while readings arrived from a machine or folder. A "problem" counts the readings of one series that were rejected
 * or doubtful for one reason. A "gap" is a time range in which readings were missed. Both lists are stored with the readings in the
 * journal, so their sizes are limited (docs/spec/sources.md).
 */

import { visibleLine } from '../../../base/visible-text.ts';
import type { Gap, SetAside } from '../../../dataset/readings/readings.ts';

/** Each reason has its own limit, so a frequent one hides no other. */
export const PROBLEMS_PER_REASON_MAX = 50;
const GAPS_MAX = 100;
/** A full queue overflows again and again, so overflows that are at most this far apart count as one gap. */
const OVERFLOW_MS = 60_000;

export interface Problem {
  readonly code: SetAside;
  readonly series: string | null;
  readonly example: string | null;
  /** For a problem with a file: some of the file's series, including all that a feed sells. */
  readonly affects?: readonly string[] | undefined;
  /** When the problem first arose. An old journal does not say. */
  readonly firstMs?: number | undefined;
  readonly lastMs: number;
  readonly isStored: boolean;
  count: number;
  isResolved: boolean;
}

export class Problems {
  /** The problems by reason and series. Within a reason, the most recent problem comes last. */
  readonly #byCode = new Map<SetAside, Map<string | null, Problem>>();

  get isEmpty(): boolean {
    return this.#byCode.size === 0;
  }

  get(code: SetAside, series: string | null): Problem | undefined {
    return this.#byCode.get(code)?.get(series);
  }

  isFull(code: SetAside): boolean {
    return (this.#byCode.get(code)?.size ?? 0) >= PROBLEMS_PER_REASON_MAX;
  }

  /** Adds newer problems. If a reason exceeds its limit, its oldest problems are dropped. */
  merge(later: readonly Problem[]): void {
    for (const problem of later) {
      const bySeries = this.#byCode.getOrInsert(problem.code, new Map());
      const earlier = bySeries.get(problem.series);
      bySeries.delete(problem.series);
      bySeries.set(problem.series, { ...problem, firstMs: (earlier ?? problem).firstMs, count: problem.count + (earlier?.count ?? 0) });
      if (bySeries.size > PROBLEMS_PER_REASON_MAX) bySeries.delete(bySeries.keys().next().value ?? null);
    }
  }

  list(): Problem[] {
    return [...this.#byCode.values()].flatMap((bySeries) => [...bySeries.values()]);
  }
}

export interface CountedGap extends Gap {
  readonly count: number;
}

/**
 * Appends a gap, or merges it with an adjacent gap that has the same reason.
 * If the two concern different series, the result has no `series`.
 */
export function addGap(gaps: CountedGap[], gap: CountedGap): void {
  const nearMs = gap.reason === 'overflow' ? OVERFLOW_MS : 0;
  const at = gaps.findLastIndex(
    ({ reason, fromMs, toMs }) => reason === gap.reason && gap.fromMs <= toMs + nearMs && fromMs <= gap.toMs + nearMs,
  );
  const near = gaps[at];
  if (near === undefined) gaps.push(gap);
  else
    gaps[at] = {
      reason: gap.reason,
      fromMs: Math.min(near.fromMs, gap.fromMs),
      toMs: Math.max(near.toMs, gap.toMs),
      series: near.series === gap.series ? gap.series : undefined,
      count: near.count + gap.count,
    };
  if (gaps.length > GAPS_MAX) gaps.shift();
}

/**
 * Shortens a machine's text, and makes it safe to show.
 * The result is a copy, because a slice would keep the whole original message in memory.
 */
export function excerpt(text: string, lengthMax: number): string {
  return Buffer.from(visibleLine(text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text)).toString();
}
