/**
 * Guesses from the name of a message field or file column (a *key*) what it holds: a time, a quality code, a unit, a label that identifies
 * a machine or sensor, or a value. The name is split into words, so case and separators mostly do not matter.
 * `keyOf` returns all guesses for one name (docs/spec/messages.md).
 */

import { anyOf } from './any-of.ts';
import { BoundedMap } from './bounded-map.ts';

/**
 * What kind of time a field holds. `sure` is a clear name such as `timestamp`, and `weak` a less clear one such as `t`.
 * If such a field supplies the timestamp, it is not stored as a series. `other` is the time of an unknown event.
 * `unrelated` is the time of a known event other than the reading, such as the last calibration.
 */
export type TimeRole = 'sure' | 'weak' | 'measured' | 'updated' | 'sent' | 'other' | 'unrelated';
export type QualityRole = 'quality' | 'status' | 'state' | 'code' | 'valid' | 'invalid' | 'ok' | 'error';
/**
 * How a field may identify a machine or sensor. `device` and `part` are bare nouns such as `meter` or `phase`, whose number may also be a
 * measurement. `never` is a state, a remark or a counter.
 */
export type LabelRole = 'id' | 'name' | 'device' | 'part' | 'quantity' | 'place' | 'other-id' | 'bare-id' | 'never';

export interface Key {
  readonly text: string;
  /** The words in lower case, without separators. */
  readonly word: string;
  /** The words before the last. For `temp_unit` this is `temp`, the field that it describes. */
  readonly stem: string;
  readonly time: TimeRole | null;
  readonly quality: QualityRole | null;
  readonly label: LabelRole | null;
  /** What the last word says about the field `stem`. */
  readonly suffix: QualityRole | 'unit' | 'time' | null;
  /** Whether the field's value may become part of a series' name, as that of `deviceId` does. */
  readonly owner: 'always' | 'as-text' | 'in-entry' | null;
  /** Set for a field such as `tags` or `meta`, whose content describes the enclosing object. */
  readonly header: 'tags' | 'header' | null;
  /** Whether the name is generic, like `value`, and does not say what is measured. */
  readonly isValue: boolean;
  readonly isUnit: boolean;
  readonly isHex: boolean;
  /** Whether the field's text must be kept as written. For example, the version `1.10` is not the number 1.1. */
  readonly isVerbatim: boolean;
  /** Whether the field is a statistic such as `rssi` or `oee`. Next to such a field, `channel` and `quality` are measurements. */
  readonly isStatistic: boolean;
}

// Do not widen these five patterns.
// They decide the names and types of stored series, so a change would rename series that users already sell or share under those names.
const TIME_KEY = /^(?:[@_]?time_?stamp(?:_?(?:ms|utc))?|_?time|ts|date_?time|epoch|(?:source|event|sample)_?time(?:stamp)?|measured_?at)$/i;
const WEAK_TIME_KEY =
  /^(?:t|date|utc|unix_?time(?:stamp)?|(?:ts|epoch|timestamp)_?[mun]?s|(?:ts|time)_?(?:utc|iso)|(?:recorded|observed|sampled)_?at)$/i;
const OWNER_KEY = /^(?:(?:device|dev|sensor|machine|asset|station|meter|node|tag)_?(?:id|name)|device|sensor|machine|tag|metric)$/i;
const ENTRY_KEY = /^(?:id|name|key|channel)$/i;
const VERBATIM_KEY = /(?:^|_)(?:id|mac|fw|ver)$|[a-z]I[dD]$|^I[dD]$|[vV]ersion|[fF]irmware|[sS]erial/;

/** The first pattern that matches a name gives its role. */
type Patterns<Role extends string> = Partial<Record<Role, RegExp>>;

const CLOCK = `(?:time|times|stamps?|date|ts|tst|tstamp|tm|dt|dts|epoch|unix|posix|utc|gmt|iso|8601|rfc3339|clock|rtc|when|at|on|in|of|local
  string|str|[mun]?s|secs?|seconds|millis|milli|micros|nanos?|zeit|uhrzeit|stempel|punkt|datum)`;
const clockOf = (events: string) => anyOf(`${CLOCK}{0,3}(?:${events})${CLOCK}{0,4}`);
const CLOCK_WORD = /time|stamp|date|epoch|zeit|datum|unix|utc|clock|\b(?:ts|tst|tm|dt|dts|at|rtc|when)\b|ed\b/;
const timeRoles: Patterns<TimeRole> = {
  measured:
    clockOf(`${CLOCK} meas(?:ured?|urement|uring)? mess sampl(?:ed?|ing) source src origin acq(?:uired|uisition)? read(?:ing|out)? event
      obs(?:erved|ervation)? phenomenon collect(?:ed|ion)? captured? log(?:ged)? record(?:ed)? taken occurred poll(?:ed)? scan value data`),
  updated: clockOf('(?:last)?(?:updated?|report(?:ed)?|seen) device dev sensor meter plc generated result'),
  sent: clockOf(
    'creat(?:ed?|ion) sen[dt] publish(?:ed)? received? recv rx server gateway gw message msg upload(?:ed)? sys(?:tem)? current',
  ),
};
const OTHER_EVENT =
  anyOf(`last next prev previous first start(?:ed|up)? begin stop since until due boot(?:ed)? up uptime re(?:boot|set|start)
  expir.* install.* calib.* maint.* service buil[dt] manufact.* production firmware fw version sunrise sunset target planned schedule.*
  billing min max minute total`);

const DEVICE = `device dev sensor machine asset station meter slave probe equipment instrument inverter controller plc logger thing
  transmitter beacon z(?:ä|ae)hler ger(?:ä|ae)t maschine`;
const PART = `channel chan ch kanal port register reg address addr adr slot pin input axis phase node module circuit instance endpoint idx
  obis oid`;
const QUANTITY = `name type kind key label alias path topic variable var param(?:eter)? metric measure(?:ment)? measurand quantity property
  attribute signal (?:data)?point (?:data)?item object resource field symbol tag series subject entity`;
const THING = `(?:${DEVICE} ${PART} unit writer publisher (?:data)?point variable tag signal modbus entity)`;
const ID = '(?:id|uid|uuid|guid|eui|identifier|no|nr|num|number|nummer|index|idx|sn|serial(?:no|number)?|mac|key)';
const EVENT = `message msg seq(?:uence)? packet frame telegram event request req response correlation trace span transaction tx session
  (?:de)?duplication (?:up|down)link record row sample reading report log batch lot order job part piece product recipe program cycle shot
  run shift operator user tool step error alarm fault status state boot class profile tenant application schema [mctp] file material article
  workpiece pallet customer block span parent`;
const STATE = `state status mode alarm alert warning error fault event action reason cause trigger trend direction level severity priority
  condition result message msg text comment note version firmware fw ip token hash crc checksum signature nonce seq sequence count counter
  batch lot order job recipe program product shift operator user step raw hex formatted display zustand`;
const labelRoles: Patterns<LabelRole> = {
  'bare-id': anyOf('id uid uuid guid identifier index no nr number'),
  id: anyOf(`(?:${THING}|dataset|end|source)?${THING}${ID} slave eui imei`),
  name: anyOf(`(?:dataset)?${THING}(?:name|alias|label|path|addr|address)`),
  device: anyOf(DEVICE),
  part: anyOf(PART),
  quantity: anyOf(`(?:${QUANTITY} sensor)(?:id|name|type|key|code|alias|path)?`),
  place:
    anyOf(`(?:location loc room zone area site plant building floor line cell host gateway gw client source src sender origin model group
      raum ort standort anlage)(?:name)? sn serial(?:no|nr|num|number)? seriennummer mac(?:addr|address)? (?:friendly|display)name`),
  never: anyOf(`(?:${EVENT})(?:${ID}|name|type) (?:data|value|content)type`),
};
const STATE_WORD = anyOf(STATE);
const EVENT_WORD = anyOf(EVENT);
const THING_WORD = anyOf(THING);
const ID_WORD = anyOf('id uid uuid guid eui identifier serial sn');
const NUMBER_WORD = anyOf('no nr number name');

const OF_VALUE = '(?:data|value|val|opc|opcua|ua|tag|point|item|read|reading|measurement|sensor|comm)?';
const qualityRoles: Patterns<QualityRole> = {
  quality: anyOf(
    `${OF_VALUE}(?:quality|qualities|qual|qlty|qualit(?:ä|ae)t|q|qc|qf|qds|reliability)(?:code|flags?|status|text|string|id)?`,
  ),
  status: anyOf(`${OF_VALUE}(?:status|stat|sts|health)(?:code|flags?|text|string)? (?:result|return)code`),
  state: anyOf(`${OF_VALUE}state result`),
  code: anyOf('code'),
  valid: anyOf(`(?:is)?${OF_VALUE}(?:valid|validity|reliable|g(?:ü|ue)ltig) (?:is)?(?:goodquality|qualitygood|qualityok|sensorok)`),
  invalid: anyOf(`(?:is)?${OF_VALUE}(?:invalid|unreliable|stale|uncertain|badquality) (?:sensor|read|comm)(?:error|fault|failure)`),
  ok: anyOf('(?:is)?(?:ok|good|success|successful|succeeded) s'),
  error: anyOf('(?:is|has)?(?:bad|err|errors?|faulty?|failed|fehler)(?:code|flag|message|msg|text)?'),
};

const VALUE = anyOf(`v val wert messwert reading
  (?:measure(?:ment|d)?|present|current|actual|process|sensor|tag|data|raw|scaled|double|float|int(?:eger)?|num(?:eric|ber)?|n)?value`);
const UNIT = anyOf('(?:eng|engineering|measure(?:ment)?|value)?units?(?:ofmeasure(?:ment)?|symbol|text|code)? uom eu egu u einheit');
const TAGS = anyOf('tags labels dimensions');
const HEADER = anyOf(`meta metadata headers? head hdr info context attributes properties source origin sender identity units
  (?:${DEVICE} node tag channel)(?:info|ids)?`);
const HEX = /\b(?:hex|pd ?(?:in|out)|pdi|pdo)\b/;
const STATISTIC = anyOf('rssi snr ssid lqi oee availability');
const WORD = /\p{Lu}+(?!\p{Ll})|\p{Lu}?[\p{Ll}\p{Lo}]+|\d+/gu;
const KEY_LENGTH_MAX = 100;

const cache = new BoundedMap<Key>(8);

export function keyOf(text: string): Key {
  return cache.get(text) ?? cache.set(text, classify(text));
}

export function splitKeyWords(text: string): string[] {
  return (text.slice(-KEY_LENGTH_MAX).match(WORD) ?? []).map((each) => each.toLowerCase());
}

function classify(text: string): Key {
  const words = splitKeyWords(text);
  const word = words.join('');
  // Skip a trailing number when looking for the suffix, because `ai_status1` describes `ai1`.
  const suffixAt = words.length - (/\d$/.test(word) ? 2 : 1);
  return {
    text,
    word,
    stem: words.toSpliced(suffixAt, 1).join(''),
    time: timeRoleOf(text, words),
    quality: roleOf(qualityRoles, word),
    label: labelRoleOf(words),
    suffix: suffixAt > 0 ? suffixOf(words[suffixAt] as string) : null,
    owner: ownerOf(text),
    header: TAGS.test(word) ? 'tags' : HEADER.test(word) ? 'header' : null,
    isValue: VALUE.test(word),
    isUnit: UNIT.test(word),
    isHex: HEX.test(words.join(' ')),
    isVerbatim: VERBATIM_KEY.test(text),
    isStatistic: STATISTIC.test(word),
  };
}

function roleOf<Role extends string>(roles: Patterns<Role>, word: string): Role | null {
  return (Object.keys(roles) as Role[]).find((role) => roles[role]?.test(word)) ?? null;
}

function timeRoleOf(text: string, words: readonly string[]): TimeRole | null {
  if (TIME_KEY.test(text)) return 'sure';
  if (WEAK_TIME_KEY.test(text)) return 'weak';
  const isClock = CLOCK_WORD.test(words.join(' ')) || words.at(-1) === 'seen' || text === 'origin';
  const role = isClock ? roleOf(timeRoles, words.join('')) : null;
  if (role !== null) return role;
  if (words.some((word) => OTHER_EVENT.test(word))) return 'unrelated';
  return isClock ? 'other' : null;
}

function labelRoleOf(words: readonly string[]): LabelRole | null {
  const role = roleOf(labelRoles, words.join(''));
  if (role !== null) return role;
  const last = words.at(-1) ?? '';
  const noun = words.at(-2) ?? '';
  if (STATE_WORD.test(last) || EVENT_WORD.test(noun)) return 'never';
  if (ID_WORD.test(last)) return THING_WORD.test(noun) ? 'id' : 'other-id';
  return NUMBER_WORD.test(last) ? 'bare-id' : null;
}

function suffixOf(last: string): Key['suffix'] {
  if (UNIT.test(last)) return 'unit';
  if (last === 'st') return 'status';
  return TIME_KEY.test(last) ? 'time' : roleOf(qualityRoles, last);
}

function ownerOf(text: string): Key['owner'] {
  if (ENTRY_KEY.test(text)) return 'in-entry';
  if (!OWNER_KEY.test(text)) return null;
  return /(?:id|name)$/i.test(text) ? 'always' : 'as-text';
}
