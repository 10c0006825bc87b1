/**
 * An owner can write *rules* that say how to read the messages of MQTT topics, for example which JSON field holds the time. This module
 * finds the rule whose topic filter matches a topic, and looks up the fields that a rule names by dotted paths (docs/spec/messages.md).
 */

import type { Rule } from '../machine-readings.ts';
import { isTime, timeOf } from './times.ts';
import { DEPTH_MAX, isObject, type Json } from './values.ts';

const PATH_LENGTH_MAX = 300;

export function isTopicFilter(text: string): boolean {
  const levels = text.split('/');
  return text !== '' && levels.every((level, at) => level === '+' || (level === '#' && at === levels.length - 1) || !/[#+]/.test(level));
}

export function matchesFilter(filter: string, topic: string): boolean {
  const levels = topic.split('/');
  const wanted = filter.split('/');
  const isOpen = wanted.at(-1) === '#';
  if (isOpen) wanted.pop();
  const fits = isOpen ? levels.length >= wanted.length : levels.length === wanted.length;
  return fits && wanted.every((level, at) => level === '+' || level === levels[at]);
}

export function ruleFor(rules: readonly Rule[], topic: string): Rule | undefined {
  return rules.find(({ match }) => matchesFilter(match, topic));
}

/** Returns the value of `field` within the object at `path`, which is empty or ends with a dot. A key may contain dots. */
export function valueAt(json: Json | undefined, field: string, path = ''): Json | undefined {
  if (!isObject(json) || !field.startsWith(path)) return undefined;
  const rest = field.slice(path.length);
  if (Object.hasOwn(json, rest)) return json[rest];
  for (let dot = rest.indexOf('.'); dot >= 0; dot = rest.indexOf('.', dot + 1)) {
    const key = rest.slice(0, dot);
    if (Object.hasOwn(json, key)) return valueAt(json[key], rest.slice(dot + 1));
  }
  return undefined;
}

/** Lists the fields that a rule can name, with their values. A path leaves out the entries of lists. */
export function* fieldsIn(json: Json | undefined, path = '', depth = 0): Generator<[path: string, value: Json | undefined]> {
  if (depth > DEPTH_MAX || path.length > PATH_LENGTH_MAX) return;
  if (Array.isArray(json)) {
    for (const entry of json) if (isObject(entry)) yield* fieldsIn(entry, path, depth + 1);
  } else if (isObject(json) && (path === '' || !isTime(timeOf(json)))) {
    for (const key of Object.keys(json)) yield* fieldsIn(json[key], path === '' ? key : `${path}.${key}`, depth + 1);
  } else if (path !== '') yield [path, json];
}
