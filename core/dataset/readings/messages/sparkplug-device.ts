/**
 * Turns the metrics of one device into readings, for the industrial MQTT protocol Sparkplug B (docs/spec/sources.md#machines).
 * A device first sends a *birth* message, which declares each metric's name, type, unit and numeric *alias*.
 * Later messages may carry only the alias, so this module remembers the declarations.
 * Devices report only changes, so a value is *held*: it stays valid until the next change, or until it is reported as lost.
 */

import type { ChangeSink } from '../machine-readings.ts';
import type { SeriesName, SetAside } from '../readings.ts';
import type { Levels } from './levels.ts';
import { isSingleValue, type Metric, ownTypeOf, TEMPLATE, valueOfMetric } from './sparkplug-payload.ts';
import type { When } from './times.ts';
import { seriesBelow } from './values.ts';

export const NAME_LENGTH_MAX = 300;
const UNIT_LENGTH_MAX = 100;
const CONTROL = /^(?:bdSeq$|(?:Node|Device) Control\/)/;

interface Definition {
  readonly name: string;
  readonly type: number;
  /** Null for a metric that is not a reading, such as a control command. */
  series: SeriesName | null;
}

/** What the metrics of one message share. `holds` says whether its values stay valid until their next change. */
export interface MessageContext {
  readonly sentMs: number | undefined;
  readonly arrival: When;
  /** When the previous message arrived from the edge node, the gateway that publishes for this device. */
  readonly heardMs: number;
  /** Whether the message is known to follow the remembered birth. Only then can its aliases be trusted. */
  readonly isOfBirth: boolean;
  readonly holds: boolean;
  readonly levels: Levels;
  readonly sink: ChangeSink;
}

/** The state of one Sparkplug device. The metrics of the edge node itself are treated as a device too. */
export class Device {
  /** Whether the remembered birth is still valid. False if there was no birth, or if a later birth may have been missed. */
  isCurrent = false;
  bornMs: number | undefined;
  /** How much this device counts towards the memory limit: its remembered metrics, plus one. */
  size = 1;
  readonly #root: SeriesName;
  readonly #byName = new Map<string, Definition>();
  /** Maps each alias to its metric, or to the reason why the alias cannot be used. */
  readonly #byAlias = new Map<bigint, Definition | SetAside>();
  readonly #held = new Set<SeriesName>();
  #isComplete = true;

  constructor(root: SeriesName) {
    this.#root = root;
  }

  /** Remembers the metrics of a birth, until the size has reached `sizeMax`. */
  define(metrics: readonly Metric[], sizeMax: number, prefix = ''): void {
    for (const metric of metrics) {
      this.#isComplete &&= this.size < sizeMax;
      if (!this.#isComplete) return;
      const name = prefix + (metric.name ?? '');
      if (metric.isHistorical && !metric.name) continue;
      const definition = this.#byName.get(name) ?? (metric.name ? this.#definitionOf(metric, name, null) : 'bad-message');
      this.size++;
      if (metric.alias !== undefined) {
        // If two metrics declare the same alias, the alias is ambiguous, so mark it as unusable.
        const isShared = (this.#byAlias.get(metric.alias) ?? definition) !== definition;
        this.#byAlias.set(metric.alias, isShared ? 'no-birth' : definition);
      }
      if (typeof definition === 'string') continue;
      this.#byName.set(name, definition);
      if (metric.members !== undefined) this.define(metric.members, sizeMax, `${name}/`);
    }
  }

  /**
   * Returns whether a metric uses its alias differently than the birth declared.
   * This reveals a missed birth, even if no sequence number is missing.
   */
  contradicts({ name, alias, type }: Metric): boolean {
    if (alias === undefined) return false;
    const definition = this.#byAlias.get(alias);
    if (definition === undefined) return !name && this.#isComplete;
    if (typeof definition === 'string') return false;
    return name ? name !== definition.name : (type || definition.type) !== definition.type;
  }

  loseHeld(sink: ChangeSink, sinceMs?: number): void {
    for (const series of this.#held) sink.lose(series, sinceMs);
    this.#held.clear();
  }

  /** Call this when the connection is lost. The caller is responsible for ending the held values. */
  reset(): void {
    this.isCurrent = false;
    this.#held.clear();
  }

  take(metric: Metric, context: MessageContext, prefix = ''): void {
    const { sink, heardMs } = context;
    const name = metric.name ? prefix + metric.name : undefined;
    const definition = name === undefined ? this.#findAlias(metric, context) : this.#findName(metric, name, context);
    if (typeof definition === 'string') {
      sink.setAside(definition, { series: this.#root.name, example: exampleOf(metric) });
      // The unknown alias may have changed any of the held values, so end them all.
      if (name === undefined && definition === 'no-birth') this.loseHeld(sink, heardMs);
    } else if (metric.members !== undefined) {
      const inner = { ...context, sentMs: metric.ms ?? context.sentMs };
      const marks = { ...(metric.isHistorical && { isHistorical: true }), ...(metric.isBad && { isBad: true }) };
      const flagged = metric.flag && { flag: metric.flag };
      for (const member of metric.members) this.take({ ...flagged, ...member, ...marks }, inner, `${definition.name}/`);
    } else if (definition.series !== null) {
      this.#give(metric, definition, this.#seriesOf(metric, definition, definition.series, sink), context);
    } else if (definition.type === TEMPLATE && (metric.isNull || metric.isBad)) {
      // A template instance is a metric that contains other metrics. This one is null or bad, so its members have lost their values.
      // That is rare, so we simply end all held values of the device.
      if (!metric.isHistorical) this.loseHeld(sink, heardMs);
    }
  }

  #findAlias({ alias }: Metric, { isOfBirth }: MessageContext): Definition | SetAside {
    if (!isOfBirth || alias === undefined) return 'no-birth';
    return this.#byAlias.get(alias) ?? (this.#isComplete ? 'no-birth' : 'too-many');
  }

  #findName(metric: Metric, name: string, { isOfBirth, sink }: MessageContext): Definition | SetAside {
    const declared = this.#byName.get(name);
    if (declared !== undefined && (isOfBirth || (metric.type || declared.type) === declared.type)) return declared;
    if (declared?.series && this.#held.delete(declared.series)) sink.lose(declared.series);
    // Usually only a birth states the unit, so reuse the unit that the series already has.
    const known = declared?.series ?? sink.known?.(seriesBelow(this.#root, name).name);
    return this.#definitionOf(metric, name, known?.unit ?? null);
  }

  #definitionOf(metric: Metric, name: string, knownUnit: string | null): Definition | SetAside {
    if (name.length > NAME_LENGTH_MAX || (metric.unit ?? '').length > UNIT_LENGTH_MAX) return 'name';
    const type = ownTypeOf(metric);
    if (CONTROL.test(name)) return { name, type: type ?? 0, series: null };
    if (type === undefined) return metric.isNull ? 'no-value' : 'no-birth';
    return { name, type, series: isSingleValue(type) ? seriesBelow(this.#root, name, metric.unit || knownUnit) : null };
  }

  /** Returns the metric's series, with the new unit if the unit has changed. The store of readings decides whether to accept that unit. */
  #seriesOf(metric: Metric, definition: Definition, declared: SeriesName, sink: ChangeSink): SeriesName {
    if (metric.unit === undefined || (metric.unit || null) === declared.unit) return declared;
    const series = { ...declared, unit: metric.unit.slice(0, UNIT_LENGTH_MAX + 1) || null };
    if (metric.isHistorical) return series;
    definition.series = series;
    if (this.#held.delete(declared)) sink.lose(declared);
    return series;
  }

  #give(metric: Metric, definition: Definition, series: SeriesName, { sentMs, arrival, holds, levels, sink }: MessageContext): void {
    const ms = metric.ms ?? (metric.isHistorical ? undefined : sentMs);
    const when = ms !== undefined ? { ms, ns: 0 } : metric.isHistorical ? 'no-time' : arrival;
    const value =
      metric.isNull || (metric.type || definition.type) !== definition.type ? null : valueOfMetric(definition.type, metric.sent);
    if (metric.isBad || value === null || typeof when === 'string') {
      if (!metric.isHistorical && this.#held.delete(series)) sink.lose(series, ms);
      if (when === 'retained') return;
      const reason = metric.isBad ? 'bad-quality' : typeof when === 'string' ? when : 'no-value';
      sink.setAside(reason, { series: series.name, example: exampleOf(metric) });
      return;
    }
    if (metric.flag === undefined) levels.trust(series, value);
    else if (!levels.admits(series, value, metric.flag, sink)) {
      if (!metric.isHistorical && this.#held.delete(series)) sink.lose(series, ms);
      return;
    }
    if (holds && !metric.isHistorical && this.#byName.get(definition.name) === definition) {
      this.#held.add(series);
      sink.change(series, when.ms, when.ns, value);
    } else sink.add(series, when.ms, when.ns, value);
  }
}

function exampleOf({ name, alias, isNull, sent }: Metric): string {
  return `${name || `alias ${alias ?? '?'}`} = ${isNull || sent === undefined ? 'null' : sent.value}`;
}
