/**
 * Parses InfluxDB's line protocol, such as `home,room=kitchen temp=21.5,co=3i 1706601600000000000` (docs/spec/sources.md).
 * Each line is a *point*: a key (a measurement with tags), some fields, and an optional time. Each field of a key becomes a series.
 * A line is accepted entirely or not at all, and the work grows linearly with the length of the text.
 */
import type { About, ReadingSink, ReadingValue, SeriesName } from '../../readings/readings.ts';

/**
 * The units of timestamps, each as its number of decimal places of a second.
 * For minutes and hours, the value is the unit's length in seconds, negated.
 */
const precisions = {
  nanosecond: 9,
  ns: 9,
  n: 9,
  microsecond: 6,
  us: 6,
  u: 6,
  µ: 6,
  millisecond: 3,
  ms: 3,
  second: 0,
  s: 0,
  m: -60,
  h: -3600,
  auto: null,
} as const;
export type Precision = keyof typeof precisions;

export function isPrecision(text: string): text is Precision {
  return Object.hasOwn(precisions, text);
}

export interface PointOptions {
  readonly precision: Precision;
  /** The time of a line that has none. */
  readonly nowMs: number;
  /** Whether the text was decoded from invalid UTF-8. A line that contains the replacement character U+FFFD is then rejected. */
  readonly isLossy?: boolean;
  /** Chooses another sink for the values of this point. `count` is the number of its fields. */
  readonly sinkFor?: (point: PointReader, count: number) => Pick<ReadingSink, 'add'>;
}

const TAB = 9;
const LF = 10;
const CR = 13;
const SPACE = 32;
const QUOTE = 34;
const HASH = 35;
const COMMA = 44;
const EQUALS = 61;
const BACKSLASH = 92;
const KEY_LENGTH_MAX = 2000;
const FIELDS_MAX = 10_000;
const NAMES_KEPT = 20_000;
const float = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?$/;
const integerPattern = /^(?:-?\d{1,20}i|\d{1,20}u)$/;
const timestampPattern = /^-?\d{1,19}$/;
const tagPattern = /((?:[^\\,=]|\\.)+)=((?:[^\\,]|\\.)+)(?:,(?!$)|$)/gsy;
const booleanLiterals = new Map<string, number>([
  ...['t', 'T', 'true', 'True', 'TRUE'].map((word) => [word, 1] as const),
  ...['f', 'F', 'false', 'False', 'FALSE'].map((word) => [word, 0] as const),
]);

/** A measurement with its tags, and the series of its fields. */
interface Key {
  /** The key as it was written, without escapes. */
  readonly text: string;
  readonly measurement: string;
  readonly tags: readonly (readonly [name: string, value: string])[];
  readonly tagValues: string;
  readonly origin: string;
  readonly fields: Map<string, Field>;
}

type Field = SeriesName & { readonly field: string };

/** Parses all lines of `text`, and passes each field to `sink`. Returns the number of the first invalid line, or null if there is none. */
export function readPoints(text: string, options: PointOptions, sink: ReadingSink): number | null {
  const reader = new PointReader();
  let firstBad = -1;
  for (let start = 0; start < text.length;) {
    const count = reader.readLine(text, start);
    if (count === null || (count > 0 && options.isLossy && text.slice(start, reader.at).includes('\ufffd'))) {
      sink.setAside('unreadable', firstBad < 0 ? describeBadLine(text, start) : undefined);
      if (firstBad < 0) firstBad = start;
    } else {
      const { ms, ns } = timeOf(reader.time, options);
      const target = options.sinkFor?.(reader, count) ?? sink;
      for (let index = 0; index < count; index++) target.add(reader.fields[index] as Field, ms, ns, reader.values[index] as ReadingValue);
    }
    start = text.indexOf('\n', reader.at) + 1 || text.length;
  }
  return firstBad < 0 ? null : text.slice(0, firstBad).split('\n').length;
}

function describeBadLine(text: string, start: number): About {
  const [example = ''] = text.slice(start, start + 200).split('\n');
  return { series: example.trim().split(/[ ,]/)[0] ?? '', example };
}

function timeOf(digits: string, { precision, nowMs }: PointOptions): { ms: number; ns: number } {
  if (digits === '') return { ms: nowMs, ns: 0 };
  // Guess the precision from the length: since 2001, a Unix time has 10, 13, 16 or 19 digits.
  // Any other number may count from the machine's start, so it is not used as a time.
  if (precision === 'auto' && !/^[1-9]\d{9}(?:\d{3})*$/.test(digits)) return { ms: 0, ns: 0 };
  const places = precisions[precision] ?? digits.length - 10;
  if (places <= 3) return { ms: Number(digits) * (places < 0 ? -places * 1000 : 10 ** (3 - places)), ns: 0 };
  if (digits[0] === '-') return { ms: Math.floor(Number(digits) / 10 ** (places - 3)), ns: 0 };
  return { ms: Number(digits.slice(0, 3 - places)), ns: Number(digits.slice(3 - places)) * (places === 6 ? 1000 : 1) };
}

/**
 * Parses one line at a time. The public fields describe the last point.
 * The arrays are reused, so they can have more entries than that point has fields.
 */
export class PointReader {
  at = 0;
  key: Key | null = null;
  time = '';
  readonly fields: Field[] = [];
  readonly values: ReadingValue[] = [];
  /** Each value as it was written. A quoted text has null. */
  readonly literals: (string | null)[] = [];
  #text = '';
  readonly #keys = new Map<string, Key | null>();
  #names = 0;
  readonly #isLenient: boolean;

  /** A lenient reader takes an unknown word as text, and a key with faulty tags as one name. It ignores a trailing comma. */
  constructor({ isLenient = false } = {}) {
    this.#isLenient = isLenient;
  }

  /** Returns the number of fields: 0 for a comment or an empty line, and null for an invalid line. */
  readLine(text: string, start = 0): number | null {
    this.#text = text;
    this.at = start;
    if (this.#endsAfterBlanks() || text.charCodeAt(this.at) === HASH) return 0;
    this.key = this.#keyOf(this.#until(SPACE, SPACE));
    if (this.#endsAfterBlanks()) return null;
    // Read the fields of an invalid line to their end too. A quoted value may contain a line break, which must not start a new point.
    let isValid = true;
    let count = 0;
    for (; ; this.at++) {
      const field = this.#until(EQUALS, COMMA, SPACE);
      if (text.charCodeAt(this.at) !== EQUALS) return null;
      const literal = text.charCodeAt(++this.at) === QUOTE ? null : this.#until(COMMA, SPACE, CR);
      const value = literal === null ? this.#quoted() : this.#unquoted(literal);
      if (this.key === null || value === null || field === '' || count === FIELDS_MAX) isValid = false;
      else {
        this.fields[count] = this.key.fields.get(field) ?? this.#fieldOf(this.key, field);
        this.literals[count] = literal;
        this.values[count++] = value;
      }
      if (this.#isLenient && text.startsWith(', ', this.at)) this.at++;
      if (text.charCodeAt(this.at) !== COMMA) return isValid && this.#readTime() ? count : null;
    }
  }

  #endsAfterBlanks(): boolean {
    let code = this.#text.charCodeAt(this.at);
    while (code === SPACE || code === TAB || code === CR) code = this.#text.charCodeAt(++this.at);
    return code === LF || this.at >= this.#text.length;
  }

  /** Reads up to the end of the line, or up to one of these characters without a backslash before it. */
  #until(first: number, second: number, third = second): string {
    const text = this.#text;
    const from = this.at;
    let at = from;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === first || code === second || code === third || code === LF) break;
      if (code === BACKSLASH && at + 1 < text.length && text.charCodeAt(at + 1) !== LF) at++;
    }
    this.at = at;
    return text.slice(from, at);
  }

  #unquoted(word: string): ReadingValue | null {
    return numberOf(word) ?? (this.#isLenient && /^[^"]+$/.test(word) ? word : null);
  }

  #quoted(): string | null {
    const text = this.#text;
    for (let at = this.at + 1; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === BACKSLASH) at++;
      else if (code === QUOTE) {
        const raw = text.slice(this.at + 1, at);
        this.at = at + 1;
        return raw.includes('\\') ? raw.replaceAll(/\\(["\\])/g, '$1') : raw;
      }
    }
    return null;
  }

  #readTime(): boolean {
    const from = this.at;
    this.time = '';
    if (this.#endsAfterBlanks()) return true;
    if (this.at === from) return false;
    this.time = this.#until(COMMA, SPACE, CR);
    return timestampPattern.test(this.time) && this.#endsAfterBlanks();
  }

  #keyOf(raw: string): Key | null {
    let key = this.#keys.get(raw);
    if (key !== undefined) return key;
    if (raw.length > KEY_LENGTH_MAX) return this.#wholeKey(raw);
    if (++this.#names > NAMES_KEPT) {
      this.#keys.clear();
      this.#names = 0;
    }
    key = parseKey(raw) ?? this.#wholeKey(raw);
    this.#keys.set(raw, key);
    return key;
  }

  #wholeKey(raw: string): Key | null {
    return this.#isLenient ? { text: unescaped(raw), measurement: raw, tags: [], tagValues: '', origin: '', fields: new Map() } : null;
  }

  #fieldOf(key: Key, raw: string): Field {
    const field = unescaped(raw);
    const series = { name: `${key.measurement}.${field}${key.tagValues}`, unit: null, origin: key.origin, field };
    if (++this.#names <= NAMES_KEPT && raw.length <= KEY_LENGTH_MAX) key.fields.set(raw, series);
    return series;
  }
}

/**
 * Parses a measurement with its tags, or returns null if they are malformed.
 * Different keys can give the same series name, so `origin` records what distinguishes them: the tags' names, and the length of each part.
 */
function parseKey(raw: string): Key | null {
  const head = /^(?:[^\\,]|\\.)*/s.exec(raw)?.[0] ?? '';
  const rest = raw.slice(head.length + 1);
  const found = [...rest.matchAll(tagPattern)];
  if (head === '' || found.map(([all]) => all).join('') !== rest || (found.length === 0 && head !== raw)) return null;
  const tags = found.map(([, name = '', value = '']) => [unescaped(name), unescaped(value)] as const);
  if (new Map(tags).size < tags.length) return null;
  tags.sort(([left], [right]) => (left < right ? -1 : 1));
  const measurement = unescaped(head);
  const tagValues = tags.map(([, value]) => ` ${value}`).join('');
  const origin = measurement.length + tags.map(([name, value]) => ` ${name}=${value.length}`).join('');
  return { text: unescaped(raw), measurement, tags, tagValues, origin, fields: new Map() };
}

function unescaped(raw: string): string {
  return raw.includes('\\') ? raw.replaceAll(/\\([ ,=\\])/g, '$1') : raw;
}

/** Returns NaN for a number that is not finite, and null for a word that is no number. */
function numberOf(word: string): Exclude<ReadingValue, string> | null {
  if (float.test(word)) return Number(word);
  if (!integerPattern.test(word)) return booleanLiterals.get(word) ?? (/^[-+]?(?:nan|inf|infinity)$/i.test(word) ? Number.NaN : null);
  const number = Number(word.slice(0, -1));
  return Number.isSafeInteger(number) ? number : { digits: BigInt(word.slice(0, -1)), exponent: 0 };
}
