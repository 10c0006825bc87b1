/**
 * A machine's JSON message may contain *quality marks*: fields such as `quality` or `status` that say whether a measurement succeeded.
 * This module finds the marks of one JSON object, and records their verdicts in the context of the values that they apply to
 * (docs/spec/messages.md). quality.ts decides what each mark means.
 */

import { type Key, keyOf } from '../../fields/keys.ts';
import type { Rule } from '../machine-readings.ts';
import { Fields } from './fields.ts';
import { applyVerdict, type Context, setTime } from './found.ts';
import type { Qualities } from './quality.ts';
import { valueAt } from './rules.ts';
import { isTime, timeOf } from './times.ts';
import { isObject, type JsonObject } from './values.ts';

export interface QualityContext {
  readonly topic: string;
  readonly rule: Rule;
  readonly qualities: Qualities;
}

export function readQuality(job: QualityContext, fields: Fields, path: string, context: Context): void {
  const { topic, rule, qualities } = job;
  const chosen = rule.quality;
  if (chosen === 'none') return;
  const value = chosen === undefined ? undefined : valueAt(fields.object, chosen, path);
  if (chosen !== undefined && value !== undefined && !marksInnerValue(fields.object, chosen.slice(path.length)))
    applyVerdict(context, qualities.chosenVerdictOf(topic, fields, value, rule), chosen, value);
  readMarks(job, fields, path, fields.hasValue, context);
  for (const { key, fields: header } of fields.headers)
    if (!header.hasValue && key.header !== null) readMarks(job, header, `${path}${key.text}.`, fields.hasValue, context);
}

function readMarks({ topic, rule, qualities }: QualityContext, fields: Fields, path: string, hasValue: boolean, context: Context): void {
  for (const key of fields.keys) {
    if (key.quality === null || (rule.quality !== undefined && `${rule.quality}.`.startsWith(`${path}${key.text}.`))) continue;
    const isBesideValue = hasValue || (key.quality === 'status' && fields.find('payload') !== undefined);
    applyVerdict(
      context,
      qualities.verdictOf(topic, fields, key, key.quality, isBesideValue, rule),
      path + key.text,
      fields.object[key.text],
    );
  }
}

/** Applies fields such as `temp_quality` and `temp_ts` to the one value that they describe. */
export function detailsIn({ topic, rule, qualities }: QualityContext, fields: Fields, shared: Context): Map<string, Context> {
  const details = new Map<string, Context>();
  for (const key of fields.keys) {
    const described = fields.describedBy(key);
    if (described === undefined || key.suffix === null || key.suffix === 'unit' || key.quality !== null) continue;
    const context = details.get(described.text) ?? { ...shared };
    const value = fields.object[key.text];
    details.set(described.text, context);
    if (key.suffix === 'time') {
      const own = timeOf(value);
      if (rule.time === undefined && isTime(own)) setTime(context, own);
    } else if (rule.quality !== 'none' && !(key.suffix === 'error' && typeof value === 'number') && key.suffix !== 'code')
      applyVerdict(context, qualities.verdictOf(topic, fields, key, key.suffix, true, rule), key.text, value);
  }
  return details;
}

/**
 * Returns whether a field is exempt from a doubtful quality mark.
 * This is true for the mark itself, and for fields that only describe the measured value.
 */
export function isAboveDoubt(key: Key, fields: Fields, path: string, { flag }: Context): boolean {
  if (flag === null) return false;
  if (flag.field === path + key.text) return true;
  const value = fields.object[key.text];
  if (!fields.hasValue || key.isValue || typeof value === 'object') return false;
  return typeof value === 'string' || key.label !== null || key.time !== null || key.quality !== null;
}

/**
 * Returns whether a quality field belongs to one nested value.
 * In `{"temp": {"value": 1, "q": 0}}`, the field `temp.q` says nothing about the other values of the message.
 */
function marksInnerValue(object: JsonObject, field: string): boolean {
  const parts = field.split('.');
  return parts.some((part, at) => {
    const inner = valueAt(object, parts.slice(0, at + 1).join('.'));
    return at < parts.length - 1 && keyOf(part).quality === null && isObject(inner) && new Fields(inner).hasValue;
  });
}
