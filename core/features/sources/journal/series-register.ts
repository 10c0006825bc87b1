/**
 * Decides to which series (the readings of one sensor) an incoming reading belongs, or why it must be rejected (docs/spec/sources.md).
 * The register knows all series in a journal, the store for the readings of one machine or folder (a "source").
 * A series is "sold" if a feed sends it to buyers or partners, and its "origin" identifies the sensor behind its name.
 * The owner can reset a series, which begins a new "epoch", or "continue" it with the readings that arrive under another name.
 * Invariant: a sold series accepts no reading of another type or unit, even if the journal no longer holds the series.
 */

import { visibleLine } from '../../../base/visible-text.ts';
import type { PlausibilityCheck } from '../../../dataset/fields/plausibility.ts';
import { listsAbove } from '../../../dataset/readings/messages/lists.ts';
import { SEPARATOR } from '../../../dataset/readings/messages/sensors.ts';
import type { Series, SeriesKind, SeriesName, SetAside } from '../../../dataset/readings/readings.ts';
import { RecentTimes } from '../../../dataset/readings/recent-times.ts';
import { canMean, isOneUnit } from '../../../dataset/readings/series-units.ts';
import { SERIES_MAX } from '../../../dataset/readings/set-aside.ts';

const UNIT_LENGTH_MAX = 100;
/**
 * A machine may send texts such as `starting` before its first number.
 * If it has sent fewer than this many, the series changes from texts to numbers.
 */
const EARLY_TEXTS_MAX = 100;
/** The epoch that begins when a series changes from texts to numbers. Resets use higher epochs. */
export const NUMBERS_EPOCH = 1;

export interface StoredSeries extends Series, SeriesName {
  /** Only the readings of a series' highest epoch are read. A missing epoch counts as 0. */
  readonly epoch?: number | undefined;
}

/** A series that a feed sells as one of its columns. */
export interface SoldSeries {
  readonly series: string;
  readonly title: string;
  readonly kind: SeriesKind;
  readonly unit: string;
  /** The unit in the journal. The owner may have given the column another one. */
  readonly statedUnit: string | null;
  /** The series' origin in the journal. If an MQTT topic has several sensors, it says which of them has this name. */
  readonly origin?: string | undefined;
}

/** The owner's decision about a reported problem. */
export interface Answer {
  readonly code: string;
  /** Null stands for all series. */
  readonly series: string | null;
  readonly answer: 'keep' | 'split' | 'replace';
  /** The series of the files that the answer is about. */
  readonly affects?: string[] | undefined;
}

export interface SeriesSettings {
  readonly isMachine?: boolean;
  readonly isFolder?: boolean;
  readonly sold?: readonly SoldSeries[];
  readonly resets?: readonly { readonly series: string; readonly epoch: number }[] | undefined;
  readonly continued?: readonly { readonly series: string; readonly from: string }[] | undefined;
  readonly answers?: readonly Answer[] | undefined;
}

export interface KnownSeries {
  series: StoredSeries;
  /** The number of the journal's newest segment file that may hold the series. */
  segment: number;
  /** The series' index in the last batch that contained it. Caching it saves a lookup for each reading. */
  batchIndex: number;
  readings: number;
  readonly times: RecentTimes;
  plausibility: PlausibilityCheck | null;
}

export class SeriesRegister {
  isMachine = false;
  isFolder = false;
  /**
   * The series that are named after a position in a list within a message.
   * They have their own limit, so one long list cannot use up the room for other devices.
   */
  readonly #positional = new Set<string>();
  #soldLists = new Set<string>();
  readonly #known = new Map<string, KnownSeries>();
  #sold = new Map<string, SoldSeries[]>();
  #epochs = new Map<string, number>();
  #targets = new Map<string, string>();
  #continued = new Set<string>();
  #answers = new Map<string | null, Answer[]>();

  configure({ isMachine = false, isFolder = false, sold = [], resets = [], continued = [], answers = [] }: SeriesSettings): void {
    this.isMachine = isMachine;
    this.isFolder = isFolder;
    this.#sold = Map.groupBy(sold, ({ series }) => series);
    this.#soldLists = new Set([...this.#sold.keys(), ...continued.map(({ from }) => from)].flatMap(listsAbove));
    this.#epochs = new Map(resets.map(({ series, epoch }) => [series, epoch]));
    this.#targets = new Map(continued.map(({ series, from }) => [from, series]));
    this.#continued = new Set(this.#targets.values());
    this.#answers = Map.groupBy(answers, ({ series }) => series);
    for (const { series, epoch } of resets) if ((this.get(series)?.epoch ?? 0) < epoch) this.#forget(series);
  }

  get(name: string): StoredSeries | undefined {
    return this.#known.get(name)?.series;
  }

  /** Returns the unit of a series that is stored or sold, and undefined for any other. */
  unitOf(name: string): string | null | undefined {
    const series = this.get(name);
    return series === undefined ? this.#sold.get(name)?.[0]?.statedUnit : series.unit;
  }

  /** Returns the name under which the readings of this name are stored. */
  targetOf(name: string): string {
    return this.#targets.size === 0 ? name : (this.#targets.get(name) ?? name);
  }

  /** Whether the series was stored without a record of its sensor. The first sensor that continues it then claims it. */
  isUnclaimed(name: string): boolean {
    const series = this.get(name);
    return series !== undefined && isUnclaimed(series);
  }

  /** Returns the origin of each series that is stored or sold. */
  origins(): Map<string, string> {
    const origins = new Map<string, string>();
    for (const name of this.#sold.keys()) {
      const origin = this.soldOrigin(name);
      if (origin !== undefined) origins.set(name, origin);
    }
    for (const [name, { series }] of this.#known) origins.set(name, series.origin);
    return origins;
  }

  isContinued(name: string): boolean {
    return this.#continued.has(name);
  }

  isSold(name: string): boolean {
    return this.#sold.has(name);
  }

  /** Whether a feed sells, or a series continues, a position of this list in a message. */
  hasSoldPosition(list: string): boolean {
    return this.#soldLists.has(list);
  }

  get answers(): Answer[] {
    return [...this.#answers.values()].flat();
  }

  soldOrigin(name: string): string | undefined {
    return this.#sold.get(name)?.find(({ origin }) => origin !== undefined)?.origin;
  }

  isSplit(name: string): boolean {
    return this.#answers.get(name)?.some(({ answer }) => answer === 'split') ?? false;
  }

  /** Whether the owner wants no more warnings of this problem. */
  isAccepted(code: SetAside, series: string | null): boolean {
    if (this.#answers.size === 0) return false;
    const answerFor = (name: string | null) => this.#answers.get(name)?.find((each) => each.code === code);
    return (answerFor(series) ?? answerFor(null))?.answer === 'keep';
  }

  /** Returns the series for a reading, which it creates if necessary, or the reason to reject the reading. */
  admit(given: SeriesName, kind: SeriesKind): KnownSeries | SetAside {
    if (this.#continued.size > 0 && this.#continued.has(given.name)) return 'replaced';
    const name = this.targetOf(given.name);
    const known = this.#known.get(name);
    const sender = name === given.name ? known : this.#known.get(given.name);
    if (sender !== undefined && sender.series.origin !== given.origin) {
      const { series } = sender;
      if (!isUnclaimed(series) || !(series.origin === '' || given.origin.startsWith(series.origin + SEPARATOR))) return 'other-series';
      sender.series = structuredClone({ ...series, origin: given.origin, epoch: series.epoch ?? 0 });
    }
    if (known?.series.kind === kind && known.series.unit === given.unit) return known;
    if ((given.unit ?? '').length > UNIT_LENGTH_MAX) return 'name';
    if (known !== undefined) return known.series.kind === kind && isOneUnit(known.series.unit, given.unit) ? known : 'other-kind';
    if (this.#isFullFor(name) && !this.#sold.has(name)) return 'too-many';
    if (name === '' || name !== visibleLine(name)) return 'name';
    if (!this.#fitsFeeds(name, kind, given.unit)) return 'other-kind';
    // Another sensor must not take over a sold series' name.
    // A direct connection to a machine has checked this already, before the reading gets here.
    if (!this.isMachine && name === given.name && (this.soldOrigin(name) || given.origin) !== given.origin) return 'other-series';
    const epoch = this.#epochs.get(name) ?? 0;
    // Copy the strings, because the name is a slice that would keep the request's whole text in memory.
    return this.#begin(structuredClone({ name, kind, unit: given.unit, origin: given.origin, epoch }));
  }

  /** Lets a machine's series take its first unit, or change from texts to numbers. Returns undefined if the series stays as it is. */
  adapt(name: string, kind: SeriesKind, unit: string | null): { readonly code: SetAside; readonly readings: number } | undefined {
    const known = this.#known.get(name);
    if (!this.isMachine || known === undefined || !this.#fitsFeeds(name, kind, unit)) return undefined;
    const { series, readings } = known;
    if (series.kind === kind && series.unit === null) {
      known.series = structuredClone({ ...series, unit });
      return { code: 'new-unit', readings };
    }
    if (series.kind === kind || kind === 'text' || (series.epoch ?? 0) > 0 || readings >= EARLY_TEXTS_MAX) return undefined;
    this.#begin(structuredClone({ ...series, kind, unit, epoch: NUMBERS_EPOCH })).segment = known.segment;
    return { code: 'early-text', readings };
  }

  /** Notes that a segment holds the series. Returns undefined if a later epoch has begun. */
  noteStored(series: StoredSeries, segment: number): KnownSeries | undefined {
    let known = this.#known.get(series.name);
    if (known?.series !== series) {
      const ahead = (series.epoch ?? 0) - (known?.series.epoch ?? this.#epochs.get(series.name) ?? 0);
      if (ahead < 0) return undefined;
      if (known === undefined || ahead > 0) known = this.#begin(series);
      else if (known.series.unit === null || (isUnclaimed(known.series) && !isUnclaimed(series))) known.series = series;
    }
    known.segment = segment;
    return known;
  }

  forgetUpTo(segment: number): void {
    for (const [name, known] of this.#known) if (known.segment <= segment) this.#forget(name);
  }

  #forget(name: string): void {
    this.#known.delete(name);
    this.#positional.delete(name);
  }

  #isFullFor(name: string): boolean {
    if (!this.isMachine || this.#known.size < SERIES_MAX) return this.#known.size >= SERIES_MAX;
    return (listsAbove(name).length > 0 ? this.#positional.size : this.#known.size - this.#positional.size) >= SERIES_MAX;
  }

  #begin(series: StoredSeries): KnownSeries {
    const known = { series, segment: 0, batchIndex: 0, readings: 0, times: new RecentTimes(), plausibility: null };
    this.#known.set(series.name, known);
    if (listsAbove(series.name).length > 0) this.#positional.add(series.name);
    return known;
  }

  #fitsFeeds(name: string, kind: SeriesKind, unit: string | null): boolean {
    return (this.#sold.get(name) ?? []).every((column) => {
      if (column.kind !== kind) return false;
      if (column.statedUnit !== null) return isOneUnit(column.statedUnit, unit);
      return unit === null || column.unit === '' || canMean(unit, column);
    });
  }
}

export function isUnclaimed({ epoch, origin }: StoredSeries): boolean {
  return epoch === undefined || origin === '';
}
