/**
 * Records the chain's *pace*: the throughput and transaction latency of recent blocks, as one validator sees them.
 * The history is bounded and lives in memory, so a restart clears it.
 * This file also merges the histories of several validators, and turns a history into a time series.
 */
import type { Hex } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import type { FinalBlock } from './final-blocks.ts';
import { mempoolTransactionsMax, paceBlocksMax } from './limits.ts';

/** A summary of transaction latencies. A latency is the time from submitting a transaction until it is final. */
interface LatencySummary {
  readonly count: number;
  readonly totalMs: number;
  readonly leastMs: number;
  readonly greatestMs: number;
}

export interface BlockPace {
  readonly height: number;
  /** The time at which the block became final on this validator, in Unix milliseconds. */
  readonly atMs: number;
  readonly transactions: number;
  readonly gasUsed: number;
  /** The latencies of the transactions that were submitted to this validator. Null if there were none. */
  readonly waits: LatencySummary | null;
}

/** The statistics of a validator's recent blocks. */
export interface Pace {
  /** The history is complete from this time on. The time is in Unix milliseconds. */
  readonly sinceMs: number;
  readonly blocks: readonly BlockPace[];
}

/** The ledger events that the history needs. */
export interface FollowedLedger {
  onSubmitted(listener: (raw: Uint8Array) => void): void;
  onBlock(listener: (block: FinalBlock) => void): unknown;
}

/** Records statistics as blocks become final. */
export class PaceHistory {
  readonly #clock: Clock;
  #sinceMs: number;
  #blocks: BlockPace[] = [];
  /**
   * The submission time of each transaction, oldest first.
   * Some transactions never become final, so the oldest entry is evicted when the map is full.
   */
  readonly #submittedAtMs = new Map<Hex, number>();

  constructor(ledger: FollowedLedger, clock: Clock, hashOf: (raw: Uint8Array) => Hex) {
    this.#clock = clock;
    this.#sinceMs = clock.nowMs();
    ledger.onSubmitted((raw) => {
      this.#submittedAtMs.set(hashOf(raw), clock.nowMs());
      if (this.#submittedAtMs.size > mempoolTransactionsMax) this.#submittedAtMs.delete(this.#submittedAtMs.keys().next().value as Hex);
    });
    ledger.onBlock((block) => this.#add(block));
  }

  /** Returns the statistics of the blocks that became final at or after `atMs`, oldest first. */
  since(atMs: number): Pace {
    return { sinceMs: this.#sinceMs, blocks: this.#blocks.filter((block) => block.atMs >= atMs) };
  }

  #add({ block: { header }, transactions }: FinalBlock): void {
    const atMs = this.#clock.nowMs();
    let waits: LatencySummary | null = null;
    for (const { hash } of transactions) {
      const submittedAtMs = this.#submittedAtMs.get(hash);
      if (submittedAtMs === undefined) continue;
      this.#submittedAtMs.delete(hash);
      // The difference can be negative if the clock was set back.
      const waitMs = Math.max(0, atMs - submittedAtMs);
      waits = mergeLatencies(waits, { count: 1, totalMs: waitMs, leastMs: waitMs, greatestMs: waitMs });
    }
    this.#blocks.push({ height: header.height, atMs, transactions: transactions.length, gasUsed: Number(header.gasUsed), waits });
    if (this.#blocks.length <= 2 * paceBlocksMax) return;
    this.#blocks = this.#blocks.slice(-paceBlocksMax);
    this.#sinceMs = (this.#blocks[0] as BlockPace).atMs;
  }
}

/**
 * Merges the histories of several validators.
 * For each block, keeps the earliest time at which a validator saw it become final, and combines the latencies from all validators.
 */
export function mergePaces(paces: readonly Pace[]): Pace | null {
  if (paces.length === 0) return null;
  const blocks = new Map<number, BlockPace>();
  for (const block of paces.flatMap((pace) => pace.blocks)) {
    const known = blocks.get(block.height);
    blocks.set(
      block.height,
      known === undefined ? block : { ...known, atMs: Math.min(known.atMs, block.atMs), waits: mergeLatencies(known.waits, block.waits) },
    );
  }
  return {
    sinceMs: Math.min(...paces.map(({ sinceMs }) => sinceMs)),
    blocks: [...blocks.values()].sort((left, right) => left.height - right.height),
  };
}

/** A time series with one array element per interval. */
interface PaceSeries {
  /** The middle of each interval, in Unix milliseconds. */
  readonly at: readonly number[];
  /** Final transactions per second, or null for an interval before the start of the history. */
  readonly perSecond: readonly (number | null)[];
  /** The minimum and maximum latency in milliseconds, or null for an interval in which no latency was measured. */
  readonly leastMs: readonly (number | null)[];
  readonly greatestMs: readonly (number | null)[];
  /** Totals for the whole period. */
  readonly blocks: number;
  readonly transactions: number;
  readonly gasUsed: number;
  readonly waits: LatencySummary | null;
}

/** Splits a period into `parts` equal intervals, and returns the statistics of each interval. */
export function paceSeries({ sinceMs, blocks }: Pace, time: { fromMs: number; toMs: number; parts: number }): PaceSeries {
  const { fromMs, toMs, parts } = time;
  const partMs = (toMs - fromMs) / parts;
  const within = blocks.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  const counts = new Array<number>(parts).fill(0);
  const waits = new Array<LatencySummary | null>(parts).fill(null);
  for (const block of within) {
    const part = Math.min(parts - 1, Math.floor((block.atMs - fromMs) / partMs));
    counts[part] = (counts[part] as number) + block.transactions;
    waits[part] = mergeLatencies(waits[part] as LatencySummary | null, block.waits);
  }
  return {
    at: counts.map((_, part) => Math.round(fromMs + (part + 0.5) * partMs)),
    perSecond: counts.map((count, part) => (fromMs + (part + 1) * partMs <= sinceMs ? null : (count * 1000) / partMs)),
    leastMs: waits.map((wait) => wait?.leastMs ?? null),
    greatestMs: waits.map((wait) => wait?.greatestMs ?? null),
    blocks: within.length,
    transactions: within.reduce((sum, block) => sum + block.transactions, 0),
    gasUsed: within.reduce((sum, block) => sum + block.gasUsed, 0),
    waits: waits.reduce(mergeLatencies, null),
  };
}

function mergeLatencies(left: LatencySummary | null, right: LatencySummary | null): LatencySummary | null {
  if (left === null || right === null) return left ?? right;
  return {
    count: left.count + right.count,
    totalMs: left.totalMs + right.totalMs,
    leastMs: Math.min(left.leastMs, right.leastMs),
    greatestMs: Math.max(left.greatestMs, right.greatestMs),
  };
}
