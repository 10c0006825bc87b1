/**
 * Walks through a machine's JSON message, and finds each value with its sensor, time, unit and quality (docs/spec/messages.md). A value
 * belongs to a series that is named after the MQTT topic and the value's path. It inherits its time, quality and *labels*, the fields that
 * identify its sensor, from the objects around it. The owner can override the detection with a *rule* for the topic.
 */

import type { Key } from '../../fields/keys.ts';
import type { SeriesName } from '../readings.ts';
import { NAME_LENGTH_MAX } from '../set-aside.ts';
import type { Body } from './devices.ts';
import { Fields } from './fields.ts';
import { addDoubt, type Context, contextOf, type MessageReadings, setTime } from './found.ts';
import type { Ids } from './ids.ts';
import { hasReadingId, hasTaggedValues, isLabelValue, type Label, labelOf, labelsIn, namesSensor, type Placement } from './labels.ts';
import { type Around, entriesOf, isLong, rateOf, timeOfSample } from './lists.ts';
import { detailsIn, isAboveDoubt, type QualityContext, readQuality } from './marks.ts';
import type { Names } from './names.ts';
import { valueAt } from './rules.ts';
import { identityOf, type Sensors } from './sensors.ts';
import { findConflictingTime, type MainTime, mainTimeIn, otherTimeIn } from './stated-time.ts';
import { isTime, timeOf, type When } from './times.ts';
import { checksumOf, DEPTH_MAX, exactValue, exampleOf, isObject, type Json, type JsonObject, Refusal, VALUES_MAX } from './values.ts';

const LABELS_MAX = 64;
const UNIT_KEYS = ['unit', 'units', 'uom'];
const NO_KEYS: readonly string[] = [];

/** A message, and what the decoder has learnt from the earlier ones. */
export interface Job extends QualityContext {
  readonly text: string;
  readonly arrivalMs: number;
  /**
   * Whether this topic's own rule says to use the arrival time. `rule.time` may instead be a default for all topics.
   * SenML messages ignore that default, so they need this separate flag.
   */
  readonly isByArrival: boolean;
  readonly names: Names;
  readonly sensors: Sensors;
  readonly ids: Ids;
  /** While the owner browses, values are shown although their id is unclear. */
  readonly isBrowsing: boolean;
  /**
   * Returns how the elements of a long list are already used as series, regardless of the rule. `picked`: the owner chose to record one.
   * `sold`: the owner sells one. `stored`: they are shown. `nothing`: the owner chose only other series.
   */
  needOf(list: string, length: number): 'nothing' | 'picked' | 'sold' | 'stored' | undefined;
}

/** What a value inherits from the objects around it. */
interface Scope {
  readonly series: SeriesName;
  /** The path as a rule spells it, with a dot at its end. It leaves out the entries of lists. */
  readonly path: string;
  readonly depth: number;
  readonly isHex: boolean;
  /** Set inside a `tags` object, whose labels were already read with the enclosing object. */
  readonly tags: Fields | undefined;
  readonly context: Context;
  readonly around: Around | null;
  /** Set inside a long list. The choice of how to read that list also applies to the lists nested in it. */
  readonly within: 'positions' | 'sample' | null;
}

export class JsonValues {
  readonly #found: MessageReadings;
  readonly #body: Body;
  readonly #job: Job;
  #hasRows = false;
  #hasChosenSensor = false;
  #objects = 0;
  #checksum: number | undefined;

  constructor(found: MessageReadings, body: Body, job: Job) {
    this.#found = found;
    this.#body = body;
    this.#job = job;
  }

  /** Collects all values of the message. @throws Refusal */
  read(series: SeriesName, json: Json, arrival: When): void {
    const { time, sensor } = this.#job.rule;
    const { when, values, sender } = this.#body;
    const context = contextOf(
      time === undefined ? (when ?? arrival) : time === 'arrival' ? arrival : (timeOf(valueAt(json, time)) ?? 'no-time'),
    );
    context.isTimed = when !== undefined;
    if (sensor !== undefined) context.identity = identityOf([], true);
    else if (isLabelValue(sender)) context.identity = identityOf([labelOf('end_device_ids.device_id', sender, 'sure')], false);
    if (sensor !== undefined && values !== json && isObject(json))
      this.#identify(this.#labelsIn(new Fields(json), '', 'alone', NO_KEYS, context), series, context);
    const around = isObject(json) ? { object: json, path: '', outer: null } : null;
    this.#take(values, null, {
      series,
      path: this.#body.path ?? '',
      depth: 0,
      isHex: false,
      tags: undefined,
      context,
      around,
      within: null,
    });
    if (sensor?.length && !this.#hasChosenSensor) throw new Refusal('unclear-sensor');
    if (this.#hasRows) this.#found.expectContradictions();
  }

  #take(value: Json | undefined, key: Key | null, scope: Scope): void {
    const { series, context } = scope;
    if (value === null || value === undefined || value === '') return;
    if (typeof value === 'object') {
      if (scope.depth >= DEPTH_MAX) throw new Refusal('large-message');
      const entries = scope.within === null ? entriesOf(value) : null;
      if (entries !== null && this.#isLongList(entries, scope)) this.#takeLongList(entries, key, scope);
      else if (isObject(value)) this.#takeObject(value, scope, null);
      else this.#takeList(value, key, scope);
    } else if (typeof value !== 'string') this.#found.add(series, context, typeof value === 'bigint' ? exactValue(value) : Number(value));
    else if (key?.isVerbatim) this.#found.add(series, context, value);
    else this.#found.add(series, context, value, scope.isHex ? 'hex' : key?.isValue ? 'value' : 'field');
  }

  /**
   * Returns whether a list is too long to make a series of each position without asking the owner.
   * Entries with their own name or time are not named by position, so there may be any number of them.
   */
  #isLongList(list: readonly Json[], scope: Scope): boolean {
    const { lists } = this.#job.rule;
    if (!isLong(list, () => lists?.startsWith('samples') || rateOf(scope.around, undefined) !== null)) return false;
    const entry = list.find((each) => each !== null);
    if (!isObject(entry)) return !this.#isPair(entry);
    const fields = new Fields(entry);
    const context = { ...scope.context };
    const main = this.#readTime(fields, { ...scope, depth: scope.depth + 1 }, context);
    if (main !== null || context.when !== scope.context.when || this.#ownersIn(fields, scope.path, true).length > 0) return false;
    return !this.#labelsIn(fields, scope.path, 'entry', NO_KEYS, context).some(({ strength }) => strength === 'sure');
  }

  #takeLongList(list: readonly Json[], key: Key | null, scope: Scope): void {
    const { lists } = this.#job.rule;
    const need = this.#job.needOf(scope.series.name, list.length);
    if (need === 'nothing') return;
    const isByPosition = lists === 'positions' || need === 'picked' || need === 'sold' || (need === 'stored' && lists === undefined);
    if (isByPosition) this.#takeList(list, key, { ...scope, within: 'positions' });
    if (lists?.startsWith('samples')) this.#takeSamples(list, key, scope);
    else if (lists === undefined && need !== 'picked') this.#found.askAboutList('long-list', scope.series, list.length, isByPosition);
  }

  #takeSamples(list: readonly Json[], key: Key | null, scope: Scope): void {
    const { lists, sampleRate } = this.#job.rule;
    const rate = rateOf(scope.around, sampleRate);
    if (rate === null) {
      this.#found.askAboutList('no-rate', scope.series, list.length, false);
      return;
    }
    this.#found.expectSamples();
    const { when } = scope.context;
    const first = lists === 'samples' ? 0 : 1 - list.length;
    for (const [index, entry] of list.entries()) {
      const context = { ...scope.context, when: isTime(when) ? timeOfSample(when, first + index, rate) : when };
      this.#take(entry, key, { ...scope, depth: scope.depth + 1, context, within: 'sample' });
    }
  }

  #isPair(entry: Json | undefined): boolean {
    return Array.isArray(entry) && entry.length === 2 && this.#job.rule.time !== 'arrival' && isTime(timeOf(entry[0]));
  }

  #takeList(list: readonly Json[], key: Key | null, scope: Scope): void {
    const inner = { ...scope, depth: scope.depth + 1 };
    // If a sample is itself a list, name its elements `column0`, `column1` and so on.
    // Bare numbers would collide with the series that are named after the outer list's positions.
    const prefix = scope.within === 'sample' ? 'column' : '';
    for (const [index, entry] of list.entries()) {
      if (isObject(entry)) this.#takeObject(entry, inner, index);
      else if (this.#isPair(entry)) {
        // The pair looks like a time and a value, but the message does not say so.
        // Report it instead of storing it, because naming it by its position would create wrong series.
        this.#found.setAside('unclear-time', scope.series);
      } else this.#take(entry, key, { ...inner, series: this.#job.names.below(scope.series, prefix + index, scope.series.unit) });
    }
  }

  /**
   * Collects the values of an object. `index` is the object's position in a list.
   * It becomes part of the series' name only if the object has neither a name nor a time.
   */
  #takeObject(object: JsonObject, scope: Scope, index: number | null): void {
    if (++this.#objects > 2 * VALUES_MAX) throw new Refusal('large-message');
    if (scope.series.name.length > 10 * NAME_LENGTH_MAX) {
      this.#found.setAside('name', scope.series);
      return;
    }
    const fields = scope.tags ?? new Fields(object);
    const context = { ...scope.context };
    const main = this.#readTime(fields, scope, context);
    const sensorKeys = this.#ownersIn(fields, scope.path, index !== null);
    const used = sensorKeys.length === 0 ? (main?.keys ?? NO_KEYS) : [...sensorKeys, ...(main?.keys ?? [])];
    const placement = index === null ? 'alone' : sensorKeys.length === 0 && main === null ? 'entry' : 'row';
    let series = scope.series;
    for (const key of sensorKeys) series = this.#job.names.below(series, String(object[key]));
    if (placement === 'entry') series = this.#job.names.below(series, String(index));

    const labels = scope.tags?.hasValue === false ? [] : this.#labelsIn(fields, scope.path, placement, used, context);
    const added = labels.length === 0 ? labels : this.#identify(labels, series, context);
    if (placement === 'entry' && added.some(({ strength }) => strength === 'sure')) context.slot = { list: scope.series, entry: series };
    else if (placement === 'entry' && added.length === 0 && context.when !== scope.context.when && !fields.keys.some(isUpdate)) {
      context.row = { list: scope.series, entry: series };
      series = scope.series;
    }
    this.#hasRows ||= placement === 'row' || context.slot !== null || context.row !== null;
    readQuality(this.#job, fields, scope.path, context);
    if (context.badMark !== null) this.#found.setAside('bad-quality', series, context.badMark);
    else this.#takeFields(fields, used, series, scope, context);
  }

  #takeFields(fields: Fields, used: readonly string[], series: SeriesName, scope: Scope, shared: Context): void {
    const { object } = fields;
    const units = fields.hasDetails && this.#body.unitOf === undefined ? fields.units() : undefined;
    const details = fields.hasDetails ? detailsIn(this.#job, fields, shared) : undefined;
    const stated =
      fields.hasDetails && (object.value !== undefined || object.v !== undefined) && (object.unit ?? object.units ?? object.uom);
    const around = { object, path: scope.path, outer: scope.around };
    for (const key of fields.keys) {
      const { text } = key;
      if (used.includes(text) || (scope.depth === 0 && text === this.#body.timeKey)) continue;
      if (typeof stated === 'string' && UNIT_KEYS.includes(text)) continue;
      const isStated = typeof stated === 'string' && (text === 'value' || text === 'v');
      const unit = isStated ? stated.trim() || null : (units?.get(text) ?? this.#unitOf(key, scope));
      if (unit === undefined) continue;
      const value = object[text];
      let context = details?.get(text) ?? shared;
      if (isAboveDoubt(key, fields, scope.path, context)) context = { ...context, flag: null };
      if (isInstant(key) && this.#job.rule.time === undefined)
        context = { ...context, doubts: [{ reason: 'unclear-time', example: text }] };
      // An uncertain label casts doubt on the values beside it, but the label's own value can always be stored.
      if (context.identity.possible?.has(scope.path + text))
        context = { ...context, identity: context.identity.certain ?? context.identity };
      const path = typeof value === 'object' ? `${scope.path}${text}.` : '';
      const tags = key.header === 'tags' && hasTaggedValues(fields) ? fields.headers.find((each) => each.key === key)?.fields : undefined;
      const isHex = key.isHex || (scope.isHex && (key.isValue || key.word === 'data' || key.word === 'raw'));
      this.#take(value, key, {
        series: this.#job.names.below(series, text, unit),
        path,
        depth: scope.depth + 1,
        isHex,
        tags,
        context,
        around,
        within: scope.within,
      });
    }
  }

  /** Returns a field's unit, null if it has none, or undefined if the field is not a reading. */
  #unitOf({ text, isValue }: Key, { series }: Scope): string | null | undefined {
    if (this.#body.unitOf !== undefined) return this.#body.unitOf(text);
    if (isValue) return series.unit;
    return text === 'tC' ? '°C' : text === 'tF' ? '°F' : null;
  }

  #ownersIn(fields: Fields, path: string, isEntry: boolean): readonly string[] {
    let sensorKeys = NO_KEYS;
    for (const key of fields.keys) {
      if (!namesSensor(key, fields.object, isEntry) || (key.text === 'id' && this.#ignoresId(fields, path, isEntry))) continue;
      if (sensorKeys.length >= LABELS_MAX) throw new Refusal('large-message');
      sensorKeys = [...sensorKeys, key.text].sort();
    }
    return sensorKeys;
  }

  #ignoresId(fields: Fields, path: string, isEntry: boolean): boolean {
    const chosen = this.#job.rule.sensor;
    if (chosen?.includes(`${path}id`)) return false;
    if (chosen?.length === 0 && !isEntry) return true;
    return hasReadingId(fields) || (chosen?.some((field) => valueAt(fields.object, field, path) !== undefined) ?? false);
  }

  #readTime(fields: Fields, { path, depth }: Scope, context: Context): MainTime | null {
    const chosen = this.#job.rule.time;
    if (chosen !== undefined) {
      // A rule may also give the time field relative to the part of the message that holds the values.
      const start = this.#body.path ?? '';
      const within = depth > 0 && chosen.startsWith(start) ? path : path.slice(start.length);
      const value = chosen === 'arrival' ? undefined : valueAt(fields.object, chosen, within);
      if (value === undefined) return null;
      context.when = timeOf(value) ?? 'no-time';
      return { when: context.when, keys: [chosen.slice(within.length)] };
    }
    const isSettled = depth === 0 && this.#body.when !== undefined;
    const main = isSettled ? null : mainTimeIn(fields, depth);
    if (main !== null) setTime(context, main.when);
    if (this.#body.timeKey !== undefined) return main;
    if (main !== null || isSettled) {
      const rival = isTime(context.when) ? findConflictingTime(fields, context.when, main?.keys ?? NO_KEYS) : null;
      if (rival !== null) addDoubt(context, 'unclear-time', rival);
      return main;
    }
    const other = otherTimeIn(fields, context.isTimed, this.#job.arrivalMs);
    if (typeof other === 'string') addDoubt(context, 'unclear-time', other);
    else if (other !== null) setTime(context, other);
    return null;
  }

  #labelsIn(fields: Fields, path: string, placement: Placement, used: readonly string[], context: Context): Label[] {
    const chosen = this.#job.rule.sensor;
    if (chosen === undefined) {
      // A device with a known format, such as Tasmota or Shelly, has its own topic, and so needs no labels.
      const isOneSensor = this.#body.timeKey !== undefined && placement === 'alone' && !fields.hasValue;
      return isOneSensor ? [] : labelsIn(fields, path, placement, used);
    }
    return chosen.flatMap((field) => {
      const value = valueAt(fields.object, field, path);
      const key = field.slice(path.length);
      if (isLabelValue(value) || typeof value === 'boolean') {
        this.#hasChosenSensor = true;
        return used.includes(key) ? [] : [labelOf(field, value, 'sure')];
      }
      if (placement !== 'alone' && field.startsWith(path) && !key.includes('.')) addDoubt(context, 'unclear-sensor', `${field}: ?`);
      return [];
    });
  }

  /** Adds the object's labels to those from further out, and returns the new ones. */
  #identify(labels: readonly Label[], series: SeriesName, context: Context): Label[] {
    const outer = context.identity;
    const isNew = ({ path, strength }: Label) => strength !== 'counter' && !outer.labels.some((each) => each.path === path);
    let added = labels.filter(isNew);
    if (outer.labels.length + added.length > LABELS_MAX) added = [labelOf(`${added[0]?.path}…`, identityOf(added, false).key, 'possible')];
    if (added.length > 0) context.identity = this.#job.sensors.identityAt(series, [...outer.labels, ...added], outer.isChosen);
    const checksum = () => {
      this.#checksum ??= checksumOf(this.#job.text);
      return this.#checksum;
    };
    const sensor = series.origin + context.identity.key;
    for (const label of labels.filter(({ strength }) => strength === 'counter')) {
      const { ids, sensors, arrivalMs, isBrowsing } = this.#job;
      const verdict = ids.judge(sensor, label, arrivalMs, checksum);
      // The first id becomes part of the series' claim, so its sensor keeps that series if a rule names the field.
      if (verdict === 'first') context.identity = sensors.identityAt(series, [...context.identity.labels, label], outer.isChosen);
      else if (verdict === 'suspect') addDoubt(context, 'unclear-sensor', exampleOf(label.path, label.value));
      else if (verdict === 'unclear' && !isBrowsing) addDoubt(context, 'unclear-id', exampleOf(label.path, label.value));
    }
    return added;
  }
}

function isUpdate({ time }: Key): boolean {
  return time === 'updated';
}

function isInstant({ text }: Key): boolean {
  return /^(?:\d{4}-|1[6-9])/.test(text) && isTime(timeOf(text));
}
