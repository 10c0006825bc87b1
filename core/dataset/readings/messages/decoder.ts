/**
 * Decodes the messages that machines send through an MQTT broker: bare values, JSON, SenML and Sparkplug B (docs/spec/messages.md).
 * The readings go to a *sink*, which stores or previews them.
 * Values that cannot be read safely are *set aside*, which means that they are reported with a reason and not stored as readings.
 */

import { BoundedMap } from '../../fields/bounded-map.ts';
import { keyOf } from '../../fields/keys.ts';
import type { ChangeSink, Message, Rule } from '../machine-readings.ts';
import type { SeriesName } from '../readings.ts';
import { bodyOf, isNoise } from './devices.ts';
import { contextOf, type Memory, MessageReadings } from './found.ts';
import { Ids } from './ids.ts';
import { Interleaving } from './interleaving.ts';
import { type Job, JsonValues } from './json.ts';
import { Levels } from './levels.ts';
import { listsAbove } from './lists.ts';
import { Names } from './names.ts';
import { Qualities } from './quality.ts';
import { fieldsIn, ruleFor } from './rules.ts';
import { isSenml, readSenml } from './senml.ts';
import { type SensorOptions, Sensors } from './sensors.ts';
import { isSparkplug, SparkplugNodes } from './sparkplug.ts';
import { Texts } from './texts.ts';
import { isTime, timeOf, type When } from './times.ts';
import { EXAMPLE_LENGTH_MAX, type Json, MESSAGE_BYTES_MAX, parseJson, Refusal, startsOf } from './values.ts';

const utf8 = new TextDecoder();
const CONTROL_CHARACTER = /[^\P{Cc}\t\r\n]/u;
const JSON_START = /^[{["]/;
const TOPICS_IN_A_MILLISECOND_MAX = 10_000;
const TIME_FIELDS_MAX = 20;
/**
 * While the user browses a broker to choose series, each element of a JSON list is offered as its own series, if the list is at most this
 * long. An example is a block of registers.
 */
const BROWSED_POSITIONS_MAX = 250;

export interface DecoderOptions extends SensorOptions {
  /**
   * The field that holds the time, as a path with dots, or `arrival`.
   * If neither this option nor a rule names one, the decoder detects the time.
   */
  readonly timeField?: string | null | undefined;
  readonly rules?: readonly Rule[] | undefined;
  readonly sparkplug?: SparkplugNodes;
  readonly ids?: Ids;
}

interface Topic extends Pick<Job, 'rule' | 'isByArrival'> {
  readonly series: SeriesName;
  readonly isNoise: boolean;
  readonly isHex: boolean;
}

export class MessageDecoder {
  readonly #rules: readonly Rule[];
  readonly #topics = new BoundedMap<Topic>(8);
  readonly #memory: Memory;
  readonly #qualities = new Qualities();
  readonly #names = new Names();
  /**
   * A pick is a series that the user chose to record.
   * `#pickedLists` holds the JSON lists of which an element was picked, and `#pickedStarts` holds all prefixes of the picked names.
   */
  readonly #pickedLists: ReadonlySet<string>;
  readonly #pickedStarts: ReadonlySet<string>;
  readonly #isBrowsing: boolean;
  readonly #timeField: string | undefined;
  readonly #sparkplug: SparkplugNodes;
  readonly #ids: Ids;
  /** How many messages each topic has had in the millisecond `#arrivalMs`. */
  readonly #arrivals = new Map<string, number>();
  #arrivalMs = 0;

  constructor(options: DecoderOptions = {}) {
    this.#timeField = options.timeField ?? undefined;
    this.#rules = options.rules ?? [];
    this.#sparkplug = options.sparkplug ?? new SparkplugNodes();
    this.#ids = options.ids ?? new Ids();
    this.#memory = { sensors: new Sensors(options), texts: new Texts(), levels: new Levels(), interleaving: new Interleaving() };
    this.#pickedLists = new Set(options.picks?.flatMap(listsAbove));
    this.#pickedStarts = new Set(options.picks?.flatMap((pick) => startsOf(pick, /[. ]|$/g)));
    this.#isBrowsing = options.isBrowsing ?? false;
  }

  /** Passes the message's readings to the sink. A message or value that cannot be read is reported through `sink.setAside`. */
  decode(message: Message, sink: ChangeSink, arrival = this.arrivalOf(message)): void {
    try {
      if (isSparkplug(message.topic)) this.#sparkplug.decode(message, arrival, sink);
      // Ignore an empty message, which in MQTT only deletes a retained message.
      else if (message.payload.length > 0) this.#read(message, arrival, sink)?.giveTo(sink, this.#memory);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      sink.setAside(error.reason, { series: message.topic, example: utf8.decode(message.payload.subarray(0, EXAMPLE_LENGTH_MAX)) });
    }
  }

  /**
   * Call this when the connection is lost. Some machines report only changes, so their last values stay valid until the next message.
   * The caller must end the validity of those values.
   */
  reset(sink: ChangeSink): void {
    this.#sparkplug.reset(sink);
  }

  /**
   * Call this when all messages that the broker had at `ms` have arrived.
   * Sparkplug messages that are waiting for a missing predecessor may then be decoded.
   */
  aliveAt(ms: number, sink: ChangeSink): void {
    this.#sparkplug.aliveAt(ms, sink);
  }

  /** Lists the fields of a JSON message that could be its time. */
  timeFieldsOf(message: Message): string[] {
    return this.fieldsOf(message, TIME_FIELDS_MAX, (value) => isTime(timeOf(value)));
  }

  /** Lists the fields of a JSON message that a rule can name. */
  fieldsOf(message: Message, limit: number, accepts: (value: Json | undefined) => boolean = () => true): string[] {
    try {
      const text = textOf(message.payload);
      const json = JSON_START.test(text) ? parseJson(text) : null;
      const fields = new Set<string>();
      for (const [field, value] of isSenml(json) ? [] : fieldsIn(json)) {
        if (accepts(value)) fields.add(field);
        if (fields.size >= limit) break;
      }
      return [...fields];
    } catch (error) {
      if (error instanceof Refusal) return [];
      throw error;
    }
  }

  #read(message: Message, arrival: When, sink: ChangeSink): MessageReadings | null {
    const { topic, arrivalMs } = message;
    const { series, rule, isByArrival, isNoise, isHex } = this.#topics.get(topic) ?? this.#topics.set(topic, this.#topicOf(topic));
    if (isNoise) return null;
    const text = textOf(message.payload);
    const found = new MessageReadings(topic, text);
    const needOf: Job['needOf'] = (list, length) => this.#needOf(list, length, sink);
    const job = {
      topic,
      text,
      arrivalMs,
      rule,
      isByArrival,
      names: this.#names,
      sensors: this.#memory.sensors,
      ids: this.#ids,
      isBrowsing: this.#isBrowsing,
      qualities: this.#qualities,
      needOf,
    };
    const json = JSON_START.test(text) ? parseJson(text) : text;
    if (typeof json === 'string') {
      if (CONTROL_CHARACTER.test(json)) throw new Refusal('bad-message');
      found.add(series, contextOf(arrival), json, isHex ? 'hex' : 'value');
    } else if (isSenml(json)) {
      readSenml(json, series, arrival, found, job);
    } else {
      const body = bodyOf(topic, json, arrival);
      if (body !== null) new JsonValues(found, body, job).read(series, json, arrival);
    }
    return found;
  }

  #needOf(list: string, length: number, sink: ChangeSink): ReturnType<Job['needOf']> {
    if (this.#isBrowsing) return length <= BROWSED_POSITIONS_MAX ? 'stored' : undefined;
    if (this.#pickedLists.has(list)) return 'picked';
    if (this.#pickedStarts.size > 0 && !this.#pickedStarts.has(list)) return 'nothing';
    return sink.hasSoldPosition?.(list) ? 'sold' : undefined;
  }

  #topicOf(topic: string): Topic {
    const rule = ruleFor(this.#rules, topic);
    return {
      series: { name: topic, unit: null, origin: topic },
      rule: { ...rule, match: topic, time: rule?.time ?? this.#timeField },
      isByArrival: rule?.time === 'arrival',
      isNoise: isNoise(topic),
      isHex: keyOf(topic.slice(topic.lastIndexOf('/') + 1)).isHex,
    };
  }

  /**
   * Returns a message's arrival time. Messages that arrive on one topic in the same millisecond are placed a microsecond apart, because
   * only the last reading for each time would be kept.
   */
  arrivalOf({ topic, arrivalMs, isRetained, isLate }: Message): When {
    if (isRetained) return 'retained';
    if (isLate) return 'late';
    const ms = Math.floor(arrivalMs);
    if (ms !== this.#arrivalMs || this.#arrivals.size > TOPICS_IN_A_MILLISECOND_MAX) this.#arrivals.clear();
    this.#arrivalMs = ms;
    const earlier = this.#arrivals.get(topic) ?? 0;
    this.#arrivals.set(topic, earlier + 1);
    // A millisecond has only 1,000 microseconds, so from the 1,000th message on, the times are a nanosecond apart.
    return { ms, ns: earlier < 999 ? earlier * 1000 : Math.min(999_000 + earlier - 999, 999_999) };
  }
}

function textOf(payload: Uint8Array): string {
  if (payload.length > MESSAGE_BYTES_MAX) throw new Refusal('large-message');
  // Programs in C often send a zero after the closing brace.
  return utf8.decode(payload.length > 2 && payload.at(-1) === 0 && payload.at(-2) === 0x7d ? payload.subarray(0, -1) : payload).trim();
}
