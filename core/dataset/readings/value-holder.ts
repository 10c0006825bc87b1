/**
 * Holds the values of a source that reports only changes (docs/spec/machines.md). It writes down for which time each value held.
 * Invariant: a value holds only up to its next change or the last proof that the connection is alive. So a kill leaves a gap.
 */

import { floorDivide, greater, lesser } from '../table/integers.ts';
import type { ChangeSink } from './machine-readings.ts';
import { type HoldSink, isSameValue, NS_PER_MS, type ReadingValue, type SeriesName } from './readings.ts';

/** Nothing holds between two proofs that lie further apart. The computer has slept, or its clock has jumped. */
export const PROOF_GAP_MS_MAX = 90_000;
const MINUTE_NS = 60_000n * NS_PER_MS;
/** A change that lies further after the written time shows that the machine's clock has jumped. */
const STEP_NS_MAX = 10n * MINUTE_NS;

interface Hold {
  readonly series: SeriesName;
  readonly value: ReadingValue;
  readonly changedNs: bigint;
  /** How far the machine's clock is at least behind this computer's. The hold follows the machine's clock. */
  readonly lagNs: bigint;
  /** The time that is written so far. It is null for a value that was older than its arrival, until the next proof. */
  written: { readonly fromNs: bigint; toNs: bigint } | null;
}

const nsOf = (ms: number, ns = 0) => BigInt(Math.floor(ms)) * NS_PER_MS + BigInt(ns);

export class ValueHolder {
  readonly #holds = new Map<string, Hold>();
  /** The series that have lost their value since the last proof. */
  readonly #lost = new Set<string>();
  #provedNs: bigint | null = null;

  /** All readings of the source must pass through here, also those from its history. */
  into(sink: HoldSink): ChangeSink {
    return {
      setAside: (reason, about) => sink.setAside(reason, about),
      doubt: (reason, about) => sink.doubt?.(reason, about),
      resolve: (reason, series) => sink.resolve?.(reason, series),
      known: (name) => sink.known?.(name),
      keeps: (name) => sink.keeps?.(name) ?? false,
      soldOrigin: (name) => sink.soldOrigin?.(name),
      positionsOf: (list) => sink.positionsOf?.(list),
      isSplit: (name) => sink.isSplit?.(name) ?? false,
      add: (series, ms, ns, value) => {
        const hold = sink.add(series, ms, ns, value) ? this.#holdOf(series) : undefined;
        if (hold !== undefined && nsOf(ms, ns) >= hold.changedNs && !isSameValue(value, hold.value)) this.#lose(sink, hold, nsOf(ms, ns));
      },
      change: (series, ms, ns, value) => {
        const hold = this.#holdOf(series);
        if (sink.add(series, ms, ns, value)) this.#change(sink, hold, series, nsOf(ms, ns), value);
        else if (hold !== undefined) this.#lose(sink, hold);
      },
      lose: (series, sinceMs) => {
        const hold = this.#holdOf(series);
        if (hold !== undefined) this.#lose(sink, hold, Number.isFinite(sinceMs) ? nsOf(sinceMs as number) - hold.lagNs : undefined);
      },
    };
  }

  /** The connection was alive at `ms` by this computer's clock, and all changes before were delivered. Writes once a minute. */
  aliveAt(sink: HoldSink, ms: number): void {
    const nowNs = nsOf(ms);
    const beforeNs = this.#provedNs;
    const isUnbroken = beforeNs !== null && nowNs >= beforeNs && nowNs - beforeNs <= nsOf(PROOF_GAP_MS_MAX);
    for (const hold of this.#holds.values()) {
      const untilNs = nowNs - hold.lagNs;
      if (hold.written !== null && isUnbroken) {
        extend(sink, hold, floorDivide(untilNs, MINUTE_NS) * MINUTE_NS);
        continue;
      }
      this.#end(sink, hold, untilNs);
      const fromNs = greater(hold.changedNs, untilNs);
      hold.written = { fromNs, toNs: fromNs };
    }
    this.#provedNs = nowNs;
    this.#lost.clear();
  }

  /** The connection is lost, or a batch was not stored. With `sink`, the time from the last whole minute to the last proof is kept. */
  loseAll(sink?: HoldSink): void {
    if (sink !== undefined) for (const hold of this.#holds.values()) this.#end(sink, hold);
    this.#holds.clear();
    this.#lost.clear();
    this.#provedNs = null;
  }

  #holdOf({ name, origin }: SeriesName): Hold | undefined {
    const hold = this.#holds.get(name);
    return hold?.series.origin === origin ? hold : undefined;
  }

  #change(sink: HoldSink, before: Hold | undefined, series: SeriesName, changedNs: bigint, value: ReadingValue): void {
    const provedNs = this.#provedNs;
    const written = { fromNs: changedNs, toNs: changedNs };
    if (before === undefined) {
      // A first value can be old. Nobody watched it before it arrived.
      const isFresh = provedNs !== null && changedNs >= provedNs && !this.#lost.has(series.name);
      this.#holds.set(series.name, { series, value, changedNs, lagNs: 0n, written: isFresh ? written : null });
    } else if (changedNs < before.changedNs) {
      // It is unknown which of the two values is the current one.
      this.#lose(sink, before, changedNs);
    } else if (changedNs > before.changedNs || !isSameValue(value, before.value)) {
      if (before.written !== null && changedNs - before.written.toNs <= STEP_NS_MAX) extend(sink, before, changedNs);
      this.#end(sink, before, changedNs);
      this.#holds.set(series.name, { series, value, changedNs, lagNs: greater(0n, (provedNs ?? 0n) - changedNs), written });
    }
  }

  #lose(sink: HoldSink, hold: Hold, atNs?: bigint): void {
    this.#end(sink, hold, atNs);
    this.#holds.delete(hold.series.name);
    this.#lost.add(hold.series.name);
  }

  /** Writes the time up to the last proof, but nothing after `atNs`. Withdraws what is already written after `atNs`. */
  #end(sink: HoldSink, hold: Hold, atNs?: bigint): void {
    const { series, value, written, lagNs } = hold;
    if (written === null) return;
    if (this.#provedNs !== null) extend(sink, hold, lesser(this.#provedNs - lagNs, atNs ?? this.#provedNs));
    const fromNs = greater(written.fromNs, atNs ?? written.toNs);
    if (fromNs < written.toNs) sink.hold(series, { fromNs, toNs: written.toNs, value }, true);
  }
}

function extend(sink: HoldSink, { series, value, written }: Hold, toNs: bigint): void {
  if (written === null || toNs <= written.toNs) return;
  sink.hold(series, { fromNs: written.toNs, toNs, value }, false);
  written.toNs = toNs;
}
