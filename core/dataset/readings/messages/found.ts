/**
 * Collects the readings that the decoder finds in one MQTT message.
 * Only after the whole message has been read are they checked, assigned to their sensors' series, and passed to the *sink*, which stores
 * them. A value whose time, sensor or quality is unusable is *set aside*: it is reported to the owner with a reason, and not stored.
 */

import type { Verdict } from '../../fields/quality.ts';
import { type About, isSameValue, type ReadingSink, type ReadingValue, type SeriesName, type SetAside } from '../readings.ts';
import { NAME_LENGTH_MAX } from '../set-aside.ts';
import type { Interleaving } from './interleaving.ts';
import type { Flag, Levels } from './levels.ts';
import { type Identity, identityOf, moved, type Sensors, type Slot } from './sensors.ts';
import type { TextKind, Texts } from './texts.ts';
import type { Time, When } from './times.ts';
import { EXAMPLE_LENGTH_MAX, exampleOf, type Json, Refusal, VALUES_MAX } from './values.ts';

const NO_SENSOR = identityOf([], false);
const NO_DOUBTS: readonly Doubt[] = [];
const SAMPLES_MAX = 200_000;
const REPLACEMENT_CHARACTER = '\ufffd';

interface Doubt {
  readonly reason: 'unclear-time' | 'unclear-sensor' | 'unclear-id';
  readonly example: string;
}

/**
 * What a message says about a value: its time (`when`), its sensor (`identity`) and its quality.
 * `slot` is the list entry in which the value lies, and `flag` is a quality code that casts doubt on the value.
 */
export interface Context {
  when: When;
  /** Whether the message states this time. */
  isTimed: boolean;
  identity: Identity;
  slot: Slot | null;
  /**
   * Set for a value in a list entry that has its own time. Such entries normally share one series.
   * But a journal may already have a series for each list position, and this field lets us continue it.
   */
  row: Slot | null;
  doubts: readonly Doubt[];
  /** The field that marks the value as bad. */
  badMark: string | null;
  flag: Flag | null;
}

/** What the decoder has learnt from earlier messages. */
export interface Memory {
  readonly sensors: Sensors;
  readonly texts: Texts;
  readonly levels: Levels;
  readonly interleaving: Interleaving;
}

interface Reading {
  series: SeriesName;
  value: ReadingValue;
  readonly time: Time;
  readonly context: Context;
  readonly kind: TextKind | undefined;
}

export function contextOf(when: When): Context {
  return { when, isTimed: false, identity: NO_SENSOR, slot: null, row: null, doubts: NO_DOUBTS, badMark: null, flag: null };
}

export function setTime(context: Context, when: When): void {
  context.when = when;
  context.isTimed = true;
  if (context.doubts.length > 0) context.doubts = context.doubts.filter(({ reason }) => reason !== 'unclear-time');
}

export function addDoubt(context: Context, reason: Doubt['reason'], example: string): void {
  if (!context.doubts.some((doubt) => doubt.reason === reason)) context.doubts = [...context.doubts, { reason, example }];
}

export function applyVerdict(context: Context, verdict: Verdict, field: string, value: Json | undefined): void {
  if (verdict === 'bad') context.badMark = exampleOf(field, value);
  else if (verdict === 'fault' || (verdict === 'unclear' && context.flag?.verdict !== 'fault'))
    context.flag = { verdict, field, example: exampleOf(field, value) };
}

export class MessageReadings {
  readonly #topic: string;
  readonly #message: string;
  readonly #isDamaged: boolean;
  readonly #readings: Reading[] = [];
  readonly #reasons: [SetAside, About][] = [];
  readonly #untimed: { readonly reason: SetAside; readonly series: SeriesName; readonly context: Context }[] = [];
  #count = 0;
  #countMax = VALUES_MAX;
  #lists: { readonly reason: SetAside; readonly example: string; readonly isStored: boolean } | null = null;
  #mayContradict = false;

  constructor(topic: string, message: string) {
    this.#topic = topic;
    this.#message = message;
    this.#isDamaged = message.includes(REPLACEMENT_CHARACTER);
  }

  /** Adds a value, or records why it is set aside. If `kind` is given, the value is a text that may stand for a number. @throws Refusal */
  add(series: SeriesName, context: Context, value: ReadingValue | null, kind?: TextKind): void {
    if (++this.#count > this.#countMax) throw new Refusal('large-message');
    const { when, badMark } = context;
    if (when === 'retained') return;
    if (badMark !== null) this.#note('bad-quality', series, badMark);
    else if (series.name.length > NAME_LENGTH_MAX) this.#note('name', series);
    else if (typeof when === 'string') this.#untimed.push({ reason: when, series, context });
    else if (this.#isDamaged && `${series.name}${series.unit}${value}`.includes(REPLACEMENT_CHARACTER)) this.#note('bad-message', series);
    else if (value === null || (typeof value === 'number' && !Number.isFinite(value))) this.#note('no-value', series);
    else this.#readings.push({ series, value, time: when, context, kind });
  }

  /** @throws Refusal */
  setAside(reason: SetAside, series: SeriesName, example?: string): void {
    if (++this.#count > this.#countMax) throw new Refusal('large-message');
    this.#note(reason, series, example);
  }

  /**
   * Records a question to the owner about how to read a long list.
   * All lists of a topic share one question, because the answer is one setting for the whole topic.
   */
  askAboutList(reason: SetAside, { name }: SeriesName, length: number, isStored: boolean): void {
    const earlier = this.#lists;
    if (earlier !== null && earlier.example.length > EXAMPLE_LENGTH_MAX) return;
    const example = `${name.slice(this.#topic.length + 1, NAME_LENGTH_MAX)}[${length}]`;
    if (earlier === null) this.#lists = { reason, example, isStored };
    else this.#lists = { reason, example: `${earlier.example}, ${example}`, isStored: isStored || earlier.isStored };
  }

  /** Raises the limit of values per message. A list of samples may be very long, because its values share a few series. */
  expectSamples(): void {
    this.#countMax = SAMPLES_MAX;
  }

  /** Call this if the message can have several values for one series and time. */
  expectContradictions(): void {
    this.#mayContradict = true;
  }

  /** Checks the collected readings, and passes them to the sink together with all warnings and set-aside values. */
  giveTo(sink: ReadingSink, { sensors, texts, levels, interleaving }: Memory): void {
    const waiting: Reading[] = [];
    const trusted: Reading[] = [];
    let hasJump = false;
    for (const reading of this.#readings) {
      if (!this.#attribute(reading, sink, sensors) || !this.#convert(reading, sink, texts)) continue;
      const { flag, identity } = reading.context;
      if (flag === null) {
        if (levels.trust(reading.series, reading.value)) hasJump = true;
        if (!identity.isChosen) trusted.push(reading);
      } else if (!levels.admits(reading.series, reading.value, flag, sink)) continue;
      if (this.#mayContradict) waiting.push(reading);
      else sink.add(reading.series, reading.time.ms, reading.time.ns, reading.value);
    }
    if (this.#mayContradict)
      for (const { series, time, value } of this.#withoutContradictions(waiting)) sink.add(series, time.ms, time.ns, value);
    interleaving.check(trusted, hasJump, sink);
    for (const { reason, series, context } of this.#untimed)
      this.#note(reason, sensors.attribute(series, context.slot, context.identity, context.when, sink).series);
    for (const [reason, about] of this.#reasons) sink.setAside(reason, about);
    if (this.#lists === null) return;
    const { reason, example, isStored } = this.#lists;
    if (isStored) sink.doubt?.(reason, { series: this.#topic, example });
    else sink.setAside(reason, { series: this.#topic, example });
  }

  /** Assigns the reading to its sensor's series. Returns false if the reading is set aside. */
  #attribute(reading: Reading, sink: ReadingSink, sensors: Sensors): boolean {
    const { slot, row, identity, doubts } = reading.context;
    const positional = row === null ? null : moved(reading.series, row.list, row.entry);
    const plain = positional !== null && sink.isUnclaimed?.(positional.name) ? positional : reading.series;
    const { series, question } = sensors.attribute(plain, slot, identity, reading.time, sink);
    reading.series = series;
    const problems: readonly Doubt[] = question === null ? doubts : [{ reason: 'unclear-sensor', example: question }];
    for (const { reason, example } of problems) this.#note(reason, series, example);
    return problems.length === 0;
  }

  #convert(reading: Reading, sink: ReadingSink, texts: Texts): boolean {
    if (reading.kind === undefined) return true;
    const text = reading.value as string;
    const { series, value, isUnclear } = texts.read(reading.series, text, reading.kind, sink);
    if (isUnclear || value === null || (typeof value === 'number' && !Number.isFinite(value))) {
      this.#note(isUnclear ? 'unclear-number' : 'no-value', series, text);
      return false;
    }
    reading.series = series;
    reading.value = value;
    return true;
  }

  /** Sets aside values that disagree about one series and time. They may belong to different sensors, so none of them wins. */
  #withoutContradictions(readings: Reading[]): Reading[] {
    const groups = Map.groupBy(readings, ({ series }) => series.origin);
    if (groups.size === readings.length) return readings;
    const instants = [...groups.values()].flatMap((group) => [...Map.groupBy(group, ({ time }) => `${time.ms} ${time.ns}`).values()]);
    return instants.flatMap((group) => {
      const first = group[0] as Reading;
      if (group.every(({ value }) => isSameValue(value, first.value))) return [first];
      for (const { series } of group) this.#note('same-time', series);
      return [];
    });
  }

  #note(reason: SetAside, { name }: SeriesName, example = this.#message): void {
    // For a very long series name, report the topic instead.
    // Shortening the name would copy the whole long text, once for each affected value.
    const series = name.length > 10 * NAME_LENGTH_MAX ? this.#topic : name;
    this.#reasons.push([reason, { series, example: example.slice(0, EXAMPLE_LENGTH_MAX) }]);
  }
}
