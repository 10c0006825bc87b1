/**
 * Detects whether the dates in an imported file start with the day, the month or the year.
 * Each order is tried on a sample of the rows, and the order that parses the most dates wins.
 * If several orders are equally good, a column with the same time as a number, the steps between dates or the regional style decide.
 */

import { DAY_MS, DAY_SECONDS } from '../../../base/durations.ts';
import type { TimePlan } from '../plan.ts';
import { type DateOrder, TimeScanner } from './times.ts';

const scanner = new TimeScanner();
const STEADY_STEPS_MIN = 4;

/**
 * Chooses the most likely order of day, month and year for the sample dates.
 * If the dates are ambiguous, the result's `otherOrder` is the other possible order.
 * `unlikelyOrder` fits too, but puts the dates much further apart. Only the whole file can rule it out (`createMidnightTest`).
 */
export function orderOf(
  parts: TimePlan['parts'],
  cells: readonly (readonly string[])[],
  isEuropean: boolean,
): Pick<TimePlan, 'order' | 'otherOrder' | 'example'> & { readonly unlikelyOrder?: DateOrder } {
  const dates = cells[parts.find(({ part }) => part === 'date')?.column ?? -1] ?? [];
  const orders = (['day-first', 'month-first', 'year-first'] as const).map((order) => {
    const valid = dates.flatMap((date) => (scanner.date(date, order) ? { date, day: scanner.days, isOrdered: scanner.isOrdered } : []));
    const moved = valid.reduce((sum, { day }, index) => sum + Math.abs(day - (valid[index - 1]?.day ?? day)), 0);
    const settling = valid.find(({ date }) => !scanner.date(date, order === 'day-first' ? 'month-first' : 'day-first'))?.date ?? '';
    return { order, valid, read: valid.length, moved, settling };
  });
  const most = Math.max(...orders.map(({ read }) => read));
  const open = orders.filter(({ read }) => read === most).toSorted((left, right) => left.moved - right.moved);
  const [best, second] = open as [(typeof orders)[number], ...typeof orders];
  if (second === undefined || !best.valid.some(({ isOrdered }) => isOrdered))
    return { order: best.order, otherOrder: null, example: best.settling };
  const example = dates[0] as string;
  // Another column may repeat the time as a Unix time or an Excel date, which Siemens WinCC multiplies by a million.
  const numbers = cells.map(([cell = '']) => Number(cell.replace(',', '.')));
  const days = numbers.flatMap((number) => [number - 25_569, number / 1e6 - 25_569, number / 86_400, number / DAY_MS]);
  const isRepeated = (own: number) => days.some((day) => day > 0 && Math.abs(day - own - 0.5) < 1);
  const confirmed = open.filter(({ order }) => scanner.date(example, order) && isRepeated(scanner.days));
  if (confirmed[0] !== undefined && confirmed.length === 1) return { order: confirmed[0].order, otherOrder: null, example };
  // Dates with dots, such as 01.02.2024, never start with the month.
  if (/^\D*\d+\./.test(example) && open.some(({ order }) => order === 'day-first'))
    return { order: 'day-first', otherOrder: best.order === 'year-first' ? best.order : null, example };
  // The dates 01/01, 01/02, 01/03 can mean the first day of three months, or the first three days of January.
  const monthly = open.find(({ order }) =>
    dates.every((date) => scanner.date(date, order) && scanner.clock === 0 && new Date(scanner.days * DAY_MS).getUTCDate() === 1),
  );
  if (monthly !== undefined && best.moved > 0) {
    const { order } = new Set(dates).size >= 12 ? monthly : best;
    return { order, otherOrder: order === best.order ? second.order : best.order, example };
  }
  if (best.moved > 0 && second.moved > 15 * best.moved) {
    // Up to twelve dates may also be the same day of several months.
    const isShown = new Set(best.valid.map(({ day }) => day)).size > 12;
    return { order: best.order, otherOrder: null, example, ...(!isShown && { unlikelyOrder: second.order }) };
  }
  const likely = isEuropean ? 'day-first' : 'month-first';
  const order = open.some((candidate) => candidate.order === likely) ? likely : best.order;
  return { order, otherOrder: open.find((candidate) => candidate.order !== order)?.order ?? null, example };
}

/**
 * Returns a test that takes the time of each row in the chosen order of dates, and in the other order.
 * It passes once the rows have gone through midnight at their usual pace, where the other order would jump by a month or more.
 */
export function createMidnightTest(): (own: number, other: number) => boolean {
  let last = { own: Number.NaN, other: Number.NaN, step: 0 };
  let steadySteps = 0;
  let hasCrossed = false;
  return (own, other) => {
    if (own === last.own) return false;
    const step = Math.abs(own - last.own);
    const isSteady = step < DAY_SECONDS && step <= Math.max(3600, last.step || 0);
    if (isSteady) steadySteps++;
    hasCrossed ||= isSteady && Math.abs(other - last.other) > DAY_SECONDS;
    last = { own, other, step };
    return hasCrossed && steadySteps >= STEADY_STEPS_MIN;
  };
}
