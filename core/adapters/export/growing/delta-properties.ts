/** The table properties that a user sets with another program, and that Vouchsafe obeys. */
import type { Action } from './delta-actions.ts';

type Table = Pick<Action, 'metaData'>;

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
/** Delta's default for `delta.deletedFileRetentionDuration`. */
export const REPLACED_MS = 7 * DAY_MS;
const UNIT_MS = { week: 7 * DAY_MS, day: DAY_MS, hour: HOUR_MS, minute: 60_000, second: 1000, millisecond: 1, microsecond: 0.001 };
const PART = new RegExp(`\\b(\\d{1,15})\\s+(${Object.keys(UNIT_MS).join('|')})s?\\b`, 'g');

const propertyOf = ({ metaData }: Table, name: string) => metaData?.configuration[`delta.${name}`]?.trim().toLowerCase();

export const isAppendOnly = (table: Table) => propertyOf(table, 'appendOnly') === 'true';

/** The file of a `delivery` event must stay for an hour, also if the property says less. */
export function fileRetentionMs(table: Table): number {
  const text = propertyOf(table, 'deletedFileRetentionDuration');
  return text === undefined ? REPLACED_MS : Math.max(HOUR_MS, intervalMs(text));
}

/** Infinite unless the user has asked for a clean-up. */
export function logRetentionMs(table: Table): number {
  return propertyOf(table, 'enableExpiredLogCleanup') === 'false' ? Infinity : intervalMs(propertyOf(table, 'logRetentionDuration') ?? '');
}

/** Reads a text such as "interval 1 week 2 days". Any other text is infinite, because a guess could delete too early. */
function intervalMs(text: string): number {
  const parts = [...text.matchAll(PART)];
  if (parts.length === 0 || !/^(interval)?\s*$/.test(text.replaceAll(PART, ''))) return Infinity;
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS], 0);
}
