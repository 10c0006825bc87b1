/**
 * Finds the places at which day and month change places in the files, as they do when the region of a computer is changed.
 * There, the dates jump by weeks or become invalid, although the other order would continue them.
 * The dates are then rewritten in the order of the last rows. The owner is asked unless they then continue without a jump.
 * After a year of four digits, `month-first` is the order of ISO 8601, and the dates are always rewritten in that order.
 */

import { DAY_SECONDS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { ownText } from '../formats/records.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Row, type RowSource } from '../plan.ts';
import type { Checked } from '../recipe.ts';
import type { JoinedSource } from '../rows/joined-rows.ts';
import { reported, rowsOfAll } from '../rows/rewritten.ts';
import { swapDayAndMonth } from './clock-repair.ts';
import type { TimeSummary } from './summary.ts';
import { TimeScanner } from './times.ts';

type Order = 'day-first' | 'month-first';

/** Consecutive rows with the same date. `days` has that date in each order, or NaN if it is invalid. */
interface Run {
  readonly text: string;
  readonly line: number;
  readonly days: Readonly<Record<Order, number>>;
}

const DATE = /(?<![\d:./-])(?:\d\d?([-./])\d\d?\1\d{2,4}|\d{4}([-./])\d\d?\2\d\d?)(?!\d)/;
/** Swapping its day and month moves a date by more than this. */
const JUMP_DAYS = 20;
/** A pause of this many days, such as a long weekend, still continues the dates. */
const PAUSE_DAYS = 4;
/** An invalid date counts as much as a jump of this many days. */
const INVALID_DAYS = 1000;
/** With more runs, the rows are not in the order of their dates. */
const RUNS_MAX = 50_000;
const scanner = new TimeScanner();

const otherThan = (order: Order): Order => (order === 'day-first' ? 'month-first' : 'day-first');
const startsWithYear = (date: string) => /^\d{4}/.test(date);
const swapIn = (cell: string) => cell.replace(DATE, (date) => date.replace(/\b(\d\d?)([-./])(\d\d?)\b/, '$3$2$1'));
const dayIn = (date: string, order: Order) =>
  scanner.date(order === 'day-first' && startsWithYear(date) ? swapIn(date) : date, order) ? scanner.days : Number.NaN;
const daysOf = (date: string) => ({ 'day-first': dayIn(date, 'day-first'), 'month-first': dayIn(date, 'month-first') });

/** Returns the rows with all dates in one order, and that order. Returns null if the order never changes, mostly without reading the file. */
export async function inOneOrder(source: RowSource, { plan, pass }: Checked, options: ImportOptions) {
  const { time, layout } = plan;
  const column = time?.parts.find(({ part }) => part === 'date')?.column;
  const isAllowed = options.clock === 'changing-order' || options.clock === undefined;
  if (!isAllowed || source.isMerged || time === null || column === undefined || time.order === 'year-first') return null;
  const sampled = layout.sample.flatMap((cells) => DATE.exec(cells[column] ?? '')?.[0] ?? []);
  const isIso = sampled.every(startsWithYear);
  const dateIn = (cells: readonly string[], line: number) => {
    const date = line < layout.dataLine ? undefined : DATE.exec(cells[column] ?? '')?.[0];
    return date !== undefined && startsWithYear(date) === isIso ? date : undefined;
  };
  const { misdated, redated, footers } = pass.notes;
  const hasInvalid = (isIso ? misdated : redated) > 0 || footers.some(({ cells, line }) => dateIn(cells, line));
  const hasJump = pass.times.gap >= JUMP_DAYS * DAY_SECONDS && (!isIso || maySwapAway(pass.times));
  if (sampled.length === 0 || !(hasInvalid || hasJump)) return null;

  const joined = (source as Partial<JoinedSource>).files;
  const files = (joined ?? [source]).map((file) => ({ file, runs: [] as Run[] }));
  for (const { file, runs } of files)
    await file.rows((cells, line) => {
      const text = dateIn(cells, line);
      if (text === undefined || text === runs.at(-1)?.text || runs.length >= RUNS_MAX) return;
      runs.push({ text: ownText(text), line, days: daysOf(text) });
    });
  const byFile = files.map(({ runs }) => runs);
  const found = byFile.flat().length < RUNS_MAX ? ordersOf(byFile, isIso ? 'month-first' : time.order) : null;
  if (found === null) return null;

  const dateOrder = isIso ? 'month-first' : (found.at(-1) as Order);
  const { line, text } = byFile.flat()[found.indexOf(otherThan(found[0] as Order))] as Run;
  const swapped = new Set(byFile.flat().filter((_, index) => found[index] !== dateOrder));
  const change = say`Day and month seem to change places in line ${line} ("${text}").`;
  const choices = [say`so that the dates continue`, say`in one order throughout`];
  const answers = [{ clock: 'changing-order' }, { clock: 'as-written' }] as const;
  const days = byFile.flat().map((run, index) => run.days[found[index] as Order]);
  const isSteady = days.length > 2 && days.every((day, index) => Math.abs(day - (days[index - 1] ?? day)) <= PAUSE_DAYS);
  // A given order that fits every date holds. Only an order from a preset yields, and only to dates that continue without a jump.
  const isGiven = options.dateOrder !== undefined && options.clock === undefined && !isIso && !hasInvalid;
  if (isGiven && (options.decided === undefined || !isSteady)) return null;
  const question = (isSteady ? assume : ask)(['changing-order'], say`${change} How should the dates be read?`, choices, answers);
  const swap = (cells: readonly string[]) => cells.with(column, swapIn(cells[column] as string));
  // The sample only serves the detection, so it is enough that its dates are valid.
  const needsSwap = (date = '') => Number.isNaN(dayIn(date, dateOrder)) && !Number.isNaN(dayIn(date, otherThan(dateOrder)));
  const inSample = (row: Row) => (needsSwap(dateIn(row.cells, row.line)) ? { ...row, cells: swap(row.cells) } : row);
  const ordered = files.map(({ file, runs }) => {
    const rows: RowSource['rows'] = (sink) => {
      let run = -1;
      return file.rows((cells, at) => {
        const date = dateIn(cells, at);
        if (date !== undefined && date !== runs[run]?.text) run++;
        sink(date !== undefined && swapped.has(runs[run] as Run) ? swap(cells) : cells, at);
      });
    };
    return { ...file, rows };
  });
  const samples = { first: source.first.map(inSample), last: source.last.map(inSample) };
  const whole = { ...source, ...(joined && { files: ordered }), ...samples, rows: rowsOfAll(ordered) };
  const decision = say`${change} The dates are read so that they continue.`;
  return { source: reported(whole, [decision], options.clock === undefined ? [question] : []), dateOrder };
}

/** Whether swapping day and month could close the longest gap. In an unknown zone, each of its ends may lie on one of two dates. */
function maySwapAway({ beforeGap: { seconds }, gap }: TimeSummary): boolean {
  const meanings = (at: number) => [at - DAY_SECONDS / 2, at + DAY_SECONDS / 2].flatMap((time) => [time, swapDayAndMonth(time)]);
  return meanings(seconds).some((from) => meanings(seconds + gap).some((to) => Math.abs(to - from) * 4 < gap));
}

/** Returns the order of each run, or null unless changing the order brings the dates clearly closer together than either order alone. */
function ordersOf(files: readonly Run[][], likely: Order): readonly Order[] | null {
  const runs = files.flat();
  const distanceOf = (chosen: readonly Order[]) => {
    const days = runs.map((run, index) => run.days[chosen[index] as Order]).filter((day) => !Number.isNaN(day));
    return days.reduce((sum, day, index) => sum + Math.abs(day - (days[index - 1] ?? day)), INVALID_DAYS * (runs.length - days.length));
  };
  const orders = [likely, otherThan(likely)];
  const [best = []] = orders.map((first) => continuedOrders(files, first)).toSorted((a, b) => distanceOf(a) - distanceOf(b));
  return orders.every((order) => distanceOf(best) + JUMP_DAYS <= distanceOf(runs.map(() => order))) ? best : null;
}

/** Begins with one order, and changes it wherever only the other order continues the dates at their pace. */
function continuedOrders(files: readonly Run[][], first: Order): readonly Order[] {
  let order = first;
  let pace = 1;
  const seen: number[] = [];
  return files.flatMap((runs) => {
    const [earliest, latest] = [Math.min(...seen), Math.max(...seen)];
    const isWithin = (each: Order) => runs.every(({ days }) => days[each] >= earliest && days[each] <= latest);
    // A file within the period of the earlier ones corrects them. It has an order of its own, and later files do not continue it.
    const own = runs.some(({ days }) => Number.isNaN(days[order])) ? otherThan(order) : order;
    if (isWithin(own)) return runs.map(() => own);
    return runs.map(({ days }) => {
      const step = (each: Order) => Math.abs(days[each] - (seen.at(-1) ?? Number.NaN));
      const other = step(otherThan(order));
      const isJump = step(order) >= Math.max(JUMP_DAYS, 4 * pace) && other <= Math.max(PAUSE_DAYS, 2 * pace);
      if (isJump || (Number.isNaN(days[order]) && other <= Math.max(JUMP_DAYS, 2 * pace))) order = otherThan(order);
      pace = step(order) || pace;
      if (!Number.isNaN(days[order])) seen.push(days[order]);
      return order;
    });
  });
}
