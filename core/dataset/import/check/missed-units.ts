/** Asks about the series without a unit for which a row, a column or a name in the file seems to state one. */

import { say, verbatim } from '../../../base/sentence.ts';
import { COLUMNS_MAX } from '../../table/constants.ts';
import { fitsQuantity, mayBeLabel, suitsName } from '../../units/quantities.ts';
import { isUnit } from '../../units/spelling.ts';
import { unitInCell, withoutFraction } from '../../units/titles.ts';
import { possibleUnitIn } from '../../units/whole-unit.ts';
import { choosableOf, isAmong } from '../columns/renaming.ts';
import { isValueName, sensorFinder, unitName } from '../columns/series.ts';
import { namesOf, unitOptionFor } from '../columns/units.ts';
import { unitsLabel } from '../layout/property-rows.ts';
import type { ImportOptions } from '../options.ts';
import { assume, type Layout, type Question } from '../plan.ts';
import type { ColumnRecipe, Pass, Recipe } from '../recipe.ts';

const UNITS_SHOWN = 6;

export function missedUnitQuestions(recipe: Recipe, pass: Pass, { units = {}, unitsLine }: ImportOptions): Question[] {
  const { layout } = recipe.plan;
  const numbers = choosableOf(recipe).filter(({ kind }) => kind === 'number');
  const chosen = Object.keys(units);
  // A series lacks a unit of its own if it has got all the units in a column.
  const lacksUnit = ({ unit, stated }: ColumnRecipe) => unit === null || (recipe.series.size > 0 && stated.length > 1 && !isUnit(unit));
  const open = numbers.filter((column) => lacksUnit(column) && !column.unitInPart && !isAmong(chosen, column)).slice(0, COLUMNS_MAX);
  if (open.length === 0) return [];
  const inRow = layout.unitsLine === null ? unitRowQuestions(layout, open) : [];
  if (inRow.length > 0) return unitsLine === undefined ? inRow : [];
  const inColumns = unitsInColumns(recipe, pass, numbers);
  const names = new Set(layout.names);
  const allNames = numbers.map(({ name }) => name).join(' ');
  // `Snow (cm) quality` describes the column `Snow (cm)`, and does not have its unit.
  const ownPart = (name: string) => name.replace(/^.+(?= )/, (start) => (names.has(start) ? '' : start));
  const inTitles = unitsInTitles(layout);
  const inName = (name: string) => possibleUnitIn(withoutPhase(ownPart(name)), allNames);
  // The `ns` of `Temp_ns` cannot be a unit. It names a place, and so it does in the other names too.
  const isPlace = (name: string, unit = '') => /^[a-z]{1,2}$/i.test(unit) && suitsName(name, unit) === false && !fitsQuantity(name, unit);
  const places = new Set(open.flatMap(({ name }) => (isPlace(name, inName(name)) ? inName(name) : [])));
  const inText = (name: string) =>
    (places.has(inName(name)) && !fitsQuantity(name, inName(name) ?? '') ? undefined : inName(name)) ??
    inTitles.get(name) ??
    layout.doubtfulUnits?.[layout.names.indexOf(name)] ??
    inTitles.get('');
  const unitOf = (column: ColumnRecipe) => inColumns.get(column) ?? (column.unit ? '' : (inText(column.sharedName ?? column.name) ?? ''));
  const above = layout.titles.filter(({ line, cells }) => line + 1 === layout.headerLine && cells.length * 2 > layout.width);
  return [...Map.groupBy(open, unitOf)].flatMap(([unit, columns]) => {
    // If a name is only a unit, the header may be the row of units below the real names.
    const lines = unitInCell(columns[0]?.name ?? '') === unit ? above.map(({ line }) => line) : [];
    const about = say`The file seems to give the unit ${unit} for ${namesOf(columns)}. In which unit are the numbers?`;
    const unchanged = columns[0]?.unit ? say`do not convert` : say`no unit`;
    const choices = [...lines.map((line) => say`${unit}, with the names from line ${line}`), verbatim(unit), unchanged];
    const answers = [unit, columns[0]?.unit ?? ''].map((each) => unitOptionFor(columns, each));
    const withNames = lines.map((line) => ({ headerLine: line, unitsLine: line + 1 }));
    const isTitle = lines.length === 0 && columns.every(({ name, sharedName = name }) => sharedName === unit);
    return unit === '' ? [] : assume([isTitle ? 'unit-as-name' : 'missed-unit', unit], about, choices, [...withNames, ...answers], -1);
  });
}

/** In `Power_kW_A`, the last letter names a phase or a variant. Only `K` and `L` are usual divisors, as in `mg_L`. */
function withoutPhase(name: string): string {
  const [, rest = '', word = ''] = /^(.*[_ .-]([^_ .-]{2,}|[AVW]))[_ .-][A-JM-Z]$/.exec(name) ?? [];
  return !/^(?:|min|deg|degrees?|grad)$/i.test(word) && possibleUnitIn(rest, '')?.replace(' ', '') === word ? rest : name;
}

/** Returns the unit of each name in titles such as `Flow: l/min` or `CH1,Oil,°C`. The empty name stands for a title such as `Unit: kW`. */
function unitsInTitles({ titles }: Layout): Map<string, string> {
  const parts = titles.map(({ cells }) => cells.flatMap((cell) => cell.replace(/^#\s*/, '').split(/ ?[:=] ?/)).filter(Boolean));
  const pairs = parts.map((own) => (own.length === 3 && !isUnit(own[1] ?? '') ? own.toSpliced(1, 1) : own));
  const stated = pairs.filter(([, unit = '', more]) => more === undefined && isUnit(unit));
  return new Map(stated.map(([name = '', unit = '']) => [unitsLabel.test(name) ? '' : name, unit]));
}

/** Asks about the lowest unused row that has a unit above one of the columns. */
function unitRowQuestions({ unusedRows, width, names, hasNames }: Layout, open: readonly ColumnRecipe[]): Question[] {
  for (const { cells, line } of unusedRows.filter(({ cells }) => !hasNames || cells.findLastIndex(Boolean) < width).toReversed()) {
    const known = cells.map((cell) => unitInCell(cell) ?? '').map((unit) => (isUnit(withoutFraction(unit).unit) ? unit : ''));
    const isLabelled = cells.some((cell) => unitsLabel.test(cell) || cell.startsWith('['));
    const isClear = (unit = '', name = '') => unit !== '' && (isLabelled || !mayBeLabel(unit) || fitsQuantity(name, unit));
    const isLegend = open.some(({ name, position }) => position > 0 && name === cells[0]);
    if (isLegend || !open.some(({ position }) => cells.length * 2 > width && isClear(known[position], names[position]))) continue;
    const units = [...new Set(known.filter(Boolean))].slice(0, UNITS_SHOWN).join(', ');
    const about = say`Line ${line} seems to give units: ${units}. In which unit are the numbers?`;
    const choices = [say`${units}, as line ${line} says`, say`no unit`];
    return [assume(['skipped-units', units], about, choices, [{ unitsLine: line }, { unitsLine: 0 }], -1)];
  }
  return [];
}

/** Finds the columns whose cells are units. Returns the unit of each series that always has the same such cell beside its values. */
function unitsInColumns({ plan, columns, series }: Recipe, pass: Pass, numbers: readonly ColumnRecipe[]): Map<ColumnRecipe, string> {
  const found = new Map<ColumnRecipe, string>();
  const sensorsIn = plan.series && sensorFinder(plan.series);
  const named = numbers.filter(({ position }) => isValueName(plan.layout.names[position] ?? ''));
  const values = named.length > 0 ? named : numbers.filter((column) => !column.numbers.isConstant);
  for (const { name, position, summary } of columns.slice(0, COLUMNS_MAX)) {
    const words = [...summary.words.keys()];
    const suited = values.filter((column) => words.length === 1 && suitsName(column.name, words[0] as string));
    const value = (suited.length === 1 ? suited : values).findLast((column) => column.position < position) ?? values[0];
    const isKnown = (word: string) => value?.stated.includes(word) || (word.length > 1 && possibleUnitIn(word, '') === word);
    const known = unitName.test(name) && words.some(isUnit) ? words : words.filter(isKnown);
    const isTaken = series.size === 0 && columns.some(({ unitColumn }) => unitColumn === position);
    if (isTaken || value === undefined || known.length === 0 || known.length * 3 < words.length) continue;
    const seriesIn = (cells: readonly string[]) => sensorsIn?.(cells).map((key) => series.get(key)) ?? [value];
    const rows = [...plan.layout.sample, ...pass.labels.firsts].filter((cells) => words.includes(cells[position] ?? ''));
    for (const [column, own] of Map.groupBy(rows, (cells) => seriesIn(cells).find((each) => each?.position === value.position))) {
      const [unit = '', other] = new Set(own.map((cells) => cells[position]));
      if (column !== undefined && other === undefined) found.set(column, unit);
    }
  }
  return found;
}
