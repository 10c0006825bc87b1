/**
 * Builds the tree in which the user browses an MQTT broker and selects the series (the readings of one sensor) to record.
 * A `Level` is one level of a topic, and a `Leaf` is a series decoded from that topic's messages, with its latest values.
 * A value that cannot be recorded is "set aside", and the tree shows the reason. The tree's size is bounded.
 * The id of a series is its name, under which the selection is also saved. The id of a topic is `#` followed by the topic.
 */
import { type LocalizedText, say } from '../../../../base/sentence.ts';
import type { Message, Rule } from '../../../../dataset/readings/machine-readings.ts';
import { MessageDecoder } from '../../../../dataset/readings/messages/decoder.ts';
import { isSparkplug, SparkplugNodes } from '../../../../dataset/readings/messages/sparkplug.ts';
import { type ReadingValue, type SeriesName, type SetAside, textOfReading } from '../../../../dataset/readings/readings.ts';
import { isOneUnit } from '../../../../dataset/readings/series-units.ts';
import { NAME_LENGTH_MAX, reasonText } from '../../../../dataset/readings/set-aside.ts';
import { matches, pageOf, type SearchRequest } from '../../../../platform/operations/page.ts';
import type { LiveValueView, MachineItemView } from '../../operations/machines.ts';
import { inflate } from './inflate.ts';

/** The maximum number of topics, and also of series. */
export const TOPICS_MAX = 100_000;
const LEVELS_MAX = 3 * TOPICS_MAX;
const TOPIC_LENGTH_MAX = 500;
/** All series together keep this many recent numbers. Beyond that, only watched series get more. */
const RECENT_MAX = 1_000_000;
const RECENT_EACH = 60;
const LINE_MAX = 300;

interface Level {
  readonly id: string;
  readonly name: string;
  children?: (Level | Leaf)[];
  /** Set once a message has arrived for exactly this topic. */
  timeFields?: string[];
  setAside?: SetAside | undefined;
}

interface Leaf {
  readonly id: string;
  readonly name: string;
  readonly level: Level;
  unit: string | null;
  readonly origin: string;
  kind: 'number' | 'text';
  readonly recent: number[];
  value: number | string | null;
  atMs: number | null;
  note: LocalizedText | null;
  isWatched?: true;
}

const notes = {
  retained: say`The broker has kept this message from earlier. It may be old.`,
  lost: say`The device is offline, or its value is not valid.`,
  doubled: say`Several values have this name, or the value changes its type or unit.`,
  full: say`The broker has more topics than this list can show. Put a narrower topic into the address.`,
  empty: say`No message has arrived yet. If none comes, ask the plant's administrator which topics this account may read.`,
};
/**
 * Topics of the Sparkplug protocol have a level for the message type, such as `DDATA`.
 * We remove that level, so each device appears only once.
 */
const SPARKPLUG_TYPE = /^(?:\$sparkplug\/certificates\/)?(spBv1\.0\/[^/]+)\/[ND][A-Z]+(?=\/)/;
/** The reasons for rejecting a value that the owner can resolve by adding a decoding rule. */
const REASONS_NEEDING_RULE: readonly SetAside[] = ['unclear-time', 'no-time', 'unclear-sensor', 'unclear-quality', 'long-list', 'no-rate'];
const byName = new Intl.Collator('en', { numeric: true });

export class TopicTree {
  readonly #decoder: MessageDecoder;
  /** A second decoder with default rules for time, quality and lists. It reveals the values that the first decoder rejects as unclear. */
  readonly #lenient: MessageDecoder;
  readonly #top: Level = { id: '', name: '' };
  readonly #levels = new Map<string, Level>();
  readonly #leaves = new Map<string, Leaf>();
  #topics = 0;
  #numbers = 0;
  #isFull = false;

  constructor(timeField: string | undefined, rules: readonly Rule[] = []) {
    this.#decoder = new MessageDecoder({ timeField, rules, isBrowsing: true, sparkplug: new SparkplugNodes(inflate) });
    this.#lenient = new MessageDecoder({
      isBrowsing: true,
      rules: [...rules, { match: '#' }].map((rule: Rule) => ({
        ...rule,
        time: 'arrival',
        quality: 'none',
        lists: rule.lists ?? 'samples',
        sampleRate: '1',
      })),
    });
  }

  take(message: Message): void {
    const level = this.#levelOf(message.topic.replace(SPARKPLUG_TYPE, '$1'));
    if (level === undefined) {
      this.#isFull = true;
      return;
    }
    if (!level.timeFields?.length) {
      const fields = this.#decoder.timeFieldsOf(message).filter((field) => field.length <= LINE_MAX);
      level.timeFields = fields.length === 0 ? fields : structuredClone(fields.slice(0, 20));
    }
    level.setAside = undefined;
    const shown = new Set<string>();
    const add = (series: SeriesName, ms: number, _: number, value: ReadingValue) => {
      shown.add(series.name);
      // The decoder may hold back Sparkplug messages, and decode them when a later one arrives.
      // A value can therefore belong to another device than this message, so we look up its own topic.
      const device = isSparkplug(message.topic) ? this.#levels.get(`#${series.origin.split('\n', 1)[0]}`) : undefined;
      this.#show(device ?? level, message, series, ms, value);
    };
    const lose = ({ name }: SeriesName) => void Object.assign(this.#leaves.get(name) ?? {}, { value: null, note: notes.lost });
    let needsRule = false;
    const setAside = (reason: SetAside) => {
      if (!needsRule) level.setAside = reason;
      needsRule ||= REASONS_NEEDING_RULE.includes(reason);
    };
    // Treat every message as live. A source stores no retained value without a timestamp, but the user must see the value to select it.
    const fresh = { ...message, isRetained: false, isLate: false };
    this.#decoder.decode(fresh, { add, change: add, lose, setAside, doubt: setAside });
    // Also show the values that need a rule before they can be stored. Rules do not apply to Sparkplug.
    if (!needsRule || isSparkplug(message.topic)) return;
    const addUntimed = (series: SeriesName, _ms: number, _ns: number, value: ReadingValue) => {
      if (shown.has(series.name)) return;
      this.#show(level, message, series, Number.NaN, value);
      const leaf = this.#leaves.get(series.name);
      if (leaf?.note === null || leaf?.note === notes.retained) leaf.note = reasonOf(level);
    };
    this.#lenient.decode(fresh, { add: addUntimed, change: addUntimed, lose, setAside: () => undefined });
  }

  browse(parent: string | null, request: SearchRequest) {
    const level = parent === null ? this.#top : this.#levels.get(parent);
    const all = request.search?.trim()
      ? [...leavesBelow(level)].filter(({ id, level }) => matches(request.search, id, level.id))
      : (level?.children?.sort((left, right) => byName.compare(left.name, right.name)) ?? []);
    const { items, total } = pageOf<Level | Leaf>(all, request);
    // A search has no tree around its results, so they show their whole names.
    const views = items.map((item) => ({ ...describeItem(item), ...(request.search?.trim() && { name: item.id }) }));
    return { items: views, total, note: this.#isFull ? notes.full : this.#topics === 0 ? notes.empty : null };
  }

  watch(ids: readonly string[]): LiveValueView[] {
    return ids.map((id) => {
      const leaf = this.#leaves.get(id);
      if (leaf !== undefined) leaf.isWatched = true;
      return describeLiveValue(leaf ?? this.#levels.get(id) ?? { id, name: id });
    });
  }

  /** Returns the topic of an item, or of a series that has no value here. */
  topicOf(id: string): string {
    const levelId = this.#leaves.get(id)?.level.id ?? id;
    if (levelId.startsWith('#')) return levelId.slice(1) || '#';
    for (let end = id.length; end > 0; end = Math.max(id.lastIndexOf('.', end - 1), id.lastIndexOf(' ', end - 1)))
      if (this.#levels.get(`#${id.slice(0, end)}`)?.timeFields !== undefined) return id.slice(0, end);
    return id;
  }

  #levelOf(topic: string): Level | undefined {
    const known = this.#levels.get(`#${topic}`);
    if (known?.timeFields !== undefined) return known;
    if (this.#topics >= TOPICS_MAX || this.#levels.size >= LEVELS_MAX || topic.length > TOPIC_LENGTH_MAX) return undefined;
    this.#topics++;
    let level = this.#top;
    for (const name of topic.split('/')) {
      const id = level === this.#top ? `#${name}` : `${level.id}/${name}`;
      level = this.#levels.getOrInsertComputed(id, () => addChild(level, { id, name: name || '/' }));
    }
    return level;
  }

  #show(level: Level, message: Message, series: SeriesName, ms: number, value: ReadingValue): void {
    const kind = typeof value === 'string' ? 'text' : 'number';
    if (series.pick !== undefined && series.pick !== series.name) this.#dropLeaf(series.pick);
    const leaf = this.#leaves.get(series.name) ?? this.#newLeaf(level, series, kind);
    if (leaf === undefined) return;
    // A series may get its first number or its unit in a later message. We accept that here, because recording accepts it too.
    if (kind === 'number') leaf.kind = kind;
    leaf.unit ??= series.unit && structuredClone(series.unit.slice(0, 100));
    if (leaf.origin !== series.origin || leaf.kind !== kind || !isOneUnit(leaf.unit, series.unit)) {
      leaf.note = notes.doubled;
      leaf.value = null;
      return;
    }
    // Copy the text, because a slice would keep the whole message in memory.
    leaf.value = typeof value === 'number' ? value : structuredClone(textOfReading(value).slice(0, LINE_MAX));
    leaf.atMs = (message.isRetained && ms === message.arrivalMs) || !Number.isSafeInteger(ms) ? null : ms;
    leaf.note = message.isRetained ? notes.retained : null;
    if (typeof value !== 'number' || !Number.isFinite(value) || message.isRetained) return;
    if (leaf.recent.length >= RECENT_EACH || (this.#numbers >= RECENT_MAX && !leaf.isWatched)) leaf.recent.shift();
    else this.#numbers++;
    leaf.recent.push(value);
  }

  /** Removes a series whose name several sensors share, because selecting it would be ambiguous. */
  #dropLeaf(name: string): void {
    const leaf = this.#leaves.get(name);
    if (leaf === undefined) return;
    this.#leaves.delete(name);
    this.#numbers -= leaf.recent.length;
    leaf.level.children?.splice(leaf.level.children.indexOf(leaf), 1);
  }

  #newLeaf(level: Level, series: SeriesName, kind: Leaf['kind']): Leaf | undefined {
    if (series.name === '' || series.name.length > NAME_LENGTH_MAX || (series.unit ?? '').length > 100) level.setAside = 'name';
    else if (this.#leaves.size >= TOPICS_MAX) this.#isFull = true;
    else {
      const { name, unit, origin } = structuredClone(series);
      const start = `${level.id.replace(/^#(spBv1\.0\/)?/, '')}.`;
      const shown = { id: name, name: name.startsWith(start) ? name.slice(start.length) : name };
      const leaf = addChild<Leaf>(level, { ...shown, level, unit, origin, kind, recent: [], value: null, atMs: null, note: null });
      this.#leaves.set(name, leaf);
      return leaf;
    }
    return undefined;
  }
}

function addChild<Child extends Level | Leaf>(parent: Level, child: Child): Child {
  parent.children ??= [];
  parent.children.push(child);
  return child;
}

function* leavesBelow(level: Level | undefined): Generator<Leaf> {
  for (const child of level?.children ?? []) {
    if ('level' in child) yield child;
    else yield* leavesBelow(child);
  }
}

function reasonOf({ setAside }: Level): LocalizedText | null {
  return setAside === undefined ? null : reasonText(setAside);
}

function describeLiveValue(item: Level | Leaf): LiveValueView {
  if (!('level' in item)) return { id: item.id, value: null, atMs: null, note: reasonOf(item), recent: [] };
  const { id, value, atMs, note, recent } = item;
  if (typeof value !== 'number') return { id, value, atMs, note, recent: [...recent] };
  const text = Number.isFinite(value) ? textOfReading(value) : null;
  return { id, value: text !== null && text.length > LINE_MAX ? String(value) : text, atMs, note, recent: [...recent] };
}

/** A topic whose only content is one series appears as that series. */
function describeItem(given: Level | Leaf): MachineItemView {
  const only = 'level' in given || given.children?.length !== 1 ? undefined : given.children[0];
  const item = only !== undefined && 'level' in only && `#${only.id}` === given.id ? only : given;
  const shown = { ...describeLiveValue(item), name: given.name.slice(0, LINE_MAX) };
  if (!('level' in item)) return { ...shown, hasChildren: item.children !== undefined, series: null, timeFields: item.timeFields ?? [] };
  const series = { name: item.id, kind: item.kind, unit: item.unit };
  return { ...shown, hasChildren: false, series, timeFields: item.level.timeFields ?? [] };
}
