/**
 * Decides whether each column or sensor of an imported file holds numbers, times or text, and which of its cells mean "missing". Such cells
 * are words like `ERR`, or *sentinels*, numbers like -999. The input is the statistics of a pass over all rows. The result is a
 * `ColumnRecipe`, which also lists the units that the file states. `decisions` collects sentences that explain the choices to the owner.
 */

import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { Decimal } from '../../decimal.ts';
import { anyOf } from '../../fields/any-of.ts';
import { keyOf } from '../../fields/keys.ts';
import { splitAtSlash } from '../../units/quantities.ts';
import { unitInLegend, unitInName } from '../../units/titles.ts';
import { columnId, nameOf } from '../decisions.ts';
import { columnNamed, legendOf } from '../layout/layout.ts';
import type { ImportOptions } from '../options.ts';
import type { Plan } from '../plan.ts';
import type { ColumnRecipe, Pass } from '../recipe.ts';
import { columnsNamed } from './header-index.ts';
import { sum, toNumber } from './numbers.ts';
import { exact, needsRounding } from './precision.ts';
import { KEY_SEPARATOR, sensorNames, unitName } from './series.ts';
import type { ColumnSummary } from './summary.ts';
import { areBareLetters } from './unit-columns.ts';

const ODD_TEXTS_MAX = 3;
const NONE: ReadonlySet<never> = new Set();
const serialName = /serial.?(n|#|$)|seriennummer|^s\/n$|^ean.?(code.*)?$|^imei$/i;
const identifierName = /(?:^|[^a-z])(?:id|uid|no|nr|num|number|nummer|key|code|hash|iccid|imsi)(?:$|[^a-z])|[a-z]I[dD]$/i;
/** Placeholders for a missing number that may also be real values in a text column. */
const wordMarks = /^(none|nil|na|unknown|unavailable|missing)$/i;

/** Process historians (plant databases) write these words in place of a number, sometimes in most rows. */
const outageWords =
  anyOf(`(?:no|nogood|missing|invalid)(?:data|value|sample|result) dataloss bad(?:input|data|value|quality|total)? iotimeout
  shutdown ptcreated scanoff intfshut (?:comm|calc|equip)fail(?:ed|ure)? notconnect(?:ed)? outofserv(?:ice)? (?:over|under)range configure
  arcoffline keinedaten keinwert`);

/** Finds words such as `ERR` or `Power failure` that appear in place of numbers in numeric columns. They count as missing values. */
function missingWords(columns: readonly ColumnSummary[]): ReadonlySet<string> {
  const found = columns.filter(({ numbers, texts, words }) => texts > 0 && texts * 4 <= numbers.count && words.size <= 3);
  const rare = found.flatMap(({ words }) => [...words.keys()].filter((word) => /^[^\d]{1,40}$/.test(word)));
  const besideNumbers = columns.flatMap(({ numbers, words }) => (numbers.count > 0 ? [...words.keys()] : []));
  return new Set([...rare, ...besideNumbers.filter((word) => outageWords.test(keyOf(word).word))]);
}

/** Returns the texts of a column that would be numeric except for a few texts. */
export function oddTexts({ kind, odd }: ColumnRecipe): string[] {
  return kind === 'text' && odd.length <= ODD_TEXTS_MAX ? odd.map(({ text }) => text) : [];
}

export type FileContext = ReturnType<typeof fileContextOf>;
type Decisions = LocalizedText[];
type SettledNumbers = Omit<ColumnRecipe, 'id' | 'name' | 'position' | 'unit' | 'stated'>;

/** Collects the findings and options that apply to all columns. @throws AppError `DATASET_NO_COLUMN` */
export function fileContextOf(plan: Plan, { columns, series }: Pass, importOptions: ImportOptions) {
  const { layout, isWorkbook } = plan;
  const readings = new Set(importOptions.readings);
  const summaries = series.size > 0 ? [...series.values()].map(({ values }) => values) : columns;
  const sensors = sensorNames(plan, [...series.keys()]);
  const kinds = Object.entries(importOptions.kinds ?? {});
  const hasNines = summaries.some((summary) => summary.hasNines);
  const outside = summaries.flatMap((summary) => summary.sentinelsOutside(hasNines).map((value) => ({ value, summary })));
  const plausible = Map.groupBy(outside, ({ value }) => String(value));
  for (const { value, summary } of outside) if (readings.has(String(value)) || !summary.isPlausible(value)) plausible.delete(String(value));
  return {
    /** The cells that the user has declared to be real values, and the sentinels that are `plausible` in each of their columns. */
    readings: new Set([...readings, ...plausible.keys()]),
    plausible,
    /** The texts that mean "missing". */
    words: new Set([...missingWords(summaries), ...(importOptions.missing ?? [])].filter((word) => !readings.has(word))),
    isWorkbook,
    hasNines,
    /** The kinds that the user chose, by column index or sensor name. */
    kinds: new Map(kinds.map(([name, kind]) => [sensors.includes(name) ? name : columnNamed(layout, name), kind])),
  };
}

/** Counts the cells of a column that are treated as missing. */
export function missingIn({ summary: column, kind, words, sentinels, marksKept }: ColumnRecipe): number {
  let missing = column.missing + column.outliers;
  if (kind === 'number') missing += column.texts;
  for (const value of kind === 'number' ? sentinels : words) missing += column.cellsWith(value);
  for (const mark of marksKept) missing -= column.marks.get(mark) ?? 0;
  return missing;
}

/** Decides whether a column is numeric, and which words and numbers in the column stand for missing values. */
function classifyColumn(
  name: string,
  column: ColumnSummary,
  unit: string | null,
  context: FileContext,
  chosenKind: 'number' | 'text' | undefined,
  decisions: Decisions,
): SettledNumbers {
  const { numbers, units, code, odd } = column;
  const plain = defaultRecipeFields(column);
  if (chosenKind === 'text' || (chosenKind === undefined && unit === null && numbers.decimals === 0 && serialName.test(name)))
    return { ...plain, kind: 'text' };
  const sentinels = column.settleSentinels(context.readings, context.hasNines);
  if (chosenKind === undefined && unit === null && column.texts === 0 && holdsIdentifiers(name, column)) {
    const example = exact(numbers.greatest as Decimal);
    decisions.push(say`The column "${name}" is text, because numbers such as ${example} look like identifiers. Every digit is kept.`);
    return { ...plain, kind: 'text' };
  }
  const words = new Set([...column.words.keys()].filter((word) => context.words.has(word)));
  const texts = column.texts - sum([...words].map((word) => column.cellsWith(word)));
  const settled = { ...plain, words, sentinels, odd };
  if (chosenKind === 'number' && texts > 0) decisions.push(say`Text cells in the column "${name}" count as missing (cells: ${texts}).`);
  // Some cells look like measurements but are not. Outside a workbook, a constant duration such as `60min` is a label.
  // A number with a leading zero, such as `007`, is an identifier if the column has no unit.
  const isInterval = !context.isWorkbook && [...units].some((each) => /^(s|min|h|d)$/i.test(each)) && numbers.isConstant;
  const isLabel = (isInterval && numbers.count > 1) || (code !== null && unit === null);
  // A column without readings is still numeric if it has a unit or contains `NaN`.
  const hasNan = column.marks.keys().some((mark) => /^nan$/i.test(mark));
  const isMeasured = numbers.count + column.outliers + words.size + sentinels.size > 0 || unit !== null || hasNan;
  const isPartial = units.size === 1 && column.withUnit < numbers.count && chosenKind === undefined;
  if (units.size < 2 && (chosenKind === 'number' || (isMeasured && texts === 0 && !isLabel)))
    return { ...settled, kind: 'number', unitOfSome: isPartial ? ([...units][0] as string) : null };
  // If a column has no numbers, none of its words is treated as a missing value.
  // For example, `off` is a real value in such a column, even if it marks a missing number in another column.
  if (numbers.count === 0) {
    const marks = [...column.marks.keys()];
    const marksKept = new Set(marks.filter((mark) => context.readings.has(mark)));
    const doubtfulMarks = column.texts === 0 ? [] : marks.filter((mark) => wordMarks.test(mark) && !marksKept.has(mark));
    return { ...plain, marksKept, doubtfulMarks, kind: column.words.size < 50 ? 'category' : 'text' };
  }
  const reason = column.words.values().find(({ text }) => !words.has(text)) ?? code;
  if (reason !== null) decisions.push(say`The column "${name}" is text because of line ${reason.line}: "${reason.text}".`);
  else if (units.size > 1)
    decisions.push(say`The column "${name}" is text because its numbers have different units: ${[...units].join(', ')}.`);
  return { ...settled, sentinels: NONE, kind: 'text' };
}

function defaultRecipeFields(summary: ColumnSummary): Omit<SettledNumbers, 'kind'> {
  const { numbers, sketch } = summary;
  return {
    summary,
    numbers,
    sketch,
    times: null,
    words: NONE,
    sentinels: NONE,
    marksKept: NONE,
    odd: [],
    doubtfulMarks: [],
    unitOfSome: null,
  };
}

/**
 * Whether a column holds identifiers: whole numbers that are too long for a measurement, or that look like ids and would lose digits if
 * stored as numbers.
 */
function holdsIdentifiers(name: string, { numbers }: ColumnSummary): boolean {
  const { least, greatest, smallest } = numbers;
  if (least?.exponent !== 0 || greatest?.exponent !== 0 || smallest === null || numbers.decimals > 0) return false;
  const low = Math.abs(toNumber(smallest));
  const high = Math.max(-toNumber(least), toNumber(greatest));
  if (low >= 1e12 && high >= 1e15) return true;
  const hasFixedLength = low >= 1e9 && String(least.digits).length === String(greatest.digits).length;
  return needsRounding(numbers) && (hasFixedLength || identifierName.test(name));
}

/**
 * If the file states a unit, also adds the unit in the column's name, so that a conflict between the two is noticed.
 * A single capital letter in the name is ignored, because it more likely names an electrical phase.
 */
function withUnitFromName(stated: readonly string[], name: string): readonly string[] {
  const unit = stated.length === 0 ? null : unitInName(name);
  return unit === null || /^[ACFHLNS]$/.test(unit) ? stated : [...stated, unit];
}

/** Decides the kind of each sensor, in a table with one row per sensor and time. `columns` are those of the file. */
export function settleSeries(plan: Plan, { series }: Pass, columns: readonly ColumnRecipe[], context: FileContext, decisions: Decisions) {
  const names = sensorNames(plan, [...series.keys()]);
  const unitCells = [...new Set([...series.values()].flatMap(({ units }) => [...units]))];
  return [...series].map(([key, sensor], index) => {
    const name = names[index] as string;
    const { values, units, position } = sensor;
    const column = columns[position] as ColumnRecipe;
    const shared = plan.series?.values === undefined ? {} : { sharedName: column.name };
    const own = [...units, ...values.units];
    const unitTitle = plan.layout.names[plan.series?.unit ?? -1] ?? '';
    const isFromOddColumn = units.size > 0 && !unitName.test(unitTitle) && !plan.series?.isUnfolded;
    const hasOwn = own.length > 0 && !(isFromOddColumn && areBareLetters(unitTitle, unitCells, name));
    const stated = withUnitFromName(hasOwn ? own : unitsOfSensor(column, key), name);
    const chosenKind = context.kinds.get(name) ?? context.kinds.get(position);
    const settled = classifyColumn(name, values, stated[0] ?? null, context, chosenKind, decisions);
    const isUnitInferred = own.length > 0 ? isFromOddColumn : column.isUnitInferred === true;
    const aboutUnit = { unit: null, stated, isUnitInferred, hasChangingUnit: units.size > 1 };
    return { ...settled, ...shared, ...aboutUnit, id: name, name, position };
  });
}

/** If the rows are split by their column of units, each sensor has only the unit in its key. */
function unitsOfSensor({ name, stated }: ColumnRecipe, key: string): readonly string[] {
  const inKey = stated.filter((unit) => key.split(KEY_SEPARATOR).includes(unit));
  return inKey.length > 0 && unitInName(name) === null ? inKey : stated;
}

/** Builds the recipe for one column of the file: its kind, its missing values and its stated units. */
export function buildColumnRecipe(plan: Plan, pass: Pass, position: number, context: FileContext, decisions: Decisions): ColumnRecipe {
  const column = pass.columns[position] as ColumnSummary;
  const chosenKind = context.kinds.get(position);
  const { layout, time } = plan;
  const name = nameOf(layout, position);
  const part = time?.parts.find((candidate) => candidate.column === position)?.part;
  const dates = pass.dates.get(position) ?? null;
  const id = columnsNamed(layout.names, name).length === 1 ? name : columnId(position);
  const base = { ...defaultRecipeFields(column), id, name, position, stated: [] };
  if (part !== undefined)
    return { ...base, unit: part === 'seconds since the start' ? (layout.units[position] ?? 's') : null, kind: 'time', times: pass.times };
  if (dates !== null && dates.count > 0 && chosenKind === undefined) return { ...base, unit: null, kind: 'time', times: dates };
  const inHeader = layout.units[position] ?? unitInLegend(legendOf(layout, position) ?? '');
  const inCells = column.units.size === 1 && plan.series === null ? [...column.units] : [];
  // Durations are converted to seconds.
  // So ignore the unit in a title such as `Runtime (h:mm)`, which only describes how the cells are written.
  const isDuration = plan.durations.get(position)?.isInSeconds && inCells[0] === 's';
  const stated = isDuration ? inCells : withUnitFromName([inHeader ?? [], inCells].flat(), name);
  const unit = stated[0] ?? null;
  // If the table has one row per sensor and time, each sensor becomes a column of the dataset.
  // The file's own columns are then not part of the dataset, so do not report decisions about them.
  const settled = classifyColumn(name, column, unit, context, chosenKind, plan.series === null ? decisions : []);
  if (isDuration && settled.kind === 'number') decisions.push(say`The durations in the column "${name}" are read in seconds.`);
  return { ...base, ...settled, unit: null, stated, isUnitInferred: splitAtSlash(name) !== null };
}
