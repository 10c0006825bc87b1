/**
 * Finds the columns of an imported file whose cells give the unit of another column, as in `time, value, unit`.
 * It then works out which number column each of them describes.
 */
import { say } from '../../../base/sentence.ts';
import { splitKeyWords } from '../../fields/keys.ts';
import { fitsQuantity, mayBeLabel, suitsName } from '../../units/quantities.ts';
import { isUnit } from '../../units/spelling.ts';
import { optionName } from '../decisions.ts';
import type { Layout, Question, SeriesColumns } from '../plan.ts';
import type { ColumnRecipe, Reading } from '../recipe.ts';
import { classOf } from './cell-class.ts';
import { choosableOf } from './renaming.ts';
import { isValueName, unitName } from './series.ts';

const UNITS_SHOWN = 4;
const unitWord = /unit|uom|einheit|unidad|(?<![a-z])eg?u(?![a-z])/i;
const dimensionWord = /^(?:dim(?:ension)?|einh|me|u\.?m|u|measure)\.?$|eenheid|enhe[dt]|jedno[st]+ka|birim|единиц|单位|単位|단위/i;

/** Whether the distinct cells of the column `name` are the units of the column `measured`. */
function areUnits(name: string, cells: readonly string[], measured: string): boolean {
  if (cells.length === 0 || !cells.every(isUnit)) return false;
  const isSure = (unit: string) => !mayBeLabel(unit) || fitsQuantity(measured, unit) || (isValueName(measured) && /^[VWK]$/.test(unit));
  return unitWord.test(name) || cells.some(isSure);
}

/**
 * Whether the cells of the column `name` are single letters that nothing shows to be units. In a German load profile, for example, the
 * status `W` marks a true value, even beside a power.
 */
export function areBareLetters(name: string, cells: readonly string[], measured: string): boolean {
  if (unitWord.test(name) || dimensionWord.test(name) || !cells.every((cell) => /^[a-z]$/i.test(cell))) return false;
  const isUnnamed = /^(?:\(column \d+\))?$/.test(name);
  return !(isUnnamed && cells.some((cell) => fitsQuantity(measured, cell)));
}

/** Finds the unit column of a table with one row per sensor and time by its cells, because it may have an unknown name. */
export function withSeriesUnits({ names, sample }: Layout, series: SeriesColumns | null): SeriesColumns | null {
  if (series === null || series.unit >= 0) return series;
  const unit = names.findIndex((name, column) => {
    if (series.keys.includes(column) || column === series.value) return false;
    const cells = [...new Set(sample.map((row) => row[column] ?? ''))].filter((cell) => classOf(cell) !== 'empty');
    return areUnits(name, cells, names[series.value] ?? '');
  });
  return { ...series, unit };
}

/** Adds the units in each unit column to the `stated` units of the number column that it describes. */
export function withUnitColumns(columns: readonly ColumnRecipe[]): ColumnRecipe[] {
  const changed = [...columns];
  const unitsIn = (position: number) => (columns[position]?.kind === 'number' ? [] : [...(columns[position]?.summary.words.keys() ?? [])]);
  const valueColumnOf = valueColumnFinder(columns, (position) => unitsIn(position).some(isUnit));
  const checked = (position: number, assumed: number) => describedColumn(columns, position, unitsIn(position), assumed);
  // In `Unit, A, Unit, B`, each column of units comes before its values.
  const named = columns.filter(({ name }) => unitName.test(name.trim()));
  const isFollowed = ({ position }: ColumnRecipe) => columns[position + 1]?.kind === 'number';
  const mayLead = named.length > 1 && named.every(isFollowed);
  const unitsLead = mayLead && named[0] === columns.find(isFollowed);
  // In `Count, Unit, A, Unit, B`, the first unit does not suit its left neighbour, so the side of all is in doubt.
  const first = named[0]?.position ?? 0;
  const isSideOpen = mayLead && unitsIn(first).some((unit) => suitsName(columns[first - 1]?.name ?? '', unit) === false);
  let lastNumber = -1;
  for (const { name, kind, position, numbers } of columns) {
    if (kind === 'number') lastNumber = position;
    const units = unitsIn(position);
    if (units.length === 0) continue;
    const origin = { unitColumn: position, hasChangingUnit: units.length > 1 };
    if (unitName.test(name.trim())) {
      const next = columns[position + 1];
      const isNext = next?.kind === 'number' && /^(value|wert)$/i.test(next.name) && columns[position - 1]?.name !== next.name;
      const left = isSideOpen ? -1 : lastNumber;
      const column = changed[checked(position, isNext || unitsLead ? position + 1 : left)];
      // If the number column already has a unit, add further units only from an adjacent column in which every text is a known unit.
      const isNeighbour = column !== undefined && Math.abs(column.position - position) === 1 && units.every(isUnit);
      if (column !== undefined && (isNeighbour || (column.stated.length === 0 && units.length === 1)))
        changed[column.position] = { ...column, ...origin, stated: [...column.stated, ...units.slice(0, UNITS_SHOWN)] };
      continue;
    }
    const column = units.every(isUnit) ? changed[checked(position, valueColumnOf(position))] : undefined;
    if (column?.stated.length === 0 && numbers.count === 0 && areUnits(name, units, column.name)) {
      const stated = areBareLetters(name, units, column.name) ? [] : units.slice(0, UNITS_SHOWN);
      changed[column.position] = { ...column, ...origin, stated, isUnitInferred: true };
    }
  }
  return changed;
}

/**
 * Checks the column that the order of the columns suggests, `assumed`, against the names. Returns the column that the units describe, or -1
 * if that is in doubt. The check of the result then asks.
 */
function describedColumn(columns: readonly ColumnRecipe[], position: number, units: readonly string[], assumed: number): number {
  const numbers = columns.filter(({ kind }) => kind === 'number');
  if (numbers.length < 2) return assumed;
  const words = splitKeyWords(columns[position]?.name ?? '');
  const stem = words.filter((word) => !unitWord.test(word));
  const isNamed = ({ name }: ColumnRecipe) => stem.length < words.length && stem.every((word) => splitKeyWords(name).includes(word));
  const named = numbers.filter(isNamed);
  if (named.length === 1) return (named[0] as ColumnRecipe).position;
  const suits = (column: number, verdict: boolean) => units.every((unit) => suitsName(columns[column]?.name ?? '', unit) === verdict);
  if (assumed >= 0 && !suits(assumed, false)) return assumed;
  const neighbours = [position - 1, position + 1].filter((column) => columns[column]?.kind === 'number');
  const [suited, other] = neighbours.filter((column) => suits(column, true));
  if (suited !== undefined && other === undefined) return suited;
  // A unit may be unusual for a name. That matters only if another column could be meant.
  const hasRival = numbers.some((column) => suits(column.position, true));
  return !hasRival && neighbours.length === 1 && neighbours[0] === assumed ? assumed : -1;
}

/** Returns a function that gives the number column to which a column of units belongs, or -1 if that is not clear. */
function valueColumnFinder(columns: readonly ColumnRecipe[], mayHoldUnits: (position: number) => boolean): (position: number) => number {
  const numbers = columns.filter(({ kind }) => kind === 'number');
  const byName = new Map(numbers.map(({ name, position }) => [name.toLowerCase(), position]));
  const values = numbers.length === 1 ? numbers : numbers.filter(({ name }) => isValueName(name));
  const isNumber = (position: number) => columns[position]?.kind === 'number';
  // Decide on which side of a unit column its values lie.
  // They are usually to the left, but in `unit, value, unit, value` they are to the right.
  const before = columns[(numbers[0]?.position ?? 0) - 1];
  const side = before !== undefined && before.kind !== 'time' && mayHoldUnits(before.position) && isNumber(columns.length - 1) ? 1 : -1;
  return (position) => {
    const spacedName = (columns[position]?.name ?? '').replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
    const stem = /^(.+)[ _.-][^ _.-]+$/.exec(spacedName)?.[1] ?? '';
    const named = byName.get(stem) ?? byName.get(stem.replaceAll(' ', '')) ?? byName.get(`${stem}.value`);
    if (named !== undefined) return named;
    if (values.length === 1) return values[0]?.position ?? -1;
    return isNumber(position + side) && !isNumber(position + 2 * side) ? position + side : -1;
  };
}

/** Returns the first question about a unit that changes from row to row, and adds the suggestion to split the series by its unit. */
export function unitChangeQuestion({ recipe, questions }: Reading): Question | undefined {
  const { layout, series, time } = recipe.plan;
  if (time === null || series?.isUnfolded) return undefined;
  for (const question of questions.filter(({ topic }) => topic[0] === 'several-units')) {
    const column = choosableOf(recipe).find(({ id }) => question.columns?.includes(id));
    const position = (series === null ? column?.unitColumn : series.unit) ?? -1;
    const keys = series?.keys.filter((key) => !recipe.source.keys?.includes(key)) ?? [];
    if (position < 0 || keys.includes(position) || !column?.hasChangingUnit) continue;
    const suggested = say`one series for each unit`;
    const choices = [suggested, ...question.choices];
    const split = [...keys, position].map((key) => optionName(layout, key));
    // The split changes the ids of the columns, so the question is about the whole file.
    return { ...question, suggested, choices, answers: [{ split }, ...question.answers], columns: undefined };
  }
  return undefined;
}
