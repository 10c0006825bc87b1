/** Keeps times without a zone from passing for UTC, also where other times of the same file have a zone. */
import { say } from '../../../base/sentence.ts';
import { UNKNOWN_ZONE } from '../../table/exported.ts';
import type { Column } from '../../table/table.ts';
import { cutTo, TITLE_BYTES_MAX } from '../columns/cut-text.ts';
import { ask, type Question } from '../plan.ts';
import type { Pass, Recipe } from '../recipe.ts';

/** A column with both kinds of times cannot be stored as written, so its question stops every import. */
export function missingZoneQuestions({ zone, bareDates: [title], times }: Recipe, { isPartlyZoned }: Pass): Question[] {
  const choices = [say`local`, 'UTC'];
  if (isPartlyZoned)
    return [ask(['stated-zone', ''], say`Only some of the times have a time zone. In which zone are the others?`, choices, [])];
  const isAsked = zone === UNKNOWN_ZONE && times.count > 0;
  return title === undefined || isAsked ? [] : [ask(['zone'], say`In which time zone are the times of "${title}"?`, choices, [])];
}

/** Marks the number columns that hold times of an unknown zone. */
export function withZoneMarks(columns: readonly Column[], { zone, times, bareDates }: Recipe): Column[] {
  // Times with a gap of more than a century are stored as numbers too.
  const hasBareRows = zone === UNKNOWN_ZONE && times.count > 0 && columns.every(({ kind }) => kind !== 'time');
  const isBare = ({ title }: Column) => hasBareRows || bareDates.some((each) => cutTo(each, TITLE_BYTES_MAX) === title);
  return columns.map((column) => {
    const isDate = column.kind === 'number' && column.unit === 's{since1970}';
    return isDate && isBare(column) ? { ...column, zone: UNKNOWN_ZONE } : column;
  });
}
