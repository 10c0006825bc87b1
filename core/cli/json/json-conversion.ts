/**
 * Converts a command's internal result, called a *view*, into the value that `--json` prints. A *plan* lists the fields to keep and how to
 * format them, for example as coins or as a time. json-schema.ts derives the plans from the commands' declared JSON fields. Plans are plain
 * data, so they can be computed at build time, and a command loads no schema to print its result.
 */

import { english } from '../../base/sentence.ts';
import { coins, iso, isoAsWritten, isoTime } from '../output/formats.ts';

const conversions = {
  coins,
  english,
  time: iso,
  timeInWholeSeconds: (ms: number) => isoTime(Math.floor(ms / 1000)),
  unixTime: isoTime,
  unixTimeOrNull: (seconds: number) => (seconds === 0 ? null : isoTime(seconds)),
  textOrNull: (text: string) => text || null,
  hash: (terms: { readonly hash: string }) => terms.hash,
  countedFromOne: (position: number) => position + 1,
};
export type Conversion = keyof typeof conversions;

/** Converts a single value, or lists the fields of an object. For a list, it applies to each entry. No plan means no change. */
export type Plan = Conversion | readonly PlannedField[] | undefined;

export interface PlannedField {
  readonly name: string;
  /** The keys that lead to the value in the view, if they are not just `name`. */
  readonly path?: readonly string[] | undefined;
  readonly plan?: Plan;
  /** Stands in for a value that the view lacks. */
  readonly fallback?: null | false | undefined;
}

/** Applies a plan to a value. An object keeps only the fields that the plan lists. */
export function convert(value: unknown, plan: Plan, isZoneUnknown = false): unknown {
  if (plan === undefined || value === undefined || value === null) return value;
  if (Array.isArray(value)) return value.map((entry) => convert(entry, plan, isZoneUnknown));
  if (plan === 'time' && isZoneUnknown) return isoAsWritten(value as number);
  return typeof plan === 'string' ? conversions[plan](value as never) : convertFields(value, plan, isZoneUnknown);
}

/** Leaves out the fields that `view` lacks, so that a command can report its result in several steps. */
export function convertFields(view: object, fields: readonly PlannedField[], isZoneUnknown = false): object {
  const entries = fields.map((field) => [field.name, convert(readField(view, field), field.plan, isZoneUnknown)]);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Reads a field by its path. Returns null if an object on the path is null. */
function readField(view: object, { name, path = [name], fallback }: PlannedField): unknown {
  let value: unknown = view;
  for (const key of path) {
    if (value === undefined || value === null) return value;
    value = (value as Record<string, unknown>)[key];
  }
  return value === undefined ? fallback : value;
}
