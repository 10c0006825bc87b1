/**
 * Assigns roles to the columns of an imported file, and adds them to the `Plan` for reading it. *Key* columns identify a row's machine or
 * sensor. They are chosen from likely candidates (`labels`) and unlikely ones (`faint`).
 * Value columns hold the readings, and quality columns say whether a reading is good. If a key is doubtful, the owner is asked.
 */

import { say } from '../../../base/sentence.ts';
import { STATE } from '../../fields/quality.ts';
import { nameOf, optionName } from '../decisions.ts';
import { columnNamed, SAMPLE_ROWS } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import { assume, type Plan, type Question, type RowSource, timeColumnsOf } from '../plan.ts';
import { notLongFormat } from '../refusals.ts';
import { classOf } from './cell-class.ts';
import { faintOf, keysAmong, labelsOf } from './labels.ts';
import { type CodesByColumn, markIn, qualitiesOf } from './quality.ts';
import { isValueName, seriesOf, unfoldedSeries, unitName, withSensorNames } from './series.ts';
import { withSeriesUnits } from './unit-columns.ts';

/** Internal columns that process historians export next to the value. They are not measurements. */
export const BOOKKEEPING = /^(ww\w+|vvalue|flags|internal|_numericid|id|substituted|annotated|time_ms)$/i;

/** What reading the whole file has revealed beyond the sample, which is taken from the start of the file. */
interface Survey {
  /** Extra rows that show what the sample lacks: a new machine name, or the first numbers of a column. */
  readonly rows: readonly (readonly string[])[];
  /** Windows of rows in which several machines may alternate. */
  readonly windows: readonly (readonly (readonly string[])[])[];
  readonly codes: CodesByColumn;
}

/**
 * Completes a plan with the columns' roles. Without `survey`, only the sample from the start of the file is used.
 * @throws AppError `DATASET_NO_COLUMN`, `DATASET_ANSWER_UNFIT`
 */
export function withRoles(
  source: RowSource,
  base: Omit<Plan, 'series' | 'labels' | 'faint' | 'qualities'>,
  options: ImportOptions,
  survey?: Survey,
): Plan {
  const { layout, time } = base;
  if (source.isUnfolded) return { ...base, series: unfoldedSeries(layout, source.keys), labels: [], faint: [], qualities: [] };
  const nonTimeColumns = [...layout.names.keys()].filter((column) => !timeColumnsOf(time).includes(column));
  const later = survey?.rows ?? [];
  const labels = time === null ? [] : labelsOf(layout, nonTimeColumns, later);
  const faint = time === null ? [] : faintOf(layout, nonTimeColumns, labels, later);
  const plan: Plan = { ...base, series: null, labels, faint, qualities: [] };
  const surveyed = { ...plan, layout: { ...layout, sample: [...layout.sample, ...later] } };
  const samples = [[...layout.sample.slice(0, SAMPLE_ROWS), ...later], ...(survey?.windows ?? [])];
  const series = withSensorNames(surveyed.layout, seriesIn(source, surveyed, nonTimeColumns, options, samples), options);
  const names = new Set(labels.filter(({ strength }) => strength === 'sure').map(({ column }) => column));
  const values = series === null ? nonTimeColumns.filter((column) => !names.has(column)) : (series.values ?? [series.value]);
  const qualities = qualitiesOf(surveyed, values, options, survey?.codes);
  if (series?.values === undefined) return { ...plan, series: withSeriesUnits(layout, series), qualities };
  // Pure quality columns do not become series. A status column does, because it may also hold the machine's state.
  const marks = new Set(qualities.filter(({ role, scheme }) => role === 'quality' && scheme !== 'data').map(({ column }) => column));
  return { ...plan, series: { ...series, values: series.values.filter((column) => !marks.has(column)) }, qualities };
}

/** Chooses the key, value and unit columns that split the rows into series. Returns null if the table needs no splitting. */
function seriesIn(source: RowSource, plan: Plan, nonTimeColumns: number[], options: ImportOptions, samples: Survey['windows']) {
  const { layout, time } = plan;
  const chosen = options.split?.map((name) => columnNamed(layout, name));
  const isChosen = chosen !== undefined && chosen.length > 0;
  const hasValue = isChosen && options.value !== undefined;
  const longFormat = seriesOf(layout, time, hasValue ? { sensor: options.split ?? [], ...options } : options);
  const isDetected = chosen === undefined && options.sensor === undefined;
  const known = [...(source.keys ?? []), ...(longFormat?.keys ?? [])];
  const found = isDetected ? keysAmong(plan, known, samples) : { keys: chosen ?? [], doubtful: [] };
  const keys = [...new Set([...known, ...found.keys])];
  const unit = nonTimeColumns.find((column) => !keys.includes(column) && unitName.test(layout.names[column] ?? '')) ?? -1;
  const others = nonTimeColumns.filter((column) => !keys.includes(column) && !unitName.test(layout.names[column] ?? ''));
  const has = (column: number, test: (cell: string) => boolean) => layout.sample.some((cells) => test(cells[column] ?? ''));
  const isNumeric = (column: number) => has(column, (cell) => classOf(cell) === 'number');
  const named = new Set(plan.labels.filter(({ strength }) => strength !== 'unnamed').map(({ column }) => column));
  const isData = (column: number) => markIn(layout.names[column] ?? '') === null && !named.has(column);
  const measured = others.filter((column) => isData(column) && isNumeric(column));
  const shared = { keys, unit, ...(found.doubtful.length > 0 && { doubtful: found.doubtful }) };
  if (longFormat !== null) {
    // Home Assistant names its only value column `state`. But in `time, device, state, temperature`, the state is one value among several.
    const isState = /^state$/i.test(layout.names[longFormat.value] ?? '') && !keys.some((key) => /entity/i.test(layout.names[key] ?? ''));
    if (!(isState && measured.length > 0 && (isDetected || isChosen) && options.value === undefined))
      return { ...shared, value: longFormat.value };
  }
  if (keys.length === 0 && source.keys === undefined) return null;
  if (isChosen && (time === null || others.length === 0)) throw notLongFormat();
  if (measured.length === 0 && !isChosen && source.keys === undefined && !others.some(isNumeric)) return null;
  const [value = others[0], second] = measured.filter((column) => !BOOKKEEPING.test(layout.names[column] ?? ''));
  if (value === undefined) return null;
  const hasState = others.some((column) => column !== value && has(column, (cell) => STATE.test(cell)));
  if (second === undefined && !hasState && keys.length > 0 && isValueName(layout.names[value] ?? '')) return { ...shared, value };
  return { ...shared, value, unit: second === undefined ? unit : -1, values: others };
}

/** Returns the question whether the doubtful key columns really identify machines, if there are such columns. */
export function splitQuestions({ series, layout }: Plan, { keys: given = [] }: RowSource): Question[] {
  if (series?.doubtful === undefined) return [];
  const { doubtful } = series;
  const keys = series.keys.filter((column) => !given.includes(column));
  const names = doubtful.map((column) => nameOf(layout, column));
  const answerOf = (columns: readonly number[]) => ({ split: columns.map((column) => optionName(layout, column)) });
  const about = say`Does "${names.join(', ')}" say which machine or sensor a row belongs to?`;
  const sure = keys.filter((column) => !doubtful.includes(column) && column !== series.namedBy);
  const choices = [say`yes, give each its own columns`, say`no, it is ordinary data`];
  // The split keeps each number with its time, so it needs no answer.
  return [assume(['split', ...names], about, choices, [answerOf(keys), answerOf(sure)])];
}
