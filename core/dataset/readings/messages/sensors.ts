/**
 * Gives each sensor its own series when several sensors share one MQTT topic (docs/spec/messages.md).
 * Sensors are told apart by *labels*, which are fields such as `deviceId`.
 * The first sensor *claims* the plain series name, and later sensors get their label values appended to it.
 * The labels are written into the series' `origin`, an internal identifier that is stored with the readings, so a claim survives a restart.
 */

import { BoundedMap } from '../../fields/bounded-map.ts';
import type { ReadingSink, SeriesName } from '../readings.ts';
import { NAME_LENGTH_MAX } from '../set-aside.ts';
import type { Label } from './labels.ts';
import { isTime, type Time, type When } from './times.ts';
import { seriesBelow, shortened } from './values.ts';

/**
 * Separates the parts of an origin: the path, the labels, and the marker for a series of codes.
 * A tab is safe, because no stored name contains one.
 */
export const SEPARATOR = '\t';
const POSITIONS_MAX = 64;

/** The labels that apply to a value. */
export interface Identity {
  readonly labels: readonly Label[];
  /** Equal labels give equal keys. */
  readonly key: string;
  /** Whether the owner has configured which fields are labels, instead of leaving that to the detection. */
  readonly isChosen: boolean;
  /**
   * `possible` has the paths of the labels that may or may not name a sensor. `certain` is this identity without those labels.
   * Both are null if all labels are certain.
   */
  readonly possible: ReadonlySet<string> | null;
  readonly certain: Identity | null;
  /** A label that may number consecutive samples or process phases, rather than sensors. */
  readonly serial: Label | undefined;
}

export function identityOf(labels: readonly Label[], isChosen: boolean): Identity {
  let key = isChosen ? SEPARATOR : '';
  for (const { path, value } of labels) key += `${path}\n${value}\n`;
  const serial = labels.find(({ maySucceed }) => maySucceed);
  if (labels.every(isSure)) return { labels, key, isChosen, possible: null, certain: null, serial };
  const possible = new Set(labels.filter((label) => !isSure(label)).map(({ path }) => path));
  return { labels, key, isChosen, possible, certain: identityOf(labels.filter(isSure), isChosen), serial };
}

/** The list entry that a value lies in, if its position is part of the plain name. */
export interface Slot {
  readonly list: SeriesName;
  readonly entry: SeriesName;
}

export interface SensorOptions {
  readonly picks?: readonly string[] | undefined;
  /**
   * Set while the owner browses for series to record. All sensors that share a name then get their labels appended, because a different
   * sensor may claim the plain name once recording starts.
   */
  readonly isBrowsing?: boolean | undefined;
}

interface Attribution {
  readonly series: SeriesName;
  /** Set if the value may not belong to the series. It shows the label that differs. */
  readonly question: string | null;
}

interface Claim {
  readonly origin: string;
  readonly labels: Label[];
  isShared: boolean;
}

export class Sensors {
  readonly #picks: ReadonlySet<string>;
  readonly #isBrowsing: boolean;
  readonly #claims = new BoundedMap<Claim>(32);
  readonly #settled = new BoundedMap<Map<string, Attribution>>(16);
  readonly #identities = new BoundedMap<Identity>(4);
  readonly #successions = new BoundedMap<Succession>(4);

  constructor({ picks, isBrowsing = false }: SensorOptions) {
    this.#picks = new Set(picks);
    this.#isBrowsing = isBrowsing;
  }

  /**
   * Returns the identity for a set of labels.
   * Reuses the series' last identity if the labels are the same, which saves looking up a new key for each value.
   */
  identityAt({ origin }: SeriesName, labels: readonly Label[], isChosen: boolean): Identity {
    const last = this.#identities.get(origin);
    const isSame = ({ path, value, strength }: Label, at: number) =>
      labels[at]?.value === value && labels[at].path === path && labels[at].strength === strength;
    if (last?.labels.length === labels.length && last.isChosen === isChosen && last.labels.every(isSame)) return last;
    const identity = identityOf(labels, isChosen);
    this.#identities.grow(2 * identity.key.length);
    return this.#identities.set(origin, identity);
  }

  /** Returns the series in which to store a value, given its plain name and its labels. */
  attribute(plain: SeriesName, slot: Slot | null, given: Identity, when: When, sink: ReadingSink): Attribution {
    const identity = given.serial === undefined ? given : this.#withoutSuccession(plain, given, given.serial, when, sink);
    const settled = this.#settled.get(identity.key) ?? this.#settled.set(identity.key, new Map());
    const earlier = settled.get(plain.origin);
    if (earlier?.series.unit === plain.unit) return earlier;
    const attribution = this.#decide(plain, slot, identity, sink);
    if (attribution.question === null && !this.#isBrowsing && (plain.unit?.length ?? 0) <= NAME_LENGTH_MAX) {
      settled.set(plain.origin, attribution);
      this.#settled.grow(200 + 2 * plain.origin.length);
    }
    return attribution;
  }

  /**
   * Handles a label that numbers consecutive samples or phases, rather than sensors.
   * Its value is replaced by the first one, so that the readings continue the same series.
   */
  #withoutSuccession(plain: SeriesName, identity: Identity, serial: Label, when: When, sink: ReadingSink): Identity {
    const { labels, isChosen } = identity;
    const others = labels.filter((label) => label !== serial && isSure(label));
    const key = `${plain.origin}\n${identityOf(others, false).key}`;
    const succession = this.#successions.get(key) ?? this.#successions.set(key, new Succession());
    if (succession.namesSensors || sink.isSplit?.(plain.name)) return identity;
    const first = this.#claimOn(plain, sink)?.labels.find(({ path }) => path === serial.path) ?? serial;
    const own = seriesWithLabels(plain, null, labels.filter(isSure));
    const hasOwnSeries = first.value !== serial.value && this.#claimOn(own, sink) !== undefined;
    if (hasOwnSeries || this.#picks.has(own.name)) succession.namesSensors = true;
    else succession.note(serial, when);
    const asFirst = labels.map((label) => (label === serial ? { ...serial, value: first.value } : label));
    if (!succession.namesSensors) return identityOf(asFirst, isChosen);
    if (succession.isMixed) sink.doubt?.('unclear-sensor', { series: plain.name, example: `${serial.path}: ${serial.value}` });
    return identity;
  }

  #decide(plain: SeriesName, slot: Slot | null, { labels, isChosen }: Identity, sink: ReadingSink): Attribution {
    const claim = this.#claimOn(plain, sink);
    if (isChosen && labels.length === 0) return { series: { ...plain, origin: claim?.origin ?? plain.origin }, question: null };
    const isSplit = sink.isSplit?.(plain.name) === true;
    const certain = labels.filter(isSure);
    const sure = isSplit && certain.length === 0 ? labels.filter(({ strength }) => strength !== 'counter') : certain;
    const claimed = claim?.labels.filter(isSure) ?? [];
    if (sure.length === 0) return claimed.length > 0 ? missingLabelQuestion(plain, claimed, sure) : this.#join(plain, labels, sink);

    const own = seriesWithLabels(plain, slot, sure);
    const isPicked = this.#picks.has(own.name) && !this.#picks.has(plain.name);
    if (isSplit || isPicked || this.#claimOn(own, sink) !== undefined) return this.#join(own, labels, sink);
    for (const candidate of this.#placesOf(plain, slot)) {
      const held = this.#claimOn(candidate, sink);
      if (held === undefined || !isClaimedBy(held, sure, isChosen)) continue;
      return this.#join(this.#isBrowsing && held.isShared ? own : candidate, labels, sink);
    }
    if (claim === undefined) return this.#join(isChosen ? own : plain, labels, sink);
    if (!isChosen && claimed.length > 0 && conflictOf(claimed, sure) === null) return missingLabelQuestion(plain, claimed, sure);
    claim.isShared = true;
    // The owner chose to record the plain name, but another sensor has claimed it.
    // Warn, because the owner may have seen only this sensor under that name when choosing.
    if (!isChosen && this.#picks.has(plain.name) && !this.#picks.has(own.name))
      sink.doubt?.('unclear-sensor', { series: plain.name, example: conflictOf(claimed, sure) ?? own.name });
    return this.#join(own, labels, sink);
  }

  /** Yields the names that a sensor may already have claimed. A sensor that moves within a list keeps the name of its first position. */
  *#placesOf(plain: SeriesName, slot: Slot | null): Generator<SeriesName> {
    yield plain;
    if (slot === null || Number(slot.entry.name.slice(slot.list.name.length + 1)) >= POSITIONS_MAX) return;
    for (let at = 0; at < POSITIONS_MAX; at++) yield moved(plain, slot.entry, seriesBelow(slot.list, String(at)));
  }

  /** Claims the series, or checks the labels against its claim. */
  #join(series: SeriesName, labels: readonly Label[], sink: ReadingSink): Attribution {
    const claim = this.#claimOn(series, sink) ?? this.#remember(series, originOf(series, labels), [...labels]);
    const question = conflictOf(claim.labels, labels);
    if (question !== null) return { series, question };
    if (claim.labels.length < 100) claim.labels.push(...labels.filter(({ path }) => !claim.labels.some((each) => each.path === path)));
    return { series: { ...series, origin: claim.origin }, question: null };
  }

  #claimOn(series: SeriesName, sink: ReadingSink): Claim | undefined {
    const claim = this.#claims.get(series.origin);
    if (claim !== undefined) return claim;
    const [path, stored] = (sink.known?.(series.name)?.origin ?? sink.soldOrigin?.(series.name))?.split(SEPARATOR) ?? [];
    if (path !== series.origin || sink.isUnclaimed?.(series.name)) return undefined;
    const entries: [string, string, Label['strength']][] = stored ? JSON.parse(stored) : [];
    const labels = entries.map(([path, value, strength]) => ({ path, value, strength }));
    return this.#remember(series, originOf(series, labels), labels);
  }

  #remember(series: SeriesName, origin: string, labels: Label[]): Claim {
    this.#claims.grow(origin.length);
    return this.#claims.set(series.origin, { origin, labels, isShared: false });
  }
}

/** Returns the series as it would be named below `parent` instead of `entry`. */
export function moved({ name, unit, origin }: SeriesName, entry: SeriesName, parent: SeriesName): SeriesName {
  return { name: parent.name + name.slice(entry.name.length), unit, origin: parent.origin + origin.slice(entry.origin.length) };
}

function seriesWithLabels(plain: SeriesName, slot: Slot | null, labels: readonly Label[]): SeriesName {
  const { name, unit, origin } = slot === null ? plain : moved(plain, slot.entry, slot.list);
  const values = labels.toSorted((left, right) => (left.path < right.path ? -1 : 1)).map(({ value }) => value);
  return {
    name: shortened(`${name} ${values.join(' ')}`, NAME_LENGTH_MAX),
    unit,
    origin: `${origin}\n${JSON.stringify(values)}`,
    pick: plain.name,
  };
}

function originOf({ origin }: SeriesName, labels: readonly Label[]): string {
  return labels.length === 0
    ? origin
    : origin + SEPARATOR + JSON.stringify(labels.map(({ path, value, strength }) => [path, value, strength]));
}

function isSure({ strength }: Label): boolean {
  return strength === 'sure';
}

function isClaimedBy({ labels }: Claim, sure: readonly Label[], isChosen: boolean): boolean {
  const hasAll = sure.every(({ path, value }) => labels.some((each) => each.path === path && each.value === value));
  return hasAll && (isChosen || labels.filter(isSure).length <= sure.length);
}

function conflictOf(claimed: readonly Label[], labels: readonly Label[]): string | null {
  for (const { path, value } of labels) {
    const other = claimed.find((each) => each.path === path && each.value !== value);
    if (other !== undefined) return `${path}: ${other.value} → ${value}`;
  }
  return null;
}

/** Builds the question for a label that occurs either in the series' claim or in the current message, but not in both. */
function missingLabelQuestion(series: SeriesName, claimed: readonly Label[], labels: readonly Label[]): Attribution {
  const lost = claimed.find(({ path }) => !labels.some((each) => each.path === path));
  const added = labels.find(({ path }) => !claimed.some((each) => each.path === path));
  return { series, question: lost === undefined ? `${added?.path}: ? → ${added?.value}` : `${lost.path}: ${lost.value} → ?` };
}

const HISTORY_LENGTH = 16;

/**
 * In a machine's messages, a field such as `phase` or `probeNr` can have two meanings. It may number consecutive process phases or samples,
 * whose readings belong in one series. Or it may name sensors that measure in parallel, and need a series each. This class decides between
 * the two from the order in which the field's values arrive (docs/spec/messages.md).
 * An instance tracks the values of one such field for one series.
 */
class Succession {
  /** Whether the field has turned out to name sensors. This decision is final. */
  namesSensors = false;
  readonly #history: string[] = [];
  #time: Time | null = null;

  /** Whether readings with different values have shared the series. */
  get isMixed(): boolean {
    return new Set(this.#history).size > 1;
  }

  /**
   * Records the field's value in a message.
   * The field names sensors if two values share a time, if a sample returns, or if a phase returns after it lasted only one message.
   */
  note({ value, maySucceed }: Label, when: When): void {
    if (!isTime(when)) return;
    const history = this.#history;
    const step = this.#time === null ? 1 : when.ms - this.#time.ms || when.ns - this.#time.ns;
    const isOther = value !== history.at(-1);
    // A message that is late or repeated shows no order.
    if (step < 0 || (step === 0 && !isOther)) return;
    this.namesSensors = isOther && (step === 0 || (maySucceed === 'sample' ? history.includes(value) : this.#hadOneMessage(value)));
    if (this.namesSensors) return;
    this.#time = when;
    if (history.push(value) > HISTORY_LENGTH) history.shift();
  }

  #hadOneMessage(value: string): boolean {
    const history = this.#history;
    const last = history.lastIndexOf(value);
    // The oldest value may have had more messages before the history began.
    return last === 0 ? history.every((each, at) => each !== history[at - 1]) : last > 0 && history[last - 1] !== value;
  }
}
