/**
 * Some machines report a sensor only when its value changes. This module remembers each sensor's current value, and records the time range
 * in which that value *held*, meaning that it stayed valid (docs/spec/sources.md). Invariant: a range extends only to the next change, or
 * to the last *heartbeat*, a confirmation that the connection is alive. So if the process is killed, the data has a gap rather than
 * invented values.
 */

import { floorDivide, greater, lesser } from '../table/integers.ts';
import type { ChangeSink } from './machine-readings.ts';
import { type HoldSink, isSameValue, NS_PER_MS, type ReadingValue, type SeriesName } from './readings.ts';

/** No value holds between two heartbeats that are further apart than this, because the computer has slept or its clock has jumped. */
export const HEARTBEAT_GAP_MS_MAX = 90_000;
const MINUTE_NS = 60_000n * NS_PER_MS;
/** If a change comes more than this long after the end of the recorded range, the machine's clock has jumped. */
const STEP_NS_MAX = 10n * MINUTE_NS;

interface Hold {
  readonly series: SeriesName;
  readonly value: ReadingValue;
  readonly changedNs: bigint;
  /** A lower bound for how far the machine's clock is behind this computer's. The recorded range uses the machine's clock. */
  readonly lagNs: bigint;
  /** The time range that is recorded so far. For a value that was already old when it arrived, this is null until the next heartbeat. */
  written: { readonly fromNs: bigint; toNs: bigint } | null;
}

const nsOf = (ms: number, ns = 0) => BigInt(Math.floor(ms)) * NS_PER_MS + BigInt(ns);

export class ValueHolder {
  readonly #holds = new Map<string, Hold>();
  /** The series that have lost their value since the last heartbeat. */
  readonly #lost = new Set<string>();
  #provedNs: bigint | null = null;

  /** Wraps a sink so that it can accept changes. All readings of the source must pass through the wrapper, including historical ones. */
  into(sink: HoldSink): ChangeSink {
    return {
      setAside: (reason, about) => sink.setAside(reason, about),
      doubt: (reason, about) => sink.doubt?.(reason, about),
      resolve: (reason, series) => sink.resolve?.(reason, series),
      known: (name) => sink.known?.(name),
      isUnclaimed: (name) => sink.isUnclaimed?.(name) ?? false,
      soldOrigin: (name) => sink.soldOrigin?.(name),
      hasSoldPosition: (list) => sink.hasSoldPosition?.(list) ?? false,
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

  /**
   * Records a heartbeat: the connection was alive at `ms` by this computer's clock, and all earlier changes were delivered.
   * Extends the recorded ranges once a minute.
   */
  aliveAt(sink: HoldSink, ms: number): void {
    const nowNs = nsOf(ms);
    const beforeNs = this.#provedNs;
    const isUnbroken = beforeNs !== null && nowNs >= beforeNs && nowNs - beforeNs <= nsOf(HEARTBEAT_GAP_MS_MAX);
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

  /**
   * Ends all held values, because the connection is lost or a batch was not stored.
   * If `sink` is given, the ranges are first extended to the last heartbeat.
   */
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
    const heartbeatNs = this.#provedNs;
    const written = { fromNs: changedNs, toNs: changedNs };
    if (before === undefined) {
      // A sensor's first value may be old, and nothing shows that it held before it arrived.
      // Such a value holds only from the next heartbeat.
      const isFresh = heartbeatNs !== null && changedNs >= heartbeatNs && !this.#lost.has(series.name);
      this.#holds.set(series.name, { series, value, changedNs, lagNs: 0n, written: isFresh ? written : null });
    } else if (changedNs < before.changedNs) {
      // The change arrived out of order, so it is unknown which of the two values is current.
      this.#lose(sink, before, changedNs);
    } else if (changedNs > before.changedNs || !isSameValue(value, before.value)) {
      if (before.written !== null && changedNs - before.written.toNs <= STEP_NS_MAX) extend(sink, before, changedNs);
      this.#end(sink, before, changedNs);
      this.#holds.set(series.name, { series, value, changedNs, lagNs: greater(0n, (heartbeatNs ?? 0n) - changedNs), written });
    }
  }

  #lose(sink: HoldSink, hold: Hold, atNs?: bigint): void {
    this.#end(sink, hold, atNs);
    this.#holds.delete(hold.series.name);
    this.#lost.add(hold.series.name);
  }

  /** Extends the recorded range to the last heartbeat, but not beyond `atNs`. Withdraws any part that is already recorded after `atNs`. */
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
