/**
 * Verifies an import's *plan* against the whole file. The plan says how to read the file, such as its decimal mark and date order, and is
 * guessed from the first rows, the *sample*. A *pass* reads all rows and collects statistics, with which each check here corrects the plan.
 * Invariant: every choice either holds for the whole file or becomes a question for the user. The order of the rows therefore never decides
 * anything silently.
 */

import { classOf } from './columns/cell-class.ts';
import { markOf, marksOf, mixedRuleOf, notationsOf, otherThan } from './columns/decimal-marks.ts';
import { flagsOf } from './columns/flags.ts';
import { plainDecimal } from './columns/numbers.ts';
import { withRoles } from './columns/roles.ts';
import type { ImportOptions } from './options.ts';
import type { Plan, RowSource } from './plan.ts';
import type { Checked, Job, Pass } from './recipe.ts';
import { codesByColumn } from './rows/gap-reports.ts';
import { Gaps, isGapAt } from './rows/gaps.ts';
import { eachFileRow, otherOrderOf } from './rows/rows.ts';
import { withClockRepair } from './time/backward-steps.ts';
import { planWithLaterTimes } from './time/missed-times.ts';

type RowReader = (source: RowSource, plan: Plan, options: ImportOptions) => Promise<Pass>;

/**
 * Makes a plan and runs all checks. Most files are read only once.
 * A check reads the file again only if it changes the plan, or needs more than the last pass has collected.
 */
export async function checkedPlan(source: RowSource, options: ImportOptions, readRows: RowReader): Promise<Checked> {
  const job = { source, options, read: async (plan: Plan, part = source) => ({ plan, pass: await readRows(part, plan, options) }) };
  let checked = await job.read(await planWithLaterTimes(source, options));
  for (const check of [withDecimalMarks, withMixedMarks, withDateOrder, withSeries, withClockRepair, withFlags, withTrustedRanges])
    checked = await check(checked, job);
  return checked;
}

async function withDecimalMarks({ plan, pass }: Checked, { source, options, read }: Job): Promise<Checked> {
  const notations = pass.columns.map(({ notation }) => notation);
  // A pass collects no number statistics for cells that hold valid times.
  // So for the time columns, take the evidence about the decimal mark from the sample.
  for (const { column } of plan.time?.parts ?? [])
    notations.splice(column, 1, ...notationsOf(plan.layout.sample.map((cells) => [cells[column] ?? ''])));
  const marks = marksOf(notations, source, options.decimalMark);
  const keyOf = ({ mark, columnMarks }: typeof marks) => JSON.stringify([mark, ...columnMarks]);
  return keyOf(marks) === keyOf(plan) ? { plan: { ...plan, ...marks }, pass } : read({ ...plan, ...marks });
}

/** Finds the columns whose numbers have both decimal marks. The user is asked if one of their cells could also be thousands. */
async function withMixedMarks(checked: Checked, { source, options, read }: Job): Promise<Checked> {
  const { plan, pass } = checked;
  // Factors were applied only to the numbers with the column's own mark.
  if ((options.factors ?? 'ignore') !== 'ignore') return checked;
  const mixedMarks = new Map<number, 'decimals' | 'thousands'>();
  let openMixed: Plan['openMixed'];
  for (const [column, { notation, numbers, texts }] of pass.columns.entries()) {
    const mark = markOf(plan, column);
    const rule = mixedRuleOf(notation, mark, source.delimiter, options.decimalMark);
    if (rule === null || notation.cells * 2 <= numbers.count + texts || plan.time?.parts.some((part) => part.column === column)) continue;
    mixedMarks.set(column, rule);
    const example = notation.open[otherThan(mark)];
    if (options.decimalMark === undefined && example !== undefined) openMixed ??= { example, column };
  }
  return mixedMarks.size === 0 ? checked : read({ ...plan, mixedMarks, openMixed });
}

/**
 * Checks the order of day and month. The user is asked if neither order fits all dates, or if only the order that the user did not choose
 * fits. `misdated` counts the rows with an invalid time, and `redated` those that would be valid in the other order.
 */
async function withDateOrder(checked: Checked, { options, read }: Job): Promise<Checked> {
  const { plan, pass } = checked;
  if (plan.time === null || pass.notes.redated === 0) return checked;
  const other = await read({ ...plan, time: { ...plan.time, order: otherOrderOf(plan.time), otherOrder: null } });
  if (options.dateOrder !== undefined) return other.pass.notes.redated === 0 ? withUndecidedOrder(checked) : checked;
  const better = other.pass.notes.misdated <= pass.notes.misdated ? other : checked;
  return better.pass.notes.redated === 0 ? better : withUndecidedOrder(better);
}

/** Marks the order of day and month as undecided, so that the user is asked. */
function withUndecidedOrder({ plan, pass }: Checked): Checked {
  const example = pass.notes.firstMisdated?.text ?? '';
  return { plan: { ...plan, time: plan.time && { ...plan.time, otherOrder: otherOrderOf(plan.time), example } }, pass };
}

/** Decides again, with the statistics of the whole file, which columns identify machines and which hold quality codes. */
async function withSeries({ plan, pass }: Checked, { source, options, read }: Job): Promise<Checked> {
  const isDetected = !source.isUnfolded && options.split === undefined && options.sensor === undefined;
  const surveyed = withRoles(source, plan, options, {
    rows: [...pass.labels.firsts, ...rowsWithLateNumbers(plan, pass)],
    windows: isDetected ? await pass.labels.windows((visit) => eachFileRow(source, plan, visit), pass.times) : [],
    codes: codesByColumn(pass.notes.codes),
  });
  const keyOf = ({ series, qualities }: Plan) => JSON.stringify([series, qualities]);
  return keyOf(surveyed) === keyOf(plan) ? { plan: surveyed, pass } : read(surveyed);
}

/**
 * Some columns have their first number only after the sample. To let the detection see that they are numeric, this returns a copy of the
 * first row with a number in each such column. Returns no row if there is no such column.
 */
function rowsWithLateNumbers({ layout: { sample, names } }: Plan, { columns }: Pass): (readonly string[])[] {
  const late = columns.map(({ numbers: { greatest } }, column) =>
    greatest === null || sample.some((cells) => classOf(cells[column] ?? '') === 'number') ? null : plainDecimal(greatest),
  );
  return late.every((cell) => cell === null) ? [] : [names.map((_, column) => late[column] ?? sample[0]?.[column] ?? '')];
}

/** Adds the columns whose rare codes coincide with suspicious zeros in the readings, as further quality columns. */
async function withFlags(checked: Checked, { source, options, read }: Job): Promise<Checked> {
  const { plan, pass } = checked;
  const flags = await flagsOf(source, plan, pass, options);
  return flags.length === 0 ? checked : read({ ...plan, qualities: [...plan.qualities, ...flags] });
}

/**
 * Adds each series' range of trusted readings to the plan. That range decides whether a 0 with a fault code is a placeholder or a reading.
 */
async function withTrustedRanges(checked: Checked, { source, read }: Job): Promise<Checked> {
  const { plan, pass } = checked;
  const doubted = [...pass.notes.doubted.values()];
  if (doubted.length === 0) return checked;
  const gaps = new Gaps(plan);
  await eachFileRow(source, { ...plan, qualities: [] }, (cells) => gaps.survey(cells));
  const { levels } = gaps;
  const isSame = doubted.every((each) => isGapAt(each, levels) === each.isGap);
  return isSame ? { plan: { ...plan, levels }, pass } : read({ ...plan, levels });
}
