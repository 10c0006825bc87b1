/** Finds the limits that apply to a column of a fleet, and compares a value with them. */
import type { LimitView } from '../../../core/features/alarms/operations/alarms.ts';
import { measurementOf, type Template } from '../../../core/features/feeds/rules/template.ts';
import type { AskedRange } from '../received/asked-range.ts';

/** Returns undefined for a column without limits. A measurement's limits also apply to its extremes. */
export function findLimits(template: Template, limits: readonly LimitView[], title: string): AskedRange | undefined {
  const column = template.columns.find((each) => each.title === title);
  const measurement = column && measurementOf(template, column).title;
  const found = limits.find((each) => each.column === title) ?? limits.find((each) => each.column === measurement);
  return found === undefined || (found.low === null && found.high === null) ? undefined : [found.low, found.high];
}

export function findCrossedLimit(value: number | string, [low, high]: AskedRange = [null, null]): 'high' | 'low' | null {
  if (typeof value === 'string') return null;
  if (high !== null && value > high) return 'high';
  return low !== null && value < low ? 'low' : null;
}
