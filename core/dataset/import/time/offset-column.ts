/**
 * Finds a column that gives each row's UTC offset, such as `UTC Offset (minutes)`. The owner is asked about it, because the times
 * beside it may already be in UTC, and because some programs write the offset with the opposite sign. The column itself stays data.
 */

import { say } from '../../../base/sentence.ts';
import type { DecimalMark } from '../../decimal.ts';
import { nameOf, optionName } from '../decisions.ts';
import { columnNamed, filledIn } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Layout, type Plan, type Question, type TimePlan } from '../plan.ts';
import { isElapsed } from './columns.ts';
import { offsetInCell } from './offsets.ts';
import { TimeReader } from './reader.ts';
import { isoOffset } from './times.ts';

const offsetName =
  /(?<![a-z])(?:utc|gmt|tz)(?![a-z])|(?:utc|gmt|tz)(?:off|diff|bias)|offset(?:from|to)?utc|time.?zone|zeitzone|zeitverschiebung|tijdzone|fuseau|d[ée]calage horaire|fuso|zona horaria|часовой пояс|时区|時差|タイムゾーン|시간대/i;

/** Adds the column of offsets to a plan whose times have no zone of their own. */
export function withOffsetColumn(layout: Layout, time: TimePlan, mark: DecimalMark, chosen?: string): TimePlan {
  if (chosen !== undefined) return { ...time, offsetColumn: columnNamed(layout, chosen) };
  const offsetColumn = layout.names.findIndex((name, column) => {
    // `Tz` is a torque, whereas a zone is written `tz` or `TZ`.
    const isNamed = offsetName.test(name.replace(/\bTz\b(?! ?offset)/, ''));
    if (!(isNamed || /offset|zone/i.test(name)) || time.parts.some((part) => part.column === column)) return false;
    const cells = [...new Set(filledIn(layout, column))];
    // A plain `Offset` is usually a measurement, so its cells must be written like `+02:00`.
    return cells.length > 0 && cells.every((cell) => offsetInCell(cell) !== null && (isNamed || /^[+-]\d\d:\d\d$|^(UTC|GMT)/.test(cell)));
  });
  if (offsetColumn < 0 || isElapsed(time)) return time;
  const reader = new TimeReader(time, mark);
  return layout.sample.some((cells) => reader.read(cells) === 'time' && reader.offset === null) ? { ...time, offsetColumn } : time;
}

export function offsetColumnQuestions({ layout, time }: Plan, options: ImportOptions): Question[] {
  if (time?.offsetColumn === undefined || options.offsetColumn !== undefined) return [];
  const name = nameOf(layout, time.offsetColumn);
  const [first = 0, ...later] = [...new Set(filledIn(layout, time.offsetColumn))].map((cell) => offsetInCell(cell) ?? 0);
  const opposite = first !== 0 && first <= 12 * 60 && later.length === 0 ? [isoOffset(-first)] : [];
  const suggested = say`local time with the offset of each row, such as ${first === 0 ? 'UTC' : `UTC${isoOffset(first)}`}`;
  const about = say`The column "${name}" seems to hold offsets from UTC. In which zone are the times?`;
  const choices = [suggested, ...['', ...opposite].map((offset) => say`${`UTC${offset}`} all year`)];
  const answers = [{ offsetColumn: optionName(layout, time.offsetColumn) }, ...['UTC', ...opposite].map((zone) => ({ zone }))];
  const isLocal = time.parts.some(({ column }) => /lo[ck]al|ortszeit/i.test(layout.names[column] ?? '')) && /utc|gmt/i.test(name);
  const isSure = (isLocal && !/bias/i.test(name)) || (first === 0 && later.length === 0);
  return [(isSure ? assume : ask)(['offset-column', name], about, choices, answers)];
}
