/**
 * Checks, after a file has been read, that no import option was ignored. An option that the owner chose for this file is refused if it
 * cannot be applied. An option from a preset only causes a note, because a preset serves many files and must keep working.
 * A rule such as `missing` or `repeatedHour` counts as applied even if no cell needs it.
 */

import { type Sentence, say } from '../../base/sentence.ts';
import { choosableOf, isAmong } from './columns/renaming.ts';
import { columnId } from './decisions.ts';
import { checkedOptions, type ImportOptions } from './options.ts';
import type { NamedSource } from './plan.ts';
import type { Reading } from './recipe.ts';
import { optionNotApplicable } from './refusals.ts';
import { isElapsed } from './time/columns.ts';
import { isoOffset } from './time/times.ts';
import { offsetsOf } from './time/zone-hints.ts';

type Reasons = Record<(typeof checkedOptions)[number], Sentence | false | null | undefined>;

/** Returns why each option cannot be applied, if it is set. */
function reasonsOf(files: readonly NamedSource[], reading: Reading, options: ImportOptions): Reasons {
  const { recipe, time } = reading;
  const { sideBySide, clock, kinds = {}, outliers = {}, codes = {} } = options;
  const notText = !files.some(({ source }) => source.isText) && say`An encoding or a delimiter is chosen, but the file is not a text file.`;
  const hasFixedHeader = files.every(({ source }) => source.header !== undefined);
  const isOtherSide = !recipe.hasSides && typeof sideBySide === 'number' && sideBySide > 1;
  const hasKind = (key: string) => Object.hasOwn(kinds, key) && !recipe.series.has(key);
  const timed = recipe.columns.find(
    ({ kind, id, position }) => kind === 'time' && [id, columnId(position), `${position + 1}`].some(hasKind),
  );
  const unknown = Object.keys(outliers).find(
    (key) => key !== time?.columns[0] && !choosableOf(recipe).some((each) => isAmong([key], each)),
  );
  const lacksQuality = recipe.plan.qualities.length === 0 && Object.values(codes).includes('bad');
  return {
    encoding: notText,
    delimiter: notText,
    dataLine: hasFixedHeader && say`A first line of data is chosen, but the format of the file fixes where the data begins.`,
    shiftNames: (hasFixedHeader || !recipe.plan.layout.hasNames) && say`A shift of the names is chosen, but the file has no line of names.`,
    cellValues: !files.some(({ source }) => source.sheets) && say`Shown or stored values are chosen, but the file is not a workbook.`,
    sideBySide: isOtherSide && say`Table ${sideBySide} is chosen, but the file has no tables side by side.`,
    start: time === null && say`A start time is set, but no column holds elapsed time.`,
    clock: time === null && clock !== 'as-written' && say`A correction of the times is chosen, but the rows have no time.`,
    zone: checkZone(reading),
    kinds: timed && say`A kind is chosen for "${timed.name}", but this column is read as times.`,
    outliers: unknown !== undefined && say`A rule for outliers is chosen for "${unknown}", but no column or sensor has this name.`,
    codes: lacksQuality && say`A code is marked as bad, but no column is read as a quality column.`,
  };
}

/**
 * Checks the chosen zone against the offset in the header. A place such as Europe/Berlin does not contradict a header that says UTC, because
 * it also sets the zone in which the dataset is shown.
 */
function checkZone({ recipe }: Reading): Sentence | null {
  const { time, zone } = recipe.plan;
  if (time === null || time.offset === null || time.isFromZone || zone === null) return null;
  if (time.parts[0]?.part === 'epoch' || isElapsed(time)) return null;
  const offsets = [...offsetsOf(zone), zone.offsetAt(recipe.times.earliest?.seconds ?? 0) / 60];
  if (offsets.includes(time.offset) || (time.offset === 0 && !zone.isFixed)) return null;
  const stated = time.offset === 0 ? 'UTC' : `UTC${isoOffset(time.offset)}`;
  return say`The time zone ${zone.name} is chosen, but the header says that the times are in ${stated}.`;
}

/** Returns a note for each option that was not applied. @throws AppError `DATASET_ANSWER_UNFIT` if such an option is explicit */
export function checkOptionsUsed(files: readonly NamedSource[], reading: Reading, options: ImportOptions): Sentence[] {
  const reasons = reasonsOf(files, reading, options);
  return checkedOptions.flatMap((name) => {
    const reason = options[name] !== undefined && reasons[name];
    if (!reason) return [];
    if (options.explicit?.includes(name)) throw optionNotApplicable(reason);
    return [say`${reason} This choice does not change how the file is read.`];
  });
}
