/**
 * Warns an owner if the periods of a feed do not line up with the machine's working hours. A feed sells readings in periods of fixed
 * length, and promises the same completeness for each. If a shift starts or ends in the middle of a period, that period may lack readings
 * and cannot be sold. This file detects that, and suggests a period length that fits.
 */

import { DAY_MS } from '../../../base/durations.ts';
import { type LocalizedText, listed, say } from '../../../base/sentence.ts';
import type { WorkingHours } from '../../../dataset/working-hours.ts';
import { canComplete, fixedCalendar, type Timetable, workingTimes } from '../../periods/rules/calendar.ts';
import { type Cadence, isPeriodLength, isRowLength, periodAt } from '../../periods/rules/periods.ts';

const PERIODS_SECONDS = Array.from({ length: 1440 }, (_, index) => 60 * (index + 1)).filter(isPeriodLength);
/** One week in each season is tried, because periods follow UTC while shifts follow daylight saving time. */
const WEEKS_TRIED = [0, 13, 26, 39];
const WEEK_MS = 7 * DAY_MS;

interface ShiftAdvice {
  readonly warnings: LocalizedText[];
  readonly periodSeconds: number | null;
}

export function shiftAdvice(
  hours: WorkingHours | null | undefined,
  cadence: Cadence,
  promise: Timetable['promise'],
  nowMs: number,
): ShiftAdvice {
  const calendar = fixedCalendar(hours && { ...hours, daysOff: [] });
  const weeks = WEEKS_TRIED.map((week) => ({ fromMs: nowMs + week * WEEK_MS, toMs: nowMs + (week + 1) * WEEK_MS }));
  const edgesMs = weeks.flatMap((week) => [...workingTimes(calendar, week)]).flatMap(({ fromMs, toMs }) => [fromMs, toMs - 1]);
  const fits = (tried: Timetable['cadence']) =>
    edgesMs.every((ms) => canComplete({ calendar, cadence: tried, promise }, periodAt(tried, ms)));
  if (fits(cadence)) return { warnings: [], periodSeconds: null };

  const fitting = PERIODS_SECONDS.filter(
    (seconds) =>
      seconds > (promise.maxGapSeconds ?? 0) &&
      isRowLength(cadence.every?.ms ?? 1, seconds, null) &&
      fits({ periodSeconds: seconds, zone: null }),
  );
  const periodSeconds = fitting.findLast((seconds) => seconds <= cadence.periodSeconds) ?? fitting[0] ?? null;
  const problem = say`A shift's first or last period lies partly outside the working hours. That period has fewer readings than you promise, so it is not sent.`;
  const remedy =
    periodSeconds === null
      ? say`No length of period fits these working hours exactly. To send periods that lie partly outside them, promise less completeness.`
      : say`A feed with periods of ${periodSeconds / 60} minutes fits these hours.`;
  return { warnings: [listed([problem, remedy], ' ')], periodSeconds };
}
